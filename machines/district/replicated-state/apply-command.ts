/**
 * Applies commands to the district's replicated state. The result depends only on the log. Every
 * check made when a command was proposed is repeated here, so an invalid command has no effect on
 * any node.
 */

import { formatProblemPath } from '../../../protocol/assert.ts';
import {
  applyContractCommand,
  validateContractCommand,
} from '../../../protocol/cluster/contract-commands.ts';
import { type DecodedCommand, decodeCommand } from '../../../protocol/cluster/decoded-command.ts';
import type { Emitted, InboundMessage } from '../../../protocol/cluster/event.ts';
import { planOf, withPlan } from '../../../protocol/cluster/free-plans.ts';
import {
  type Command,
  MEMBERS_MAX,
  type Member,
  PREEMPTIONS_MAX,
  type Preemption,
  type State,
  VOTERS_MAX,
  type Voter,
} from '../../../protocol/cluster/log-commands.ts';
import { ORDERS_MAX, targetsOf } from '../../../protocol/cluster/operator-orders.ts';
import { validateReservedId } from '../../../protocol/cluster/preempt-clear.ts';
import { isRetired, listOutdatedMembers } from '../../../protocol/cluster/roster.ts';
import { checkIntersection, checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { contractDifferences } from '../../../protocol/district/timing.ts';
import { createLruCache } from '../../collections/lru-cache.ts';
import { applyDismissal, validateDismissal } from '../commands/dismissal.ts';
import {
  applyFlashInterval,
  applyOrderReady,
  validateFlashInterval,
  validateOrderReady,
} from '../commands/flash-intervals.ts';
import {
  applyChange,
  applyReady,
  validateChange,
  validateNoChangeover,
} from '../commands/intersection-change.ts';
import { acknowledgeConflicts, applyMergeRecord, endDispute } from '../commands/merge-records.ts';
import { applyOrder, endOrders, validateOrder, validateOrderEnd } from '../commands/overrides.ts';
import {
  grantRights,
  openTimescale,
  registerNode,
  releaseRight,
  validateGrantCommand,
  validateRegistration,
  validateRelease,
  validateTimescaleOpening,
} from '../commands/right-of-way.ts';
import { applyRetirement, byNode, validateRetirement } from '../commands/roster.ts';
import { applyMerge, mergeIntoState } from '../merge/outcome/merged-state.ts';
import { recordInRegisters } from '../registers/register-writes.ts';
import { recordInHistory } from './history.ts';

/** Maximum number of cached initial states, which the nodes of one process share. */
const INITIAL_STATES_MAX = 16;
const initialStateCache = createLruCache<State>(INITIAL_STATES_MAX);

/**
 * Returns the initial replicated state, before any log entry is applied. Equal voter lists yield
 * the same object, so that simulated nodes can share it.
 */
export const initialState = (voters: readonly Voter[]): State =>
  initialStateCache(JSON.stringify(voters), () => ({ voters: [...voters], members: [] }));

/**
 * Cache of the intersections for each member list. Most commands leave the member list unchanged.
 */
const intersections = new WeakMap<readonly Member[], readonly Intersection[]>();

export const intersectionsOf = ({ members }: Pick<State, 'members'>): readonly Intersection[] => {
  const found = intersections.get(members);
  if (found) return found;
  const byId = new Map<string, Intersection>();
  for (const { intersection } of members) {
    if (intersection && !byId.has(intersection.id)) byId.set(intersection.id, intersection);
  }
  const all = [...byId.values()];
  intersections.set(members, all);
  return all;
};

const findIntersection = (state: State, { intersection }: { readonly intersection: string }) =>
  intersectionsOf(state).find(({ id }) => id === intersection);

interface Evaluation {
  readonly problems: readonly string[];
  readonly next: State;
}

/**
 * Caches the result of applying a command to a state. Keys are compared by identity, because
 * commands and states are immutable. The cache avoids repeated work: a leader applies a command that
 * it has just validated, and simulated nodes all apply the same commands to the same states.
 *
 * Both keys are weak. A state holds earlier commands in its registers, so an entry that held its
 * state strongly would keep every earlier state alive.
 */
const evaluations = new WeakMap<State, WeakMap<Command, Evaluation>>();

const applyAndRecord = (before: State, command: Command, decoded: DecodedCommand): State => {
  const after = applyValidCommand(before, decoded);
  return recordInHistory(recordInRegisters({ before, command, decoded, after }), command);
};

const evaluate = (state: State, command: Command): Evaluation => {
  const byCommand = evaluations.get(state) ?? new WeakMap<Command, Evaluation>();
  const cached = byCommand.get(command);
  if (cached) return cached;
  const decoded = decodeCommand(command);
  const problems = findProblems(state, decoded);
  const next = problems.length > 0 ? state : applyAndRecord(state, command, decoded);
  const evaluation = { problems, next };
  evaluations.set(state, byCommand.set(command, evaluation));
  return evaluation;
};

/** Returns the state after applying `command`. An invalid command leaves the state unchanged. */
export const apply = (state: State, command: Command): State => evaluate(state, command).next;

/**
 * Returns the replicated state after an event on a node's bus. Only `replica.committed` and
 * `replica.restored` change it. The replica attaches the new state to `replica.committed`; if that
 * state is missing, the command is applied here.
 */
export const applyEventToState = (state: State, event: Emitted | InboundMessage): State => {
  if (event.type === 'replica.restored') return event.state;
  if (event.type !== 'replica.committed') return state;
  return event.state ?? apply(state, event.command);
};

const applyValidCommand = (state: State, command: DecodedCommand): State => {
  switch (command.kind) {
    case 'term.open':
    case 'registers.begin':
      return state;
    case 'merge.record':
      return applyMerge(state, command);
    case 'merge.step':
      return applyMergeRecord(state, command.merge);
    case 'description.change':
      return applyChange(endDispute(state, command.intersection?.id), command);
    case 'member.admit': {
      const { kind: _, by: _by, requestId: _requestId, ...member } = command;
      const others = state.members.filter(({ node }) => node !== member.node);
      return { ...state, members: [...others, member].sort(byNode) };
    }
    case 'roster.retire':
      return applyRetirement(
        command.retire.intersections.reduce(endDispute, state),
        command.retire,
      );
    case 'member.dismiss':
      return applyDismissal(state, command.node);
    case 'voters.change':
      return { ...state, voters: [...command.voters].sort(byNode) };
    case 'plan.adopt':
      return applyPlan(state, planOf(command));
    case 'timescale.open':
      return openTimescale(state, command);
    case 'right.enter':
      return registerNode(state, command);
    case 'right.grant':
      return grantRights(state, command);
    case 'right.release':
      return releaseRight(state, command);
    case 'preempt.call': {
      const { kind: _, by: _by, requestId: _requestId, ...call } = command;
      const { preemptions = [] } = state;
      // A cabinet renews its preemption while the input is active. A renewed call keeps its
      // position in the queue.
      const isRenewed = call.isLocal && preemptions.some(({ id }) => id === call.id);
      const active = isRenewed
        ? preemptions.map((existing) => (existing.id === call.id ? call : existing))
        : [...preemptionsWithout(state, call.id), call];
      return withPreemptions(state, active.slice(-PREEMPTIONS_MAX));
    }
    case 'preempt.end':
      return withPreemptions(state, preemptionsWithout(state, command.id));
    case 'alarm.acknowledge':
      return acknowledgeConflicts(state, command.acknowledges);
    case 'priority.request':
    case 'priority.checkOut':
      return state;
    case 'order.give':
      return applyOrder(state, command);
    case 'timetable.set': {
      const { timetable: _, ...rest } = state;
      return command.timetable ? { ...rest, timetable: command.timetable } : rest;
    }
    case 'order.end':
      return endOrders(state, command);
    case 'flash.ready':
      return applyOrderReady(state, command);
    case 'changeover.ready':
      return applyReady(state, command);
    case 'right.rest': {
      const intersection = findIntersection(state, command);
      return intersection ? applyFlashInterval(state, command, intersection) : state;
    }
    case 'contract.prepare':
    case 'contract.ready':
    case 'contract.switch':
    case 'contract.withdraw':
      return applyContractCommand(state, command);
  }
};

const preemptionsWithout = ({ preemptions = [] }: State, call: string) =>
  preemptions.filter(({ id }) => id !== call);

/**
 * Returns the state with the given preemptions. If the list is empty, the field is omitted, so that
 * the result equals a state that never had preemptions.
 */
const withPreemptions = (state: State, active: readonly Preemption[]): State => {
  const { preemptions: _, ...rest } = state;
  return active.length > 0 ? { ...rest, preemptions: [...active] } : rest;
};

/**
 * Adopts a plan and records the intersections that it omits, which a leader must be able to tell
 * from those that join later. Earlier releases record none, and all members need the same state.
 */
const applyPlan = (state: State, plan: Plan): State => {
  const { unplanned: _, ...rest } = state;
  const planned = new Set(plan.intersections.map(({ id }) => id));
  const unplanned = intersectionsOf(state).flatMap(({ id }) => (planned.has(id) ? [] : id));
  const isRecorded = unplanned.length > 0 && listOutdatedMembers(state).length === 0;
  return { ...withPlan(rest, plan), ...(isRecorded && { unplanned }) };
};

/**
 * Returns the reasons why `command` cannot be applied to `state`, or an empty list if it is valid.
 */
export const validateCommand = (state: State, command: Command): readonly string[] =>
  evaluate(state, command).problems;

const findProblems = (state: State, command: DecodedCommand): string[] => {
  switch (command.kind) {
    case 'term.open':
    case 'registers.begin':
    case 'timetable.set':
    case 'changeover.ready':
      return [];
    case 'merge.record': {
      const merged = mergeIntoState(state, command);
      return 'problems' in merged ? merged.problems : [];
    }
    case 'member.admit':
      return validateAdmission(state, command);
    case 'description.change':
      return validateChange(state, command);
    case 'member.dismiss':
      return validateDismissal(state, command.node);
    case 'roster.retire':
      return validateRetirement(state, command.retire);
    case 'voters.change':
      return validateVoterChange(state, command.voters);
    case 'plan.adopt':
      return checkPlan(planOf(command), intersectionsOf(state)).map(
        ({ path, message }) => `${formatProblemPath(path)}: ${message}`,
      );
    case 'timescale.open':
      return validateTimescaleOpening(state, command);
    case 'right.enter':
      return validateRegistration(state, command);
    case 'right.grant':
      return [
        ...validateNoChangeover(state, command.intersection),
        ...validateGrantCommand(state, command),
      ];
    case 'right.release':
      return validateRelease(state, command);
    case 'preempt.call':
    case 'priority.request':
    case 'priority.checkOut':
      return validateCallTarget(state, command);
    case 'alarm.acknowledge':
    case 'merge.step':
      return validateReservedId(command);
    case 'preempt.end':
      return state.preemptions?.some(({ id }) => id === command.id)
        ? []
        : [`no active preemption with id ${command.id}`];
    case 'order.give':
      return validateOrderTargets(state, command);
    case 'order.end':
      return validateOrderEnd(state, command);
    case 'flash.ready':
      return validateOrderReady(state, command);
    case 'right.rest':
      return [
        ...validateNoChangeover(state, command.intersection),
        ...validateFlashInterval(state, command, findIntersection(state, command)),
      ];
    case 'contract.prepare':
    case 'contract.ready':
    case 'contract.switch':
    case 'contract.withdraw':
      return validateContractCommand(state, command);
  }
};

/** Checks an override at every intersection that it names. One problem invalidates the command. */
const validateOrderTargets = (
  state: State,
  command: Extract<Command, { kind: 'order.give' }>,
): string[] => {
  const targets = targetsOf(command);
  if ((state.orders?.length ?? 0) + targets.length > MEMBERS_MAX * ORDERS_MAX) {
    return ['the district already has the maximum number of active overrides'];
  }
  return targets.flatMap((intersection) => {
    const found = findIntersection(state, { intersection });
    return found || command.allowsAbsent
      ? validateOrder(state, { ...command, intersection }, found)
      : describeUnknownIntersection(state, { intersection });
  });
};

/**
 * Checks that a call's intersection and signal group exist. The error message lists the valid ids.
 */
const validateCallTarget = (
  state: State,
  { intersection, group }: Pick<Preemption, 'intersection' | 'group'>,
): string[] => {
  const found = findIntersection(state, { intersection });
  if (!found) return describeUnknownIntersection(state, { intersection });
  const groups = found.groups.map(({ id }) => id);
  return groups.includes(group)
    ? []
    : [`unknown signal group ${group} at ${intersection}; valid groups: ${groups.join(', ')}`];
};

const describeUnknownIntersection = (
  state: State,
  { intersection }: { readonly intersection: string },
) => {
  const ids = intersectionsOf(state).map(({ id }) => id);
  return [`no intersection ${intersection} in this district; it has ${ids.sort().join(', ')}`];
};

const validateAdmission = (state: State, { node, store, intersection }: Member): string[] => {
  if (isRetired(state, { node, store })) {
    // `enrolment.ts` and released nodes match the wording of the refusals of an admission.
    return [`${node} was retired; to add it again, start it with an empty data directory`];
  }
  const problems: string[] = [];
  const former = state.members.find((member) => member.node === node);
  if (!former && state.members.length >= MEMBERS_MAX)
    problems.push('the district already has the maximum number of members');
  if (!intersection) return problems;
  if (!nodesOf(intersection).includes(node)) {
    problems.push(`${intersection.id} is not served by ${node}`);
  }
  if (former?.intersection && former.intersection.id !== intersection.id) {
    problems.push(
      `${node} serves ${former.intersection.id} in this district, not ${intersection.id}`,
    );
  }
  const agreed = intersectionsOf(state).find(({ id }) => id === intersection.id);
  if (agreed && !nodesOf(agreed).includes(node)) {
    problems.push(`${intersection.id} is served by ${nodesOf(agreed).join(', ')} in this district`);
  } else if (agreed) {
    problems.push(
      ...contractDifferences(agreed, intersection).map(
        (difference) =>
          `the description of ${intersection.id} differs from the district's: ${difference}`,
      ),
    );
  }
  for (const { path, message } of checkIntersection(intersection)) {
    problems.push(`${intersection.id}.${formatProblemPath(path)}: ${message}`);
  }
  return problems;
};

const validateVoterChange = ({ voters, members }: State, next: readonly Voter[]): string[] => {
  const key = ({ node, store }: Voter) => `${node} ${store}`;
  const before = new Set(voters.map(key));
  const after = new Set(next.map(key));
  const added = next.filter((voter) => !before.has(key(voter)));
  const removed = voters.filter((voter) => !after.has(key(voter)));
  const problems: string[] = [];
  if (added.length + removed.length !== 1)
    problems.push('exactly one voter must be added or removed');
  if (next.length === 0) problems.push('at least one voter is required');
  if (after.size < next.length) problems.push('a voter is listed twice');
  if (next.length > VOTERS_MAX + 1) problems.push(`at most ${VOTERS_MAX} voters are allowed`);
  for (const voter of added) {
    if (!members.some(({ node, store }) => node === voter.node && store === voter.store)) {
      problems.push(`${voter.node} with store ${voter.store} is not a member`);
    }
  }
  return problems;
};
