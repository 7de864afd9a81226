/**
 * Completes the events of a detector, of which some are missing in every log, so that on and off take
 * turns.
 */
import { DETECTOR_OFF, DETECTOR_ON } from '../event-codes.ts';

export interface Edge {
  readonly at: number;
  readonly isOn: boolean;
}

/** Two vehicles may follow one another so closely that the detector did not report the gap. */
const GAP_MS_MAX = 2_000;

/**
 * The edges that follow from an event and the one before it, in order of time. Between two of a kind
 * the missing one is half way.
 */
export const edgesOf = (edge: Edge, last: Edge | undefined): readonly Edge[] => {
  const { at, isOn } = edge;
  // The later steps need to know that it was on.
  if (!last) return isOn ? [edge] : [{ at: at - 1, isOn: true }, edge];
  if (last.isOn !== isOn) return [edge];
  const isShort = isOn && at - last.at <= GAP_MS_MAX;
  return [{ at: isShort ? at : at - (at - last.at) / 2, isOn: !isOn }, edge];
};

export const edgeIn = (at: number, code: number): Edge | undefined =>
  code === DETECTOR_ON || code === DETECTOR_OFF ? { at, isOn: code === DETECTOR_ON } : undefined;
