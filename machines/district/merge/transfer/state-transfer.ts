/**
 * A state transfer is the part of a node's replicated state that must survive when the node moves
 * to another cluster: the values of its registers, the roster and the history. It travels in parts,
 * so that no message limits the size of a district.
 */

import { HISTORY_MAX } from '../../../../protocol/cluster/audit.ts';
import type { StateTransferVersion } from '../../../../protocol/cluster/merge-messages.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import { type HistoryEntry, listHistory } from '../../../../protocol/district/log/history.ts';
import type {
  CommandRecord,
  MergedMember,
  State,
} from '../../../../protocol/district/log/log-commands.ts';
import type { Merges, Receipt } from '../../../../protocol/district/log/merge-record.ts';
import type { Snapshot } from '../../../../protocol/district/log/stored-log.ts';
import { weighRoster } from '../../../cluster/merge/merge-direction.ts';
import { listFileValues } from '../../commands/file-values.ts';
import { listLoadedValues } from '../../commands/loaded-plans.ts';
import { mergesOf } from '../../commands/merge-records.ts';
import { identifyOrder, isTimed, toOrder, withSuspended } from '../../commands/overrides.ts';
import { splitEntry } from '../../history/merging.ts';
import { keyOf, type StoredCountdowns } from '../../orders/countdowns.ts';
import { hasEnded, toRecords, toValues, type Value } from '../../registers/register-values.ts';
import { inheritValues } from '../../replicated-state/register-upgrade.ts';
import { byKind } from '../outcome/merged-state.ts';

/** Usual size of a part. A single larger command makes a part of its own. */
const PART_CHARS = 60_000;

export interface Part {
  readonly records: CommandRecord[];
  readonly roster: MergedMember[];
  readonly history: HistoryEntry[];
}

/** The state at the end of a node's log, and the name of its cluster. */
export interface Source extends Snapshot {
  readonly group: string;
  /** True if the node withholds the files in its log, which may come from a bench. */
  readonly lacksFiles?: boolean | undefined;
}

/** Returns the commands of a state, including those that it holds back or has no record of. */
export const listCommandValues = ({ state, group, term, index }: Source): Value[] =>
  state.registers
    ? toValues([...state.registers.records, ...state.registers.held])
    : inheritValues(state, { cluster: group, term, count: index });

const listFiles = (state: State): Value[] => [...listFileValues(state), ...listLoadedValues(state)];

/** Measures how established a cluster is, which decides only how many nodes have to move. */
export const computeWeight = (source: Source): number =>
  weighRoster(source.state.members) + (listCommandValues(source).length > 0 ? 1 : 0);

export const versionOf = (source: Source): StateTransferVersion => {
  const { state, term, index } = source;
  const values = [...listCommandValues(source), ...listFiles(state)];
  const content = values.map((value) => [value.id, value.target, hasEnded(value)]);
  // With the number of records, a node that takes over a state transfer invalidates its own.
  const digest = digestOf([content, state.history?.at(-1), mergesOf(state).records]);
  return { digest, term, index, ...(source.lacksFiles && { lacksFiles: true }) };
};

const copyVersion = ({
  digest,
  term,
  index,
  lacksFiles,
}: StateTransferVersion): StateTransferVersion => ({
  digest,
  term,
  index,
  ...(lacksFiles && { lacksFiles }),
});

/** Release 0.11.0 requires `items`, which nothing reads. */
export const buildReceipt = (group: string, version: StateTransferVersion): Receipt => ({
  group,
  ...copyVersion(version),
  items: [],
});

/**
 * True if the state transfer `taken` makes `own` unnecessary: it has the same content, or comes
 * from a log that is at least as up to date (Raft, section 5.4.1). One without files never stands
 * for one with.
 */
export const covers = (taken: StateTransferVersion, own: StateTransferVersion): boolean =>
  (!taken.lacksFiles || own.lacksFiles === true) &&
  (taken.digest === own.digest || (taken.term - own.term || taken.index - own.index) >= 0);

/**
 * Returns the version of a state transfer from `group` that was taken over, and that covers `own`.
 */
export const findCoveringVersion = (
  { receipts }: Merges,
  group: string,
  own: StateTransferVersion,
): StateTransferVersion | undefined => {
  const receipt = receipts.find((one) => one.group === group && covers(one, own));
  return receipt && copyVersion(receipt);
};

export const hasReceipt = (merges: Merges, group: string, version: StateTransferVersion): boolean =>
  findCoveringVersion(merges, group, version) !== undefined;

/** Gives each timed override what remains of its duration, so that it does not start again. */
const withRemainders = (values: Value[], { orders = [] }: State, countdowns: StoredCountdowns) => {
  const timed = orders.flatMap(withSuspended).filter(isTimed);
  const remainders = new Map(timed.map((one) => [identifyOrder(one), countdowns[keyOf(one)]]));
  return values.map((value) => {
    const order = hasEnded(value) ? undefined : toOrder(value);
    const leftMs = order && remainders.get(identifyOrder(order));
    return leftMs === undefined ? value : { ...value, leftMs };
  });
};

const listRoster = ({ members }: State): MergedMember[] =>
  members.flatMap(({ intersection, ...member }) =>
    intersection ? { ...member, serves: intersection.id } : [],
  );

export interface PartOptions {
  readonly countdowns: StoredCountdowns;
}

/** Divides a state transfer. Overrides come first, so that no description arrives without them. */
export const buildParts = (source: Source, { countdowns }: PartOptions): Part[] => {
  const { state } = source;
  const values = [...listCommandValues(source), ...(source.lacksFiles ? [] : listFiles(state))]
    .map(({ keptBy: _, ...value }) => value)
    .sort(byKind);
  const parts: Part[] = [];
  let current: Part = { records: [], roster: [], history: [] };
  let chars = 0;
  const makeRoom = (item: unknown): Part => {
    const { length } = JSON.stringify(item);
    if ((chars > 0 && chars + length > PART_CHARS) || current.history.length === HISTORY_MAX) {
      parts.push(current);
      [current, chars] = [{ records: [], roster: [], history: [] }, 0];
    }
    chars += length;
    return current;
  };
  for (const record of toRecords(withRemainders(values, state, countdowns)))
    makeRoom(record).records.push(record);
  for (const member of listRoster(state)) makeRoom(member).roster.push(member);
  for (const entry of listHistory(state).flatMap(splitEntry)) makeRoom(entry).history.push(entry);
  return [...parts, current];
};
