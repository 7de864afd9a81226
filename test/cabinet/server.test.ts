/**
 * Tests the lamp driver's socket server in real time: which clients may connect, which lines they
 * receive, and how malformed input is handled.
 */
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CabinetError, cabinetSocket, type Door } from '../../cabinet/address.ts';
import type { Operators } from '../../cabinet/connected-client.ts';
import { hostClock, hostStamp } from '../../cabinet/host-clock.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { type CabinetOptions, openCabinet, type Report } from '../../cabinet/server.ts';
import {
  clearWord,
  LAMP_LINE_BYTES_MAX,
  type LineFromDriver,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { digestOf } from '../../protocol/digest.ts';
import { discoveryDefault } from '../../protocol/district/timing.ts';
import { Keyring } from '../../transport/keyring.ts';
import { quickSharedCrossing, temporaryFolder } from './quick-district.ts';

const openAt = async (door: Door, reports: Report[] = [], more: Partial<CabinetOptions> = {}) => {
  const cabinet = await openCabinet(door, {
    intersections: [quickSharedCrossing()],
    clock: hostClock,
    stamp: hostStamp,
    latchOf: () => memoryLatch(),
    show: () => {},
    report: (report) => reports.push(report),
    ...more,
  });
  onTestFinished(async () => {
    for (const driver of cabinet.drivers.values()) driver.end(() => {});
    await cabinet.close();
  });
  return cabinet;
};

/** Connects a raw client that can send arbitrary lines. */
const caller = (door: Door) => {
  const heard: LineFromDriver[] = [];
  const socket: Socket = connect(door);
  let text = '';
  socket.on('error', () => {});
  socket.on('data', (bytes) => {
    text += bytes.toString();
    const lines = text.split('\n');
    text = lines.pop() ?? '';
    heard.push(...lines.map((line) => JSON.parse(line) as LineFromDriver));
  });
  onTestFinished(() => {
    socket.destroy();
  });
  return {
    socket,
    heard,
    say: (value: object) => socket.write(`${JSON.stringify(value)}\n`),
    hears: (expected: object) =>
      vi.waitFor(() => expect(heard).toContainEqual(expect.objectContaining(expected)), 4_000),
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
  const door = { path: join(temporaryFolder(), 's') };
  const cabinet = await openAt(door);
  const { heard, say, hears } = caller(door);
  say(enter);
  await hears({ type: 'lamps.entered', digest: digestOf(quickSharedCrossing()) });
  await hears({ type: 'lamps.showing', lamps: cabinet.drivers.get('crossing')?.lamps() });
  expect(cabinet.entered()).toBe(1);
  const beforeMs = hostClock.now();
  say({ type: 'lamps.time', id: 7 });
  await hears({ type: 'lamps.time', id: 7 });
  const answer = heard.find((line) => line.type === 'lamps.time');
  expect(answer?.nowMs).toBeGreaterThanOrEqual(beforeMs);
  expect(answer?.nowMs).toBeLessThanOrEqual(hostClock.now());
});

test('every lamp change is reported', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const { say, hears } = caller(door);
  say(enter);
  await hears({ type: 'lamps.showing', lamps: expect.objectContaining({ east: 'red' }) });
  await hears({ type: 'lamps.showing', lamps: expect.objectContaining({ east: 'flashingRed' }) });
});

test('a node can command only its own groups, after registering, and as the registered incarnation', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  await openAt(door, reports);
  const { say, hears } = caller(door);
  say(sequence(['east']));
  await hears({ type: 'lamps.answer', refused: 'not registered: send lamps.enter first' });
  say({ ...enter, node: 'n9' });
  await hears({ type: 'lamps.refused', reason: 'n9 does not serve crossing' });
  say({ ...enter, intersection: 'elsewhere' });
  await hears({
    type: 'lamps.refused',
    reason: 'this driver does not serve intersection elsewhere',
  });
  say(enter);
  say(sequence(['north', 'south', 'left'], { counter: 2 }));
  await hears({ counter: 2, refused: 'north is not commanded by n2' });
  say(sequence(['east'], { counter: 3, incarnation: 4 }));
  await hears({ counter: 3, refused: 'the connection is registered as incarnation 3' });
  say(sequence(['east'], { counter: 4 }));
  await hears({ type: 'lamps.answer', intersection: 'crossing', incarnation: 3, counter: 4 });
  say({ type: 'lamps.leave', intersection: 'crossing', incarnation: 3 });
  say(enter);
  say(sequence(['east'], { counter: 5 }));
  await hears({
    counter: 5,
    refused: 'stale command from n2: 3.5 is not newer than the leave message of incarnation 3',
  });
  expect(reports.map(({ kind }) => kind)).toContain('refused');
});

