/**
 * Tests that the simulated network applies the configured faults and is deterministic for a given
 * seed.
 */
import { expect, test } from 'vitest';
import { type Faults, MemoryNetwork } from '../../transport/simulated/memory.ts';
import { bytesOf, RecordingHandlers } from './recording-handlers.ts';
import { seeded } from './seeded-random.ts';
import { VirtualTime } from './virtual-time.ts';

const createNetwork = async (names: string[], faults: Partial<Faults> = {}, seed = 1) => {
  const time = new VirtualTime();
  const network = new MemoryNetwork({ random: seeded(seed), later: time.later, faults });
  const open = async (name: string) => {
    const recorder = new RecordingHandlers();
    return { recorder, port: await network.transport(name).open(recorder) };
  };
  const nodes = await Promise.all(names.map(open));
  const [a, b, c] = nodes;
  return { time, network, open, nodes, a: a!, b: b!, c: c! };
};

const messages = Array.from({ length: 300 }, (_, index) => `${index}`);
const unreliable = {
  latencyMsMin: 1,
  latencyMsMax: 9,
  lossRatio: 0.3,
  duplicationRatio: 0.2,
  reorderRatio: 0.1,
};

const receiveWithFaults = async (faults: Partial<Faults>, seed: number): Promise<string[]> => {
  const { a, b, time } = await createNetwork(['a', 'b'], faults, seed);
  for (const message of messages) {
    a.port.sendAll(bytesOf(message));
    time.run(20);
  }
  time.run(1000);
  return b.recorder.texts;
};

test('the same seed produces the same losses, duplicates and order, and a different seed does not', async () => {
  const received = await receiveWithFaults(unreliable, 7);
  expect(await receiveWithFaults(unreliable, 7)).toEqual(received);
  expect(await receiveWithFaults(unreliable, 8)).not.toEqual(received);
});

test('messages are lost, duplicated and reordered at approximately the configured rates', async () => {
  const lost = messages.length - (await receiveWithFaults({ lossRatio: 0.3 }, 1)).length;
  expect(lost / messages.length).toBeCloseTo(0.3, 1);
  const doubled = (await receiveWithFaults({ duplicationRatio: 0.2 }, 1)).length - messages.length;
  expect(doubled / messages.length).toBeCloseTo(0.2, 1);
  const received = await receiveWithFaults({ reorderRatio: 0.1, reorderMs: 30 }, 1);
  const late = received.filter((message, index) => Number(received[index - 1]) > Number(message));
  expect(late.length / messages.length).toBeCloseTo(0.1, 1);
  expect(received.toSorted()).toEqual(messages.toSorted());
});

test('packet loss delays a connection without losing or reordering messages', async () => {
  const { a, b, time } = await createNetwork(['a', 'b'], unreliable);
  for (const message of messages) a.port.sendOne(b.port.address, bytesOf(message));
  time.run(50);
  expect(b.recorder.texts.length).toBeLessThan(messages.length);
  time.run(messages.length * 200);
  expect(b.recorder.texts).toEqual(messages);
  expect(a.recorder.losses).toEqual([]);
});

test('a cut affects one direction only', async () => {
  const { a, b, c, network, time } = await createNetwork(['a', 'b', 'c']);
  network.cut('a', 'b');
  a.port.sendAll(bytesOf('from a'));
  b.port.sendAll(bytesOf('from b'));
  time.run(10);
  expect(a.recorder.texts.toSorted()).toEqual(['from a', 'from b']);
  expect(b.recorder.texts).toEqual(['from b']);
  expect(c.recorder.texts.toSorted()).toEqual(['from a', 'from b']);
  network.mend('a', 'b');
  a.port.sendAll(bytesOf('mended'));
  time.run(10);
  expect(b.recorder.texts).toEqual(['from b', 'mended']);
});

test('a partition separates its sides, and unlisted hosts form an additional side', async () => {
  const { nodes, network, time } = await createNetwork(['a', 'b', 'c', 'd', 'e']);
  const broadcast = (text: string) => {
    nodes[0]!.port.sendAll(bytesOf(text));
    time.run(10);
    return nodes.map(({ recorder }) => recorder.texts.includes(text));
  };
  network.partition([['a', 'b'], ['c']]);
  expect(broadcast('parted')).toEqual([true, true, false, false, false]);
  network.partition([['b']]);
  expect(broadcast('parted otherwise')).toEqual([true, false, true, true, true]);
  network.isolate('c');
  expect(broadcast('without c')).toEqual([true, false, false, true, true]);
  network.heal();
  expect(broadcast('healed')).toEqual([true, true, true, true, true]);
});

