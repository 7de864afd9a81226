/**
 * Derives detector events. They need a sensor that reports its on and off edges, because counts and
 * occupancies do not show when a vehicle arrived.
 */
import type {
  DetectorEdge,
  Reading,
  SensorFault,
  SensorFrame,
} from '../../../protocol/cabinet/sensor-readings.ts';
import {
  DETECTOR_ERRATIC,
  DETECTOR_OFF,
  DETECTOR_ON,
  DETECTOR_RESTORED,
  DETECTOR_STUCK_OFF,
  DETECTOR_STUCK_ON,
} from '../event-codes.ts';
import { createDetectorChannels } from './detector-channels.ts';
import type { LogEventSource, RecordingContext } from './log-event-source.ts';

const FAULTS: Readonly<Record<SensorFault, number>> = {
  noActivity: DETECTOR_STUCK_OFF,
  maxPresence: DETECTOR_STUCK_ON,
  erraticCounts: DETECTOR_ERRATIC,
};

/**
 * Returns the edges of a frame, and the state of each loop that has kept it throughout the frame. That
 * corrects the log if an edge was missed, because the node or the sensors were down.
 */
const listEdges = ({ edges, readings }: SensorFrame): DetectorEdge[] => {
  if (!edges) return [];
  const steady = readings.flatMap((one) =>
    one.kind === 'loop' &&
    (one.occupancy === 0 || one.occupancy === 1) &&
    !edges.some(({ loop }) => loop === one.loop)
      ? { loop: one.loop, isOn: one.occupancy === 1, agoS: 0 }
      : [],
  );
  return [...edges, ...steady];
};

/** A frame that claims to be older than this, or from the future, has a wrong clock. */
const FRAME_AGE_MS_MAX = 10_000;

/** Returns the end of a frame's sampling interval, so that a delay of the node shifts no edge. */
const findEndMs = ({ endMs }: { readonly endMs?: number }, at: number): number =>
  endMs !== undefined && endMs <= at && at - endMs <= FRAME_AGE_MS_MAX ? endMs : at;

export const createDetectorEvents = ({
  intersection,
  numbers,
}: RecordingContext): LogEventSource => {
  const channels = createDetectorChannels(numbers);
  // Keep only this node's loops. When several nodes control one intersection, each of them receives
  // the readings of all loops.
  const isOwn = (reading: Reading) =>
    reading.kind === 'loop' && intersection.groups.some(({ id }) => id === reading.groups[0]);
  const event = (loop: string, code: number, at: number) => {
    const parameter = channels.channelOf(loop);
    return parameter === undefined ? [] : [{ at, code, parameter }];
  };
  const occupied = new Set<string>();
  /**
   * Tracks the occupancy of a loop, and returns true if this on or off event changes it. A loop is
   * either on or off, regardless of the number of vehicles on it.
   */
  const isChange = ({ loop, isOn }: DetectorEdge): boolean => {
    if (!isOn) return occupied.delete(loop);
    const isNew = !occupied.has(loop);
    occupied.add(loop);
    return isNew;
  };
  return {
    handle: (fact, at) => {
      switch (fact.type) {
        case 'sensors.read':
          channels.assign(fact.readings.filter(isOwn));
          return listEdges(fact)
            .filter(isChange)
            .flatMap(({ loop, isOn, agoS }) =>
              event(loop, isOn ? DETECTOR_ON : DETECTOR_OFF, findEndMs(fact, at) - agoS * 1000),
            );
        case 'sensors.failed':
          return event(fact.sensor, FAULTS[fact.fault], at);
        case 'sensors.restored':
          return event(fact.sensor, DETECTOR_RESTORED, at);
        default:
          return [];
      }
    },
  };
};
