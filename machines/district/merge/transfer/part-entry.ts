/**
 * Turns a part of another cluster's state transfer into the log entry that adds what is new in it.
 */

import type { StateTransferVersion } from '../../../../protocol/cluster/merge-messages.ts';
import { isVacant } from '../../../../protocol/cluster/roster.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { listFileValues, toDescription, toFileValue } from '../../commands/file-values.ts';
import { isSupersededLoad } from '../../commands/loaded-plans.ts';
import { listNewHistory } from '../../history/merging.ts';
import {
  isFile,
  listNewValues,
  registerKeyOf,
  toRecords,
  toValues,
  type Value,
} from '../../registers/register-values.ts';
import type { MergeCommand } from '../outcome/merged-state.ts';
import { vacateIfOutdated } from './outdated-members.ts';
import type { Part } from './state-transfer.ts';

/** A part, with what the leader knows about its sender. */
export interface ReceivedPart extends Part {
  readonly group: string;
  /** True if the sender keeps no registers, so that its values say nothing about what they replaced. */
  readonly isInherited?: boolean;
  readonly version?: StateTransferVersion;
  readonly receivedAtMs?: number | undefined;
  /** The commands, of the part and of this cluster, that lack a valid signature. */
  readonly unverified?: readonly string[];
}

/** Returns the entry that adds what is new in a part, if anything is. */
export const buildEntry = (state: State, part: ReceivedPart): MergeCommand | undefined => {
  const { registers } = state;
  if (!registers) return undefined;
  const { unverified = [] } = part;
  const own = [...toValues(registers.records), ...listFileValues(state)];
  const identify = (value: Value) => `${registerKeyOf(value)} ${value.id}`;
  const known = new Set(own.map(identify));
  const isTrusted = (value: Value) =>
    isFile(value) || !unverified.includes(value.id) || known.has(identify(value));
  const added = listNewValues(own, toValues(part.records)).filter(
    ({ command }) => !isSupersededLoad(state, command),
  );
  const held = listNewValues(
    toValues(registers.held),
    added.filter((value) => !isTrusted(value)),
  );
  // A description that is held back still says what the other cluster's cabinet has shown.
  const files = held
    .filter(({ target }) => target[0] === 'description' && !part.version?.lacksFiles)
    .flatMap((value) => toDescription(value) ?? [])
    .map((description) => toFileValue(description));
  const records = toRecords([...added.filter(isTrusted), ...listNewValues(own, files)]);
  const roster = part.roster
    .map(vacateIfOutdated)
    .filter(
      ({ node }) => !state.members.some((member) => member.node === node && !isVacant(member)),
    );
  const history = listNewHistory(state, part.history);
  if (records.length + held.length + roster.length + history.length === 0) return undefined;
  const distrusted = registers.records
    .filter(({ id, command }) => command.kind === 'order.give' && unverified.includes(id))
    .map(({ id }) => id);
  return {
    kind: 'merge.record',
    records,
    held: toRecords(held),
    roster,
    history,
    unverified: distrusted,
    ...(part.receivedAtMs !== undefined && { atMs: part.receivedAtMs }),
  };
};
