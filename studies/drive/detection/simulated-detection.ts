/** The imperfect detection of one run: its failed sensors, and a frame filter per intersection. */
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import { formatDetection } from './detection-spec.ts';
import { type FailureSetup, type SimulatedFailure, selectFailures } from './failed-sensors.ts';
import { createFrameFilter } from './frame-filter.ts';

type Frames = ReadonlyMap<string, SensorFrame>;

export interface SimulatedDetection {
  readonly failures: readonly SimulatedFailure[];
  /** Converts the perfect frames of one step to those that the nodes receive. */
  filter(frames: Frames): Frames;
}

/** Rejects with `OperatorError` if the failed sensors cannot be selected. */
export const prepareDetection = async (setup: FailureSetup): Promise<SimulatedDetection> => {
  const { intersections, detection, seed } = setup;
  if (formatDetection(detection) === detection.level)
    return { failures: [], filter: (frames) => frames };
  const failures = await selectFailures(setup);
  const filters = intersections.map(
    (intersection) =>
      [intersection.id, createFrameFilter({ intersection, detection, failures, seed })] as const,
  );
  return {
    failures,
    filter: (frames) =>
      new Map(
        filters.flatMap(([id, filter]) => {
          const actual = frames.get(id);
          const frame = actual && filter(actual);
          return frame ? [[id, frame] as const] : [];
        }),
      ),
  };
};
