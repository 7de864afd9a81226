/**
 * Tests signal operation in a simulation with the real lamp drivers and the lamp safety checker. An
 * isolated node keeps operating and later returns to its plan, and preemption calls get their
 * green.
 */
import { expect, test } from 'vitest';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { quantile } from '../../../protocol/quantile.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { sampled } from '../../size.ts';

const SECOND = 1000;
const MINUTE = 60 * SECOND;

/** Creates a simulation that records its lamp changes and the local events of its nodes. */
const createRecordedSimulation = (
  seed: number,
  count: number,
  clocks?: { offsetMsMax: number; driftPpmMax: number },
) => {
  const shown: { t: number; intersection: string; lamps: Lamps }[] = [];
  const facts: { t: number; node: string; event: Emitted }[] = [];
  /** By how much the time in which each node counts its cycles is ahead of the simulation's. */
  const planLeadsMs = new Map<string, number>();
  const journal = (line: JournalLine) => {
    if (line.kind === 'lamps') shown.push(line);
    if (line.kind === 'timeBase' && line.planMs !== undefined)
      planLeadsMs.set(line.node, line.planMs - line.t);
    if (line.kind === 'fact') facts.push(line);
  };
  const city = createSimulation({ seed, district: count, journal, ...(clocks && { clocks }) });
  return { city, shown, facts, planLeadsMs };
};

type RecordedSimulation = ReturnType<typeof createRecordedSimulation>;

const greensAt = (
  { shown }: RecordedSimulation,
  intersection: string,
  fromMs: number,
  untilMs: number,
) => {
  const there = shown.filter((line) => line.intersection === intersection);
  return there.filter(
    ({ t, lamps }, k) =>
      t >= fromMs &&
      t < untilMs &&
      lamps['NS'] === 'green' &&
      there[k - 1]?.lamps['NS'] !== 'green',
  );
};

const isKeeper = (city: Simulation, id: string) =>
  city.node(id).getSnapshot('timekeeper')?.value === 'keeping';

/**
 * For each cycle of a node, returns the difference in milliseconds between the actual start and the
 * start that the plan specifies in the leader's time base.
 */
const deviationsMs = (
  { city, facts, planLeadsMs }: RecordedSimulation,
  node: string,
  fromMs: number,
): number[] => {
  const phases = city.node(node).getSnapshot('phases')?.context as { plan: Plan } | undefined;
  const plan = phases?.plan ?? { id: '', cycleS: 1, intersections: [] };
  const planned = plan.intersections.find(({ id }) => id === `x${node.slice(1)}`);
  const first = planned?.splits[0]?.stage;
  const leadMs = planLeadsMs.get(city.ids.find((id) => isKeeper(city, id)) ?? '') ?? Number.NaN;
  const cycleMs = plan.cycleS * SECOND;
  return facts.flatMap(({ t, node: who, event }) => {
    if (who !== node || t < fromMs || event.type !== 'phases.changed' || event.stage !== first) {
      return [];
    }
    const phase = (t + leadMs - (planned?.offsetS ?? 0) * SECOND + cycleMs / 2) % cycleMs;
    return [Math.abs(phase - cycleMs / 2)];
  });
};

test.each(sampled(3, [3, 11, 29]))(
  'an isolated node keeps operating and returns to coordination without violating a minimum time: seed %i',
  async (seed) => {
    const run = createRecordedSimulation(seed, 4, { offsetMsMax: 100_000, driftPpmMax: 0 });
    const { city } = run;
    city.start();
    await city.run(3 * MINUTE);
    const [cut = ''] = city.ids.filter((id) => !isKeeper(city, id));
    // A clock drift of 10,000 ppm adds up to 3 s in five minutes, which is enough for the node to
    // lose signal coordination.
    city.drift(cut, 10_000);
    const sides = [[cut]];
    city.partition(sides);
    const cutMs = city.now();
    await city.run(cutMs + 5 * MINUTE);
    expect(Math.max(...deviationsMs(run, cut, cutMs + 4 * MINUTE))).toBeGreaterThan(1.5 * SECOND);
    const alone = greensAt(run, `x${cut.slice(1)}`, cutMs, city.now());
    // No cycle is longer than 28 s, so five minutes must contain more than ten greens.
    expect(alone.length).toBeGreaterThan(10);
    city.drift(cut, 0);
    city.reunite(sides);
    const healedMs = city.now();
    await city.run(healedMs + 3 * MINUTE);
    const deviations = deviationsMs(run, cut, healedMs + 2 * MINUTE);
    expect(deviations.length).toBeGreaterThan(1);
    expect(Math.max(...deviations)).toBeLessThan(100);
    expect(city.violations).toEqual([]);
  },
);

