/** Tests how seed peers are parsed and resolved. */
import { expect, test } from 'vitest';
import { parseSeeds, SEEDS_MAX, SeedResolver } from '../../transport/seed-peers/seed-peers.ts';

test('a seed is an address or a name, with an optional port', () => {
  expect(parseSeeds(['10.0.0.1', 'X2.example.net.:6001', 'town_node_1'])).toEqual([
    { host: '10.0.0.1', port: undefined },
    { host: 'X2.example.net.', port: 6001 },
    { host: 'town_node_1', port: undefined },
  ]);
});

test.each([
  '10.0.0.256',
  '10.0.1',
  '10.0.0.0/24',
  '0.0.0.0',
  '239.255.255.250',
  'fe80::1',
  'udp://x1',
  'x1:',
  'x1:0',
  'x1:65536',
])('%s is refused by name', (text) => {
  expect(() => parseSeeds([text])).toThrow(`"${text}"`);
});

test('the number of seeds is limited', () => {
  expect(() => parseSeeds(Array(SEEDS_MAX + 1).fill('x1'))).toThrow('limit');
});

test('a name is resolved again, keeps its address while DNS fails, and is reported once', async () => {
  let answer: string[] | undefined = ['10.0.0.1'];
  const reports: string[] = [];
  const resolver = new SeedResolver({
    seeds: parseSeeds(['x1.example.net']),
    defaultPort: 5007,
    onChange: () => {},
    report: (message) => reports.push(message),
    resolve: async () => answer ?? Promise.reject(new Error('timeout')),
  });
  const hostsAt = async (nowMs: number) => {
    resolver.refresh(nowMs, { hasPeers: true });
    await new Promise(setImmediate);
    return resolver.addresses().map(({ host }) => host);
  };
  expect(await hostsAt(0)).toEqual(['10.0.0.1']);
  answer = undefined;
  expect(await hostsAt(30_000)).toEqual(['10.0.0.1']);
  expect(await hostsAt(33_000)).toEqual(['10.0.0.1']);
  expect(reports).toEqual([expect.stringContaining('cannot resolve the seed peer x1.example.net')]);
  answer = ['10.0.0.3', '10.0.0.2'];
  expect(await hostsAt(36_000)).toEqual(['10.0.0.2', '10.0.0.3']);
});
