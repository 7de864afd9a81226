/** Formats the output of `greenwave retire`. */

import { formatOverride } from '../../protocol/district/log/order-text.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import type { RetiredKeys } from '../../runtime/district/keys/administration/administration.ts';
import type {
  RetirementEffect,
  RetirementResult,
} from '../../runtime/district/operator/retirement.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import { formatConfirmation, SHARED_KEYS_WARNING } from './holder-text.ts';

export type RetirementReport = RetirementEffect &
  Partial<RetirementResult> & { readonly keys?: RetiredKeys };

const formatKeys = (keys: RetiredKeys, invocation: Invocation): string[] => [
  ...keys.revoked.map((label) => `  revoked the key ${label}`),
  ...keys.valid.map(
    (label) =>
      `  a key is still valid; once its node does not vote, run ${formatLocalCommand({ name: 'key revoke', operands: [label] }, invocation)}`,
  ),
  ...formatConfirmation(keys).map((line) => `  ${line}`),
  ...(keys.acceptsSharedKeys ? [SHARED_KEYS_WARNING] : []),
];

export const formatRetirement = (retirement: RetirementReport): string => {
  const { intersections, nodes, endedOrders, vacated, index } = retirement;
  const removed = [
    ...intersections.map((id) => `intersection ${id}`),
    ...nodes.map((id) => `node ${id}`),
  ].join(', ');
  return [
    index === undefined ? `would retire ${removed}` : `retired ${removed} as entry ${index}`,
    ...endedOrders.map((one) => `  ends the order at ${one.intersection}: ${formatOverride(one)}`),
    ...vacated.map((id) => `  ${id} stays on the roster: start a replacement, or retire ${id} too`),
  ].join('\n');
};

export const formatRetirementOutcome = (
  { nodes, keys, voting = [] }: RetirementReport,
  invocation: Invocation,
  { isAdHoc = false } = {},
): string => {
  const lines = keys ? formatKeys(keys, invocation) : [];
  if (voting.length > 0) {
    lines.push(
      `pending: keep ${voting.join(', ')} running, because the majority needs the vote; ` +
        'start or retire the voters that `greenwave status` shows as unreachable',
    );
  } else if (nodes.length > 0) {
    lines.push(
      isAdHoc
        ? 'done, but an ad hoc node that still runs will join again; press Ctrl-C in its terminal'
        : `done: stop any services that still run on ${nodes.join(', ')}`,
    );
  }
  return lines.join('\n');
};