const latchedDoor = async (operators?: Operators) => {
  const door = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  const cabinet = await openAt(door, reports, { operators });
  const driver = cabinet.drivers.get('crossing');
  return { door, cabinet, driver, reports, lamps: () => driver?.lamps() };
};

test('an operator can clear a latch and receives its cause; clearing is idempotent', async () => {
  const { door, driver, lamps, reports } = await latchedDoor();
  const { say, heard, hears } = caller(door);
  const clear = { type: 'lamps.clear', intersection: 'crossing' };
  driver?.fail('a relay');
  say(clear);
  await hears({ type: 'lamps.cleared', intersection: 'crossing', reason: 'a relay' });
  expect(lamps()).toMatchObject({ north: 'red', east: 'red' });
  say(clear);
  await vi.waitFor(() => expect(heard).toHaveLength(2));
  expect(heard[1]).toEqual({ type: 'lamps.cleared', intersection: 'crossing' });
  say({ ...clear, intersection: 'elsewhere' });
  await hears({
    type: 'lamps.refused',
    reason: 'this driver does not serve intersection elsewhere',
  });
  expect(reports.map(({ message }) => message)).toContain('an operator cleared the latch: a relay');
});

test('a node cannot clear a latch', async () => {
  const { door, driver, lamps } = await latchedDoor();
  const { say, hears } = caller(door);
  driver?.fail('a relay');
  say(enter);
  say({ type: 'lamps.clear', intersection: 'crossing' });
  await hears({ type: 'lamps.cleared', refused: 'only an operator can clear a latch, not a node' });
  expect(lamps()).toMatchObject({ east: 'flashingRed' });
});

test('if an operator key is configured, clearing a latch requires it and signatures cannot be replayed', async () => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const district = [{ secret: new Uint8Array(32), isSealing: true }];
  const ofNodes = new Keyring('town', { district, operatorPublic: publicKey });
  const both = { district, operatorPublic: publicKey, operatorPrivate: privateKey };
  const { door, driver, lamps } = await latchedDoor(ofNodes);
  driver?.fail('a relay');
  const { say, heard, hears } = caller(door);
  const clear = { type: 'lamps.clear', intersection: 'crossing' };
  const refused = 'clearing a latch requires the operator key';
  const nonce = async () => {
    const before = heard.length;
    say(clear);
    await vi.waitFor(() => expect(heard).toHaveLength(before + 1));
    return String((heard[before] as { nonce?: string }).nonce);
  };
  const isRefused = async (proof: string) => {
    const before = heard.length;
    say({ ...clear, proof });
    await vi.waitFor(() => expect(heard).toHaveLength(before + 1));
    expect(heard[before]).toMatchObject({ type: 'lamps.cleared', refused });
    expect(lamps()).toMatchObject({ east: 'flashingRed' });
  };
  const operator = new Keyring('town', both);
  const word = clearWord('crossing', await nonce());
  await isRefused('');
  // Each nonce is valid for one attempt.
  await isRefused(operator.signed(word));
  await isRefused(operator.signed(clearWord('crossing', 'a'.repeat(22))));
  await isRefused(operator.signed(clearWord('elsewhere', await nonce())));
  await isRefused(new Keyring('village', both).signed(clearWord('crossing', await nonce())));
  expect(await nonce()).not.toBe(await nonce());
  const proof = operator.signed(clearWord('crossing', await nonce()));
  say({ ...clear, proof });
  await hears({ type: 'lamps.cleared', intersection: 'crossing', reason: 'a relay' });
  driver?.fail('a relay again');
  await isRefused(proof);
});

test('a host suspension disconnects all clients and discards their pending lines; they can register again', async () => {
  const { door, cabinet, reports } = await latchedDoor();
  const before = caller(door);
  before.say(enter);
  await vi.waitFor(() => expect(cabinet.entered()).toBe(1));
  // The line stays in the socket buffer, because the driver has not read it yet.
  before.say(sequence(['east']));
  cabinet.suspended(60_000);
  await vi.waitFor(() => expect(before.socket.closed).toBe(true));
  expect(before.heard.filter(({ type }) => type === 'lamps.answer')).toEqual([]);
  expect(reports.map(({ message }) => message)).toEqual([
    'the host was suspended for 60000 ms; discarded all sequences',
  ]);
  const after = caller(door);
  after.say(enter);
  after.say(sequence(['east']));
  await after.hears({ type: 'lamps.answer', counter: 1 });
  expect(after.heard.find(({ type }) => type === 'lamps.answer')).not.toHaveProperty('refused');
});

