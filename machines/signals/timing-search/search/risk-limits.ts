/**
 * The rule on risk: a timing has no more drivers in the dilemma zone, and no more caught turns, than
 * the configured one. Each limit holds for the sum over the signals that are timed together, because
 * an offset moves a risk from one stop line to the next. The cost only leads the search to timings
 * that keep the limits. A result that exceeds one is rejected, whatever it saves.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Risks } from '../model/search-input.ts';

/** The cost of each event in an hour by which a target is missed. */
const EVENT_COST = 10_000;
/** A step is judged only near itself, so the search aims at least this far below a rise. */
const MARGIN_EVENTS = 0.25;

export const RISK_NAMES = {
  dilemmaDrivers: 'drivers in the dilemma zone',
  caughtTurns: 'caught turns',
} as const;

const RISKS = ['dilemmaDrivers', 'caughtTurns'] as const;

/** Compares whole events an hour, because the predictions resolve no less. */
export const listRisenRisks = (before: Risks, after: Risks): (keyof Risks)[] =>
  RISKS.filter((risk) => Math.round(after[risk]) > Math.round(before[risk]));

/** Returns the cost of missing the targets, in vehicle-seconds per hour. */
export const computeRiskCost = (limits: Risks, risks: Risks): number => {
  const findTarget = (limit: number) => Math.min(limit, Math.round(limit) + 0.5 - MARGIN_EVENTS);
  return (
    EVENT_COST * sumOf(RISKS.map((risk) => Math.max(0, risks[risk] - findTarget(limits[risk]))))
  );
};

export const addRisks = (risks: Risks, others: Risks, factor = 1): Risks => ({
  dilemmaDrivers: risks.dilemmaDrivers + factor * others.dilemmaDrivers,
  caughtTurns: risks.caughtTurns + factor * others.caughtTurns,
});
