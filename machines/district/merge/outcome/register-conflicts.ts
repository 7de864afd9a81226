/** Finds the registers about which an operator must decide after a merge, and describes them. */

import { readAudit } from '../../../../protocol/cluster/audit.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import { formatStoredCommand } from '../../../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../../../protocol/district/log/decoded-command.ts';
import { formatStoredOverride } from '../../../../protocol/district/log/order-text.ts';
import type { Target } from '../../../../protocol/district/log/registers.ts';
import { toDescription } from '../../commands/file-values.ts';
import { handlerOf } from '../../commands/handler-table.ts';
import { listCandidates } from '../../commands/intersection-change.ts';
import { toOrder } from '../../commands/overrides.ts';
import { isRetiring } from '../../commands/roster.ts';
import { hasEnded, isFile, rankValues, type Value } from '../../registers/register-values.ts';

/** Maximum length of the description of a conflict. */
const CONFLICT_CHARS_MAX = 180;

/** Returns what a value sets, whoever set it. Undefined stands for nothing. */
const contentOf = (value: Value | undefined): object | string | true | undefined => {
  if (!value || hasEnded(value)) return undefined;
  if (value.target[0] === 'node') return isRetiring(value) || undefined;
  const command = decodeCommand(value.command);
  return command.kind === 'merge.record'
    ? undefined
    : handlerOf(command).writes?.contentOf(command, value.target);
};

const differs = (a: Value, b: Value | undefined): boolean =>
  digestOf(contentOf(a)) !== digestOf(contentOf(b));

const describeValue = (value: Value): string => {
  const [kind, subject] = value.target;
  if (kind !== 'order') {
    const { user } = readAudit('by' in value.command && value.command.by);
    return formatStoredCommand(value.command) + (user === undefined ? '' : ` (by ${user})`);
  }
  const order = hasEnded(value) ? undefined : toOrder(value);
  return `${subject}: ${order ? formatStoredOverride(order) : 'end of the override'}`;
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
