/**
 * Measures green utilisation: the fraction of total time during which a signal group is green and a
 * vehicle is discharging at the stop line of its busiest lane. Pure helper functions for
 * `arrivals.ts`.
 *
 * This is the observed flow ratio of Webster's method and does not depend on the lane's saturation
 * flow. A turning vehicle that finds no gap also uses green time. Counts alone underestimate the
 * required green on lanes that discharge slowly or are full. In SUMO's ingolstadt7 scenario, plans
 * based on counts shortened trips, but that gain was outweighed by longer queues at the network
 * entries.
 */

import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { lookUp } from '../../../collections/immutable-map.ts';
import { computeGreenWeights } from '../../intersection-model/lane-groups.ts';
import { AT_LINE_S, UTILISATION_STEPS_MAX } from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

/** The green utilisation of one signal group on one of its lanes. */
export interface LaneUtilisation {
  readonly group: string;
  readonly lane: string;
  /** Fraction of total time during which the signal is green and vehicles are discharging. */
  readonly used: number;
}

export interface GreenUtilisation {
  /** Number of sensor updates included in the moving averages, at most `UTILISATION_STEPS_MAX`. */
  readonly steps: number;
  readonly uses: readonly LaneUtilisation[];
  /** The mean number of vehicles that have stopped, and have yet to pass their stop line. */
  readonly waiting: number;
}

export const initialGreenUtilisation = ({
  groups,
}: Pick<Intersection, 'groups'>): GreenUtilisation => ({
  steps: 0,
  waiting: 0,
  uses: groups.flatMap(({ id: group, movements = [] }) =>
    [...new Set(movements.map(({ from }) => from))].map((lane) => ({ group, lane, used: 0 })),
  ),
});

/** Returns the green utilisation after one more sensor update. */
export const updateGreenUtilisation = (
  intersection: Intersection,
  previous: GreenUtilisation,
  { expected, lamps }: { expected: TrafficEstimate; lamps: Lamps },
): GreenUtilisation => {
  const steps = Math.min(UTILISATION_STEPS_MAX, previous.steps + 1);
  const weights = currentGreenWeights(intersection, lamps);
  const usedLanes = new Set(
    expected.lanes.flatMap(({ lane, vehicles: [first] }) => {
      const hasGreen = first?.groups.some((group) => (lookUp(weights, group) ?? 0) > 0) === true;
      return first && hasGreen && (first.waitedS > 0 || first.etaS <= AT_LINE_S) ? [lane] : [];
    }),
  );
  const uses = previous.uses.map(({ group, lane, used }) => {
    const sample = usedLanes.has(lane) ? (lookUp(weights, group) ?? 0) : 0;
    return { group, lane, used: used + (sample - used) / steps };
  });
  let waiting = 0;
  for (const { vehicles } of expected.lanes)
    for (const { waitedS } of vehicles) if (waitedS > 0) waiting += 1;
  return { steps, uses, waiting: previous.waiting + (waiting - previous.waiting) / steps };
};

/** Returns the green utilisation of a signal group on its busiest lane. */
export const greenUtilisationOf = ({ uses }: GreenUtilisation, group: string): number =>
  Math.max(0, ...uses.filter((use) => use.group === group).map(({ used }) => used));

/**
 * Returns the ratio of effective green to displayed green for each signal group that is currently
 * green.
 */
const currentGreenWeights = (
  { groups, stages, yields }: Intersection,
  lamps: Lamps,
): Record<string, number> =>
  Object.fromEntries(
    groups.flatMap(({ id }) => {
      const lamp = lookUp(lamps, id);
      if (lamp === 'green') return [[id, 1]];
      if (lamp !== 'greenPermissive') return [];
      return [[id, Math.min(...computeGreenWeights({ yields }, [id], stages).values())]];
    }),
  );
