/**
 * Tests that a protected turn shows amber and red before it becomes permissive, if a movement that
 * it must yield to gets green in the same stage change. The rule must hold in every lamp sequence,
 * must not lengthen a plan's cycle, and must be reflected in the web UI and in the planners.
 */

import { describe, expect, test } from 'vitest';
import {
  computeGreenWindows,
  computeStageWindows,
} from '../../../../machines/signals/coordination/green-windows.ts';
import {
  buildSequence,
  changeMs,
} from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import { coordinatedGreenMs } from '../../../../machines/signals/signal-control/stages/splits.ts';
import { createSafetyChecker } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import { checkIntersection, checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { findGroupsLosingProtection } from '../../../../protocol/district/queries.ts';
import { buildPlannedStrip } from '../../../../simulation/traffic/lamp-strip.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection } from '../../any-intersection.ts';
import { firstGreenOf, greenAfter } from './greens.ts';

const group = (id: string, redClearanceS = 1): Group => {
  return { id, kind: 'vehicle', minGreenS: 5, maxGreenS: 60, amberS: 3, redClearanceS };
};

/**
 * Creates an intersection with a leading left turn, which is first protected and then yields to
 * oncoming traffic.
 */
const leading = (redClearanceS = 1): Intersection => ({
  id: 'x',
  node: 'n1',
  position: [0, 0],
  groups: ['same', 'left', 'oncoming', 'side'].map((id) => group(id, redClearanceS)),
  conflicts: [
    ['left', 'side'],
    ['same', 'side'],
    ['oncoming', 'side'],
    ['left', 'oncoming'],
  ],
  yields: [['left', 'oncoming']],
  stages: [
    { id: 'arrow', green: ['same', 'left'] },
    { id: 'both', green: ['same', 'oncoming'], permissive: ['left'] },
    { id: 'side', green: ['side'] },
  ],
});
const [arrow, both, side] = leading().stages as [Stage, Stage, Stage];

test.each([
  ['oncoming traffic starts', arrow, both, ['left']],
  ['no other movement starts', arrow, { id: 'a', green: ['same'], permissive: ['left'] }, []],
  ['the turn was already permissive', both, both, []],
  ['the turn becomes protected', both, arrow, []],
  ['the turn ends', arrow, side, []],
] as const)('identifies the signal groups that lose protection when %s', (_, from, to, lost) => {
  expect(findGroupsLosingProtection(leading(), from as Stage, to as Stage)).toEqual(lost);
});

test('the turn shows amber and red, and oncoming traffic waits for the clearance', () => {
  const now = firstGreenOf(leading(), { stage: arrow, fromMs: 0, untilMs: 10_000 });
  const next = greenAfter(leading(), now, { stage: both, greenMs: 10_000 });
  const { timelines } = buildSequence(leading(), { current: now, next });
  const timelineOf = (id: string) =>
    timelines[id]?.map(({ lamp, untilMs }) => `${lamp} ${untilMs}`);
  expect(timelineOf('left')?.slice(0, 6)).toEqual([
    'red 0',
    'green 10000',
    'amber 13000',
    'red 14000',
    'greenPermissive 24000',
    'amber 27000',
  ]);
  expect(timelineOf('oncoming')?.slice(0, 2)).toEqual(['red 14000', 'green 24000']);
  expect(timelineOf('same')?.slice(0, 3)).toEqual(['red 0', 'green 24000', 'amber 27000']);
});

/**
 * Checks the lamp sequences as the stage controller sends them, without a lamp driver that could
 * correct them.
 */
test('a protected green always ends before a movement that it must yield to gets green', () => {
  let lost = 0;
  for (let seed = 0; seed < 300; seed += 1) {
    const intersection = anyIntersection(seeded(seed));
    for (const from of intersection.stages) {
      for (const to of intersection.stages) {
        const now = firstGreenOf(intersection, { stage: from, fromMs: 0, untilMs: 60_000 });
        const next = greenAfter(intersection, now, { stage: to, greenMs: 60_000 });
        const { timelines } = buildSequence(intersection, { current: now, next });
        lost += findGroupsLosingProtection(intersection, from, to).length;
        const steps = Object.values(timelines).flat();
        const checker = createSafetyChecker([intersection]);
        for (const t of [...new Set([0, ...steps.map(({ untilMs }) => untilMs)])].sort(
          (a, b) => a - b,
        )) {
          const lamps = Object.fromEntries(
            Object.entries(timelines).map(([id, line]) => {
              return [id, line.find(({ untilMs }) => untilMs > t)?.lamp ?? 'red'];
            }),
          );
          checker.see({ t, intersection: intersection.id, lamps });
        }
        const { unsafe } = checker.verdict();
        const where = { seed, pair: `${from.id} ${to.id}` };
        expect({ ...where, unsafe }).toEqual({ ...where, unsafe: [] });
      }
    }
  }
  expect(lost).toBeGreaterThan(50);
});

describe('a plan that has no extra time for ending the protected green', () => {
  /** Every split is the minimum for its stage, except that the first is 10 s longer. */
  const plan: Plan = {
    id: 'p',
    cycleS: 37,
    intersections: [
      {
        id: 'x',
        offsetS: 0,
        splits: [
          { stage: 'arrow', splitS: 19 },
          { stage: 'both', splitS: 9 },
          { stage: 'side', splitS: 9 },
        ],
      },
    ],
  };

  test('is valid and keeps its cycle, because the intergreen time is taken from the ending green', () => {
    expect(checkIntersection(leading())).toEqual([]);
    expect(checkPlan(plan, [leading()])).toEqual([]);
    const splits = leading().stages.map((stage, k) => {
      return { stage, splitMs: (plan.intersections[0]?.splits[k]?.splitS ?? 0) * 1000 };
    });
    const state = {
      intersection: leading(),
      plan,
      offsetMs: 0,
      current: null,
      calls: [],
      walks: [],
    };
    expect(coordinatedGreenMs(state, { splits, index: 0, startMs: 0 })).toBe(19_000 - 4_000);
  });

  test('shows the amber in the web UI, and gives coordination two separate green windows', () => {
    const strip = buildPlannedStrip(
      leading(),
      ['left'],
      { plan, aheadMs: 0 },
      { fromMs: 0, toMs: 37e3 },
    );
    expect(strip.map(({ lamp, toMs }) => `${lamp} ${toMs}`)).toEqual([
      'green 15000',
      'amber 18000',
      'red 19000',
      'greenPermissive 24000',
      'amber 27000',
      'red 37000',
    ]);
    const turns = computeStageWindows(leading(), plan.intersections[0]?.splits ?? []);
    expect(computeGreenWindows(turns, 'left', 37)).toEqual([
      { fromS: 0, lengthS: 15 },
      { fromS: 19, lengthS: 5 },
    ]);
    expect(computeGreenWindows(turns, 'same', 37)).toEqual([{ fromS: 0, lengthS: 24 }]);
  });
});

test('without a red clearance, one second of red still precedes the permissive green', () => {
  expect(changeMs(leading(0), arrow, both)).toBe(4_000);
});
