/**
 * Turns the choices of actuated control into timed stage changes. `free-choice.ts` chooses at an
 * intersection with rings, and `actuation.ts` at any other. Pure helper functions for
 * `sensor-control.ts`.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import type { EndOf } from '../../intersection-model/green-reasons.ts';
import { lampIn, lastGreenOf } from '../../intersection-model/green-times.ts';
import type { GreenHold } from '../../intersection-model/stage-sequence.ts';
import { QUIET_VPH } from '../../intersection-model/tuning.ts';
import {
  chooseActuatedStage,
  computeRemainingMs,
  explainActuatedEnds,
  listCalledGroups,
  type Timers,
} from '../actuated/actuation.ts';
import { chooseFreeStage, explainFreeEnds, type FreeSignal } from '../actuated/free-choice.ts';
import { type FreeCycle, findFreeCycle } from '../actuated/free-operation.ts';
import { withoutUncalled } from '../stages/stage-change.ts';
import { findDeadlines, limitMsOf } from '../stages/waiting-limit.ts';
import {
  canEndSoon,
  canRecycle,
  type DueChange,
  isOwnGroupOverdue,
  needsDilemmaExtension,
  timeChange,
  timeChosenChange,
  timeRecycle,
  type Update,
} from './sensor-update.ts';

/** The change that begins now, if any, and the rule that makes it or that holds the green. */
export interface Choice extends GreenHold {
  readonly change: DueChange | null;
}

/** A change that need not begin yet is waiting for a minimum green or a pedestrian clearance. */
export const begin = (rule: string, change: DueChange | null): Choice => ({
  change,
  rule: change ? rule : 'minimumGreen',
});

/** Decides which change actuated control makes now, if any. */
export const followActuation = (update: Update): Choice => {
  if (!canEndSoon(update)) return begin('minimumGreen', null);
  if (isOwnGroupOverdue(update)) return begin('longWait', timeRecycle(update));
  const cycle = findFreeCycle(update.state);
  const { isResting, ...choice } = cycle ? followRings(update, cycle) : followStages(update);
  if (choice.rule === 'call' && choice.change && protectsDilemmaZone(update, choice.change))
    return { change: null, rule: 'dilemmaZone' };
  const change = isResting && canRecycle(update) ? timeRecycle(update) : null;
  return change ? begin('pedestrianRecycle', change) : choice;
};

/** True if a gap-out waits for a vehicle in the dilemma zone. A max-out does not. */
const protectsDilemmaZone = (update: Update, change: DueChange): boolean => {
  if (!needsDilemmaExtension(update, change)) return false;
  const { view, atMs, nextAtMs } = update;
  const [called, timers] = [listCalledGroups(view), readTimers(update)];
  return view.intersection.groups
    .filter(({ id, kind }) => kind !== 'pedestrian' && lampIn(view.stage, id))
    .filter(({ id }) => !lampIn(change.next.stage, id))
    .every((group) => computeRemainingMs(group, called, timers) >= nextAtMs - atMs);
};

/** Decides which change a ring makes while that of another ring is in progress, if any. */
export const advanceFreeRings = (update: Update): Choice => {
  const cycle = findFreeCycle(update.state);
  return cycle && canEndSoon(update) ? followRings(update, cycle) : begin('stageChange', null);
};

/** Returns the reasons for the greens that end as `rule` changes to the stage `to`. */
export const explainEnds = (
  update: Update,
  change: { readonly to: Stage; readonly rule: string },
): EndOf => {
  const cycle = findFreeCycle(update.state);
  return cycle
    ? explainFreeEnds(describeSignal(update, cycle), change)
    : explainActuatedEnds(update.view, change, readTimers(update));
};

/** `isResting` is set if no other stage is wanted yet. */
type StageChoice = Choice & { readonly isResting?: true };

const followStages = (update: Update): StageChoice => {
  const { greenMsOf, calledMsOf } = readTimers(update);
  const { stage, ...hold } = chooseActuatedStage(update.view, greenMsOf, calledMsOf);
  return stage
    ? begin(hold.rule, timeChosenChange(update, stage))
    : { change: null, isResting: true, ...hold };
};

const followRings = (update: Update, cycle: FreeCycle): StageChoice => {
  const { intersection } = update.state;
  const signal = describeSignal(update, cycle);
  const { stage, ...hold } = chooseFreeStage(signal);
  if (!stage) return { change: null, isResting: true, ...hold };
  // A walk starts with its phase, and not when the other ring changes.
  const walks = update.state.walks.filter(
    (id) =>
      !lampIn(signal.stage, id) ||
      !cycle.groups.some(({ timing }) => timing.id === id && timing.isCrossing),
  );
  const called = withoutUncalled({ intersection, walks }, stage);
  return begin(hold.rule, timeChange(update, called, walks, cycle.arrows));
};

const describeSignal = (update: Update, cycle: FreeCycle): FreeSignal => {
  const { state, view, current, atMs } = update;
  const isQuiet = sumOf(view.expected.flows.map(({ perS }) => perS)) * 3600 < QUIET_VPH;
  const due = (isQuiet ? [] : findDeadlines(state, current.times, atMs))
    .filter((deadline) => deadline.atMs - atMs < limitMsOf(state) / 2)
    .map(({ group }) => group);
  const stage = cycle.stages.find(({ id }) => id === current.stage.id) ?? current.stage;
  return { view, cycle, stage, times: current.times, atMs, timers: readTimers(update), due };
};

/** Reads the timers at the time at which a lamp can change. A recall is older than any green. */
const readTimers = ({ state, current, atMs }: Update): Timers => ({
  greenMsOf: (id) => atMs - (lastGreenOf(current.times, id)?.sinceMs ?? current.fromMs),
  calledMsOf: (id) =>
    atMs - (state.walkCallsMs?.[id] ?? state.vehicleCallsMs?.[id] ?? Number.NEGATIVE_INFINITY),
});
