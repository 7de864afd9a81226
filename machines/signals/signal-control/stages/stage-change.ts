/**
 * Starts a stage change for the controller: from the current green, or from all-red at start-up.
 * Each kind of control chooses the stage and the time; `transition.ts` times the signal groups.
 */
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { createGreenTimes } from '../../intersection-model/green-times.ts';
import { type Green, isConfiguredChange } from '../../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import { type TransitionOptions, transition } from '../../intersection-model/transition.ts';
import { withoutGroups, withoutServedWalks } from '../../intersection-model/walks.ts';
import type { ControllerState } from './splits.ts';

/**
 * A command that changes the current signal states must reach the lamp driver this long before the
 * change.
 */
export const COMMAND_LEAD_MS = 200;
/** Shortest time that the controller stays in a stage, so that it can send the next one. */
export const STAGE_MS_MIN = 1000;
/**
 * Margin added to the minimum green, so that a timer that fires this much too late does not cause a
 * minimum green violation.
 */
export const TIMER_SLACK_MS = 20;
/** The longest red-amber that a district file allows, which precedes the first green. */
const RED_AMBER_MS_MAX = 10_000;

/** A green whose end has not been decided yet. */
export type StartedGreen = Pick<Green, 'stage' | 'fromMs' | 'times'>;

export interface StageChange {
  readonly next: StartedGreen;
  /** Time of the first lamp change. */
  readonly beginMs: number;
}

export interface ChangeOptions extends TransitionOptions {
  /** Crossings that get a walk even if they have had one in the current stage. */
  readonly calls?: readonly string[];
}

/** Times the change from a green to `stage`. */
export const changeStage = (
  intersection: Intersection,
  from: Pick<Green, 'stage' | 'times'>,
  stage: Stage,
  { calls = [], ...options }: ChangeOptions,
): StageChange => {
  const wanted = withoutServedWalks(intersection, from, { to: stage, calls });
  const { times, startMs, beginMs } = transition(intersection, from.times, wanted, {
    keepsAcceptedTraps: isConfiguredChange(intersection, from.stage, stage),
    ...options,
  });
  // A change that only ends a walk starts nothing, but may still have to wait for its minimum.
  return { next: { stage, fromMs: Math.max(startMs, beginMs), times }, beginMs };
};

/** Times the start of `stage` at `fromMs`, after all-red. */
export const startStage = (
  intersection: Intersection,
  stage: Stage,
  fromMs: number,
): StartedGreen => {
  const start = { atMs: fromMs - RED_AMBER_MS_MAX, startMs: fromMs };
  const { times } = transition(intersection, createGreenTimes(intersection), stage, start);
  return { stage, fromMs, times };
};

/** Returns the id of the stage that gives a green its position in the cycle. */
export const cyclePositionOf = ({ stage, cyclePosition }: Green): string =>
  cyclePosition ?? stage.id;

/**
 * Returns the position in the cycle of a stage that runs out of sequence after `current`. A stage
 * that is not part of the cycle takes the position of `current`.
 */
export const positionAfter = (
  { stages }: Intersection,
  current: Green | null,
  stage: Stage,
): Pick<Green, 'cyclePosition' | 'step'> => ({
  ...(current &&
    !stages.some(({ id }) => id === stage.id) && { cyclePosition: cyclePositionOf(current) }),
  ...(current?.step !== undefined && { step: current.step }),
});

/** True if a stage needs a through signal for the permissive green of the turn beside it. */
export const carriesTurn = (intersection: Intersection, stage: Stage, group: string): boolean =>
  timingTableOf(intersection).adjacent.some(
    ([turn, through]) => through === group && stage.permissive?.includes(turn),
  );

/**
 * Returns the stage without the demand-dependent signal groups that have no call. Returns null if
 * no signal group remains.
 */
export const withoutUncalled = (
  { intersection, walks }: Pick<ControllerState, 'intersection' | 'walks'>,
  stage: Stage,
): Stage | null => {
  const isUncalled = (group: string) =>
    !walks.includes(group) && intersection.groups.some(({ id, onCall }) => id === group && onCall);
  const wanted = withoutGroups(stage, isUncalled);
  const called = withoutGroups(
    stage,
    (id) => isUncalled(id) && !carriesTurn(intersection, wanted, id),
  );
  return greenGroupsOf(called).length > 0 ? called : null;
};
