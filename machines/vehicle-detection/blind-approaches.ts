/**
 * Finds the approaches whose camera or tracker is suspect, and presumes their demand. A blind
 * sensor reports an empty road, so the diagnostics cannot tell that it has failed if it has never
 * worked. Pure helper functions for `arrivals.ts`.
 *
 * A program gives its critical signal groups about the same degree of saturation. A suspect
 * approach is therefore presumed to use as much of its filed green as the busiest working one. The
 * presumption is lower if the approaches that share its green are quiet too, because an empty street
 * is more likely than two failures. For the same reason, it is divided by the number of silent
 * approaches. An approach that its upstream neighbour confirms as unused is not suspect.
 */
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { type FiledCapacity, filedCapacitiesOf } from './filed-capacity.ts';
import { type GreenUtilisation, greenUtilisationOf } from './green-utilisation.ts';
import { type EstimatorState, flowOf, type TrafficEstimate } from './traffic-estimate.ts';

export interface ApproachActivity {
  readonly elapsedS: number;
  /** The approaches on which a moving vehicle has been detected. */
  readonly active: readonly string[];
  /** The approaches that have been reported to operators as silent. */
  readonly reported: readonly string[];
}

export const initialApproachActivity: ApproachActivity = { elapsedS: 0, active: [], reported: [] };

/**
 * An approach is suspect if it has reported no moving vehicle this long after the start. A side
 * street with 60 vehicles an hour is silent for one minute in 37 % of the cases, and for five minutes
 * in less than 1 %. Until then, the waiting limit serves it.
 */
const SUSPECT_AFTER_S = 300;
/** If no approach reports anything, the program runs after this time. That delays nobody detected. */
const ALL_SILENT_AFTER_S = 60;
/** A suspect approach is presumed at most this many times as saturated as a concurrent one. */
const CONCURRENT_FACTOR = 4;
/** Operators are notified after this much silence, if this many vehicles were presumed in it. */
const REPORT_AFTER = { silentS: 900, vehicles: 30 };

export const updateApproachActivity = (
  intersection: Intersection,
  { elapsedS, active, reported }: ApproachActivity,
  { lanes, stepS }: Pick<TrafficEstimate, 'lanes' | 'stepS'>,
): ApproachActivity => {
  const hasMovingVehicle = (own: readonly string[]) =>
    lanes.some(
      ({ lane, vehicles }) => own.includes(lane) && vehicles.some(({ waitedS }) => waitedS === 0),
    );
  const added = filedCapacitiesOf(intersection)
    .filter((one) => !active.includes(one.approach) && hasMovingVehicle(one.lanes))
    .map(({ approach }) => approach);
  return {
    elapsedS: elapsedS + stepS,
    active: added.length === 0 ? active : [...new Set([...active, ...added])],
    reported: reported.filter((approach) => !added.includes(approach)),
  };
};

/** True if every approach is silent, so that there is nothing to presume from. */
export const isAllSilent = ({ elapsedS, active }: ApproachActivity): boolean =>
  elapsedS >= ALL_SILENT_AFTER_S && active.length === 0;

interface Measurements {
  readonly estimator: EstimatorState;
  readonly utilisation: GreenUtilisation;
  /** The signal groups whose sensors are known to have failed or to be missing. */
  readonly recalled: readonly string[];
  /** The signal groups for which the upstream neighbours have announced nobody. */
  readonly unfed: readonly string[];
}

/** Returns the presumed vehicles per second of each signal group on a suspect approach. */
export const presumeBlindFlows = (
  intersection: Intersection,
  { elapsedS, active }: ApproachActivity,
  { estimator, utilisation, recalled, unfed }: Measurements,
): Map<string, number> => {
  const all = filedCapacitiesOf(intersection);
  const groupsOf = (approach: string) => all.filter((one) => one.approach === approach);
  const isAmong = (groups: readonly string[], { approach }: FiledCapacity) =>
    groupsOf(approach).every(({ group }) => groups.includes(group));
  const silent = all.filter((one) => elapsedS >= SUSPECT_AFTER_S && !active.includes(one.approach));
  const blind = all.filter(
    (one) => isAmong(recalled, one) || (silent.includes(one) && !isAmong(unfed, one)),
  );
  if (blind.length === 0) return new Map();
  const silentCount = new Set(silent.map(({ approach }) => approach)).size;
  const mainOf = ({ approach }: FiledCapacity) =>
    groupsOf(approach).reduce((best, one) => (one.perS > best.perS ? one : best));
  const saturationOf = (one: FiledCapacity) =>
    greenUtilisationOf(utilisation, one.group) / one.greenShare;
  const highest = Math.min(1, Math.max(...all.map(mainOf).map(saturationOf)));
  return new Map(
    blind.map((one) => {
      const { concurrent } = mainOf(one);
      const others = all.filter(
        ({ group, approach }) => approach !== one.approach && concurrent.includes(group),
      );
      // Counted vehicles, because one that stands at green has a high utilisation.
      const loads = others.map(({ group, perS }) => flowOf(estimator, group) / perS);
      const limit = CONCURRENT_FACTOR * Math.max(...loads);
      const flow = one.perS * (others.length > 0 ? Math.min(highest, limit) : highest);
      return [one.group, isAmong(recalled, one) ? flow : flow / silentCount];
    }),
  );
};

/** Adds the suspect approaches whose silence has become an alarm. Known failures have their own. */
export const reportSilentApproaches = (
  intersection: Intersection,
  activity: ApproachActivity,
  { flows, recalled }: { flows: ReadonlyMap<string, number>; recalled: readonly string[] },
): ApproachActivity => {
  if (activity.elapsedS < REPORT_AFTER.silentS) return activity;
  const silent = filedCapacitiesOf(intersection)
    .filter(({ group }) => (flows.get(group) ?? 0) * REPORT_AFTER.silentS >= REPORT_AFTER.vehicles)
    .filter(({ group }) => !recalled.includes(group))
    .map(({ approach }) => approach);
  return { ...activity, reported: [...new Set([...activity.reported, ...silent])] };
};

/** Returns the events that raise and end the alarms of silent approaches. */
export const listSilenceEvents = (
  intersection: Intersection,
  before: ApproachActivity,
  now: ApproachActivity,
): Emitted[] => [
  ...now.reported
    .filter((sensor) => !before.reported.includes(sensor))
    .map((sensor) => ({
      type: 'sensors.failed' as const,
      sensor,
      fault: 'noActivity' as const,
      reason: 'no vehicle has been detected on this approach, although others are busy',
      groups: filedCapacitiesOf(intersection)
        .filter(({ approach }) => approach === sensor)
        .map(({ group }) => group),
    })),
  ...before.reported
    .filter((sensor) => !now.reported.includes(sensor))
    .map((sensor) => ({ type: 'sensors.restored' as const, sensor })),
];
