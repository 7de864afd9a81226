/**
 * Property test of the signal timing rules. Random intersections run under every kind of control,
 * with random traffic, preemptions, transit priority, overrides and faults. The lamp driver must
 * accept every sequence, and neither the safety checker nor the oracles may find a broken rule.
 */
import { expect, test } from 'vitest';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Control } from '../../../../protocol/district/district.ts';
import { findBrokenRules } from '../../../../simulation/timing-check/rules-oracle.ts';
import { sized } from '../../../size.ts';
import { drawRingLayout } from './random-rings.ts';
import { type RandomRun, runRandomly } from './random-run.ts';
import { findMissingService } from './rules-service.ts';

const SEEDS = sized(6, 100);
/** The delays of late timers add up, and the driver lets a green start this late. */
const LATE_TOLERANCE_MS = 1000;
const ROUNDING_MS = 3;

const findFailures = (run: RandomRun): string[] => {
  const { intersection, cabinet, hasLateTimers } = run;
  return [
    ...checkIntersection(intersection).map(({ message }) => `invalid file: ${message}`),
    ...cabinet.faults,
    ...cabinet.checker.verdict().unsafe.map(({ message }) => `unsafe: ${message}`),
    ...findBrokenRules(intersection, cabinet.changes, {
      toleranceMs: hasLateTimers ? LATE_TOLERANCE_MS : ROUNDING_MS,
      allowsAcceptedTraps: true,
    }),
    ...findMissingService(run),
  ];
};

test.each<[number, Control, string]>([
  [167, 'adaptive', 'the only green of a stage is a walk that ends before the stage starts'],
  [345, 'coordinated', 'a flashing yellow arrow must end, as the oncoming traffic of another turn'],
  [348, 'fixed', 'a program resumes soon after a protected green has turned permissive'],
  [443, 'adaptive', 'a sequence arrives while a lamp change is overdue'],
  [515, 'adaptive', 'a through green ends before its permissive turn becomes protected'],
  [2053, 'coordinated', 'changes that are decided together delay a group near its waiting limit'],
  [40011, 'adaptive', 'a crossing is in consecutive stages'],
  [40083, 'adaptive', 'a stage change only ends a walk, which has not had its minimum'],
  [50022, 'actuated', 'a returning node crosses a red-amber of its predecessor'],
])('seed %d under %s control breaks no rule, although %s', (seed, control) => {
  expect(findFailures(runRandomly(seed, control))).toEqual([]);
});

test.each<[Control, number]>([
  ['fixed', 0],
  ['coordinated', 1],
  ['actuated', 2],
  ['adaptive', 3],
])(
  'random intersections under %s control break no rule',
  { timeout: SEEDS * 200_000 },
  (control, remainder) => {
    const modes = new Set<string>();
    const failures = Array.from({ length: SEEDS }, (_, k) => {
      const seed = 4 * k + remainder;
      const run = runRandomly(seed, control);
      for (const { mode } of run.cabinet.stages) modes.add(mode);
      const [failure] = findFailures(run);
      return failure === undefined ? [] : [`seed ${seed}: ${failure}`];
    });
    expect(failures.flat()).toEqual([]);
    expect([...modes]).toEqual(expect.arrayContaining([control, 'preempted']));
  },
);

test('free signals with rings break no rule', { timeout: SEEDS * 200_000 }, () => {
  const failures = Array.from({ length: Math.ceil(SEEDS / 2) }, (_, seed) => {
    const [failure] = findFailures(runRandomly(seed, 'actuated', drawRingLayout(seed)));
    return failure === undefined ? [] : [`seed ${seed}: ${failure}`];
  });
  expect(failures.flat()).toEqual([]);
});
