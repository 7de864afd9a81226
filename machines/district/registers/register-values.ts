/**
 * The rule for what a district believes: **what an operator has set is replaced only by an operator's
 * command that has seen it, and a file is never a command.**
 *
 * A value is one command in one register. "No override" and "retired" are values too. Its version
 * vector says which commands it has seen. Within a cluster, Raft orders the commands, so the vector
 * needs one position for each cluster that has ever written the register.
 *
 * {@link mergeValues} keeps every value that nothing has replaced. It is commutative, associative
 * and idempotent, so the result depends neither on which cluster remains, nor on the order in which
 * nodes arrive, nor on how a state transfer is divided.
 */

import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import {
  type Command,
  type CommandRecord,
  REGISTER_KINDS,
  type RegisterKind,
} from '../../../protocol/district/log/log-commands.ts';
import type { Position, Target, Write } from '../../../protocol/district/log/registers.ts';

export interface Value extends Write {
  readonly id: string;
  readonly command: Command;
}

/** A target that this release writes. One from another cluster may name any kind. */
export type KnownTarget = [RegisterKind, ...string[]];

export const kindOf = ([name]: Target): RegisterKind | undefined =>
  REGISTER_KINDS.find((kind) => kind === name);

type Version = readonly Position[];

export const registerKeyOf = ({ target }: { readonly target: Target }): string =>
  JSON.stringify(target);

/** True for a description, or for plans, that a node took from its district file. */
export const isFile = ({ command }: Value): boolean =>
  command.kind === 'plans.load' || decodeCommand(command).kind === 'member.admit';

/** True if a value has expired, or was dropped because it no longer fitted. */
export const hasEnded = ({ leftMs }: Write): boolean => leftMs === 0;

const comparePositions = (a: Position, b: Position): number => a.term - b.term || a.count - b.count;

export const includesVersion = (version: Version, other: Version): boolean =>
  other.every((wanted) =>
    version.some((one) => one.cluster === wanted.cluster && comparePositions(one, wanted) >= 0),
  );

export const joinVersions = (versions: readonly Version[]): Position[] => {
  const ascending = versions.flat().sort(comparePositions);
  const latest = new Map(ascending.map((position) => [position.cluster, position]));
  return [...latest.values()].sort((a, b) => (a.cluster < b.cluster ? -1 : 1));
};

const replaces = (value: Value, other: Value): boolean =>
  !isFile(value) &&
  includesVersion(value.version, other.version) &&
  !includesVersion(other.version, value.version) &&
  !value.suspends?.includes(other.id);

const byDescendingId = (a: Value, b: Value): number => (a.id < b.id ? 1 : -1);

const rankOf = ({ command }: Value): number =>
  command.kind === 'order.give' ? ['flash', 'dark'].indexOf(command.order) : -1;

/**
 * Returns the values that have not ended and that no other one suspends, the prevailing one first:
 * dark, then flash, then the highest command id.
 */
export const rankValues = (values: readonly Value[]): Value[] => {
  const running = values.filter((value) => !hasEnded(value));
  return running
    .filter(({ id }) => !running.some(({ suspends }) => suspends?.includes(id)))
    .sort((a, b) => rankOf(b) - rankOf(a) || byDescendingId(a, b));
};

/** Returns the values of each register, by {@link registerKeyOf}. */
export const groupByRegister = (values: readonly Value[]): Map<string, Value[]> =>
  Map.groupBy(values, registerKeyOf);

/** Combines two copies of one value. Its expiry can only come closer. */
const joinCopies = (a: Value, b: Value): Value => {
  const remainders = [a.leftMs, b.leftMs].filter((one) => one !== undefined);
  const keptBy = [...new Set([...(a.keptBy ?? []), ...(b.keptBy ?? [])])].sort();
  return {
    ...a,
    version: joinVersions([a.version, b.version]),
    ...(remainders.length > 0 && { leftMs: Math.min(...remainders) }),
    ...(keptBy.length > 0 && { keptBy }),
  };
};

const mergeRegister = (values: readonly Value[]): Value[] => {
  const byId = new Map<string, Value>();
  for (const value of values) {
    const copy = byId.get(value.id);
    byId.set(value.id, copy ? joinCopies(copy, value) : value);
  }
  const distinct = [...byId.values()];
  return distinct
    .filter((value) => !distinct.some((other) => replaces(other, value)))
    .sort(byDescendingId);
};

/** Returns the values of both sides that nothing has replaced, in a canonical order. */
export const mergeValues = (ours: readonly Value[], theirs: readonly Value[]): Value[] =>
  [...groupByRegister([...ours, ...theirs])]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, values]) => mergeRegister(values));

/** Returns those of `theirs` that `ours` has neither got nor replaced, or that have ended since. */
export const listNewValues = (ours: readonly Value[], theirs: readonly Value[]): Value[] => {
  const registers = groupByRegister(ours);
  const isKnownAs = (value: Value, own: Value) =>
    own.id === value.id
      ? includesVersion(own.version, value.version) && (hasEnded(own) || !hasEnded(value))
      : replaces(own, value);
  return theirs.filter(
    (value) => !registers.get(registerKeyOf(value))?.some((own) => isKnownAs(value, own)),
  );
};

export const toValues = (records: readonly CommandRecord[] = []): Value[] =>
  records.flatMap(({ id, command, writes }) => writes.map((write) => ({ ...write, id, command })));

/** Stores each command once, because one command can write a thousand registers. */
export const toRecords = (values: readonly Value[]): CommandRecord[] => {
  const records = new Map<string, CommandRecord>();
  for (const { id, command, ...write } of values) {
    const record = records.get(id) ?? { id, command, writes: [] };
    record.writes.push(write);
    records.set(id, record);
  }
  return [...records.values()];
};
