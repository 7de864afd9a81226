/**
 * Inserts missing detector events, so that on and off events alternate. Real logs always lack some
 * of these events.
 */
import { DETECTOR_OFF, DETECTOR_ON } from '../../formats/event-log/event-codes.ts';

export interface Edge {
  readonly at: number;
  readonly isOn: boolean;
}

/**
 * If two consecutive detector-on events are within this time, the vehicles are assumed to have
 * followed each other without a gap.
 */
const GAP_MS_MAX = 2_000;

/**
 * Returns a detector on or off event. If the opposite event is missing between the previous event
 * and this one, it is imputed and returned first, normally with a timestamp halfway between the
 * two.
 */
export const imputeEdges = (edge: Edge, last: Edge | undefined): readonly Edge[] => {
  const { at, isOn } = edge;
  // If the first event is an off event, impute an on event so that occupancy counts stay balanced.
  if (!last) return isOn ? [edge] : [{ at: at - 1, isOn: true }, edge];
  if (last.isOn !== isOn) return [edge];
  const isShort = isOn && at - last.at <= GAP_MS_MAX;
  return [{ at: isShort ? at : at - (at - last.at) / 2, isOn: !isOn }, edge];
};

export const toEdge = (at: number, code: number): Edge | undefined =>
  code === DETECTOR_ON || code === DETECTOR_OFF ? { at, isOn: code === DETECTOR_ON } : undefined;
