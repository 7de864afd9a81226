/** The text of a log entry in the Cluster view. Unlike the history, it compares admissions. */

import { describeCommand } from '../../machines/district/commands/entry-text.ts';
import { LEAVING } from '../../protocol/cluster/roster.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import type { LogEntry } from './district-view.ts';
import { joinWithAnd } from './wording.ts';

const DIFFERENCES = [
  ['store', 'another store'],
  ['intersection', 'another description'],
  ['links', 'other links'],
  ['features', 'other features'],
] as const;

/** Formats an entry of `log`. A node's further admission says how it differs from the last one. */
export const formatEntry = (
  { index, command: written }: LogEntry,
  log: readonly LogEntry[],
): string => {
  const command = decodeCommand(written);
  if (command.kind !== 'member.admit') return describeCommand(written);
  if (command.features?.includes(LEAVING)) return `${command.node} asks to be retired`;
  const earlier = log.findLast(
    (one) =>
      one.index < index &&
      (one.command.kind === 'district.admit' || one.command.kind === 'district.dismiss') &&
      one.command.node === command.node,
  );
  if (earlier?.command.kind !== 'district.admit') return describeCommand(written);
  const former = earlier.command;
  const differences = DIFFERENCES.flatMap(([field, text]) =>
    canonicalJson(former[field] ?? null) === canonicalJson(command[field] ?? null) ? [] : text,
  );
  // A running node sends this by itself, even after it has asked to be retired.
  if (differences.join() === 'other features') return `updates the registration of ${command.node}`;
  return differences.length > 0
    ? `admits ${command.node} again, with ${joinWithAnd(differences)}`
    : `repeats the admission of ${command.node} in entry ${earlier.index}, unchanged`;
};
