/** Tests the warnings that a node logs while it waits for its peers. */
import { expect, test } from 'vitest';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { MissingNodes } from '../../runtime/district/missing-nodes.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { crossroads } from '../e2e/crossroads.ts';

const createMonitor = (count: number, more: { interface?: string; expect?: number } = {}) => {
  const { interface: address = '10.77.0.1', expect: expected } = more;
  const clock = new VirtualClock();
  const reports: string[] = [];
  const file = crossroads(count, 5007);
  const checked = checkDistrict({ ...file, ...(expected && { expect: expected }) });
  if (!('district' in checked)) throw new Error('invalid test district');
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

test('after ten seconds without peers, a node logs the missing nodes and multicast advice once', () => {
  const { clock, reports } = createMonitor(2, { expect: 2 });
  clock.run(9_000);
  expect(reports).toEqual([]);
  clock.run(600_000);
  expect(reports).toEqual([
    'waiting for a majority of the 2 expected nodes: found no peers, missing n2. Check that the network forwards multicast to 239.255.255.250, UDP port 5007. Firewalls may block it, and switches with IGMP snooping drop it unless the network has a querier. Some switches also drop 239.255.255.250, which UPnP uses too; in that case set another discovery.address in all district files, such as 239.192.0.7. If the network has no multicast, pass the address of a node with --peers to every node and command.',
  ]);
});

test('without a majority, a node lists the peers that it has found', () => {
  const { clock, reports, node, sighted } = createMonitor(5, { expect: 5 });
  node.record(sighted('n3'));
  clock.run(29_000);
  expect(reports).toEqual([]);
  clock.run(60_000);
  expect(reports).toEqual([
    'waiting for a majority of the 5 expected nodes: found n3, missing n2, n4, n5',
  ]);
});

test('a later loss of multicast is reported, and is reported again after each recovery', () => {
  const { clock, reports, node, sighted } = createMonitor(2);
  node.record(sighted('n2'));
  node.record(elected);
  clock.run(240_000);
  expect(reports).toEqual([]);
  for (const count of [1, 2]) {
    node.record(left);
    clock.run(clock.now() + 60_000);
    expect(reports).toHaveLength(count);
    node.record(sighted('n2'));
    clock.run(clock.now() + 60_000);
  }
  expect(reports[0]).toMatch(/^running alone: found no peers, missing n2\. Check that the network/);
});

test('on loopback, a node warns that other hosts are unreachable', () => {
  const { clock, reports } = createMonitor(2, { interface: '127.0.0.1' });
  clock.run(20_000);
  expect(reports[0]).toContain('127.0.0.1 reaches only this host');
});

test('on loopback, a node that has lost its peers does not blame its interface', () => {
  const { clock, reports, node, sighted } = createMonitor(2, { interface: '127.0.0.1' });
  node.record(sighted('n2'));
  node.record(left);
  clock.run(20_000);
  expect(reports).toEqual([expect.stringMatching(/n2\. Check that the other nodes on this host/)]);
});

test('the node of a single-node district logs no warning', () => {
  const { clock, reports, node } = createMonitor(1);
  node.record(elected);
  clock.run(60_000);
  expect(reports).toEqual([]);
});

test('a node whose key is revoked names that cause instead of the network', () => {
  const { clock, reports, node } = createMonitor(2, { expect: 2 });
  node.record({ type: 'wire.keysChanged', status: { digest: '', stored: '', isRevoked: true } });
  clock.run(60_000);
  expect(reports).toEqual([expect.stringMatching(/missing n2\. Its key is revoked, so no peer/)]);
});
