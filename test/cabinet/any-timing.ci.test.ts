/**
 * Searches for schedules that just satisfy the optional timing rules: it adds random greens to the
 * last accepted sequence, and keeps those that the lamp driver accepts. Late timers, overrides and
 * suspensions then disturb the schedule. The independent safety checker must find nothing.
 */
import { expect, test } from 'vitest';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Timeline } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { setUpDriver } from './crossing.ts';
import { timedCrossing } from './timing-cases.ts';

const SEEDS = 12;
const ROUNDS = 80;
const ATTEMPTS_PER_ROUND = 6;

type Random = () => number;

const randomIntersection = (random: Random): Intersection => {
  const { groups, conflicts, yields } = timedCrossing({});
  const intergreensS: Record<string, Record<string, number>> = {};
  for (const [a, b] of [...conflicts, ...yields].flatMap(([x, y]) => [[x, y] as const, [y, x]])) {
    if (random() < 0.6) intergreensS[a] = { ...intergreensS[a], [b]: 3 + Math.floor(6 * random()) };
  }
  const randomFields = ({ kind }: Group): Partial<Group> => ({
    ...(random() < 0.7 && { minRedS: 1 + Math.floor(3 * random()) }),
    ...(kind === 'pedestrian' && { leadingIntervalS: Math.floor(4 * random()) }),
    ...(kind === 'vehicle' && random() < 0.5 && { flashingGreenS: 2 }),
    ...(kind === 'vehicle' && random() < 0.5 && { redAmberS: 2 }),
  });
  return timedCrossing(
    { intergreensS, opposing: [['left', 'south']] },
    Object.fromEntries(groups.map((group) => [group.id, randomFields(group)])),
  );
};

/** Returns the steps of one green, which starts soon after `afterMs`. All times are whole seconds. */
const randomGreen = (random: Random, group: Group, afterMs: number): Timeline => {
  const seconds = (least: number, most: number) => least + Math.floor((most - least) * random());
  const lamp = (): Lamp => (group.id === 'left' && random() < 0.7 ? 'greenPermissive' : 'green');
  const steps: [Lamp, number][] = [
    ['red', seconds(1, 10)],
    ['redAmber', group.redAmberS ?? 0],
    [lamp(), group.minGreenS - (group.flashingGreenS ?? 0)],
    [lamp(), seconds(0, 2) * seconds(0, 9)],
    ['flashingGreen', group.flashingGreenS ?? 0],
    ['amber', group.amberS],
  ];
  let untilMs = Math.ceil(afterMs / 1000) * 1000;
  return steps
    .filter(([, durationS]) => durationS > 0)
    .map(([state, durationS]) => {
      untilMs += durationS * 1000;
      return { lamp: state, untilMs };
    });
};

const run = (seed: number, shown: Map<Lamp, number>) => {
  const random = createRandom(seed, 'timing').next;
  const intersection = randomIntersection(random);
  const { groups } = intersection;
  const { clock, driver, checker, latch, lit } = setUpDriver({ intersection });
  let accepted: Record<string, Timeline> = {};
  let counter = 0;
  const tryGreen = (group: Group) => {
    const nowMs = clock.now();
    const earlier = accepted[group.id]?.filter(({ untilMs }) => untilMs > nowMs - 20_000) ?? [];
    const afterMs = Math.max(nowMs, earlier.at(-1)?.untilMs ?? 0);
    if (afterMs > nowMs + 15_000) return;
    const next = { ...accepted, [group.id]: [...earlier, ...randomGreen(random, group, afterMs)] };
    const red = { lamp: 'red', untilMs: nowMs + 60_000 } as const;
    const timelines = Object.fromEntries(groups.map(({ id }) => [id, [...(next[id] ?? []), red]]));
    const command = { incarnation: 1, counter: ++counter, notAfterMs: 1e12, timelines };
    if (driver.accept(command).refused === undefined) accepted = next;
  };
  for (let round = 0; round < ROUNDS; round += 1) {
    for (let attempt = 0; attempt < ATTEMPTS_PER_ROUND; attempt += 1) {
      const group = groups[Math.floor(random() * groups.length)];
      if (group) tryGreen(group);
    }
    const untilMs = clock.now() + 8_000 * random();
    while (clock.now() < untilMs) {
      clock.run(Math.min(untilMs, (clock.nextMs() ?? untilMs) - 0.1));
      clock.stall(random() < 0.15 ? 2_500 * random() : 1 + 220 * random() ** 3);
      clock.run(clock.now());
    }
    if (random() > 0.08) continue;
    const override = { incarnation: 1, counter: ++counter, untilMs: clock.now() + 30_000 };
    if (random() < 0.5) driver.flash('n1', { ...override, lamps: 'dark' });
    else driver.handleSuspension(5_000);
    accepted = {};
  }
  clock.run(clock.now() + 100_000);
  for (const lamp of lit.flatMap(({ lamps }) => Object.values(lamps)))
    shown.set(lamp, (shown.get(lamp) ?? 0) + 1);
  const { mode } = driver.status();
  return { seed, mode, latched: latch.read(), unsafe: checker.verdict().unsafe };
};

test('late timers, overrides and suspensions break no stated timing rule', () => {
  const shown = new Map<Lamp, number>();
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    expect(run(seed, shown)).toEqual({ seed, mode: 'flashing', latched: undefined, unsafe: [] });
  }
  for (const lamp of ['green', 'greenPermissive', 'flashingGreen', 'redAmber', 'dark'] as const) {
    expect(shown.get(lamp), lamp).toBeGreaterThan(4 * SEEDS);
  }
});
