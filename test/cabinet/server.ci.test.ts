/**
 * Tests the lamp driver's socket server in real time: which clients may connect, which lines they
 * receive, and how malformed input is handled.
 */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { OperatorAuthenticator } from '../../cabinet/connected-client.ts';
import { CabinetError, cabinetSocket } from '../../cabinet/host/address.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { type CabinetOptions, openCabinet, type Report } from '../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../platform/host-clock.ts';
import { connectLocal, type SocketAddress } from '../../platform/local-socket.ts';
import {
  formatClearChallenge,
  LAMP_LINE_BYTES_MAX,
  type LineFromDriver,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import { digestOf } from '../../protocol/digest.ts';
import { DriverKeyring } from '../../runtime/district/lamp-driver/driver-keys.ts';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { ownDiscovery } from '../transport/ports.ts';
import { waitFor } from '../wait-for.ts';
import { quickSharedCrossing, temporaryFolder } from './quick-district.ts';

const openAt = async (
  address: SocketAddress,
  reports: Report[] = [],
  more: Partial<CabinetOptions> = {},
) => {
  const cabinet = await openCabinet(address, {
    intersections: [quickSharedCrossing()],
    clock: hostClock,
    timestamp: hostTimestamp,
    latchOf: () => memoryLatch(),
    show: () => {},
    report: (report) => reports.push(report),
    ...more,
  });
  onTestFinished(async () => {
    for (const driver of cabinet.drivers.values()) driver.stop(() => {});
    await cabinet.close();
  });
  return cabinet;
};

/** Connects a raw client that can send arbitrary lines. */
const connectClient = (address: SocketAddress, socket: Socket = connectLocal(address)) => {
  const received: LineFromDriver[] = [];
  let text = '';
  socket.on('error', () => {});
  socket.on('data', (bytes) => {
    text += bytes.toString();
    const lines = text.split('\n');
    text = lines.pop() ?? '';
    received.push(...lines.map((line) => JSON.parse(line) as LineFromDriver));
  });
  onTestFinished(() => {
    socket.destroy();
  });
  return {
    socket,
    received,
    send: (value: object) => socket.write(`${JSON.stringify(value)}\n`),
    waitForLine: (expected: object) =>
      waitFor(() => expect(received).toContainEqual(expect.objectContaining(expected))),
  };
};

const enter = { type: 'lamps.enter', node: 'n2', intersection: 'crossing', incarnation: 3 };
const sequence = (groups: readonly string[], rest: object = {}) => ({
  type: 'lamps.sequence',
  intersection: 'crossing',
  incarnation: 3,
  counter: 1,
  notAfterMs: 1e15,
  timelines: Object.fromEntries(
    groups.map((id) => [id, [{ lamp: 'red', untilMs: hostClock.now() + 1_000 }]]),
  ),
  ...rest,
});

test('a node that registers receives the intersection digest, the time and the lamp states', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  const cabinet = await openAt(address);
  const { received, send, waitForLine } = connectClient(address);
  send(enter);
  await waitForLine({ type: 'lamps.entered', digest: digestOf(quickSharedCrossing()) });
  await waitForLine({ type: 'lamps.showing', lamps: cabinet.drivers.get('crossing')?.lamps() });
  expect(cabinet.countRegisteredNodes()).toBe(1);
  const beforeMs = hostClock.now();
  send({ type: 'lamps.time', id: 7 });
  await waitForLine({ type: 'lamps.time', id: 7 });
  const answer = received.find((line) => line.type === 'lamps.time');
  expect(answer?.nowMs).toBeGreaterThanOrEqual(beforeMs);
  expect(answer?.nowMs).toBeLessThanOrEqual(hostClock.now());
});

test('every lamp change is reported', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const { send, waitForLine } = connectClient(address);
  send(enter);
  await waitForLine({ type: 'lamps.showing', lamps: expect.objectContaining({ east: 'red' }) });
  await waitForLine({
    type: 'lamps.showing',
    lamps: expect.objectContaining({ east: 'flashingRed' }),
  });
});

