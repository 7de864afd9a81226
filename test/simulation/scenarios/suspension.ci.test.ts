/**
 * Tests suspended hosts. The clock and all processes of a host are paused for a while, and the
 * processes detect the suspension when they resume.
 */
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { EventLoop, HostClock } from '../../../simulation/district/simulated-host.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { findConvergenceProblem } from '../../../simulation/scenarios/convergence.ts';

test('a suspended clock and its timers resume from where they were paused', () => {
  const virtual = new VirtualClock();
  const clock = new HostClock(virtual, { offsetMs: 1_000 });
  const fired: number[] = [];
  clock.setTimeout(() => fired.push(Math.round(virtual.now())), 300);
  const cleared = clock.setTimeout(() => fired.push(-1), 200);
  virtual.run(100);
  clock.suspend();
  virtual.run(5_100);
  expect(clock.now()).toBe(1_100);
  clock.clearTimeout(cleared);
  clock.resume(() => fired.push(Math.round(virtual.now())));
  virtual.run(9_000);
  expect(fired).toEqual([5_100, 5_300]);
  expect(clock.now()).toBeCloseTo(1_000 + 4_000, 6);
});

test('a process on a suspended host receives its queued input only when the host resumes', () => {
  const virtual = new VirtualClock();
  const clock = new HostClock(virtual);
  const loop = new EventLoop(clock);
  const seen: string[] = [];
  clock.suspend();
  loop.enqueue(() => seen.push('datagram'));
  loop.setTimeout(() => seen.push('timer'), 10);
  virtual.run(1_000);
  expect(seen).toEqual([]);
  clock.resume(() => seen.push('driver'));
  expect(seen).toEqual(['driver', 'datagram']);
  virtual.run(1_011);
  expect(seen).toEqual(['driver', 'datagram', 'timer']);
});

test('a process detects the length of a suspension within 50 ms, or immediately if it checks', () => {
  const virtual = new VirtualClock();
  const clock = new HostClock(virtual);
  const reported: string[] = [];
  const watch = (name: string) =>
    clock.watch(new EventLoop(clock), (byMs) =>
      reported.push(`${name} at ${virtual.now()} by ${byMs}`),
    );
  watch('a');
  const hasty = watch('b');
  watch('c').stop();
  virtual.run(100);
  clock.suspend();
  virtual.run(2_100);
  clock.resume(hasty.look);
  virtual.run(2_151);
  expect(reported).toEqual([
    'b at 2100 by 2000',
    expect.stringMatching(/^a at 2150\.\d+ by 2000$/),
  ]);
});

interface RecordedEvent {
  readonly atMs: number;
  readonly node: string;
  readonly type: string;
}

/**
 * Runs a simulation until it has converged, recording the messages, local events and greens of its
 * nodes.
 */
const startConverged = async (shared: boolean) => {
  const events: RecordedEvent[] = [];
  const district = shared ? createSharedDistrict([4]) : createDistrict(4);
  const city: Simulation = createSimulation({
    seed: 5,
    district,
    clocks: { offsetMsMax: 1e7, driftPpmMax: 100 },
    journal: (line) => {
      const { node } = line;
      const atMs = line.t;
      if (line.kind === 'fact') events.push({ atMs, node, type: line.event.type });
      if (line.kind === 'said') events.push({ atMs, node, type: line.type });
      if (line.kind === 'lamps' && Object.values(line.lamps).includes('green')) {
        events.push({ atMs, node, type: 'green' });
      }
    },
  });
  city.start();
  await city.run(90_000);
  return { city, events };
};

const leaderOf = (city: Simulation) => {
  const leader = city.ids.find((id) => city.node(id).getSnapshot('election')?.value === 'leader');
  if (leader === undefined) throw new Error('no leader was elected');
  return leader;
};

test.each([
  [
    'the leader of a district without shared intersections steps down after a host suspension, sends no stale time, and rejoins',
    false,
  ],
  [
    'the leader of a district with a shared intersection steps down after a host suspension, sends no stale time, and rejoins',
    true,
  ],
])('%s', async (_, shared) => {
  const { city, events } = await startConverged(shared);
  const leader = leaderOf(city);
  const from = city.now();
  city.suspend(leader, 800);
  await city.run(from + 30_000);
  expect(city.violations).toEqual([]);
  const after = events.filter(
    ({ atMs, node }) => node === leader && atMs >= Math.floor(from + 800),
  );
  const of = (type: string) => after.filter((event) => event.type === type);
  expect(of('clock.jumped')).toHaveLength(1);
  expect(of('clock.jumped')[0]?.atMs).toBeLessThanOrEqual(from + 851);
  const voided = after.findIndex(({ type }) => type === 'timekeeper.voided');
  const firstTimeResponse = after.findIndex(({ type }) => type === 'timekeeper.tell');
  expect(voided).toBeGreaterThanOrEqual(0);
  expect(firstTimeResponse === -1 || firstTimeResponse > voided).toBe(true);
  expect(of('election.lost').length).toBeGreaterThan(0);
  expect(findConvergenceProblem(city)).toBeUndefined();
});

test('no two greens conflict while the hosts of a shared intersection are suspended in turn', async () => {
  const { city, events } = await startConverged(true);
  const draw = city.random('sleep');
  for (let turn = 0; turn < 60 && city.violations.length === 0; turn += 1) {
    city.suspend(draw.pick(city.ids), draw.between(10, 6_000));
    await city.run(city.now() + draw.between(100, 9_000));
  }
  expect(city.violations).toEqual([]);
  // Lamps that stay red would satisfy the invariants trivially.
  expect(events.filter(({ type }) => type === 'green').length).toBeGreaterThan(20);
});
