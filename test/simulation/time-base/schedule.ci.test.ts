/** Complete nodes run the plan that is due, however the district got there, also a free one. */

import { describe, expect, test } from 'vitest';
import { planNameOf } from '../../../machines/district/commands/plan-ids.ts';
import type { LoopReading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Control } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { formatMode } from '../../../protocol/district/status/control-mode.ts';
import { parseTimetable } from '../../../runtime/district/operator/timetable-rows.ts';
import { createStreet } from './street.ts';
import {
  CHANGE_S,
  createFreePlan,
  createTown,
  FREE_SPLITS_S,
  MINUTE_MS,
  slowTiming,
  withoutLast,
} from './town.ts';

/** 06:58 on a Thursday in Berlin. */
const START_MS = Date.parse('2027-01-14T05:58:07.300Z');
const town = {
  ...createTown({ count: 3, timeZone: 'Europe/Berlin', hours: { from: '06:00', to: '09:00' } }),
  timing: slowTiming(),
};
const untimed = [...town.plans.map(({ hours: _, ...plan }) => plan), createFreePlan(3)];
const withTimetable = (...rows: string[]): District => ({
  ...town,
  plans: untimed,
  timetable: parseTimetable(rows, { plans: untimed }),
});

const openStreet = (district: District) => {
  const { simulation, ends, isGreen } = createStreet({ seed: 1, district, startWallMs: START_MS });
  const adopted: string[] = [];
  const modes = new Map<string, string>();
  for (const id of simulation.ids) {
    simulation.node(id).onEvent = (event) => {
      if (event.type === 'mode.changed') modes.set(id, formatMode(event));
      if (id !== 'n1' || event.type !== 'replica.committed') return;
      if (event.command.kind === 'plan.adopt') adopted.push(planNameOf(event.command.plan));
    };
  }
  /** Returns the time from the end of one group's green to the next end of another's, in seconds. */
  const measureS = (intersection: string, from: string, to = from) => {
    const own = ends.filter((end) => end.intersection === intersection);
    const last = own.findLast(({ group }) => group === to)?.atMs ?? Number.NaN;
    const before = own.findLast(({ group, atMs }) => group === from && atMs < last);
    return Math.round((last - (before?.atMs ?? Number.NaN)) / 1000);
  };
  const runFor = async (ms: number) => {
    await simulation.runFor(ms);
    expect(simulation.violations).toEqual([]);
  };
  const setTimetable = (...rows: string[]) =>
    simulation.node('n1').propose({
      kind: 'timetable.set',
      ...(rows.length > 0 && { timetable: parseTimetable(rows, district) }),
    });
  /** Reports dense traffic on the stop-line loops of the groups, at every intersection. */
  const runWithQueues = async (groups: readonly string[], ms: number) => {
    const readLoop = (intersection: string, id: string): LoopReading => {
      const loop = { kind: 'loop', loop: id, place: 'stopLine', distanceM: 0 } as const;
      const queue = isGreen(intersection, id)
        ? { passed: 1, occupancy: 0.6 }
        : { passed: 0, occupancy: 1 };
      const traffic = groups.includes(id)
        ? { ...queue, gapS: 0 }
        : { passed: 0, occupancy: 0, gapS: 60 };
      return { ...loop, lanes: [id], groups: [id], ...traffic };
    };
    for (let k = 0; k < ms / 1000; k += 1) {
      for (const { id } of district.intersections) {
        const readings = ['NS', 'EW'].map((group) => readLoop(id, group));
        simulation.sense(id, { sensing: 'loops', stepS: 1, readings });
      }
      await runFor(1000);
    }
  };
  return { simulation, ends, adopted, modes, measureS, runFor, runWithQueues, setTimetable };
};

test('a plan of the file’s timetable runs twice a day, and the default plan in between', async () => {
  const street = openStreet(withTimetable('daily 06:00 rush', 'daily 07:00 -', 'thu 07:02 rush'));
  street.simulation.start();
  await street.runFor(5 * MINUTE_MS);
  expect(street.adopted).toEqual(['rush', 'usual', 'rush']);
});

test.for([
  ['a timetable without a plan replaces its hours', town, [], ['daily 00:00 -']],
  [
    'the file, which has no schedule, applies again',
    { ...town, plans: untimed },
    ['daily 00:00 rush'],
    [],
  ],
] as const)('the default plan returns at once if %s', async ([, district, before, after]) => {
  const street = openStreet(district);
  street.simulation.start();
  await street.runFor(20_000);
  street.setTimetable(...before);
  await street.runFor(5_000);
  expect(street.adopted.at(-1)).toBe('rush');
  street.setTimetable(...after);
  await street.runFor(5_000);
  expect(street.adopted.at(-1)).toBe('usual');
});

