/**
 * Turns one sensor frame into what has been detected: it sets failed sensors aside, corrects the
 * remaining readings, and updates the vehicles of each lane.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';
import type { Context } from './arrivals-context.ts';
import { lacksVehicleSensors } from './calls/recall.ts';
import { updateGreenUtilisation } from './lanes/green-utilisation.ts';
import { removeParkedVehicles } from './lanes/parked-vehicles.ts';
import {
  addInferredDepartures,
  advanceGreens,
  advanceZones,
  listDischargingLanes,
} from './lanes/presence-zones.ts';
import { estimateTraffic } from './lanes/traffic-estimate.ts';
import { advancePlatoons } from './links/platoon-forecast.ts';
import { selectForcedSensors, withForcedPedestrians } from './readings/forced-sensors.ts';
import { diagnoseSensors } from './readings/sensor-diagnostics.ts';
import { addPresumedLengths, trackQueueStarts } from './readings/unstated-zones.ts';

export type Observation = ReturnType<typeof observeTraffic>;

export const observeTraffic = (
  intersection: Intersection,
  context: Context,
  event: FactOf<'sensors.read'>,
) => {
  const { lamps, forced } = context;
  const forcedAmong = selectForcedSensors(intersection, forced);
  const diagnosis = diagnoseSensors(context.sensors, event, { lamps, forcedAmong });
  const greens = advanceGreens(context.greens, lamps, event.stepS);
  const queueStarts = trackQueueStarts(context.queueStarts, diagnosis.read, lamps);
  const working = addPresumedLengths(diagnosis.read, queueStarts);
  const zones = advanceZones(context.zones, { intersection, read: working, lamps, greens });
  const { standstills, read } = removeParkedVehicles(
    context.standstills,
    withForcedPedestrians(addInferredDepartures(working, zones), intersection, forced),
    { lamps, groups: context.estimator.groups },
  );
  const discharging = listDischargingLanes(zones);
  const { estimator, expected } = estimateTraffic(intersection, context.estimator, {
    read,
    lamps,
    discharging,
  });
  const greenUtilisation = updateGreenUtilisation(intersection, context.greenUtilisation, {
    expected,
    lamps,
  });
  const platoons = advancePlatoons(context.platoons, event);
  return {
    intersection,
    /** The frame as it was received, with the presumed lengths of its zones. */
    event: addPresumedLengths(event, queueStarts),
    diagnosis,
    /** The corrected readings of the working sensors. */
    read,
    discharging,
    /** The detected vehicles. */
    expected,
    hasEstimate: !lacksVehicleSensors(intersection, read, diagnosis.recalled),
    /** The fields of the context that carry over to the next frame. */
    state: { greens, queueStarts, zones, standstills, estimator, greenUtilisation, platoons },
  };
};
