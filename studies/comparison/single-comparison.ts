/** Compares a single run under Greenwave's control with the existing program, for the same seed. */

import type { RunFigures } from '../drive/summary/run-figures.ts';
import { findInvalidReason } from './invalid-run.ts';
import { compareRisks, type RiskChanges } from './risk-changes.ts';
import type { StudyFigures } from './study-run.ts';
import { findUnservedCounts, type UnservedCount } from './unserved-counts.ts';

export interface WorseLight {
  readonly id: string;
  readonly existingDelayS: number;
  readonly meanDelayS: number;
}

export interface SingleComparison extends Partial<RiskChanges> {
  /** Absent if the existing program could not be run. */
  readonly existingDelayS?: number;
  readonly existingTeleports?: number;
  readonly changePercent?: number;
  /** The movements whose counts the existing program does not serve. They distort the change. */
  readonly unservedCounts?: readonly UnservedCount[];
  /** Why there is no percentage. */
  readonly notCompared?: string;
  /** The largest loss comes first. */
  readonly worseLights?: readonly WorseLight[];
}

/** One seed has no confidence interval, so a light is clearly worse only beyond all these limits. */
const CLEAR_LOSS = { seconds: 5, factor: 1.2, vehicles: 10 };

export const compareRuns = (existing: RunFigures, own: StudyFigures): SingleComparison => {
  const { meanDelayS: existingDelayS, teleports: existingTeleports } = existing;
  const notCompared =
    findInvalidReason([own]) ??
    (existingDelayS > 0 ? undefined : 'the existing program has no delay');
  if (notCompared !== undefined) return { existingDelayS, existingTeleports, notCompared };
  const delaysS = new Map(existing.intersections.map(({ id, meanDelayS }) => [id, meanDelayS]));
  const lossOf = (one: WorseLight) => one.meanDelayS - one.existingDelayS;
  const worseLights = own.intersections
    .filter(({ vehicles }) => vehicles >= CLEAR_LOSS.vehicles)
    .map(({ id, meanDelayS }) => ({ id, existingDelayS: delaysS.get(id) ?? 0, meanDelayS }))
    .filter(
      (one) =>
        lossOf(one) >= CLEAR_LOSS.seconds &&
        one.meanDelayS >= CLEAR_LOSS.factor * one.existingDelayS,
    )
    .sort((a, b) => lossOf(b) - lossOf(a));
  const unservedCounts = findUnservedCounts([existing]);
  return {
    existingDelayS,
    existingTeleports,
    changePercent: 100 * (own.meanDelayS / existingDelayS - 1),
    ...(unservedCounts.length > 0 && { unservedCounts }),
    worseLights,
    ...compareRisks([existing], [own]),
  };
};
