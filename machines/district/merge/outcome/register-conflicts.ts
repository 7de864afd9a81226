/** Finds the registers about which an operator must decide after a merge, and describes them. */

import { readAudit } from '../../../../protocol/cluster/audit.ts';
import { formatLogCommand } from '../../../../protocol/cluster/command-text.ts';
import { decodeCommand } from '../../../../protocol/cluster/decoded-command.ts';
import { planOf } from '../../../../protocol/cluster/free-plans.ts';
import { formatOverride } from '../../../../protocol/cluster/order-text.ts';
import type { Target } from '../../../../protocol/cluster/registers.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import { isPlanReleased } from '../../commands/plan-ids.ts';
import { digestDescription, toDescription } from '../../registers/file-values.ts';
import { rankValues, toOrder } from '../../registers/order-values.ts';
import { hasEnded, isFile, type Value } from '../../registers/register-values.ts';
import { isRetiring, listCandidates } from './description-values.ts';

/** Maximum length of the description of a conflict. */
const CONFLICT_CHARS_MAX = 180;

/** Returns what a value sets, whoever set it. Undefined stands for nothing. */
const contentOf = (value: Value | undefined): object | string | true | undefined => {
  if (!value || hasEnded(value)) return undefined;
  if (value.target[0] === 'node') return isRetiring(value) || undefined;
  const command = decodeCommand(value.command);
  switch (command.kind) {
    case 'member.admit':
    case 'description.change':
      return command.intersection && digestDescription(command.intersection);
    case 'order.give':
      return [command.order, command.of, command.on, command.value, command.untilMs];
    case 'plan.adopt':
      return isPlanReleased(command.plan) ? undefined : planOf(command);
    case 'timetable.set':
      return command.timetable;
    case 'contract.prepare':
      return command.to;
    case 'preempt.call':
      return [command.intersection, command.group];
    // These end a value, or set no register.
    case 'order.end':
    case 'flash.ready':
    case 'changeover.ready':
    case 'member.dismiss':
    case 'roster.retire':
    case 'contract.withdraw':
    case 'contract.ready':
    case 'contract.switch':
    case 'preempt.end':
    case 'alarm.acknowledge':
    case 'merge.step':
    case 'priority.request':
    case 'priority.checkOut':
    case 'right.enter':
    case 'right.grant':
    case 'right.release':
    case 'right.rest':
    case 'timescale.open':
    case 'term.open':
    case 'voters.change':
    case 'registers.begin':
    case 'merge.record':
      return undefined;
  }
};

const differs = (a: Value, b: Value | undefined): boolean =>
  digestOf(contentOf(a)) !== digestOf(contentOf(b));

const describeValue = (value: Value): string => {
  const [kind, subject] = value.target;
  if (kind !== 'order') {
    const { user } = readAudit('by' in value.command && value.command.by);
    return formatLogCommand(value.command) + (user === undefined ? '' : ` (by ${user})`);
  }
  const order = hasEnded(value) ? undefined : toOrder(value);
  return `${subject}: ${order ? formatOverride(order) : 'end of the override'}`;
};

/** Returns the concurrent values of a register, the one that applies first. */
const listRivals = (target: Target, values: readonly Value[]): Value[] => {
  const commands = rankValues(values.filter((value) => !isFile(value)));
  if (target[0] !== 'description') return commands;
  const candidates = listCandidates(values);
  if (!candidates.some(isFile)) return commands;
  return [...candidates, ...commands.filter(toDescription)];
};

/** Returns the text for the alarm `mergeConflict`, or undefined if all values of a register agree. */
export const describeConflict = (
  target: Target,
  { values, held }: { readonly values: readonly Value[]; readonly held: readonly Value[] },
): string | undefined => {
  const [first, ...others] = listRivals(target, values);
  // An old cancellation that would change nothing is not worth an alarm.
  const unsigned = held.find((value) => differs(value, undefined) || differs(value, first));
  const displaced = others.find((value) => differs(value, first));
  const describe = () => {
    if (unsigned) return `held back without a valid signature: ${describeValue(unsigned)}`;
    if (!first || !displaced) return undefined;
    if (toDescription(first) && toDescription(displaced))
      return `${target[1]} has several descriptions; choose one with "greenwave change"`;
    return `${describeValue(first)} prevails over ${describeValue(displaced)}`;
  };
  return describe()?.slice(0, CONFLICT_CHARS_MAX);
};