test('a new intersection costs the others neither the due plan nor the default plan', async () => {
  const street = openStreet({ ...town, expect: 2 });
  const { simulation, measureS } = street;
  for (const id of ['n1', 'n2']) simulation.node(id).file = withoutLast(simulation.district);
  simulation.start(['n1', 'n2']);
  await street.runFor(30_000);
  simulation.start(['n3']);
  await street.runFor(2 * MINUTE_MS);
  expect(['x1', 'x2', 'x3'].map((id) => measureS(id, 'NS'))).toEqual([34, 34, 34]);
  expect(simulation.ids.flatMap((id) => simulation.node(id).alarms)).toMatchObject([
    {
      alarm: 'planUnusable',
      about: 'x3',
      reason: expect.stringContaining('rush has no timing for x3'),
    },
  ]);
  street.setTimetable('daily 00:00 -');
  await street.runFor(2 * MINUTE_MS);
  expect(['x1', 'x2', 'x3'].map((id) => measureS(id, 'NS'))).toEqual([28, 28, 28]);
  expect(simulation.ids.flatMap((id) => simulation.node(id).alarms)).toEqual([]);
  expect(new Set(street.adopted)).toEqual(new Set(['rush', 'usual']));
});

test('an operator’s plan stays in force when an intersection joins', async () => {
  const street = openStreet({ ...town, expect: 2 });
  const { simulation, measureS } = street;
  const smaller = withoutLast(simulation.district);
  for (const id of ['n1', 'n2']) simulation.node(id).file = smaller;
  simulation.start(['n1', 'n2']);
  await street.runFor(30_000);
  const [usual] = smaller.plans;
  if (usual) simulation.node('n1').propose({ kind: 'plan.adopt', plan: { ...usual, id: 'own' } });
  await street.runFor(5_000);
  simulation.start(['n3']);
  await street.runFor(3 * MINUTE_MS);
  expect(street.adopted.at(-1)).toBe('own');
  expect(['x1', 'x2'].map((id) => measureS(id, 'NS'))).toEqual([28, 28]);
  expect(measureS('x3', 'NS')).toBeGreaterThan(0);
});

describe('under a free plan', () => {
  const { ns, ew } = FREE_SPLITS_S;
  const controls: Control[] = ['coordinated', 'coordinated', 'adaptive'];
  const night = withTimetable('daily 00:00 night');
  const district = {
    ...night,
    fallbackCycle: true,
    intersections: night.intersections.map((one, k) => ({
      ...one,
      control: controls[k] ?? 'fixed',
    })),
  };

  test('the splits are maximum greens, a green rests without a call, and adaptive control stays', async () => {
    const street = openStreet(district);
    street.simulation.start();
    await street.runWithQueues(['NS', 'EW'], 2 * MINUTE_MS);
    expect([...street.modes].sort()).toEqual([
      ['n1', 'actuated (runs free under the plan)'],
      ['n2', 'actuated (runs free under the plan)'],
      ['n3', 'adaptive'],
    ]);
    // One maximum is longer than the file's `maxGreenS`, and one is shorter.
    expect([ns - CHANGE_S > 20, ew - CHANGE_S < 20]).toEqual([true, true]);
    expect(street.measureS('x1', 'EW', 'NS') - ns).toBeOneOf([0, 1]);
    expect(street.measureS('x1', 'NS', 'EW') - ew).toBeOneOf([0, 1]);
    await street.runWithQueues(['NS'], 20_000);
    street.ends.length = 0;
    await street.runWithQueues(['NS'], 50_000);
    expect(street.ends.filter(({ intersection }) => intersection === 'x1')).toEqual([]);
    street.setTimetable('daily 00:00 rush');
    await street.runWithQueues(['NS'], 2 * MINUTE_MS);
    expect([street.modes.get('n1'), street.measureS('x1', 'NS')]).toEqual([
      'coordinated (set by the district file)',
      34,
    ]);
  });

  test('the splits are the timing without sensors, after a restart alone, and without a node', async () => {
    const street = openStreet(district);
    const { simulation, measureS } = street;
    const measureSplitsS = (id: string) => [measureS(id, 'EW', 'NS'), measureS(id, 'NS', 'EW')];
    simulation.start();
    await street.runFor(3 * MINUTE_MS);
    expect(['x1', 'x3'].flatMap(measureSplitsS)).toEqual([ns, ew, ns, ew]);
    for (const id of simulation.ids) simulation.kill(id);
    street.modes.clear();
    await street.runFor(5_000);
    simulation.restart('n1');
    await street.runFor(3 * MINUTE_MS);
    expect([...street.modes]).toEqual([['n1', 'free (no working vehicle sensors)']]);
    expect(['x1', 'x2'].flatMap(measureSplitsS)).toEqual([ns, ew, ns, ew]);
  });
});
