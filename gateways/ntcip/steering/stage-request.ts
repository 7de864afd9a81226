/**
 * Turns a chosen stage into a command, and overrides the choice for an overdue call.
 * The override keeps a working planner well within the limits of the guard.
 */
import { areConflicting, type MappedStage } from '../controller/phase-map.ts';
import type { Command } from './command.ts';
import {
  findFirstStep,
  includesAll,
  listCalls,
  listCommittedPhases,
  type PhaseTimes,
  type Situation,
  type Target,
} from './situation.ts';

/** The time after which a force-off counts as ignored, unless a pedestrian interval is timing. */
const STALLED_MS = 10_000;

export interface Urgency {
  /** A call that has waited for this long is served next. */
  readonly waitMs: number;
  /** A hold that has lasted for this long ends. */
  readonly holdMs: number;
  readonly heldSinceMs: PhaseTimes;
}

/** Returns the next stage on the way to an overdue call, if there is one. */
export const findUrgentStage = (
  situation: Situation,
  urgency: Urgency,
): MappedStage | undefined => {
  const { map, status, target } = situation;
  const calls = listCalls(situation);
  const findConflictingCall = (green: number) =>
    calls.find(({ phase }) => areConflicting(map, phase, green));
  const overdue = [
    // A pedestrian call on a green phase is served when that phase returns.
    ...calls
      .filter(({ sinceMs }) => status.atMs - sinceMs > urgency.waitMs)
      .map((call) => (status.greens.includes(call.phase) ? findConflictingCall(call.phase) : call)),
    ...Object.entries(urgency.heldSinceMs)
      .filter(([, sinceMs]) => status.atMs - sinceMs > urgency.holdMs)
      .map(([phase]) => findConflictingCall(Number(phase))),
  ].find((call) => call !== undefined);
  if (!overdue) return undefined;
  const committed = listCommittedPhases(situation);
  const isChanging = target?.stage.phases.some((phase) => !status.greens.includes(phase));
  if (target && isChanging && includesAll(target.stage, committed)) return target.stage;
  const stage = findFirstStep(situation, overdue.phase);
  return stage && includesAll(stage, committed) ? stage : undefined;
};

/**
 * Calls and holds the phases of a stage, forces off the other green phases and omits the rest. A
 * phase is held only against a conflicting call, so a resting controller still recycles its walk.
 */
export const buildCommand = (situation: Situation, { stage, sinceMs }: Target): Command => {
  const { map, status } = situation;
  const { greens, yellows, walks, pedClears } = status;
  const isWanted = (phase: number) => stage.phases.includes(phase);
  const omit = map.phases.map(({ number }) => number).filter((phase) => !isWanted(phase));
  const forceOff = greens.filter((phase) => !isWanted(phase));
  const isTiming = yellows.length + walks.length + pedClears.length > 0;
  if (forceOff.length > 0 && !isTiming && status.atMs - sinceMs > STALLED_MS) {
    // Some controllers return to an earlier phase of a ring only by crossing the barrier.
    return { hold: [], omit, call: stage.phases, forceOff: greens };
  }
  const calls = listCalls(situation);
  const isContested = (green: number) =>
    calls.some(({ phase }) => areConflicting(map, phase, green));
  return {
    hold: greens.filter((phase) => isWanted(phase) && isContested(phase)),
    omit,
    call: stage.phases.filter((phase) => !greens.includes(phase)),
    forceOff,
  };
};
