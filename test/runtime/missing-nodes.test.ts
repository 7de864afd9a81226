/** What a node says while it waits for others. */
import { expect, test } from 'vitest';
import type { Emitted } from '../../protocol/cluster/event.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { MissingNodes } from '../../runtime/missing-nodes.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { crossroads } from '../e2e/crossroads.ts';

const watched = (count: number, more: { interface?: string; expect?: number } = {}) => {
  const { interface: address = '10.77.0.1', expect: expected } = more;
  const clock = new VirtualClock();
  const reports: string[] = [];
  const file = crossroads(count, 5007);
  const checked = checkDistrict({ ...file, ...(expected && { expect: expected }) });
  if (!('district' in checked)) throw new Error('a district with problems');
  const options = { id: 'n1', district: checked.district, interface: address, clock };
  const node = new MissingNodes({ ...options, report: (message) => reports.push(message) });
  const sighted = (peer: string): Emitted => ({
    type: 'membership.sighted',
    peer,
    store: 's',
    group: '',
    phase: 'joining',
    host: '10.77.0.2',
    port: 6000,
  });
  return { clock, reports, node, sighted };
};
const elected: Emitted = { type: 'election.elected', leader: 'n1', term: 1 };
const left: Emitted = { type: 'membership.left', peer: 'n2', how: 'failed', reason: 'silent' };

test('after ten seconds without others it says whom it expects and what drops multicast, once', () => {
  const { clock, reports } = watched(2, { expect: 2 });
  clock.run(9_000);
  expect(reports).toEqual([]);
  clock.run(600_000);
  expect(reports).toEqual([
    'waits for a majority of the 2 expected: heard nobody, missing n2. Does the network carry multicast to 239.255.255.250, UDP port 5007? Firewalls drop it; switches with IGMP snooping drop it unless the network has a querier, and some drop 239.255.255.250, which UPnP uses too: then give all district files another discovery.address, such as 239.192.0.7.',
  ]);
});

test('it names the nodes that it has heard while there is no majority', () => {
  const { clock, reports, node, sighted } = watched(5, { expect: 5 });
  node.see(sighted('n3'));
  clock.run(29_000);
  expect(reports).toEqual([]);
  clock.run(60_000);
  expect(reports).toEqual(['waits for a majority of the 5 expected: heard n3, missing n2, n4, n5']);
});

test('a network that stops carrying multicast later is reported, again after each recovery', () => {
  const { clock, reports, node, sighted } = watched(2);
  node.see(sighted('n2'));
  node.see(elected);
  clock.run(240_000);
  expect(reports).toEqual([]);
  for (const count of [1, 2]) {
    node.see(left);
    clock.run(clock.now() + 60_000);
    expect(reports).toHaveLength(count);
    node.see(sighted('n2'));
    clock.run(clock.now() + 60_000);
  }
  expect(reports[0]).toMatch(/^runs alone: heard nobody, missing n2\. Does the network/);
});

test('on loopback it says that other hosts cannot be reached', () => {
  const { clock, reports } = watched(2, { interface: '127.0.0.1' });
  clock.run(20_000);
  expect(reports[0]).toContain('127.0.0.1 reaches only this host');
});

test('the only node of a district misses nobody', () => {
  const { clock, reports, node } = watched(1);
  node.see(elected);
  clock.run(60_000);
  expect(reports).toEqual([]);
});