test('the line being processed is discarded if reading the clock reveals a host suspension', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  let isAsleep = false;
  const now = () => {
    if (isAsleep) {
      isAsleep = false;
      cabinet.suspended(60_000);
    }
    return hostClock.now();
  };
  const cabinet = await openAt(door, reports, { clock: { ...hostClock, now } });
  const { say, socket, heard } = caller(door);
  say(enter);
  await vi.waitFor(() => expect(cabinet.entered()).toBe(1));
  isAsleep = true;
  say(sequence(['east']));
  await vi.waitFor(() => expect(socket.closed).toBe(true));
  expect(heard.filter(({ type }) => type === 'lamps.answer')).toEqual([]);
  // If the sequence had been accepted, its counter could not be reused.
  const again = caller(door);
  again.say(enter);
  again.say(sequence(['east']));
  await again.hears({ type: 'lamps.answer', counter: 1 });
  expect(again.heard.find(({ type }) => type === 'lamps.answer')).not.toHaveProperty('refused');
  expect(reports).toHaveLength(1);
});

test('a newer incarnation fences off the older one on any connection, but accepted sequences stay valid', async () => {
  const { door, reports } = await latchedDoor();
  const [former, later] = [caller(door), caller(door)];
  former.say(enter);
  former.say(sequence(['east'], { counter: 8 }));
  await former.hears({ type: 'lamps.answer', incarnation: 3, counter: 8 });
  later.say({ ...enter, incarnation: 4 });
  await later.hears({ type: 'lamps.entered' });
  // The older incarnation's commands remain valid until the newer one sends its first command.
  former.say(sequence(['east'], { counter: 9 }));
  await former.hears({ type: 'lamps.answer', incarnation: 3, counter: 9 });
  later.say(sequence(['east'], { incarnation: 4, counter: 1 }));
  await later.hears({ type: 'lamps.answer', incarnation: 4, counter: 1 });
  former.say(sequence(['east'], { counter: 10 }));
  await former.hears({ counter: 10, refused: 'stale command from n2: 3.10 is not newer than 4.1' });
  former.socket.destroy();
  const again = caller(door);
  again.say(enter);
  again.say(sequence(['east'], { counter: 11 }));
  await again.hears({ counter: 11, refused: 'stale command from n2: 3.11 is not newer than 4.1' });
  expect(reports.map(({ kind }) => kind)).toEqual(['refused', 'refused']);
});

test('a node receives the last accepted command for its id when it registers or is rejected', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const [former, later] = [caller(door), caller(door)];
  former.say(enter);
  await former.hears({ type: 'lamps.entered' });
  expect(former.heard.find(({ type }) => type === 'lamps.entered')).not.toHaveProperty('last');
  former.say(sequence(['east'], { counter: 8 }));
  await former.hears({ type: 'lamps.answer', counter: 8 });
  expect(former.heard.find(({ type }) => type === 'lamps.answer')).not.toHaveProperty('last');
  later.say({ ...enter, incarnation: 2 });
  await later.hears({ type: 'lamps.entered', last: { incarnation: 3, counter: 8 } });
  later.say(sequence(['east'], { incarnation: 2, counter: 1 }));
  await later.hears({ type: 'lamps.answer', counter: 1, last: { incarnation: 3, counter: 8 } });
  former.say({ type: 'lamps.leave', intersection: 'crossing', incarnation: 3 });
  later.say(enter);
  const left = { incarnation: 3, counter: Number.MAX_SAFE_INTEGER };
  await later.hears({ type: 'lamps.entered', last: left });
});

test('malformed lines are rejected and counted, and too many close the connection', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const { socket, say, hears } = caller(door);
  socket.write('green!\n{"type":"lamps.time"}\n[]\n\n');
  say({ ...sequence(['east']), timelines: { east: [{ lamp: 'pink', untilMs: 1 }] } });
  await hears({ type: 'lamps.refused', reason: 'malformed line (4 on this connection)' });
  say({ type: 'lamps.time', id: 1 });
  await hears({ type: 'lamps.time', id: 1 });
  socket.write('x\n'.repeat(200));
  await vi.waitFor(() => expect(socket.closed).toBe(true));
});

test('an oversized line closes its connection without affecting other clients', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const [endless, other] = [caller(door), caller(door)];
  endless.socket.write('x'.repeat(LAMP_LINE_BYTES_MAX + 10));
  await vi.waitFor(() => expect(endless.socket.closed).toBe(true));
  other.say({ type: 'lamps.time', id: 1 });
  await other.hears({ type: 'lamps.time', id: 1 });
});

test('a client that does not read is disconnected and does not delay other clients', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  const cabinet = await openAt(door);
  const [stalled, other] = [caller(door), caller(door)];
  stalled.say(enter);
  other.say({ ...enter, node: 'n1' });
  await vi.waitFor(() => expect(cabinet.entered()).toBe(2));
  stalled.socket.pause();
  for (let id = 0; id < 40_000; id += 1) stalled.say({ type: 'lamps.time', id });
  await vi.waitFor(() => expect(cabinet.entered()).toBe(1), 4_000);
  other.say({ type: 'lamps.time', id: 1 });
  await other.hears({ type: 'lamps.time', id: 1 });
});

