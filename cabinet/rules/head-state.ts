/**
 * The state of one signal head in the lamp driver: its lamp state, and the times of the earlier
 * changes that still restrict later ones. Most changes have two times. The actual time governs the
 * lamps. The scheduled time governs validation, because a node cannot know about late timers.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Group } from '../../protocol/district/district.ts';
import type { Priority } from './lamp-priority.ts';
import { durationsOf } from './timing-rules.ts';

/** The end of a green, or of the protected part of a green that continues as permissive. */
export interface GreenEnd {
  readonly priority: Priority;
  readonly atMs: number;
  readonly dueMs: number;
}

export interface HeadState {
  readonly lamp: Lamp;
  readonly priority: Priority;
  /**
   * The time at which the lamp actually changed. Amber and red clearance intervals are measured
   * from this time.
   */
  readonly sinceMs: number;
  /**
   * The time for which the lamp change was scheduled. New lamp sequences are validated against this
   * time.
   */
  readonly dueMs: number;
  /**
   * The scheduled start time of the current green. When a new lamp sequence is validated, the
   * minimum green is measured from this time.
   */
  readonly greenSinceMs: number;
  /**
   * The time at which the latest green actually came on. The minimum green and the leading
   * pedestrian interval are enforced from this time.
   */
  readonly greenLitMs: number;
  /**
   * The traffic priority (protected or yielding, for example) that the signal group had before it
   * turned red. This priority determines whether a red clearance is required.
   */
  readonly previousPriority: Priority;
  /** True for a red that ended a green, as opposed to a flash or an abandoned red-amber. */
  readonly isAfterAmber: boolean;
  /**
   * The time until which vehicles that entered on a protected green may still be in the junction,
   * after that green turned permissive or the group restarted during its own red clearance.
   */
  readonly insideUntilMs: number;
  /** The latest end of green for each priority. Intergreens are measured from these times. */
  readonly greenEnds: readonly GreenEnd[];
}

/** A signal group and the state of its head. */
export interface ShownGroup {
  readonly group: Group;
  readonly shown: HeadState;
}

/** Returns a red that starts now. Without `before`, the head has no history. */
export const createRedState = (nowMs: number, before?: HeadState): HeadState => ({
  lamp: 'red',
  priority: 'none',
  sinceMs: nowMs,
  dueMs: nowMs,
  greenSinceMs: nowMs,
  greenLitMs: before?.greenLitMs ?? Number.NEGATIVE_INFINITY,
  previousPriority: before?.priority ?? 'none',
  isAfterAmber: before?.lamp === 'amber',
  insideUntilMs: before?.insideUntilMs ?? Number.NEGATIVE_INFINITY,
  greenEnds: before?.greenEnds ?? [],
});

/** Returns the ends of green of a head, including the end of its current priority. */
export const addGreenEnd = (
  { priority, greenEnds }: HeadState,
  times: Omit<GreenEnd, 'priority'>,
): GreenEnd[] => [...greenEnds.filter((end) => end.priority !== priority), { priority, ...times }];

/** Moves the times of a change that was requested at `nowMs` to its completion at `litMs`. */
export const withSwitchTime = (shown: HeadState, nowMs: number, litMs: number): HeadState => {
  if (shown.sinceMs !== nowMs) return shown;
  const move = (ms: number) => (ms === nowMs ? litMs : ms);
  return {
    ...shown,
    sinceMs: litMs,
    greenLitMs: move(shown.greenLitMs),
    greenEnds: shown.greenEnds.map((end) => ({ ...end, atMs: move(end.atMs) })),
  };
};

/** Returns the time at which the red clearance of a red signal group ends. */
export const clearanceEndMs = ({ group, shown }: ShownGroup): number =>
  shown.sinceMs + (shown.previousPriority === 'none' ? 0 : durationsOf(group).redClearanceMs);
