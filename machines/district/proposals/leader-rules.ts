/**
 * What the district's commands require of the leader of the log, beyond Raft: which proposals it
 * refuses, what it appends by itself, and what it tells a follower that catches up.
 */

import { NODE_OUTDATED, ROSTER_DIFFERS } from '../../../protocol/cluster/refusal-codes.ts';
import {
  findMissingFeatures,
  isOutdatedNode,
} from '../../../protocol/cluster/required-features.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import {
  findFeaturesInUse,
  findUnableMembers,
  findUnsupported,
} from '../../../protocol/district/log/features.ts';
import type { Command, Entry, State } from '../../../protocol/district/log/log-commands.ts';
import { ORDERS_CHANGED } from '../../../protocol/district/log/operator-orders.ts';
import type { Origin } from '../../../protocol/district/log/registers.ts';
import { findUnknownPlans } from '../../../protocol/district/plan-timetable.ts';
import { findRosterDifferences } from '../commands/admission.ts';
import { findRenewal } from '../orders/call-entries.ts';
import { listOrdersInForce, mayChangeOrders } from '../orders/missed-orders.ts';
import { validateCommand } from '../replicated-state/apply-command.ts';
import { buildRegistersBegin, mayEndUpgrade } from '../replicated-state/register-upgrade.ts';
import { findOutdatedBase, isOutdatedOrder } from './derived-commands.ts';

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

/** Returns the code of the refusal of a command, if a program can act on it. */
export const findRefusalCode = (state: State, command: Command): string | undefined => {
  const problems = validateCommand(state, command);
  const decoded = decodeCommand(command);
  if (decoded.kind !== 'member.admit')
    return problems.length === 0 && isOutdatedOrder(state, command) ? ORDERS_CHANGED : undefined;
  if (problems.length === 0) return isOutdatedNode(decoded) ? NODE_OUTDATED : undefined;
  const differences = findRosterDifferences(state, decoded);
  return problems.every((problem) => differences.includes(problem)) ? ROSTER_DIFFERS : undefined;
};

/**
 * Makes the checks that apply only when a command is proposed. They are not repeated when an entry
 * is applied, so stored entries keep their effect.
 */
const findObstacles = (
  { id, planIds, log }: Leader,
  state: State,
  command: Command,
): readonly string[] => {
  const decoded = decodeCommand(command);
  if (decoded.kind === 'member.admit') {
    const missing = findMissingFeatures(decoded);
    if (missing.length > 0) return missing;
    return [
      ...findFeaturesInUse(decoded, state, log.entries),
      ...findUnableMembers(state, command),
    ];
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

/**
 * Returns the log index at which a node will find the admission that it repeats. Returns undefined if
 * the admission must be appended: the node is not registered like this, for example after a dismissal,
 * or it has already applied that entry and so waits for a new one.
 *
 * @param state The state after the whole log.
 * @param applied The index up to which the node may have applied the log.
 */
export const findRepeatedAdmission = (
  { offset, entries }: Leader['log'],
  state: State,
  command: Command,
  applied: number,
): number | undefined => {
  if (command.kind !== 'district.admit') return undefined;
  const text = canonicalJson(command);
  const member = state.members.find(({ node }) => node === command.node);
  if (canonicalJson({ ...member, kind: command.kind }) !== text) return undefined;
  const position = entries.findLastIndex(
    (entry) => entry.command.kind === command.kind && canonicalJson(entry.command) === text,
  );
  // An entry that has been compacted is in the snapshot at `offset`.
  const index = offset + position + 1;
  return index > applied ? index : undefined;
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