test('a second driver on the same socket is rejected', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  await expect(openAt(door)).rejects.toThrow(
    new CabinetError(
      `another lamp driver serves crossing (process ${process.pid}, ${door.path}). ` +
        'Stop one of the two; the driver of a killed node exits automatically within about a minute, ' +
        `or stop it now with: kill ${process.pid}`,
    ),
  );
});

test('the stale socket of a dead driver is replaced', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  const dead = createServer().listen(door.path);
  await vi.waitFor(() => expect(dead.listening).toBe(true));
  // Moving the socket file aside while the server closes leaves a stale file, as a kill would.
  renameSync(door.path, `${door.path}.kept`);
  await new Promise((resolve) => dead.close(resolve));
  renameSync(`${door.path}.kept`, door.path);
  await openAt(door);
  const { say, hears } = caller(door);
  say({ type: 'lamps.time', id: 1 });
  await hears({ type: 'lamps.time', id: 1 });
});

test('a socket that is deleted with its directory is recreated, and nodes stay connected', async () => {
  const folder = join(temporaryFolder(), 'sockets');
  mkdirSync(folder);
  const door = { path: join(folder, 's') };
  const reports: Report[] = [];
  const cabinet = await openAt(door, reports);
  const node = caller(door);
  node.say(enter);
  await node.hears({ type: 'lamps.entered' });
  rmSync(folder, { recursive: true });
  await vi.waitFor(() => expect(existsSync(door.path)).toBe(true), 20_000);
  const late = caller(door);
  late.say({ ...enter, node: 'n1' });
  await late.hears({ type: 'lamps.entered' });
  node.say({ type: 'lamps.time', id: 1 });
  await node.hears({ type: 'lamps.time', id: 1 });
  expect(cabinet.entered()).toBe(2);
  expect(reports.map(({ message }) => message)).toEqual([
    `the socket ${door.path} was deleted and has been recreated; exclude its directory from cleanup`,
  ]);
});

test('a driver does not touch a socket that another driver has created at the path of its deleted one', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  const reports: Report[] = [];
  const first = await openAt(door, reports);
  rmSync(door.path);
  await openAt(door);
  await vi.waitFor(() => expect(reports).toHaveLength(1), 20_000);
  expect(reports[0]?.message).toContain(
    'the socket no longer accepts connections: another lamp driver serves crossing',
  );
  await first.close();
  const { say, hears } = caller(door);
  say({ type: 'lamps.time', id: 1 });
  await hears({ type: 'lamps.time', id: 1 });
});

test('over TCP, the driver listens only on loopback addresses', async () => {
  await expect(openAt({ host: '0.0.0.0', port: 0 })).rejects.toThrow(CabinetError);
  await openAt({ host: '127.0.0.1', port: 0 });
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
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const [node, operator, late] = [caller(door), caller(door), caller(door)];
  node.say(enter);
  await node.hears({ type: 'lamps.entered' });
  operator.say({ ...input, active: true });
  await node.hears({ ...input, active: true });
  await operator.hears({ type: 'lamps.showing' });
  late.say(enter);
  await late.hears({ ...input, active: true });
  operator.say({ ...input, active: false });
  await late.hears({ ...input, active: false });
  const last = caller(door);
  last.say(enter);
  last.say({ type: 'lamps.time', id: 1 });
  await last.hears({ type: 'lamps.time' });
  expect(last.heard.map(({ type }) => type)).not.toContain('lamps.input');
});

test('a watching client receives lamp states and changes, and no input is sent to nodes', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const [node, watcher] = [caller(door), caller(door)];
  node.say(enter);
  await node.hears({ type: 'lamps.entered' });
  watcher.say({ type: 'lamps.watch', intersection: 'crossing' });
  await watcher.hears({ type: 'lamps.showing', intersection: 'crossing' });
  const seen = watcher.heard.length;
  node.say(sequence(['east']));
  await vi.waitFor(() => expect(watcher.heard.length).toBeGreaterThan(seen), 4_000);
  expect(node.heard.map(({ type }) => type)).not.toContain('lamps.input');
  watcher.say({ type: 'lamps.watch', intersection: 'elsewhere' });
  await watcher.hears({ type: 'lamps.refused' });
});

test('an input with a duration expires automatically', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const { say, hears } = caller(door);
  say(enter);
  say({ ...input, active: true, forMs: 100 });
  await hears({ ...input, active: true });
  await hears({ ...input, active: false });
});

test('an input for an unknown group is rejected with a list of the groups', async () => {
  const door = { path: join(temporaryFolder(), 's') };
  await openAt(door);
  const { say, hears } = caller(door);
  say({ ...input, group: 'up', active: true });
  const reason = 'unknown signal group up at crossing; valid groups: north, south, left, east';
  await hears({ type: 'lamps.refused', reason });
});
