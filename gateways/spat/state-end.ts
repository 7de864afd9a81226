/** Finds when the state that a lamp driver reports will end, by matching it with the forecast. */
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import type { ForecastLine, ForecastState } from '../../protocol/cabinet/state-forecast.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { computeExitAmberMs } from '../../protocol/district/flash-displays.ts';
import type { ShownState } from './shown-lamps.ts';

/** The tolerance of the promise about times. */
const TOLERANCE_MS = 200;

/** The end of a state. An absent time is unknown. */
export type End = Omit<ForecastState, 'lamp' | 'durationMs'>;

export interface Situation {
  readonly intersection: Intersection;
  /** The current forecasts of the intersection's nodes. */
  readonly lines: readonly ForecastLine[];
  /** The host's monotonic clock. */
  readonly nowMs: number;
}

/** Returns the end on the host's monotonic clock, or undefined if nothing is known. */
export const findEnd = (situation: Situation, group: Group, shown: ShownState): End | undefined => {
  const { nowMs, lines, intersection } = situation;
  const line = lines.find(({ forecast }) => forecast?.groups.some((one) => one.group === group.id));
  const states = line?.forecast?.groups.find((one) => one.group === group.id)?.states ?? [];
  const originMs = line?.hostMs ?? 0;
  const state = states.find(({ lamp }, k) => {
    const mayHaveBegun =
      originMs + (states[k - 1]?.earliestMs ?? -Infinity) <= nowMs + TOLERANCE_MS;
    const isSame =
      lamp === shown.lamp ||
      ([lamp, shown.lamp].includes('flashingGreen') && isGreen(lamp) && isGreen(shown.lamp));
    return mayHaveBegun && isSame;
  });
  // The lamp driver times a clearance from its real start, even without a node.
  const amberMs = Math.max(
    group.amberS * 1000,
    shown.followsGreen ? 0 : computeExitAmberMs(intersection),
  );
  const durationMs = state?.durationMs ?? (shown.lamp === 'amber' ? amberMs : undefined);
  let end = state && shift(state, originMs);
  if (shown.sinceMs !== undefined && durationMs !== undefined) {
    const endMs = shown.sinceMs + durationMs;
    // Only green intervals or a permissive green can have a longer amber, and a forecast would list
    // it.
    const mayBeLonger =
      !line &&
      (group.permissiveAmberS !== undefined ||
        intersection.programs?.some(({ timetable }) => timetable));
    const isFromForecast = state !== undefined && state.durationMs === undefined;
    if (!isFromForecast) end = { earliestMs: endMs, ...(!mayBeLonger && { latestMs: endMs }) };
  }
  return (end?.latestMs ?? Infinity) < nowMs - TOLERANCE_MS ? undefined : end;
};

/** Moves all times of an end. */
export const shift = (
  { earliestMs, latestMs, likelyMs, confidence = 0 }: End,
  byMs: number,
): End => ({
  earliestMs: earliestMs + byMs,
  ...(latestMs !== undefined && { latestMs: latestMs + byMs }),
  ...(likelyMs !== undefined && { likelyMs: likelyMs + byMs, confidence }),
});