test('a node can command only its own signal groups, only after registering, and only as the registered incarnation', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  await openAt(address, reports);
  const { send, waitForLine } = connectClient(address);
  send(sequence(['east']));
  await waitForLine({ type: 'lamps.answer', refused: 'not registered: send lamps.enter first' });
  send({ ...enter, node: 'n9' });
  await waitForLine({ type: 'lamps.refused', reason: 'n9 does not serve crossing' });
  send({ ...enter, intersection: 'elsewhere' });
  await waitForLine({
    type: 'lamps.refused',
    reason: 'this driver does not serve intersection elsewhere',
  });
  send(enter);
  send(sequence(['north', 'south', 'left'], { counter: 2 }));
  await waitForLine({ counter: 2, refused: 'north is not commanded by n2' });
  send(sequence(['east'], { counter: 3, incarnation: 4 }));
  await waitForLine({ counter: 3, refused: 'the connection is registered as incarnation 3' });
  send(sequence(['east'], { counter: 4 }));
  await waitForLine({ type: 'lamps.answer', intersection: 'crossing', incarnation: 3, counter: 4 });
  send({ type: 'lamps.leave', intersection: 'crossing', incarnation: 3 });
  send(enter);
  send(sequence(['east'], { counter: 5 }));
  await waitForLine({
    counter: 5,
    refused: 'stale command from n2: 3.5 is not newer than the leave message of incarnation 3',
  });
  expect(reports.map(({ kind }) => kind)).toContain('refused');
});

const setUpCabinet = async (operators?: OperatorAuthenticator) => {
  const address = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  const cabinet = await openAt(address, reports, { operators });
  const driver = cabinet.drivers.get('crossing');
  return { address, cabinet, driver, reports, lamps: () => driver?.lamps() };
};

test('an operator can clear a latch and receives its cause; clearing is idempotent', async () => {
  const { address, driver, lamps, reports } = await setUpCabinet();
  const { send, received, waitForLine } = connectClient(address);
  const clear = { type: 'lamps.clear', intersection: 'crossing' };
  driver?.fail('a relay');
  send(clear);
  await waitForLine({ type: 'lamps.cleared', intersection: 'crossing', reason: 'a relay' });
  expect(lamps()).toMatchObject({ north: 'red', east: 'red' });
  send(clear);
  await waitFor(() => expect(received).toHaveLength(2));
  expect(received[1]).toEqual({ type: 'lamps.cleared', intersection: 'crossing' });
  send({ ...clear, intersection: 'elsewhere' });
  await waitForLine({
    type: 'lamps.refused',
    reason: 'this driver does not serve intersection elsewhere',
  });
  expect(reports.map(({ message }) => message)).toContain('an operator cleared the latch: a relay');
});

test('a node cannot clear the lamp driver’s fault latch', async () => {
  const { address, driver, lamps } = await setUpCabinet();
  const { send, waitForLine } = connectClient(address);
  driver?.fail('a relay');
  send(enter);
  send({ type: 'lamps.clear', intersection: 'crossing' });
  await waitForLine({
    type: 'lamps.cleared',
    refused: 'only an operator can clear a latch, not a node',
  });
  expect(lamps()).toMatchObject({ east: 'flashingRed' });
});

