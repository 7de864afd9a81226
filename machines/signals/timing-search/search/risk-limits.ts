/**
 * The rule on risk: a timing has no more drivers in the dilemma zone, and no more caught turns, than
 * the configured one. Each limit holds for the sum over the signals that are timed together, because
 * an offset moves a risk from one stop line to the next. The cost only leads the search to timings
 * that keep the limits. A result that exceeds one is rejected, whatever it saves.
 *
 * A search spends every predicted saving on less delay, and so selects the errors of the model. A
 * timing that was predicted to keep its caught turns had 40 % more in SUMO. A saving at one signal
 * therefore offsets only a part of a rise at another.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Signal } from '../model/network.ts';
import type { Traffic } from '../model/platoons.ts';
import { countRisks } from '../model/risks.ts';
import type { Risks } from '../model/search-input.ts';

/** What happens to a platoon depends on the second at which it arrives, so a change may be off by this factor. */
export const PLATOON_ERROR_FACTOR = 1.5;
/** The cost of each event in an hour by which a target is missed. */
const EVENT_COST = 10_000;
/** The predictions resolve no less than half an event in an hour. */
const RISE_MIN = 0.5;

export const RISK_NAMES = {
  dilemmaDrivers: 'drivers in the dilemma zone',
  caughtTurns: 'caught turns',
} as const;

const RISKS = ['dilemmaDrivers', 'caughtTurns'] as const;

/** The risks of each signal under the configured timing. */
export type RiskLimits = ReadonlyMap<Signal, Risks>;

export const findRiskLimits = (traffic: Traffic): RiskLimits =>
  new Map(traffic.timings.keys().map((signal) => [signal, countRisks([signal], traffic)]));

/** Returns the events in an hour that a timing adds at some signals, if its savings fall short. */
export const countAddedRisks = (
  signals: Iterable<Signal>,
  traffic: Traffic,
  limits: RiskLimits,
): Risks => {
  const added = { dilemmaDrivers: 0, caughtTurns: 0 };
  for (const signal of signals) {
    const [risks, limit] = [countRisks([signal], traffic), limits.get(signal)];
    for (const risk of RISKS) {
      const change = risks[risk] - (limit?.[risk] ?? 0);
      added[risk] += change > 0 ? change : change / PLATOON_ERROR_FACTOR;
    }
  }
  return added;
};

export const listRisenRisks = (added: Risks): (keyof Risks)[] =>
  RISKS.filter((risk) => added[risk] >= RISE_MIN);

/**
 * Returns the cost of missing the targets, in vehicle-seconds per hour. A step is judged only near
 * itself, so the search aims at no rise at all.
 */
export const computeRiskCost = (added: Risks): number =>
  EVENT_COST * sumOf(RISKS.map((risk) => Math.max(0, added[risk])));

export const addRisks = (risks: Risks, others: Risks, factor = 1): Risks => ({
  dilemmaDrivers: risks.dilemmaDrivers + factor * others.dilemmaDrivers,
  caughtTurns: risks.caughtTurns + factor * others.caughtTurns,
});
