/**
 * Decides whether the leader may retime an intersection. It leaves alone what the delay estimate
 * cannot judge, and what stages and splits cannot express.
 */
import type { Intersection } from '../../protocol/district/district.ts';
import { streetOf } from '../../protocol/district/queries.ts';
import { findFiledTimetable, type SignalTiming } from '../signal-control/filed-timing.ts';
import { followsPlan } from '../signal-control/splits.ts';
import { computeGreenWindows, computeStageWindows } from './green-windows.ts';

/** The green per cycle that vehicles may lose when stages replace a timetable. */
const GREEN_LOSS_S_MAX = 2;

export const isAdjustable = (intersection: Intersection, timing: SignalTiming): boolean =>
  followsPlan(intersection) &&
  !hasInnerStopLines(intersection) &&
  doStagesMatchTimetable(intersection, timing);

/**
 * True if vehicles pass two signals of the intersection in a row. Its timing then holds a green
 * wave between them, which no link describes.
 */
const hasInnerStopLines = ({ groups }: Intersection): boolean => {
  const movements = groups.flatMap(({ kind, movements = [] }) =>
    kind === 'pedestrian' ? [] : movements,
  );
  const entered = new Set(movements.map(({ to }) => streetOf(to)));
  return movements.some(({ from }) => entered.has(streetOf(from)));
};

const doStagesMatchTimetable = (intersection: Intersection, timing: SignalTiming): boolean => {
  const { greens = {} } = findFiledTimetable(intersection, timing) ?? {};
  const stages = computeStageWindows(intersection, timing.splits);
  return intersection.groups.every(({ id, kind }) => {
    const filedS = (greens[id] ?? []).reduce((sum, { fromS, untilS }) => sum + untilS - fromS, 0);
    const windows = computeGreenWindows(stages, id, timing.cycleS);
    if (filedS > 0 && windows.length === 0) return false;
    const stagedS = windows.reduce((sum, { lengthS }) => sum + lengthS, 0);
    return kind === 'pedestrian' || stagedS >= filedS - GREEN_LOSS_S_MAX;
  });
};
