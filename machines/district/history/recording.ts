/**
 * Records log entries in the history, which is part of the replicated state so that it survives log
 * compaction. No decision of a node depends on it.
 */

import { readAudit, readReason } from '../../../protocol/cluster/audit.ts';
import { formatStoredCommand } from '../../../protocol/district/log/command-traits.ts';
import type { Change, HistoryEntry } from '../../../protocol/district/log/history.ts';
import { listHistory } from '../../../protocol/district/log/history.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { targetsOf } from '../../../protocol/district/log/operator-orders.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { isAdjustment } from '../commands/adjustments.ts';
import type { Transition } from '../commands/command-handler.ts';
import { hasCorridorPlan, operatorPlanOf } from '../commands/plan-ids.ts';
import { changesPlanSet } from '../commands/plan-set.ts';
import { hasDetailedHistory, measureChars, withHistory } from './retention.ts';
import { CHANGE_CHARS_MAX, listOverrideChanges, listTimingChanges } from './state-changes.ts';
import { listValueChanges } from './value-changes.ts';

/** Maximum length of the description of a command. */
const TEXT_CHARS_MAX = 300;

/** Transit priority is omitted, because buses would displace all other commands within hours. */
const hasAuthor = (command: Command): boolean =>
  'by' in command && command.kind !== 'priority.call';

const auditOf = (command: Command): unknown =>
  'by' in command ? command.by : { atMs: 'atMs' in command && command.atMs };

const createEntry = (command: Command): HistoryEntry => ({
  // Stored states and the previous release record this kind, and not the decoded one.
  kind: 'acknowledges' in command ? 'alarm.acknowledge' : command.kind,
  text: formatStoredCommand(command).slice(0, TEXT_CHARS_MAX),
  by: readAudit(auditOf(command)),
});

/** Returns the intersections that a command names, even if it changes nothing there. */
const listNamed = ({ decoded: command, before, after }: Transition): readonly string[] => {
  switch (command.kind) {
    case 'order.give':
    case 'order.end':
      return targetsOf(command);
    case 'preempt.call':
      return [command.intersection];
    case 'description.change':
      return command.intersection ? [command.intersection.id] : [];
    case 'roster.retire':
      return command.retire.intersections;
    case 'alarm.acknowledge':
      return descriptionOf(before, command.acknowledges) ? [command.acknowledges] : [];
    case 'plan.adjust':
    case 'plan.assess':
      return command.intersections;
    case 'plan.adopt':
      return after.plan?.intersections.map(({ id }) => id) ?? [];
    default:
      return [];
  }
};

const listIntersections = (change: Change): readonly string[] => {
  if (change.kind === 'timing') return [change.intersection];
  return change.kind === 'value' ? (change.intersections ?? []) : [];
};

const listChanges = ({ command, before, after }: Transition): Change[] => {
  if (command.kind === 'contract.prepare')
    return listValueChanges(command.from, command.to).map((one) => ({ kind: 'value', ...one }));
  return [
    ...listTimingChanges(before, after, { isAdopted: command.kind === 'plan.adopt' }),
    ...(hasAuthor(command) ? listOverrideChanges(before, after) : []),
  ];
};

const limitSize = (change: Change): Change => {
  if (measureChars(change) <= CHANGE_CHARS_MAX) return change;
  const name = change.kind === 'value' ? change.name : change.kind;
  const intersections = listIntersections(change).slice(0, 1);
  return { kind: 'value', name, intersections, to: 'too large to record' };
};

/** A plan of a corridor has no person behind it, although a gateway proposes it. */
const isAutomatic = ({ command, after }: Transition): boolean => {
  if (command.kind !== 'plan.adopt')
    return command.kind === 'merge.record' || isAdjustment(command);
  return hasCorridorPlan(after) || !(hasAuthor(command) || operatorPlanOf(after));
};

const createDetailedEntry = (transition: Transition): HistoryEntry | undefined => {
  const { command } = transition;
  const changes = listChanges(transition).map(limitSize);
  const isListed = hasAuthor(command) || changesPlanSet(command) || isAdjustment(command);
  if (changes.length === 0 && !isListed) return undefined;
  const entry = createEntry(command);
  const ids = new Set([...listNamed(transition), ...changes.flatMap(listIntersections)]);
  return {
    ...entry,
    by: { ...entry.by, ...readReason(auditOf(command)) },
    ...(isAutomatic(transition) && { isAutomatic: true }),
    ...(ids.size > 0 && { intersections: [...ids] }),
    ...(changes.length > 0 && { changes }),
  };
};

/** Returns the state after a command, with the command's entry in the history if it has one. */
export const recordInHistory = (transition: Transition): State => {
  const { command, after } = transition;
  const entry = hasDetailedHistory(after)
    ? createDetailedEntry(transition)
    : hasAuthor(command) && createEntry(command);
  return entry ? withHistory(after, [...listHistory(after), entry]) : after;
};
