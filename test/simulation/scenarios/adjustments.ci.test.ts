/** Tests with complete nodes and traffic that the leader's offsets reach the lamps, and outlast it. */

import { expect, test } from 'vitest';
import { runningPlanOf } from '../../../machines/district/commands/adjustments.ts';
import {
  listTimings,
  type SignalTiming,
} from '../../../machines/signals/signal-control/plans/existing-timing.ts';
import { mod } from '../../../protocol/arithmetic.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import { DistrictTraffic } from '../../../simulation/traffic/district-traffic.ts';
import { stateOf } from './merges.ts';

const CYCLE_S = 60;
const base = createDistrict(3, { shape: 'line' });

/** An adaptive signal on a fast one-way street from west to east, with a side street. */
const createSignal = ({ programs: _, ...signal }: Intersection, k: number): Intersection => {
  const createGroup = (id: string, link: number, [from, to]: string, speedMps: number) => ({
    id,
    kind: 'vehicle' as const,
    minGreenS: 6,
    maxGreenS: CYCLE_S,
    amberS: 4,
    redClearanceS: 2,
    speedMps,
    movements: [{ link, from: `${signal.id}.${from}`, to: `${signal.id}.${to}`, direction: 's' }],
  });
  return {
    ...signal,
    position: [400 * k, 0],
    groups: [
      createGroup('EW', 0, 'WE', 20),
      { ...createGroup('NS', 1, 'NS', 12), recall: 'maximum' },
    ],
    conflicts: [['NS', 'EW']],
    stages: [
      { id: 'ew', green: ['EW'] },
      { id: 'ns', green: ['NS'] },
    ],
  };
};

/** A platoon takes 20 s to the next signal, and meets its amber there, which costs delay and risk. */
const district: District = {
  ...base,
  intersections: base.intersections.map(createSignal),
  links: [1, 2].map((k) => ({
    from: `x${k}`,
    to: `x${k + 1}`,
    lengthM: 400,
    speedMps: 20,
    fromGroups: ['EW'],
    toGroups: ['EW'],
  })),
  plans: [
    {
      id: 'day',
      cycleS: CYCLE_S,
      intersections: [0, 2, 4].map((offsetS, k) => ({
        id: `x${k + 1}`,
        offsetS,
        coordinated: ['EW'],
        splits: ['ew', 'ns'].map((stage) => ({ stage, splitS: CYCLE_S / 2 })),
      })),
    },
  ],
};

test('the signals reach the leader’s offsets safely, and keep them alone and across a restart', async () => {
  const ambersMs = new Map<string, number>();
  const shownLamps = new Map<string, string | undefined>();
  const traffic = new DistrictTraffic({
    district,
    random: (name) => createRandom(1, `traffic ${name}`).next,
    startMs: 0,
    sensing: 'loops',
    onJournalLine: () => {},
    onSensorFrame: (intersection, frame) => city.sense(intersection, frame),
  });
  const city: Simulation = createSimulation({
    seed: 1,
    district,
    startWallMs: Date.parse('2027-01-04T08:00:00Z'),
    shown: ({ t, intersection, lamps }) => {
      traffic.setLamps(intersection, lamps, t);
      const { EW } = lamps;
      if (EW === 'amber' && shownLamps.get(intersection) === 'green') ambersMs.set(intersection, t);
      shownLamps.set(intersection, EW);
    },
  });
  const runFor = async (minutes: number) => {
    ambersMs.clear();
    for (let k = 0; k < 60 * minutes; k += 1) {
      await city.run(city.now() + 1000);
      traffic.advanceTo(city.now());
    }
    // The invariants include every minimum green, amber and clearance.
    expect(city.violations).toEqual([]);
  };
  const readTimings = (node: string) => {
    const plan = runningPlanOf(stateOf(city, node));
    return plan ? listTimings(plan) : [];
  };
  /** Expects the last ambers to be as far apart as planned. A driver in the dilemma zone moves one. */
  const expectInStep = (timings: readonly SignalTiming[]) => {
    const lateS = timings.map(
      ({ id, offsetS, splits: [main] }) =>
        (ambersMs.get(id) ?? Number.NaN) / 1000 - offsetS - (main?.splitS ?? 0),
    );
    const cycleS = timings[0]?.cycleS ?? 0;
    const errorsS = lateS.map((one) => mod(one - (lateS[0] ?? 0) + 20, cycleS) - 20);
    expect(Math.max(...errorsS.map(Math.abs))).toBeLessThan(7);
  };

  city.start();
  await runFor(9);
  const leader = leaderOf(city) ?? '';
  expect(readTimings(leader).map(({ offsetS }) => offsetS)).toEqual([0, 2, 4]);
  expectInStep(readTimings(leader));
  await runFor(6);
  const timings = readTimings(leader);
  const [first, second] = timings;
  const lagS = mod((second?.offsetS ?? 0) - (first?.offsetS ?? 0), first?.cycleS ?? 0);
  expect(Math.abs(lagS - 20)).toBeLessThan(10);
  expectInStep(timings);

  city.kill(leader);
  await runFor(2);
  expect(city.running().map(readTimings)).toEqual([timings, timings]);
  expectInStep(timings.filter((_, k) => city.ids[k] !== leader));

  city.partition(city.ids.map((id) => [id]));
  city.restart(leader);
  await runFor(5);
  expect(leaderOf(city)).toBeUndefined();
  expectInStep(timings);
});
