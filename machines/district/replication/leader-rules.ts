/**
 * What the district's commands require of the leader of the log, beyond Raft: which proposals it
 * refuses, what it appends by itself, and what it tells a follower that catches up.
 */
import { decodeCommand } from '../../../protocol/cluster/decoded-command.ts';
import {
  findUnreadableDescriptions,
  findUnreadableEntries,
  findUnsupported,
} from '../../../protocol/cluster/features.ts';
import type { Command, Entry, State } from '../../../protocol/cluster/log-commands.ts';
import type { Origin } from '../../../protocol/cluster/registers.ts';
import { findUnknownPlans } from '../../../protocol/district/plan-timetable.ts';
import { buildRegistersBegin, mayEndUpgrade } from '../../compatibility/register-upgrade.ts';
import { findRenewal } from '../orders/call-entries.ts';
import { listOrdersInForce, mayChangeOrders } from '../orders/missed-orders.ts';
import { validateCommand } from '../replicated-state/apply-command.ts';
import { findOutdatedBase } from '../replicated-state/derived-commands.ts';

interface Leader {
  readonly id: string;
  /** The plans of the leader's district file. */
  readonly planIds?: readonly string[] | undefined;
  readonly log: { readonly offset: number; readonly entries: readonly Entry[] };
}

/** Returns the reasons to refuse a command. `state` includes the uncommitted entries. */
export const findProposalProblems = (
  leader: Leader,
  state: State,
  command: Command,
): readonly string[] => {
  const problems = validateCommand(state, command);
  return problems.length > 0 ? problems : findObstacles(leader, state, command);
};

/**
 * Makes the checks that apply only when a command is proposed. They are not repeated when an entry
 * is applied, so entries that earlier releases stored keep their effect.
 */
const findObstacles = (
  { id, planIds, log }: Leader,
  state: State,
  command: Command,
): readonly string[] => {
  const decoded = decodeCommand(command);
  if (decoded.kind === 'member.admit') {
    const unreadable = findUnreadableEntries(state, decoded, log.entries);
    return unreadable.length > 0 ? unreadable : findUnreadableDescriptions(state, decoded);
  }
  if (command.kind === 'timetable.set' && command.timetable && planIds) {
    const unknown = findUnknownPlans(command.timetable, planIds);
    const choices = planIds.length > 0 ? `has ${[...new Set(planIds)].join(', ')}` : 'has none';
    if (unknown.length > 0) {
      return [`unknown plan ${unknown.join(', ')}; the district file of ${id} ${choices}`];
    }
  }
  return [
    ...findRenewal(log, command),
    ...findOutdatedBase(state, command),
    ...findUnsupported(state, command),
  ];
};

/** Begins the registers if `command` has admitted or retired the last outdated member. */
export const buildFollowUp = (
  state: State,
  command: Command,
  selectOrigin: () => Origin,
): Command | undefined =>
  mayEndUpgrade(command) ? buildRegistersBegin(state, selectOrigin()) : undefined;

/**
 * Returns the further fields of a message that resends committed entries to `peer`.
 * `orders/missed-orders.ts` explains `ordersInForce`.
 */
export const describeBacklog = (state: State, peer: string, missed: readonly Entry[]) =>
  missed.some(({ command }) => mayChangeOrders(command))
    ? { ordersInForce: listOrdersInForce(state, peer) }
    : {};