test('if an operator key is configured, clearing a latch requires it and signatures cannot be replayed', async () => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const district = [{ secret: new Uint8Array(32), isSealing: true }];
  const ofNodes = new Keyring('town', { district, operatorPublic: publicKey });
  const both = { district, operatorPublic: publicKey, operatorPrivate: privateKey };
  const { address, driver, lamps } = await setUpCabinet(
    new DriverKeyring(ofNodes, {
      intersection: 'crossing',
      folder: temporaryFolder(),
      report: expect.fail,
    }),
  );
  driver?.fail('a relay');
  const { send, received, waitForLine } = connectClient(address);
  const clear = { type: 'lamps.clear', intersection: 'crossing' };
  const refused = 'clearing a latch requires the operator key';
  const nonce = async () => {
    const before = received.length;
    send(clear);
    await waitFor(() => expect(received).toHaveLength(before + 1));
    return String((received[before] as { nonce?: string }).nonce);
  };
  const expectRejected = async (proof: string) => {
    const before = received.length;
    send({ ...clear, proof });
    await waitFor(() => expect(received).toHaveLength(before + 1));
    expect(received[before]).toMatchObject({ type: 'lamps.cleared', refused });
    expect(lamps()).toMatchObject({ east: 'flashingRed' });
  };
  const operator = new Keyring('town', both);
  const challenge = formatClearChallenge('crossing', await nonce());
  await expectRejected('');
  // Each nonce is valid for one attempt.
  await expectRejected(operator.signText(challenge));
  await expectRejected(operator.signText(formatClearChallenge('crossing', 'a'.repeat(22))));
  await expectRejected(operator.signText(formatClearChallenge('elsewhere', await nonce())));
  await expectRejected(
    new Keyring('village', both).signText(formatClearChallenge('crossing', await nonce())),
  );
  expect(await nonce()).not.toBe(await nonce());
  const proof = operator.signText(formatClearChallenge('crossing', await nonce()));
  send({ ...clear, proof });
  await waitForLine({ type: 'lamps.cleared', intersection: 'crossing', reason: 'a relay' });
  driver?.fail('a relay again');
  await expectRejected(proof);
});

test('after a host suspension, the lamp driver disconnects all clients and discards their unread messages, and the clients can register again', async () => {
  const { address, cabinet, reports } = await setUpCabinet();
  const before = connectClient(address);
  before.send(enter);
  await waitFor(() => expect(cabinet.countRegisteredNodes()).toBe(1));
  // This command is still unread in the socket buffer when the lamp driver detects the suspension.
  before.send(sequence(['east']));
  cabinet.handleSuspension(60_000);
  await waitFor(() => expect(before.socket.closed).toBe(true));
  expect(before.received.filter(({ type }) => type === 'lamps.answer')).toEqual([]);
  expect(reports.map(({ message }) => message)).toEqual([
    'the host was suspended for 60000 ms; discarded all sequences',
  ]);
  const after = connectClient(address);
  after.send(enter);
  after.send(sequence(['east']));
  await after.waitForLine({ type: 'lamps.answer', counter: 1 });
  expect(after.received.find(({ type }) => type === 'lamps.answer')).not.toHaveProperty('refused');
});

test('the lamp driver discards the message that it is processing if reading the clock reveals a host suspension', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  let isAsleep = false;
  const now = () => {
    if (isAsleep) {
      isAsleep = false;
      cabinet.handleSuspension(60_000);
    }
    return hostClock.now();
  };
  const cabinet = await openAt(address, reports, { clock: { ...hostClock, now } });
  const { send, socket, received } = connectClient(address);
  send(enter);
  await waitFor(() => expect(cabinet.countRegisteredNodes()).toBe(1));
  isAsleep = true;
  send(sequence(['east']));
  await waitFor(() => expect(socket.closed).toBe(true));
  expect(received.filter(({ type }) => type === 'lamps.answer')).toEqual([]);
  // If the driver had accepted the lamp sequence, it would reject a second one with the same
  // sequence number.
  const reconnected = connectClient(address);
  reconnected.send(enter);
  reconnected.send(sequence(['east']));
  await reconnected.waitForLine({ type: 'lamps.answer', counter: 1 });
  expect(reconnected.received.find(({ type }) => type === 'lamps.answer')).not.toHaveProperty(
    'refused',
  );
  expect(reports).toHaveLength(1);
});

