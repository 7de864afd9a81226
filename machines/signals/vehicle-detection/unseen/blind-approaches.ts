/**
 * Finds the approaches whose camera or tracker is suspect, and raises their alarms. A blind sensor
 * reports an empty road, so the diagnostics cannot tell that it has failed if it has never worked.
 * Pure helper functions for `unseen-demand.ts`.
 */

import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import {
  ALL_SILENT_AFTER_S,
  CONCURRENT_FACTOR,
  SUSPECT_AFTER_S,
} from '../../intersection-model/tuning.ts';
import type { SensedStream } from '../flows/presumed-flows.ts';
import { type ProgramCapacity, programCapacitiesOf } from '../flows/program-capacity.ts';
import type { UnseenFlow } from '../flows/stream.ts';
import { type GreenUtilisation, greenUtilisationOf } from '../lanes/green-utilisation.ts';
import { type EstimatorState, flowOf, type TrafficEstimate } from '../lanes/traffic-estimate.ts';
import { unseenFlowOf } from './unseen-vehicles.ts';

export interface ApproachActivity {
  readonly elapsedS: number;
  /** The approaches on which a moving vehicle has been detected. */
  readonly active: readonly string[];
  /** The approaches that have been reported to operators as silent. */
  readonly reported: readonly string[];
}

export const initialApproachActivity: ApproachActivity = { elapsedS: 0, active: [], reported: [] };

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
  const added = programCapacitiesOf(intersection)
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
}

/**
 * Returns one stream for each signal group. A blind approach is
 * presumed quiet if those that share its green are, because an empty street is more likely than two
 * failures.
 */
export const listCameraStreams = (
  intersection: Intersection,
  { elapsedS, active }: ApproachActivity,
  { estimator, utilisation, recalled }: Measurements,
): SensedStream[] => {
  const all = programCapacitiesOf(intersection);
  const groupsOf = (approach: string) => all.filter((one) => one.approach === approach);
  const classifySensor = ({ approach }: ProgramCapacity): SensedStream['sensor'] => {
    if (groupsOf(approach).every(({ group }) => recalled.includes(group))) return 'failed';
    return elapsedS >= SUSPECT_AFTER_S && !active.includes(approach) ? 'silent' : 'working';
  };
  return all.map((one) => {
    const main = groupsOf(one.approach).reduce((best, it) => (it.perS > best.perS ? it : best));
    const sensor = classifySensor(one);
    // Counted vehicles, because one that stands at green has a high utilisation.
    const loads = (sensor === 'working' ? [] : all)
      .filter(({ group, approach }) => approach !== one.approach && main.concurrent.includes(group))
      .map(({ group, perS }) => flowOf(estimator, group) / perS);
    return {
      id: one.group,
      groups: [one.group],
      lanes: one.lanes,
      permissiveWeight: one.permissiveWeight,
      approach: one.approach,
      sensor,
      capacityPerS: one.perS,
      saturation: one === main ? greenUtilisationOf(utilisation, one.group) / one.greenShare : 0,
      saturationMax: loads.length > 0 ? CONCURRENT_FACTOR * Math.max(...loads) : 1,
    };
  });
};

/** Adds the suspect approaches whose silence has become an alarm. Known failures have their own. */
export const reportSilentApproaches = (
  intersection: Intersection,
  activity: ApproachActivity,
  { flows, recalled }: { flows: readonly UnseenFlow[]; recalled: readonly string[] },
): ApproachActivity => {
  if (activity.elapsedS < REPORT_AFTER.silentS) return activity;
  const silent = programCapacitiesOf(intersection)
    .filter(
      ({ group }) => unseenFlowOf(flows, group) * REPORT_AFTER.silentS >= REPORT_AFTER.vehicles,
    )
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
      groups: programCapacitiesOf(intersection)
        .filter(({ approach }) => approach === sensor)
        .map(({ group }) => group),
    })),
  ...before.reported
    .filter((sensor) => !now.reported.includes(sensor))
    .map((sensor) => ({ type: 'sensors.restored' as const, sensor })),
];