test('an isolated node responds to its cabinet inputs', async () => {
  const run = createRecordedSimulation(5, 3);
  const { city, shown } = run;
  city.start();
  await city.run(MINUTE);
  city.partition([['n2']]);
  await city.run(city.now() + 30 * SECOND);
  const lampNow = () => shown.findLast(({ intersection }) => intersection === 'x2')?.lamps['EW'];
  for (const active of [true, false]) {
    city.node('n2').cabinet?.input({ input: 'preempt', group: 'EW', active });
    await city.run(city.now() + 20 * SECOND);
    if (active) expect(lampNow()).toBe('green');
    const changes = shown.length;
    await city.run(city.now() + 40 * SECOND);
    if (active) expect(lampNow()).toBe('green');
    else expect(shown.length).toBeGreaterThan(changes);
  }
  expect(city.violations).toEqual([]);
});

/**
 * Sends a preemption call. Returns the delays until the call is committed and until the green is
 * shown.
 */
const preempt = async (
  { city, shown, facts }: RecordedSimulation,
  call: { at: string; group: string },
) => {
  const { at, group } = call;
  const id = `${at}/${group}`;
  const marks = { shown: shown.length, facts: facts.length };
  const t = city.now();
  const [proposer = ''] = city.ids;
  city.node(proposer).propose({ kind: 'preempt.call', id, intersection: at, group, forS: 60 });
  await city.run(t + 25 * SECOND);
  const green = shown
    .slice(marks.shown)
    .find(({ intersection, lamps }) => intersection === at && lamps[group] === 'green');
  const agreed = facts
    .slice(marks.facts)
    .find(
      ({ event }) =>
        event.type === 'replica.committed' &&
        event.command.kind === 'preempt.call' &&
        event.command.id === id,
    );
  city.node(proposer).propose({ kind: 'preempt.clear', id });
  await city.run(city.now() + 5 * SECOND + (t % 7) * SECOND);
  return { commitMs: (agreed?.t ?? Infinity) - t, greenMs: (green?.t ?? Infinity) - t };
};

const startSimulation = async (
  seed: number,
): Promise<{ run: RecordedSimulation; city: Simulation }> => {
  const run = createRecordedSimulation(seed, 6);
  run.city.start();
  await run.city.run(MINUTE);
  return { run, city: run.city };
};

test('a preemption call at any time gets its green within one minimum green and two stage changes', async () => {
  const { run, city } = await startSimulation(17);
  const draw = city.random('calls');
  const waits: number[] = [];
  const commits: number[] = [];
  for (let k = 0; k < 30; k += 1) {
    await city.run(city.now() + draw.between(0, 12 * SECOND));
    const at = `x${draw.below(6) + 1}`;
    const group = draw.below(2) === 0 ? 'NS' : 'EW';
    const lampBefore = run.shown.findLast(({ intersection }) => intersection === at)?.lamps[group];
    const { greenMs, commitMs } = await preempt(run, { at, group });
    commits.push(commitMs);
    // If the signal group was already green, there is no waiting time to measure.
    if (lampBefore !== 'green') waits.push(greenMs);
  }
  // The time limit allows for a 4 s pedestrian green, its 5 s clearance, and late timers in the
  // node and the lamp driver.
  expect(Math.max(...waits)).toBeLessThan(10_500);
  expect(quantile(commits, 0.99)).toBeLessThan(100);
  expect(waits.length).toBeGreaterThan(10);
  expect(city.violations).toEqual([]);
});
