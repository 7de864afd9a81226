/** Tests the peer exchange in virtual time, on a network that delivers hellos after 1 ms. */
import { expect, test } from 'vitest';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import {
  PEER_TIMEOUT_MS,
  PEERS_MAX,
  PeerExchange,
  TICK_MS,
} from '../../transport/seed-peers/peer-exchange.ts';
import { encodeHello, type Hello } from '../../transport/seed-peers/peer-hello.ts';
import { type Address, DATAGRAM_BYTES_MAX } from '../../transport/transport.ts';
import { keyring } from './keys.ts';
import { seeded } from './seeded-random.ts';

const addressOf = (host: number): Address => ({
  host: `10.0.${host >> 8}.${host & 255}`,
  port: 6000,
});
const range = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, k) => first + k);

class Network {
  readonly clock = new VirtualClock();
  readonly sent: { from: number; to: number; hello: Hello }[] = [];
  readonly #running = new Map<number, PeerExchange>();
  isDropped = (_from: number, _to: number) => false;
  readAcknowledgedAtMs = (_from: number, _to: number): number | undefined => undefined;
  ignoredCount = 0;

  start(host: number, ...seeds: number[]): PeerExchange {
    const address = addressOf(host);
    const exchange = new PeerExchange({
      address,
      now: this.clock.now,
      send: (target, hello) => {
        const to = hostOf(target);
        this.sent.push({ from: host, to, hello });
        if (this.isDropped(host, to)) return;
        this.clock.setTimeout(() => this.#running.get(to)?.receive(hello, address), 1);
      },
      readAcknowledgedAtMs: (to) => this.readAcknowledgedAtMs(host, hostOf(to)),
      onFull: () => {
        this.ignoredCount += 1;
      },
    });
    this.#running.set(host, exchange);
    const tick = () => {
      if (this.#running.get(host) !== exchange) return;
      exchange.tick(seeds.map(addressOf));
      this.clock.setTimeout(tick, TICK_MS);
    };
    tick();
    return exchange;
  }

  kill(host: number): void {
    this.#running.delete(host);
  }

  /** Reports a lost TCP connection from `host` to `peer`. */
  loseConnection(host: number, peer: number): void {
    this.#running.get(host)?.checkPeers(({ address }) => hostOf(address) === peer);
  }

  run(ms: number): void {
    this.clock.run(this.clock.now() + ms);
  }

  peersOf(host: number): number[] {
    return (this.#running.get(host)?.active ?? []).map(hostOf).sort((a, b) => a - b);
  }

  expectConnected(hosts: readonly number[]): void {
    for (const host of hosts) {
      expect(this.peersOf(host), `peers of ${host}`).toEqual(hosts.filter((one) => one !== host));
    }
  }
}

const hostOf = ({ host }: Address): number =>
  host
    .split('.')
    .slice(2)
    .reduce((sum, octet) => sum * 256 + Number(octet), 0);

/** Starts hosts 1 to `count` with host 1 as their only seed, and runs them for a while. */
const startConnected = (count: number, forMs = 60_000): Network => {
  const network = new Network();
  for (const host of range(1, count)) network.start(host, 1);
  network.run(forMs);
  network.sent.length = 0;
  return network;
};

test('one reachable seed connects all hosts within a few round trips', () => {
  const network = new Network();
  for (const host of range(1, 25)) network.start(host, 99, 1);
  network.run(20);
  network.expectConnected(range(1, 25));
});

test('hosts that each know only the previous one become fully connected despite 30 % loss', () => {
  const network = new Network();
  const random = seeded(1);
  network.isDropped = () => random() < 0.3;
  for (const host of range(1, 8)) network.start(host, Math.max(1, host - 1));
  network.run(30_000);
  network.expectConnected(range(1, 8));
});

test('a peer list that exceeds one datagram is split', () => {
  const network = new Network();
  for (const host of range(1, 45)) network.start(host, 1);
  network.run(20);
  network.expectConnected(range(1, 45));
  const [longest] = network.sent.toSorted(
    (a, b) => (b.hello.peers?.length ?? 0) - (a.hello.peers?.length ?? 0),
  );
  const peers = longest?.hello.peers?.map(() => '223.255.255.255:65535') ?? [];
  expect(peers.length).toBeLessThan(44);
  expect(encodeHello({ ...longest!.hello, peers }, keyring()).length).toBeLessThan(
    DATAGRAM_BYTES_MAX,
  );
});

/** Long enough for the Trickle timers to reach their longest interval. */
const REST_MS = 660_000;

test('at rest, two peers exchange a hello without a list every few minutes', () => {
  const network = startConnected(5, REST_MS);
  network.run(REST_MS);
  const between = network.sent.filter(({ from, to }) => from === 2 && to === 3);
  expect(between.length).toBeGreaterThanOrEqual(1);
  expect(between.length).toBeLessThanOrEqual(3);
  expect(network.sent.filter(({ hello }) => hello.peers)).toEqual([]);
  network.expectConnected(range(1, 5));
});

test('a command is found at once after a long rest, and does not end the rest of the others', () => {
  const network = startConnected(8, REST_MS);
  const command = network.start(9, 1);
  network.run(20);
  network.expectConnected(range(1, 9));
  network.run(10_000);
  command.leave();
  network.kill(9);
  network.run(30_000);
  // This network also probes a seed that is connected.
  const isOther = (host: number) => host !== 1 && host !== 9;
  const hellos = network.sent.filter(({ from, to }) => isOther(from) && isOther(to));
  expect(hellos.length).toBeLessThanOrEqual(7 * 6);
});

test('a host that vanishes unnoticed is dropped by everybody within twelve minutes', () => {
  const network = startConnected(5, REST_MS);
  network.kill(5);
  network.run(720_000);
  network.expectConnected(range(1, 4));
});

test('no peer is dropped in two hours with 30 % loss', () => {
  const network = startConnected(3);
  const random = seeded(2);
  network.isDropped = () => random() < 0.3;
  for (let minute = 0; minute < 120; minute += 1) {
    network.run(60_000);
    network.expectConnected(range(1, 3));
  }
});

test('a long partition heals after the only seed has died', () => {
  const network = startConnected(5, REST_MS);
  network.kill(1);
  network.isDropped = (from, to) => from <= 3 !== to <= 3;
  network.run(REST_MS);
  network.expectConnected([2, 3]);
  network.isDropped = () => false;
  network.run(2_500);
  network.expectConnected([2, 3, 4, 5]);
});

test.each([0, 60_000])('a host that was down for %i ms rejoins although its seed is dead', (ms) => {
  const network = startConnected(4, REST_MS);
  network.kill(1);
  network.run(REST_MS);
  network.kill(2);
  network.loseConnection(3, 2);
  network.run(ms);
  network.start(2, 1);
  network.run(2_500);
  network.expectConnected([2, 3, 4]);
});

test('a command that has left receives no more broadcasts, and is soon forgotten', () => {
  const network = startConnected(3);
  const command = network.start(9, 1);
  network.run(3_000);
  command.leave();
  network.kill(9);
  network.run(1);
  network.expectConnected([1, 2, 3]);
  network.run(200_000);
  network.sent.length = 0;
  network.run(10_000);
  expect(network.sent.filter(({ to }) => to === 9)).toEqual([]);
});

test('delayed copies of the hellos of a process that has left do not reactivate it', () => {
  const network = new Network();
  const seed = network.start(1, 1);
  const command = network.start(9, 1);
  network.run(3_000);
  command.leave();
  network.kill(9);
  network.run(1);
  const copies = network.sent.filter(({ from, hello }) => from === 9 && !hello.leaving);
  for (const { hello } of copies) seed.receive(hello, addressOf(9));
  expect(network.peersOf(1)).toEqual([]);
});

/** Drops the datagrams from 2 to 3. */
const cutOneWay = (network: Network): void => {
  network.isDropped = (from, to) => from === 2 && to === 3;
};

test('a peer whose hellos are lost stays active while it responds over TCP', () => {
  const network = new Network();
  for (const host of range(1, 3)) network.start(host, 1);
  network.run(10_000);
  cutOneWay(network);
  network.readAcknowledgedAtMs = () => network.clock.now();
  for (let elapsedMs = 0; elapsedMs < REST_MS; elapsedMs += TICK_MS) {
    network.run(TICK_MS);
    network.expectConnected([1, 2, 3]);
  }
  const killedAtMs = network.clock.now();
  network.kill(2);
  network.readAcknowledgedAtMs = (_, to) => (to === 2 ? killedAtMs : network.clock.now());
  network.run(PEER_TIMEOUT_MS + 2 * TICK_MS);
  expect(network.peersOf(3)).toEqual([1]);
});

test.each([
  ['has timed out', (network: Network) => network.run(REST_MS)],
  ['is only listed', (network: Network) => network.start(3, 1)],
])('a peer that %s becomes active once it responds over TCP', (_, prepare) => {
  const network = startConnected(3);
  cutOneWay(network);
  prepare(network);
  network.run(6_000);
  expect(network.peersOf(3)).toEqual([1]);
  network.readAcknowledgedAtMs = () => network.clock.now();
  network.run(TICK_MS);
  expect(network.peersOf(3)).toEqual([1, 2]);
});

test('a peer that has left is not activated by its last acknowledgements', () => {
  const network = startConnected(2);
  const leaver = network.start(3, 1);
  network.run(10_000);
  leaver.leave();
  network.kill(3);
  const atMs = network.clock.now() + 100;
  network.readAcknowledgedAtMs = () => atMs;
  network.run(2 * TICK_MS);
  network.expectConnected([1, 2]);
});

test('a host that cannot receive is never activated', () => {
  const network = startConnected(2);
  network.isDropped = (_, to) => to === 3;
  network.start(3, 1);
  network.run(5_000);
  network.expectConnected([1, 2]);
});

test('the number of peers is limited, and an inactive peer makes room for a new one', () => {
  const network = new Network();
  network.start(1);
  // Only the seed's hellos without a list are delivered, so the other hosts stay unconnected.
  network.isDropped = () =>
    network.sent.at(-1)?.hello.peers !== undefined && network.sent.at(-1)?.from === 1;
  const others = range(2, PEERS_MAX + 2).map((host) => network.start(host, 1));
  network.run(10);
  expect(network.peersOf(1)).toHaveLength(PEERS_MAX);
  expect(network.ignoredCount).toBe(1);
  others[0]?.leave();
  network.kill(2);
  network.run(2 * TICK_MS + 10);
  expect(network.peersOf(1)).toEqual(range(3, PEERS_MAX + 2));
});