test('a newer incarnation fences off the older one on every connection, but accepted lamp sequences stay valid', async () => {
  const { address, reports } = await setUpCabinet();
  const [former, later] = [connectClient(address), connectClient(address)];
  former.send(enter);
  former.send(sequence(['east'], { counter: 8 }));
  await former.waitForLine({ type: 'lamps.answer', incarnation: 3, counter: 8 });
  later.send({ ...enter, incarnation: 4 });
  await later.waitForLine({ type: 'lamps.entered' });
  // The older incarnation's commands remain valid until the newer one sends its first command.
  former.send(sequence(['east'], { counter: 9 }));
  await former.waitForLine({ type: 'lamps.answer', incarnation: 3, counter: 9 });
  later.send(sequence(['east'], { incarnation: 4, counter: 1 }));
  await later.waitForLine({ type: 'lamps.answer', incarnation: 4, counter: 1 });
  former.send(sequence(['east'], { counter: 10 }));
  await former.waitForLine({
    counter: 10,
    refused: 'stale command from n2: 3.10 is not newer than 4.1',
  });
  former.socket.destroy();
  const reconnected = connectClient(address);
  reconnected.send(enter);
  reconnected.send(sequence(['east'], { counter: 11 }));
  await reconnected.waitForLine({
    counter: 11,
    refused: 'stale command from n2: 3.11 is not newer than 4.1',
  });
  expect(reports.map(({ kind }) => kind)).toEqual(['refused', 'refused']);
});

test('a node receives the last accepted command for its id when it registers or is rejected', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const [former, later] = [connectClient(address), connectClient(address)];
  former.send(enter);
  await former.waitForLine({ type: 'lamps.entered' });
  expect(former.received.find(({ type }) => type === 'lamps.entered')).not.toHaveProperty('last');
  former.send(sequence(['east'], { counter: 8 }));
  await former.waitForLine({ type: 'lamps.answer', counter: 8 });
  expect(former.received.find(({ type }) => type === 'lamps.answer')).not.toHaveProperty('last');
  later.send({ ...enter, incarnation: 2 });
  await later.waitForLine({ type: 'lamps.entered', last: { incarnation: 3, counter: 8 } });
  later.send(sequence(['east'], { incarnation: 2, counter: 1 }));
  await later.waitForLine({
    type: 'lamps.answer',
    counter: 1,
    last: { incarnation: 3, counter: 8 },
  });
  former.send({ type: 'lamps.leave', intersection: 'crossing', incarnation: 3 });
  later.send(enter);
  const left = { incarnation: 3, counter: Number.MAX_SAFE_INTEGER };
  await later.waitForLine({ type: 'lamps.entered', last: left });
});

test('malformed lines are rejected and counted, and too many close the connection', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const { socket, send, waitForLine } = connectClient(address);
  socket.write('green!\n{"type":"lamps.time"}\n[]\n\n');
  send({ ...sequence(['east']), timelines: { east: [{ lamp: 'pink', untilMs: 1 }] } });
  await waitForLine({ type: 'lamps.refused', reason: 'malformed line (4 on this connection)' });
  send({ type: 'lamps.time', id: 1 });
  await waitForLine({ type: 'lamps.time', id: 1 });
  socket.write('x\n'.repeat(200));
  await waitFor(() => expect(socket.closed).toBe(true));
});

test('an oversized line closes its connection without affecting other clients', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const [endless, other] = [connectClient(address), connectClient(address)];
  endless.socket.write('x'.repeat(LAMP_LINE_BYTES_MAX + 10));
  await waitFor(() => expect(endless.socket.closed).toBe(true));
  other.send({ type: 'lamps.time', id: 1 });
  await other.waitForLine({ type: 'lamps.time', id: 1 });
});

test('a client that does not read is disconnected and does not delay other clients', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  const cabinet = await openAt(address);
  const [stalled, other] = [connectClient(address), connectClient(address)];
  stalled.send(enter);
  other.send({ ...enter, node: 'n1' });
  await waitFor(() => expect(cabinet.countRegisteredNodes()).toBe(2));
  stalled.socket.pause();
  for (let id = 0; id < 40_000; id += 1) stalled.send({ type: 'lamps.time', id });
  await waitFor(() => expect(cabinet.countRegisteredNodes()).toBe(1));
  other.send({ type: 'lamps.time', id: 1 });
  await other.waitForLine({ type: 'lamps.time', id: 1 });
});

