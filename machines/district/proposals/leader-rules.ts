/**
 * What the district's commands require of the leader of the log, beyond Raft: which proposals it
 * refuses, and what it appends by itself.
 */

import { ROSTER_DIFFERS } from '../../../protocol/cluster/refusal-codes.ts';
import { isOutdatedNode } from '../../../protocol/cluster/required-features.ts';
import type { Log } from '../../../protocol/cluster/stored-log.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { agreedPlansOf } from '../../../protocol/district/log/agreed-plans.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import {
  findFeaturesInUse,
  findUnableMembers,
  findUnsupported,
} from '../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { ORDERS_CHANGED } from '../../../protocol/district/log/operator-orders.ts';
import type { Origin } from '../../../protocol/district/log/registers.ts';
import { findUnknownPlans } from '../../../protocol/district/plan-timetable.ts';
import { lastIndexOf } from '../../cluster/consensus/log.ts';
import type { Leader, Refusal } from '../../cluster/state-machine.ts';
import { findRosterDifferences } from '../commands/admission.ts';
import { apply, validateCommand } from '../replicated-state/apply-command.ts';
import { buildRegistersBegin, mayEndUpgrade } from '../replicated-state/register-upgrade.ts';
import { findOutdatedBase, isOutdatedOrder } from './derived-commands.ts';

interface DistrictLeader extends Leader<Command> {
  /** The plans of the leader's file. If absent, a command may name any until plans are loaded. */
  readonly planIds?: readonly string[];
}

const isOnTimescale = (command: Command) =>
  command.kind === 'timescale.open' ||
  command.kind === 'right.grant' ||
  command.kind === 'right.rest';

export const refuseProposal = (
  command: Command,
  state: State,
  leader: DistrictLeader,
): Refusal | undefined => {
  if (command.kind === 'registers.begin')
    return { problems: ['only the leader begins the registers'] };
  if (isOnTimescale(command) && command.term !== leader.term) {
    // A command that grants a lease to show green may only be appended in the term in which the
    // command was created. A new leader assumes that its predecessors proposed all such commands
    // before its own term began, so it rejects any that arrive later.
    const problem = `the command uses the leader clock of term ${command.term}, but the current term is ${leader.term}`;
    return { problems: [problem] };
  }
  const invalid = validateCommand(state, command);
  if (invalid.length > 0) {
    const decoded = decodeCommand(command);
    const differences =
      decoded.kind === 'member.admit' ? findRosterDifferences(state, decoded) : [];
    const isOnlyDifferent = invalid.every((problem) => differences.includes(problem));
    return { problems: invalid, ...(isOnlyDifferent && { code: ROSTER_DIFFERS }) };
  }
  const problems = findObstacles(leader, state, command);
  if (problems.length === 0) return undefined;
  return { problems, ...(isOutdatedOrder(state, command) && { code: ORDERS_CHANGED }) };
};

/**
 * Makes the checks that apply only when a command is proposed. They are not repeated when an entry
 * is applied, so stored entries keep their effect.
 */
const findObstacles = (
  { planIds, log }: DistrictLeader,
  state: State,
  command: Command,
): readonly string[] => {
  const decoded = decodeCommand(command);
  if (decoded.kind === 'member.admit') {
    // The cluster refuses an outdated node, with a code of its own.
    if (isOutdatedNode(decoded)) return [];
    return [
      ...findFeaturesInUse(decoded, state, log.entries),
      ...findUnableMembers(state, command),
    ];
  }
  return [
    ...findUnknownPlanIds(state, command, planIds),
    ...findRenewal(log, command),
    ...findOutdatedBase(state, command),
    ...findUnsupported(state, command),
  ];
};

/** Refuses a timetable, or a signal's timing, for a plan that does not exist after the command. */
const findUnknownPlanIds = (
  state: State,
  command: Command,
  filed: readonly string[] | undefined,
): string[] => {
  if (command.kind !== 'timetable.set' && command.kind !== 'plans.edit') return [];
  const unloaded = state.planSet?.digest ? [] : filed;
  if (!unloaded) return [];
  const { plans, timetable } = agreedPlansOf(apply(state, command));
  const known = [...new Set([...unloaded, ...plans.map(({ id }) => id)])];
  const edits = command.kind === 'plans.edit' ? command.settings : [];
  const affectsTimetable =
    command.kind === 'plans.edit' ? edits.some(({ kind }) => kind !== 'timing') : command.timetable;
  // An operator may also edit a plan that runs by hand, and that the district does not keep.
  const timed = edits.flatMap((one) => (one.kind === 'timing' && one.value ? one.plan : []));
  const unknown = new Set([
    ...(affectsTimetable && timetable ? findUnknownPlans(timetable, known) : []),
    ...timed.filter((id) => !known.includes(id) && id !== state.plan?.id),
  ]);
  if (unknown.size === 0) return [];
  return [
    `unknown plan ${[...unknown].join(', ')}; the district has ${known.join(', ') || 'none'}`,
  ];
};

/** Refuses to clear an expired call that has been renewed since, even by an uncommitted entry. */
export const findRenewal = (log: Log<Command>, command: Command): string[] => {
  if (command.kind !== 'preempt.clear' || command.unlessRenewedAfter === undefined) return [];
  const { id, unlessRenewedAfter: index } = command;
  if (index < log.offset) return [`preemption ${id} may have been renewed`];
  const isRenewed = log.entries
    .slice(index - log.offset)
    .some(({ command: later }) => later.kind === 'preempt.call' && later.id === id);
  return isRenewed ? [`preemption ${id} has been renewed`] : [];
};

/**
 * Versions order the commands of one origin as Raft does. A sole voter starts a new origin in each
 * term, because a copy of its store could lead the same terms with other commands.
 */
const selectOrigin = (
  state: State,
  { store, incarnation, term }: DistrictLeader,
  lastIndex: number,
): Origin => {
  const current = state.voters.length > 1 && state.registers?.cluster;
  return { cluster: current || digestOf([store, incarnation, term, lastIndex]), term };
};

/**
 * Gives a term its origin, and begins the registers if the command has admitted or retired the last
 * outdated member.
 */
export const expandCommand = (given: Command, state: State, leader: DistrictLeader): Command[] => {
  if (!mayEndUpgrade(given)) return [given];
  const last = lastIndexOf(leader.log);
  const command =
    given.kind === 'term.open' ? { ...given, origin: selectOrigin(state, leader, last) } : given;
  const after = apply(state, command);
  const begin = buildRegistersBegin(after, selectOrigin(after, leader, last + 1));
  return begin ? [command, begin] : [command];
};
