/**
 * Property test of stretched timetables. Random intersections change between random plans of
 * automatic retiming, at random times and with late timers. The lamp driver must accept every
 * sequence, the oracle must find no broken rule, and each signal group must gain or lose exactly
 * what its stages do.
 */
import { expect, test } from 'vitest';
import { STRETCHING_NAME } from '../../../../machines/district/commands/plan-ids.ts';
import {
  assemblePlan,
  existingTimingOf,
  findCycleGreens,
  type SignalTiming,
} from '../../../../machines/signals/signal-control/plans/existing-timing.ts';
import { ownProgramOf } from '../../../../machines/signals/signal-control/plans/own-program.ts';
import { computeSplitCutsS } from '../../../../machines/signals/signal-control/plans/stretched-program.ts';
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import {
  findBrokenRules,
  type LampChange,
} from '../../../../simulation/timing-check/rules-oracle.ts';
import { sized } from '../../../size.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import type { Random } from '../../any-intersection.ts';
import { startLateBench } from '../../late-bench.ts';
import { between, randomIntersection } from './random-intersection.ts';
import { randomCycleGreens } from './random-plans.ts';

const SEEDS = sized(12, 120);
const ATTEMPTS_MAX = 200;
const LATE_TOLERANCE_MS = 1000;
const TRANSITION_CYCLES = 12;

/** Returns an intersection whose timetable shows each stage once, and its existing timing. */
const drawSite = (random: Random): { intersection: Intersection; existing: SignalTiming } => {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const base = randomIntersection(random);
    const timetable = randomCycleGreens(random, base);
    if (!timetable) continue;
    const program = { id: '0', offsetS: 0, steps: [], timetable };
    const shown = (ownProgramOf({ ...base, programs: [program] })?.steps ?? []).filter(
      ({ stage }) => base.stages.includes(stage),
    );
    if (`${shown.map(({ stage }) => stage.id)}` !== `${base.stages.map(({ id }) => id)}`) continue;
    const startsS = [0, ...shown.slice(1).map(({ fromMs }) => fromMs / 1000), timetable.cycleS];
    const steps = base.stages.map(({ id }, k) => {
      return { stage: id, greenS: 1, splitS: (startsS[k + 1] ?? 0) - (startsS[k] ?? 0) };
    });
    const programs = [{ ...program, steps }];
    const intersection: Intersection = { ...base, control: 'coordinated', maxWaitS: 600, programs };
    const existing = existingTimingOf(intersection);
    if (existing && findCycleGreens(intersection, existing)) return { intersection, existing };
  }
  throw new Error('found no intersection with a timetable');
};

/** Gives each stage its shortest split, or a longer one than it has. */
const drawTiming = (random: Random, intersection: Intersection, existing: SignalTiming) => {
  const cutsS = computeSplitCutsS(intersection, 1);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const splits = existing.splits.map(({ stage, splitS }) => ({
      stage,
      splitS: splitS + (random() < 0.5 ? -(cutsS.get(stage) ?? 0) : between(random, 0, 20)),
    }));
    const cycleS = sumOf(splits.map(({ splitS }) => splitS));
    const timing = { ...existing, cycleS, offsetS: Math.floor(random() * cycleS), splits };
    if (checkPlan(assemblePlan('p', [timing]), [intersection]).length === 0) return timing;
  }
  throw new Error('found no valid plan');
};

const measureGreenS = (
  changes: readonly LampChange[],
  id: string,
  fromMs: number,
  untilMs: number,
) =>
  sumOf(
    changes.map(({ atMs, lamps }, k) => {
      const lengthMs = Math.min(changes[k + 1]?.atMs ?? untilMs, untilMs) - Math.max(atMs, fromMs);
      return isGreen(lamps[id]) ? Math.max(0, lengthMs) / 1000 : 0;
    }),
  );

test.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
  'seed %d: stretched timetables break no rule, and give each stage its change of split',
  (seed) => {
    const random = seeded(seed);
    const { intersection, existing } = drawSite(random);
    const bench = startLateBench(intersection, random);
    bench.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 0, term: 1, isOwn: false });
    bench.connect();
    let timing = existing;
    for (let index = 1; index <= 8; index += 1) {
      bench.advance(120_000 * random());
      timing = drawTiming(random, intersection, existing);
      const plan = assemblePlan(`${STRETCHING_NAME}.t1.${index}`, [timing]);
      bench.send({
        type: 'replica.committed',
        index,
        term: 1,
        command: { kind: 'plan.adopt', plan },
      });
    }
    bench.advance(TRANSITION_CYCLES * timing.cycleS * 1000);
    const fromMs = bench.clock.now();
    bench.advance(timing.cycleS * 1000);
    expect([
      ...bench.faults,
      ...bench.checker.verdict().unsafe,
      ...findBrokenRules(intersection, bench.changes, {
        toleranceMs: LATE_TOLERANCE_MS,
        allowsAcceptedTraps: true,
      }),
    ]).toEqual([]);
    for (const { id } of intersection.groups) {
      const rows = intersection.programs?.[0]?.timetable?.greens[id] ?? [];
      const changesS = intersection.stages.map((stage, k) =>
        greenGroupsOf(stage).includes(id)
          ? (timing.splits[k]?.splitS ?? 0) - (existing.splits[k]?.splitS ?? 0)
          : 0,
      );
      const expectedS = sumOf([...rows.map(({ fromS, untilS }) => untilS - fromS), ...changesS]);
      const shownS = measureGreenS(bench.changes, id, fromMs, bench.clock.now());
      expect(Math.abs(shownS - expectedS), id).toBeLessThan(0.7);
    }
  },
);