test('a client that dies with unread lines is not reported as refused', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  const cabinet = await openAt(address, reports);
  // Without a listener, a paused socket leaves the lines in the kernel, which resets it on close.
  const client = connectLocal(address).pause();
  client.write(`${JSON.stringify(enter)}\n`);
  await waitFor(() => expect(cabinet.countRegisteredNodes()).toBe(1));
  client.destroy();
  await waitFor(() => expect(cabinet.countRegisteredNodes()).toBe(0));
  expect(reports).toEqual([]);
});

test('a second driver on the same socket is rejected', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  await expect(openAt(address)).rejects.toThrow(
    new CabinetError(
      `another lamp driver serves crossing (process ${process.pid}, ${address.path}). ` +
        'Stop one of the two, ' +
        `for example with: ${process.platform === 'win32' ? 'taskkill /f /pid' : 'kill'} ${process.pid}`,
    ),
  );
});

test('the stale socket of a dead driver is replaced', { tags: 'posix' }, async () => {
  const address = { path: join(temporaryFolder(), 's') };
  const dead = createServer().listen(address.path);
  await waitFor(() => expect(dead.listening).toBe(true));
  // Move the socket file aside while the server closes, to leave a stale socket file as a killed
  // process would.
  renameSync(address.path, `${address.path}.kept`);
  await new Promise((resolve) => dead.close(resolve));
  renameSync(`${address.path}.kept`, address.path);
  await openAt(address);
  const { send, waitForLine } = connectClient(address);
  send({ type: 'lamps.time', id: 1 });
  await waitForLine({ type: 'lamps.time', id: 1 });
});

test('a socket that is deleted with its directory is recreated, and nodes stay connected', {
  tags: 'posix',
}, async () => {
  const folder = join(temporaryFolder(), 'sockets');
  mkdirSync(folder);
  const address = { path: join(folder, 's') };
  const reports: Report[] = [];
  const cabinet = await openAt(address, reports);
  const node = connectClient(address);
  node.send(enter);
  await node.waitForLine({ type: 'lamps.entered' });
  rmSync(folder, { recursive: true });
  await vi.waitFor(() => expect(existsSync(address.path)).toBe(true), 20_000);
  const late = connectClient(address);
  late.send({ ...enter, node: 'n1' });
  await late.waitForLine({ type: 'lamps.entered' });
  node.send({ type: 'lamps.time', id: 1 });
  await node.waitForLine({ type: 'lamps.time', id: 1 });
  expect(cabinet.countRegisteredNodes()).toBe(2);
  expect(reports.map(({ message }) => message)).toEqual([
    `the socket ${address.path} was deleted and has been recreated; exclude its directory from cleanup`,
  ]);
});

test('a driver does not touch a socket that another driver has created at the path of its deleted one', {
  tags: 'posix',
}, async () => {
  const address = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  const first = await openAt(address, reports);
  // The driver reads its socket's inode in the thread pool. A synchronous removal would overtake that.
  await rm(address.path);
  await openAt(address);
  await vi.waitFor(() => expect(reports).toHaveLength(1), 20_000);
  expect(reports[0]?.message).toContain(
    'the socket no longer accepts connections: another lamp driver serves crossing',
  );
  await first.close();
  const { send, waitForLine } = connectClient(address);
  send({ type: 'lamps.time', id: 1 });
  await waitForLine({ type: 'lamps.time', id: 1 });
});

test('over TCP, the driver listens only on loopback addresses', async () => {
  await expect(openAt({ host: '0.0.0.0', port: 0 })).rejects.toThrow(CabinetError);
  await openAt({ host: '127.0.0.1', port: 0 });
});

