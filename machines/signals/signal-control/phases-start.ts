/** Decides how the `phases` machine starts: from the lamp driver's schedule, or from all-red. */
import type { DriverSchedule } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { findRunningGreen, parseGreenTimes, RESUMPTION_LEAD_MS } from '../fallback/resumption.ts';
import {
  computeClearedMs,
  computeFlashExitMs,
  computeStartUpRedMs,
  computeTakeoverRedMs,
} from '../intersection-model/start-up.ts';
import { type Context, controllerStateOf, type Resumption } from './phases-context.ts';
import { TIMER_MARGIN_MS } from './stages/splits.ts';

/** True if the node has seen the greens of a fallback cycle end, so that no amber remains to run. */
const hasSeenAmbersEnd = ({
  startedMs,
  takeoverAmberMs = 0,
  connectedMs,
  shown,
}: Context): boolean =>
  startedMs === 0 &&
  takeoverAmberMs > connectedMs &&
  Object.values(shown ?? {}).every((lamp) => lamp === 'red');

/** Returns undefined if the lamp driver has no green to continue from. */
export const assessSchedule = (
  context: Context,
  { nowMs, timelines, isArmed }: DriverSchedule,
  at: number,
): Resumption | undefined => {
  const state = controllerStateOf({ ...context, current: null }, at);
  if (!state) return undefined;
  const times = parseGreenTimes(state.intersection, timelines);
  const green = findRunningGreen(state, times, at);
  if (green) return { kind: 'running', green, notAfterMs: nowMs + RESUMPTION_LEAD_MS };
  const atMs = computeClearedMs(state.intersection, times);
  if (!Number.isFinite(atMs)) return undefined;
  const isAllRed = Object.values(timelines).every((steps) =>
    steps.every(({ lamp, untilMs }) => lamp === 'red' || untilMs < nowMs),
  );
  return isAllRed && !isArmed ? { kind: 'cleared', atMs } : { kind: 'changing' };
};

/** Returns the start of the first green after all-red. The lamp driver verifies it independently. */
export const computeFirstGreenMs = (
  context: Context,
  intersection: Intersection,
  at: number,
): number => {
  const { timing, resumption, shown, connectedMs } = context;
  const redAmberMs = Math.max(...intersection.groups.map((group) => group.redAmberS ?? 0)) * 1000;
  if (resumption?.kind === 'cleared')
    return Math.max(at + RESUMPTION_LEAD_MS + redAmberMs, resumption.atMs + TIMER_MARGIN_MS);
  // Without a schedule, traffic from any earlier green must have time to clear the intersection.
  const computeRedMs = hasSeenAmbersEnd(context) ? computeTakeoverRedMs : computeStartUpRedMs;
  const redMs = Math.max(timing.startUpRedMs, computeRedMs(intersection) + redAmberMs);
  const exitMs = computeFlashExitMs(intersection, shown ?? {}, at - connectedMs);
  return at + exitMs + (redMs + TIMER_MARGIN_MS);
};