test('a slow link delays datagrams and connections by the given time until it is healed', async () => {
  const { nodes, a, b, network, time } = await createNetwork(['a', 'b', 'c']);
  network.delay('a', 'b', 300);
  a.port.sendAll(bytesOf('to all'));
  a.port.sendOne(b.port.address, bytesOf('to one'));
  b.port.sendAll(bytesOf('back'));
  time.run(200);
  expect(nodes.map(({ recorder }) => recorder.texts.toSorted())).toEqual([
    ['back', 'to all'],
    ['back'],
    ['back', 'to all'],
  ]);
  time.run(200);
  expect(b.recorder.texts.toSorted()).toEqual(['back', 'to all', 'to one']);
  network.heal();
  a.port.sendAll(bytesOf('again'));
  time.run(10);
  expect(b.recorder.texts).toContain('again');
});

test('a connection survives a short cut, and all messages then arrive in order', async () => {
  const { a, b, network, time } = await createNetwork(['a', 'b']);
  a.port.sendOne(b.port.address, bytesOf('before'));
  time.run(10);
  network.partition([['a'], ['b']]);
  a.port.sendOne(b.port.address, bytesOf('during'));
  time.run(2000);
  expect(b.recorder.texts).toEqual(['before']);
  network.heal();
  a.port.sendOne(b.port.address, bytesOf('after'));
  time.run(5000);
  expect(b.recorder.texts).toEqual(['before', 'during', 'after']);
  expect(a.recorder.losses).toEqual([]);
});

test.each([
  { from: 'a', to: 'b', expected: ['before'] },
  { from: 'b', to: 'a', expected: ['before', 'during'] },
])(
  'a link from $from to $to that stays cut is reported as unreachable',
  async ({ from, to, expected }) => {
    const { a, b, network, time } = await createNetwork(['a', 'b']);
    a.port.sendOne(b.port.address, bytesOf('before'));
    time.run(10);
    network.cut(from, to);
    a.port.sendOne(b.port.address, bytesOf('during'));
    time.run(2990);
    expect(a.recorder.losses).toEqual([]);
    time.run(20);
    expect(a.recorder.losses).toEqual([{ to: b.port.address, why: 'unreachable' }]);
    network.heal();
    time.run(1000);
    expect(b.recorder.texts).toEqual(expected);
  },
);

test('an unassigned address is reported as unreachable', async () => {
  const { a, time } = await createNetwork(['a']);
  const to = { host: '10.0.9.9', port: 6000 };
  a.port.sendOne(to, bytesOf('hello'));
  time.run(4000);
  expect(a.recorder.losses).toEqual([{ to, why: 'unreachable' }]);
});

test('a crash resets the connections of peers, and messages in flight still arrive', async () => {
  const { a, b, c, network, time } = await createNetwork(['a', 'b', 'c']);
  a.port.sendOne(b.port.address, bytesOf('hello'));
  b.port.sendOne(c.port.address, bytesOf('hello'));
  time.run(10);
  b.port.sendOne(c.port.address, bytesOf('last words'));
  network.crash('b');
  b.port.sendOne(c.port.address, bytesOf('from the dead'));
  time.run(10);
  expect(a.recorder.losses).toEqual([{ to: b.port.address, why: 'reset' }]);
  expect(c.recorder.texts).toEqual(['hello', 'last words']);
  expect([...b.recorder.losses, ...c.recorder.losses]).toEqual([]);
});

test('a crash causes no reset across a cut link', async () => {
  const { a, b, network, time } = await createNetwork(['a', 'b']);
  a.port.sendOne(b.port.address, bytesOf('hello'));
  time.run(10);
  network.isolate('b');
  network.crash('b');
  time.run(10_000);
  expect(a.recorder.losses).toEqual([]);
  a.port.sendOne(b.port.address, bytesOf('hello?'));
  time.run(4000);
  expect(a.recorder.losses).toEqual([{ to: b.port.address, why: 'unreachable' }]);
});

test('a restarted node keeps its address and receives no unicast messages sent before the crash', async () => {
  const { a, b, network, open, time } = await createNetwork(['a', 'b'], { latencyMsMin: 5 });
  a.port.sendOne(b.port.address, bytesOf('hello'));
  time.run(50);
  a.port.sendOne(b.port.address, bytesOf('for the dead one'));
  a.port.sendAll(bytesOf('for all'));
  network.crash('b');
  const restarted = await open('b');
  expect(restarted.port.address).toEqual(b.port.address);
  time.run(50);
  expect(a.recorder.losses).toEqual([{ to: b.port.address, why: 'reset' }]);
  a.port.sendOne(b.port.address, bytesOf('for the new one'));
  time.run(50);
  expect(restarted.recorder.texts).toEqual(['for all', 'for the new one']);
});

test('opening a second port on one host fails an assertion', async () => {
  const { open } = await createNetwork(['a']);
  await expect(open('a')).rejects.toThrow('already has an open port');
});