test('on Windows, the driver serves only clients that present the secret of its current start', async () => {
  const home = temporaryFolder();
  for (const name of ['HOME', 'USERPROFILE']) vi.stubEnv(name, home);
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => {
    platform.mockRestore();
    vi.unstubAllEnvs();
  });
  const address = { host: '127.0.0.1', port: ownDiscovery().port };
  const earlier = await openAt(address);
  const secretFile = join(home, `AppData/Local/greenwave/secrets/port-${address.port}`);
  const oldSecret = readFileSync(secretFile, 'utf8');
  await earlier.close();
  await openAt(address);
  for (const firstLine of ['', 'wrong', oldSecret]) {
    const stranger = connectClient(address, connect(address));
    stranger.socket.write(`${firstLine}\n${JSON.stringify(enter)}\n`);
    await once(stranger.socket, 'close');
    expect(stranger.received).toEqual([
      { type: 'lamps.refused', reason: expect.stringContaining('secret') },
    ]);
  }
  const node = connectClient(address);
  node.send(enter);
  await node.waitForLine({ type: 'lamps.entered' });
});

test('socket paths differ by discovery address and intersection, and fit the length limit', () => {
  const district = { name: 'd', discovery: discoveryDefault };
  const path = cabinetSocket(district, 'a'.repeat(200));
  const apart = { ...district, discovery: { ...discoveryDefault, port: 5008 } };
  expect(Buffer.byteLength(path)).toBeLessThan(104);
  expect(cabinetSocket(district, 'b')).toBe(cabinetSocket({ ...district }, 'b'));
  expect(cabinetSocket(district, 'b')).not.toBe(cabinetSocket(apart, 'b'));
  expect(cabinetSocket(district, 'b')).not.toBe(path);
});

const input = { type: 'lamps.input', intersection: 'crossing', input: 'preempt', group: 'north' };

test('an active input is reported to connected nodes, and to nodes that register before it ends', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const [node, operator, late] = [
    connectClient(address),
    connectClient(address),
    connectClient(address),
  ];
  node.send(enter);
  await node.waitForLine({ type: 'lamps.entered' });
  operator.send({ ...input, active: true });
  await node.waitForLine({ ...input, active: true });
  await operator.waitForLine({ type: 'lamps.showing' });
  late.send(enter);
  await late.waitForLine({ ...input, active: true });
  operator.send({ ...input, active: false });
  await late.waitForLine({ ...input, active: false });
  const last = connectClient(address);
  last.send(enter);
  last.send({ type: 'lamps.time', id: 1 });
  await last.waitForLine({ type: 'lamps.time' });
  expect(last.received.map(({ type }) => type)).not.toContain('lamps.input');
});

test('a watching client receives lamp states and changes, and no input is sent to nodes', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const [node, watcher] = [connectClient(address), connectClient(address)];
  node.send(enter);
  await node.waitForLine({ type: 'lamps.entered' });
  watcher.send({ type: 'lamps.watch', intersection: 'crossing' });
  await watcher.waitForLine({ type: 'lamps.showing', intersection: 'crossing' });
  const seen = watcher.received.length;
  node.send(sequence(['east']));
  await waitFor(() => expect(watcher.received.length).toBeGreaterThan(seen));
  expect(node.received.map(({ type }) => type)).not.toContain('lamps.input');
  watcher.send({ type: 'lamps.watch', intersection: 'elsewhere' });
  await watcher.waitForLine({ type: 'lamps.refused' });
});

test('an input with a duration expires automatically', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const { send, waitForLine } = connectClient(address);
  send(enter);
  send({ ...input, active: true, forMs: 100 });
  await waitForLine({ ...input, active: true });
  await waitForLine({ ...input, active: false });
});

test('an input for an unknown group is rejected with a list of the groups', async () => {
  const address = { path: join(temporaryFolder(), 's') };
  await openAt(address);
  const { send, waitForLine } = connectClient(address);
  send({ ...input, group: 'up', active: true });
  const reason = 'unknown signal group up at crossing; valid groups: north, south, left, east';
  await waitForLine({ type: 'lamps.refused', reason });
});
