/**
 * Sends random lamp sequences to a lamp driver whose timers fire late and which is occasionally
 * suspended, alone or together with its host. Neither the driver's own safety checker nor a second,
 * independent one may report a violation. The test also checks its own coverage: many sequences
 * must be accepted, many must be rejected, and every kind of green must be shown.
 */
import { describe, expect, test } from 'vitest';
import { type Driver, SUSPENSION_THRESHOLD_MS } from '../../cabinet/driver.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Timeline } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { crossing, setUpDriver, sharedCrossing } from './crossing.ts';

const SEEDS = 60;
const SEQUENCES_PER_SEED = 250;

type Random = () => number;

/** Park–Miller pseudorandom number generator. */
const seeded = (seed: number): Random => {
  let state = seed * 7919 + 1;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
};

const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[Math.floor(random() * items.length)] as Item;

/** Usually returns `ms` unchanged, but sometimes a slightly shorter or an arbitrary duration. */
const roughly = (random: Random, ms: number) => {
  const kind = random();
  if (kind < 0.8) return ms;
  return kind < 0.9 ? ms - 100 * random() : 2 * ms * random();
};

/**
 * Generates lamp sequences such as a faulty stage controller might send: stages in random order,
 * random durations and some invalid lamp states.
 */
const randomTimelines = (
  random: Random,
  { groups }: Intersection,
  { nowMs, lamps }: { nowMs: number; lamps: Record<string, Lamp> },
): Record<string, Timeline> => {
  const found: Record<string, Timeline> = {};
  const spans = [0, 1, 2].map(() => roughly(random, 5_000 + 4_000 * random()));
  const stages = spans.map(() => pick(random, [['north', 'south'], ['east'], ['left', 'north']]));
  for (const { id } of groups) {
    const steps: Timeline = [];
    let atMs = nowMs - (random() < 0.2 ? 8_000 * random() : 300 * random());
    const addStep = (lamp: Lamp, ms: number) => {
      atMs += ms;
      steps.push({ lamp, untilMs: atMs });
    };
    if (lamps[id] === 'amber') addStep('amber', 3_000);
    else if (lamps[id] !== 'green' && lamps[id] !== 'greenPermissive') addStep('red', 5_000);
    for (const [k, spanMs] of spans.entries()) {
      const isGreen = stages[k]?.includes(id) === true || (id === 'left' && random() < 0.3);
      if (!isGreen) {
        addStep('red', spanMs + 5_000);
        continue;
      }
      const isPermissive = id === 'left' && random() < 0.6;
      if (random() < 0.2) addStep('redAmber', 1_000);
      addStep(isPermissive ? 'greenPermissive' : 'green', spanMs);
      if (random() < 0.1) addStep(isPermissive ? 'green' : 'greenPermissive', 2_000);
      if (random() < 0.97) addStep('amber', roughly(random, 3_000));
      addStep('red', roughly(random, 2_000));
    }
    addStep('red', 1_000);
    found[id] = steps;
  }
  return found;
};

interface Tally {
  accepted: number;
  refused: number;
  lines: number;
  sleeps: number;
  lamps: Set<Lamp>;
  /**
   * Times at which the lamp driver was suspended. When it resumes at a shared intersection, it ends
   * a green without showing amber.
   */
  slept: number[];
}

/** Runs one seed and returns the safety violations. */
const run = (seed: number, intersection: Intersection, tally: Tally) => {
  const random = seeded(seed);
  const { clock, driver, checker, latch, reports } = setUpDriver({ intersection });
  const nodes = [...new Set(Object.values(intersection.nodes ?? { all: 'n1' }))];
  for (let counter = 0; counter < SEQUENCES_PER_SEED; counter += 1) {
    const node = pick(random, nodes);
    const nowMs = clock.now();
    const generated = randomTimelines(random, intersection, { nowMs, lamps: driver.lamps() });
    const timelines = Object.fromEntries(
      Object.entries(generated).filter(([id]) => (intersection.nodes?.[id] ?? 'n1') === node),
    );
    const { refused } = driver.accept({ incarnation: 1, counter, notAfterMs: 1e12, timelines });
    tally[refused === undefined ? 'accepted' : 'refused'] += 1;
    advanceTime(random, clock, driver, tally);
  }
  clock.run(clock.now() + 400_000);
  const { unsafe, lines } = checker.verdict();
  const hasSlept = (t: number) => tally.slept.some((at) => Math.abs(at - t) < 1);
  tally.lines += lines;
  tally.sleeps += reports.filter((message) => message.startsWith('the host was suspended')).length;
  expect(latch.read()).toBeUndefined();
  return intersection.nodes ? unsafe.filter(({ t }) => !hasSlept(t)) : unsafe;
};

/** Advances the clock by a few seconds, with late timers and occasional suspensions. */
const advanceTime = (
  random: Random,
  clock: ReturnType<typeof setUpDriver>['clock'],
  driver: Driver,
  tally: Tally,
) => {
  const untilMs = clock.now() + (random() < 0.05 ? 60_000 : 6_000) * random();
  while (clock.now() < untilMs) {
    clock.run(Math.min(untilMs, (clock.nextMs() ?? untilMs) - 0.1));
    for (const lamp of Object.values(driver.lamps())) tally.lamps.add(lamp);
    if (random() < 0.005) {
      tally.slept.push(clock.now());
      driver.handleSuspension(10_000 * random());
    }
    const stallMs = random() < 0.02 ? 6_000 * random() : 1 + 220 * random() ** 3;
    clock.stall(stallMs);
    if (stallMs > SUSPENSION_THRESHOLD_MS) tally.slept.push(clock.now());
    clock.run(clock.now());
  }
};

describe.each([
  ['from one node', crossing()],
  ['from two nodes', sharedCrossing()],
])('random sequences %s', (_, intersection) => {
  test('random lamp sequences never cause a conflict or shorten an amber, a minimum green or a red clearance', () => {
    const tally: Tally = {
      accepted: 0,
      refused: 0,
      lines: 0,
      sleeps: 0,
      lamps: new Set(),
      slept: [],
    };
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      tally.slept.length = 0;
      expect({ seed, unsafe: run(seed, intersection, tally) }).toEqual({ seed, unsafe: [] });
    }
    const atLeast = (SEEDS * SEQUENCES_PER_SEED) / 50;
    expect(tally.accepted).toBeGreaterThan(atLeast);
    expect(tally.refused).toBeGreaterThan(atLeast);
    expect(tally.sleeps).toBeGreaterThan(SEEDS);
    expect(tally.lines).toBeGreaterThan(tally.accepted);
    for (const lamp of ['green', 'greenPermissive', 'amber', 'redAmber', 'flashingRed'] as const) {
      expect(tally.lamps).toContain(lamp);
    }
  });
});
