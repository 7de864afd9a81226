/**
 * Decides whether greens without a queue end now, or go on towards their force-off. A pure helper
 * function for `kept-cycle.ts`.
 *
 * It compares every end until the force-off, as Miller's rule does ("A computer control system for
 * traffic networks", 1963). An end costs the drivers that its amber catches in the dilemma zone, the
 * stop and the wait of all that arrive in the following red, and the wait of the other streets until
 * then. The arrivals are those that neighbours announce, and otherwise the mean flow.
 *
 * Risk comes first, so no saving pays for an amber that catches more drivers than the planned one. That
 * one is assumed to lie in a gap until its arrivals are announced, as it does under good coordination.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { DILEMMA_ZONE_S } from '../../intersection-model/fast-movements.ts';
import {
  EARLY_END,
  LATER_AMBER_FACTOR,
  MAIN_STREET_STOP_COST_S,
  STOP_COST_S,
} from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { findFactors } from '../../vehicle-detection/unseen/dilemma-exposure.ts';

interface Greens {
  readonly isLit: (group: string) => boolean;
  /** The time until the force-off, and the red that would follow it. */
  readonly leftS: number;
  readonly redS: number;
  /** True if an earlier red also ends earlier. The other streets then gain nothing on average. */
  readonly isShift: boolean;
  /** True if a waiting phase has a split failure. */
  readonly isNeeded: boolean;
}

/** Costs that differ by less are equal. */
const EPSILON = 1e-6;

export const isEarlyEndCheapest = (expected: TrafficEstimate, greens: Greens): boolean => {
  const { isLit, leftS, redS, isShift } = greens;
  if (leftS <= 0) return false;
  const streams = listStreams(expected);
  const lit = streams.filter(({ group }) => isLit(group));
  const waitingCost = isShift ? 0 : computeWaitingCost(expected, streams, greens);
  const caughtAt = (endS: number) =>
    sumOf(
      lit.map(({ perS, factors, isFast }) => {
        const factor = factors ? (factors[endS] ?? LATER_AMBER_FACTOR) : 1;
        return isFast ? perS * factor * DILEMMA_ZONE_S : 0;
      }),
    );
  if (caughtAt(0) > caughtAt(leftS) + EPSILON) return false;
  const costAt = (endS: number) => {
    const returnS = (isShift ? endS : leftS) + redS;
    let cost = waitingCost * endS + EARLY_END.caughtS * caughtAt(endS);
    for (const { perS, factors, stopS } of lit)
      for (let atS = endS; atS < returnS; atS += 1)
        cost += perS * (factors?.[atS] ?? 1) * (returnS - atS + stopS);
    return cost;
  };
  const cost = costAt(0);
  if (cost + EARLY_END.marginS * sumOf(lit.map(({ perS }) => perS)) >= costAt(leftS)) return false;
  for (let endS = 1; endS < leftS; endS += 1) if (costAt(endS) < cost - EPSILON) return false;
  return true;
};

/** Lists the arrivals of each signal group, with the cost of a stop. */
const listStreams = ({ flows, dilemma }: TrafficEstimate) =>
  flows.map(({ group, perS }) => {
    const factors = dilemma && findFactors(dilemma, group);
    const isFast = dilemma?.groups.some((one) => one.group === group);
    return { group, perS, factors, isFast, stopS: factors ? MAIN_STREET_STOP_COST_S : STOP_COST_S };
  });

/** Returns what each further second of the running greens costs the others. Any call counts as one. */
const computeWaitingCost = (
  { lanes }: TrafficEstimate,
  streams: ReturnType<typeof listStreams>,
  { isLit, isNeeded }: Greens,
): number => {
  const waiting = lanes
    .flatMap(({ vehicles }) => vehicles)
    .filter(({ groups, waitedS }) => waitedS > 0 && !groups.some(isLit));
  const stops = streams.map(({ group, perS, stopS }) => (isLit(group) ? 0 : perS * stopS));
  const { waitingShare, failureVehicles } = EARLY_END;
  return waitingShare * (waiting.length + sumOf(stops)) + (isNeeded ? failureVehicles : 1);
};
