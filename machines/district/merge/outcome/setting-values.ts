/**
 * Puts an operator's plan, timetable, timing or preemption in force after a merge. Of concurrent
 * values, the one with the highest command id applies. `command` is undefined if all have ended.
 */

import {
  applyContractCommand,
  validateContractCommand,
} from '../../../../protocol/cluster/contract-commands.ts';
import { planOf, withPlan } from '../../../../protocol/cluster/free-plans.ts';
import {
  type Command,
  PREEMPTIONS_MAX,
  type State,
} from '../../../../protocol/cluster/log-commands.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Timing } from '../../../../protocol/district/timing.ts';
import { descriptionOf } from '../../commands/intersection-change.ts';
import { isPlanReleased, markPlanReleased, operatorPlanOf } from '../../commands/plan-ids.ts';

/** Records that an operator's plan omits the intersections of another cluster, so that it stays. */
export const withUnplanned = (state: State, ids: readonly string[]): State => {
  const plan = operatorPlanOf(state);
  if (!plan) return state;
  const omitted = ids.filter((id) => !plan.intersections.some((timing) => timing.id === id));
  const unplanned = [...new Set([...(state.unplanned ?? []), ...omitted])];
  return unplanned.length > 0 ? { ...state, unplanned } : state;
};

/** A timing that does not fit its intersection is left out, and the leader then replaces the plan. */
export const selectPlan = (state: State, command: Command | undefined): State => {
  if (command?.kind !== 'plan.adopt' || isPlanReleased(command.plan)) {
    const present = operatorPlanOf(state);
    return present ? withPlan(state, markPlanReleased(present)) : state;
  }
  const plan = planOf(command);
  const intersections = plan.intersections.filter((timing) => {
    const description = descriptionOf(state, timing.id);
    return (
      description && checkPlan({ ...plan, intersections: [timing] }, [description]).length === 0
    );
  });
  const { unplanned: _, ...rest } = state;
  const ids = state.members.flatMap(({ intersection }) => intersection?.id ?? []);
  const omitted = ids.filter((id) => !plan.intersections.some((timing) => timing.id === id));
  return withUnplanned(withPlan(rest, { ...plan, intersections }), omitted);
};

export const selectTimetable = (state: State, command: Command | undefined): State => {
  const { timetable: _, ...rest } = state;
  const timetable = command?.kind === 'timetable.set' && command.timetable;
  return { ...rest, ...(timetable && { timetable }) };
};

/** Starts the usual change in two phases, from the timing `active` that is in effect here. */
export const selectTiming = (state: State, command: Command | undefined, active: Timing): State => {
  const from = state.contract?.timing ?? active;
  const change = command?.kind === 'contract.prepare' ? { ...command, from } : command;
  if (change?.kind !== 'contract.prepare' && change?.kind !== 'contract.withdraw') return state;
  if (change.kind === 'contract.prepare' && digestOf(change.to) === digestOf(from)) return state;
  const isValid = validateContractCommand(state, change).length === 0;
  return isValid ? applyContractCommand(state, change) : state;
};

export const selectPreemption = (state: State, id: string, command: Command | undefined): State => {
  const { preemptions: present = [], ...rest } = state;
  const preemptions = present.filter((call) => call.id !== id);
  if (command?.kind === 'preempt.call') {
    const { kind: _, by: _by, requestId: _requestId, ...call } = command;
    const { groups = [] } = descriptionOf(state, call.intersection) ?? {};
    if (groups.some((group) => group.id === call.group)) preemptions.push(call);
  }
  return preemptions.length > 0
    ? { ...rest, preemptions: preemptions.slice(-PREEMPTIONS_MAX) }
    : rest;
};
