/** Tests which multicast datagrams a node accepts on a host with several interfaces. */
import { expect, test } from 'vitest';
import { formatAddresses, type HostAddress, SenderFilter } from '../../transport/host-addresses.ts';

const addresses: HostAddress[] = [
  { address: '127.0.0.1', name: 'lo', isLoopback: true },
  { address: '10.0.0.1', name: 'eth0', isLoopback: false },
  { address: '10.0.0.2', name: 'eth0', isLoopback: false },
  { address: '10.1.0.1', name: 'eth1', isLoopback: false },
];

test.each([
  ['a node accepts a sender on the same interface', '10.0.0.1', '10.0.0.2', true],
  ['a node accepts a sender in the same subnet', '10.0.0.1', '10.0.0.9', true],
  ['a node accepts a sender behind a router', '10.0.0.1', '172.16.5.5', true],
  ['a node ignores a sender on another interface of this host', '10.0.0.1', '10.1.0.1', false],
  ['a node on the network ignores a sender on loopback', '10.0.0.1', '127.0.0.1', false],
  [
    'a node on loopback ignores a sender on a network interface of this host',
    '127.0.0.1',
    '10.0.0.1',
    false,
  ],
  ['a node on loopback ignores another host', '127.0.0.1', '10.0.0.9', false],
  ['a node on loopback accepts another loopback sender', '127.0.0.1', '127.0.0.2', true],
  ['a node on another loopback address accepts a loopback sender', '127.0.0.3', '127.0.0.1', true],
])('%s', (_, own, sender, isAccepted) => {
  expect(new SenderFilter(own, () => addresses).accepts(sender)).toBe(isAccepted);
});

test('a node accepts its own address while its link is down, and the whole interface once it is up again', () => {
  let here = addresses.slice(0, 1);
  const filter = new SenderFilter('10.0.0.1', () => here);
  expect(['10.0.0.1', '127.0.0.1'].map((sender) => filter.accepts(sender))).toEqual([true, false]);
  here = addresses;
  filter.refresh();
  expect(['10.0.0.2', '10.1.0.1'].map((sender) => filter.accepts(sender))).toEqual([true, false]);
});

test('addresses are listed with their interfaces, loopback last', () => {
  expect(formatAddresses(addresses.slice(0, 2))).toBe('10.0.0.1 (eth0), 127.0.0.1 (lo)');
});
