/**
 * Lists the lengths of the stop-line detectors, which a cabinet's wiring states and a district file
 * does not. Unlike the layout of a study, a length does not include a detector's setback.
 */
import { roundToHundredths } from '../../../protocol/arithmetic.ts';
import { farEndOf, isAdvanceDetector, readLaneDetectors } from '../utdf/lane-detectors.ts';
import type { Tables } from '../utdf/tables.ts';
import type { SignalisedLane } from './lanes.ts';

/** Omits a lane whose detectors are absent or damaged. The import does not depend on them. */
export const listDetectorLengths = (tables: Tables, lanes: readonly SignalisedLane[]) =>
  lanes.flatMap(({ lane, column }) => {
    const detectors = (column && readLaneDetectors(tables, column, () => {})) ?? [];
    const row = detectors.filter((one) => !isAdvanceDetector(one));
    const [first] = row;
    const lengthM = first ? roundToHundredths(Math.max(...row.map(farEndOf)) - first.positionM) : 0;
    return lengthM > 0 ? { lane: lane.id, lengthM } : [];
  });
