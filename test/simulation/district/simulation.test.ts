/** Tests the components of the simulation: random numbers, clocks, event loops and disks. */
import { expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { Disk } from '../../../simulation/district/simulated-disk.ts';
import { EventLoop, HostClock } from '../../../simulation/district/simulated-host.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { findConvergenceProblem } from '../../../simulation/scenarios/convergence.ts';
import { proposePlans } from '../../../simulation/scenarios/workload.ts';

test('a seed always generates the same numbers, and each stream has its own sequence', () => {
  const draw = (seed: number, name: string) => {
    const stream = createRandom(seed, name);
    return Array.from({ length: 5 }, () => stream.below(1_000));
  };
  expect(draw(7, 'a')).toEqual(draw(7, 'a'));
  expect(draw(7, 'a')).not.toEqual(draw(7, 'b'));
  expect(draw(7, 'a')).not.toEqual(draw(8, 'a'));
  expect(createRandom(1, 'x').shuffle([1, 2, 3, 4]).sort()).toEqual([1, 2, 3, 4]);
});

test('random numbers are evenly distributed', () => {
  const stream = createRandom(3, 'even');
  const buckets = new Array<number>(10).fill(0);
  for (let k = 0; k < 10_000; k += 1) {
    const bucket = stream.below(10);
    buckets[bucket] = (buckets[bucket] ?? 0) + 1;
  }
  for (const count of buckets) expect(Math.abs(count - 1_000)).toBeLessThan(150);
});

test.each([1, 7, 25, 120])(
  'a generated district of %i intersections passes district file validation',
  (count) => {
    const { timing, discovery, ...rest } = createDistrict(count);
    const result = checkDistrict(JSON.parse(JSON.stringify({ ...rest, timing, discovery })));
    expect(result).toHaveProperty('district');
  },
);

test('timers on a drifting clock never fire early', () => {
  const virtual = new VirtualClock();
  const clock = new HostClock(virtual, { offsetMs: 5_000, driftPpm: 100_000 });
  const due: number[] = [];
  clock.setTimeout(() => due.push(clock.now()), 1_100);
  virtual.run(500);
  clock.drift(-500_000);
  virtual.run(10_000);
  expect(due).toHaveLength(1);
  expect(due[0]).toBeGreaterThanOrEqual(6_100);
  expect(due[0]).toBeLessThan(6_100.01);
});

test('after a stall, an event loop fires its timers before it handles queued input', () => {
  const virtual = new VirtualClock();
  const loop = new EventLoop(new HostClock(virtual));
  const seen: string[] = [];
  loop.setTimeout(() => seen.push(`timer ${Math.round(loop.now())}`), 20);
  const cleared = loop.setTimeout(() => seen.push('cleared'), 30);
  loop.stall();
  loop.enqueue(() => seen.push('datagram'));
  virtual.run(50);
  loop.clearTimeout(cleared);
  expect(seen).toEqual([]);
  loop.resume();
  expect(seen).toEqual(['timer 50', 'datagram']);
});

test('an infinite loop of zero-delay timers throws an error', () => {
  const virtual = new VirtualClock();
  const rearm = () => {
    virtual.setTimeout(rearm, 0);
  };
  rearm();
  expect(() => virtual.run(1)).toThrow('infinite timer loop at 0 ms');
});

test('a process in a busy loop of timers is reported once a second', () => {
  const virtual = new VirtualClock();
  const reported: string[] = [];
  const loop = new EventLoop(new HostClock(virtual), (message) => reported.push(message));
  const rearm = (ms: number) => {
    loop.setTimeout(() => rearm(ms), ms);
  };
  rearm(5);
  virtual.run(3_000);
  expect(reported).toEqual([]);
  rearm(0);
  virtual.run(3_004);
  expect(reported).toEqual([expect.stringMatching(/^busy loop: 501 timers fired within \d/)]);
});

test('a process that has exited runs no more callbacks', () => {
  const virtual = new VirtualClock();
  const loop = new EventLoop(new HostClock(virtual));
  const seen: string[] = [];
  loop.setTimeout(() => seen.push('timer'), 1);
  loop.end();
  loop.enqueue(() => seen.push('datagram'));
  virtual.run(10);
  expect(seen).toEqual([]);
});

const createDisk = (seed = 1) => {
  const clock = new VirtualClock();
  const disk = new Disk({ clock, random: createRandom(seed, 'disk') });
  const open = () =>
    disk.open(
      (done) => done(),
      () => {},
    );
  const vote = (term: number) => ({
    puts: [{ key: 'vote', value: { term, votedFor: 'n1' } }],
    removes: [],
  });
  return { clock, disk, open, vote };
};

test('confirmed writes and a prefix of the unconfirmed writes survive a crash', () => {
  const { clock, disk, open, vote } = createDisk();
  const first = open();
  const reported: number[] = [];
  for (const term of [1, 2, 3, 4]) {
    first.write(vote(term), () => reported.push(term));
    if (term === 1) clock.run(100);
  }
  expect(reported).toEqual([1]);
  disk.crash();
  disk.settle({ lost: 1 });
  const second = open();
  expect(second.recovered.vote).toEqual({ term: 3, votedFor: 'n1' });
  expect(second.incarnation).toBe(first.incarnation + 1);
  expect(second.id).toBe(first.id);
  clock.run(1_000);
  expect(reported).toEqual([1]);
});

test('a wiped disk is a new, empty store', () => {
  const { clock, disk, open, vote } = createDisk();
  const first = open();
  first.write(vote(5), () => {});
  clock.run(100);
  disk.crash();
  disk.settle({ wipe: true });
  const second = open();
  expect(second.id).not.toBe(first.id);
  expect(second.recovered.vote.term).toBe(0);
  // The incarnation counter is lost with the store, so the node may restart with a lower
  // incarnation number than its peers have seen.
  expect(second.incarnation).toBe(first.incarnation);
  expect(
    disk.open(
      (done) => done(),
      () => {},
      { wallMs: 0, known: 700 },
    ).incarnation,
  ).toBeGreaterThan(700);
});

test.each([
  ['done', 100, 'g'],
  ['lost in a crash', 0, undefined],
] as const)('a store reset is atomic: %s', (_, ms, group) => {
  const { clock, disk, open, vote } = createDisk();
  const first = open();
  first.write(vote(5), () => {});
  clock.run(100);
  first.reset(
    () => [{ key: 'group', value: { group: 'g', voters: [] } }],
    () => {},
  );
  clock.run(100 + ms);
  disk.crash();
  disk.settle({});
  const second = open();
  expect(second.recovered.group?.group).toBe(group);
  expect(second.id === first.id).toBe(group === undefined);
  expect(second.recovered.vote.term).toBe(group === undefined ? 5 : 0);
  expect(second.incarnation).toBe(2);
});

test('a simulation without faults converges, and stays converged when all nodes stall briefly', async () => {
  const city = createSimulation({ seed: 5, district: 4 });
  city.start();
  proposePlans(city, 1_000);
  await city.run(10_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  for (const id of city.ids) city.stall(id, 400);
  await city.run(20_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(city.violations).toEqual([]);
});

test('runFor advances by its duration each time, and rejects an invalid one', async () => {
  const simulation = createSimulation({ seed: 1, district: 1 });
  simulation.start();
  await simulation.runFor(1_000);
  await simulation.runFor(1_000);
  expect(simulation.now()).toBe(2_000);
  for (const durationMs of [-1, Number.NaN, Number.POSITIVE_INFINITY])
    await expect(simulation.runFor(durationMs)).rejects.toThrow(RangeError);
});
