/**
 * Applies a `merge.record` entry: merges its values into the registers, and puts in force what each
 * of those registers then holds. Nothing else changes, so a board's file affects only its own
 * intersection.
 *
 * With keys, a value that could not be verified is *held back*: it replaces nothing, and raises an
 * alarm. Only a flash or dark override stays in force, at a cabinet that already followed it.
 */

import { readAudit } from '../../../../protocol/cluster/audit.ts';
import { MEMBERS_MAX } from '../../../../protocol/cluster/log-commands.ts';
import { byNode, isRetired, isVacant } from '../../../../protocol/cluster/roster.ts';
import type { Timing } from '../../../../protocol/cluster/timing.ts';
import {
  type Command,
  commandSchema,
  type MergedMember,
  REGISTER_KINDS,
  type Registers,
  type State,
} from '../../../../protocol/district/log/log-commands.ts';
import type { Target } from '../../../../protocol/district/log/registers.ts';
import { descriptionOf } from '../../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../../protocol/district/queries.ts';
import { schemaCheck } from '../../../../protocol/schema-check.ts';
import { digestDescription, listFileValues, toDescription } from '../../commands/file-values.ts';
import { putDescriptionInForce } from '../../commands/intersection-change.ts';
import { applyMergeRecord, mergesOf } from '../../commands/merge-records.ts';
import { putOrderInForce, stopsSignals } from '../../commands/overrides.ts';
import { withUnplanned } from '../../commands/plans.ts';
import { REGISTERS } from '../../commands/register-table.ts';
import { putRetirementInForce } from '../../commands/roster.ts';
import { mergeHistory } from '../../history/merging.ts';
import type { Problems, Register } from '../../registers/register-definition.ts';
import {
  groupByRegister,
  isFile,
  kindOf,
  listNewValues,
  mergeValues,
  rankValues,
  registerKeyOf,
  toRecords,
  toValues,
  type Value,
} from '../../registers/register-values.ts';
import { describeConflict } from './register-conflicts.ts';

export type MergeCommand = Extract<Command, { kind: 'merge.record' }>;

const rankOf = ([name = '']: Target): number => (REGISTER_KINDS as readonly string[]).indexOf(name);

export const byKind = (a: { target: Target }, b: { target: Target }): number =>
  rankOf(a.target) - rankOf(b.target);

const commandCheck = schemaCheck(commandSchema);

/** True if a value has a valid command, and a description is in its own intersection's register. */
export const isWellFormed = (value: Value): boolean => {
  const [kind, id] = value.target;
  if (!commandCheck.isValid(value.command)) return false;
  return kind !== 'description' || (toDescription(value)?.id ?? id) === id;
};

/** The other cluster may not know that the intersection of its command has been retired. */
const isOrphaned = (state: State, command: Command | undefined): boolean =>
  command !== undefined &&
  'intersection' in command &&
  typeof command.intersection === 'string' &&
  !descriptionOf(state, command.intersection);

const putInForce = (state: State, register: Register, timing?: Timing): State | Problems => {
  const { target, values } = register;
  const kind = kindOf(target);
  if (kind === undefined) return { problems: [`unknown register ${target[0]}`] };
  if (kind === 'node') return putRetirementInForce(state, register);
  if (kind === 'order') return putOrderInForce(state, register);
  if (kind === 'description') return putDescriptionInForce(state, register);
  const definition = REGISTERS[kind];
  const first = rankValues(values)[0]?.command;
  const command = definition.retire && isOrphaned(state, first) ? undefined : first;
  return definition.putInForce(state, { target, command, timing });
};

/** Adds a node that the roster lacks, so that it can be reported as lost and be retired. */
const addMember = (state: State, { serves, ...member }: MergedMember): State => {
  const intersection = descriptionOf(state, serves);
  const others = state.members.filter(({ node }) => node !== member.node);
  const isPresent = state.members.some((one) => one.node === member.node && !isVacant(one));
  const isNamed = intersection && nodesOf(intersection).includes(member.node);
  if (!isNamed || isPresent || isRetired(state, member)) return state;
  return { ...state, members: [...others, { ...member, intersection }].sort(byNode) };
};

/**
 * Returns this cluster's own unverified overrides for the intersections that an entry adds. To their
 * cabinets, these are commands of another cluster.
 */
const listDistrusted = (state: State, { records, unverified = [] }: MergeCommand): Value[] => {
  const added = toValues(records)
    .filter(({ target: [kind, id = ''] }) => kind === 'description' && !descriptionOf(state, id))
    .map(({ target }) => target[1]);
  return toValues(state.registers?.records).filter(
    ({ id, target }) =>
      target[0] === 'order' && added.includes(target[1]) && unverified.includes(id),
  );
};

const mergeRegisters = (state: State, registers: Registers, command: MergeCommand) => {
  const distrusted = listDistrusted(state, command);
  const own = listNewValues(distrusted, toValues(registers.records));
  const arrived = [...toValues(command.records), ...toValues(command.held), ...distrusted];
  const values = mergeValues([...own, ...listFileValues(state)], toValues(command.records));
  const allHeld = mergeValues(toValues(registers.held), [...toValues(command.held), ...distrusted]);
  const { node = '', follows = [] } = command.keeper ?? {};
  const kept = allHeld
    .filter((value) => stopsSignals(value) && follows.includes(value.id))
    .map((value) => ({ ...value, keptBy: [node] }));
  const held = listNewValues(values, mergeValues(allHeld, kept));
  return { values, held, arrived, kept };
};

/** Lists a node in the dispute about the description that it has run so far. */
const withKeeper = (state: State, { keeper }: MergeCommand): State => {
  if (!keeper) return state;
  const merges = mergesOf(state);
  const disputes = merges.disputes.map((dispute) => {
    const others = dispute.nodes.filter((node) => node !== keeper.node);
    const isOwn = keeper.follows.includes(digestDescription(dispute.description));
    return { ...dispute, nodes: isOwn ? [...others, keeper.node] : others };
  });
  return { ...state, merges: { ...merges, disputes } };
};

/** Returns the state after a `merge.record` entry, or the reasons why the entry is invalid. */
export const mergeIntoState = (before: State, command: MergeCommand): State | Problems => {
  const { registers } = before;
  if (!registers) return { problems: ['the registers are suspended'] };
  if (![command.records, command.held].flatMap(toValues).every(isWellFormed)) {
    return { problems: ['a command of the other cluster is malformed'] };
  }
  const { values, held, arrived, kept } = mergeRegisters(before, registers, command);
  const [valuesByKey, heldByKey] = [groupByRegister(values), groupByRegister(held)];
  const listRegisters = (touched: Value[]): Register[] =>
    [...new Map(touched.toSorted(byKind).map((one) => [registerKeyOf(one), one.target]))].map(
      ([key, target]) => ({
        target,
        values: valuesByKey.get(key) ?? [],
        held: heldByKey.get(key) ?? [],
      }),
    );

  const { direction, receipts } = command;
  let state = applyMergeRecord(before, {
    ...(direction && { direction }),
    ...(receipts && { receipts }),
  });
  for (const register of listRegisters([...arrived, ...kept])) {
    const next = putInForce(state, register, command.timing);
    if ('problems' in next) return next;
    state = next;
  }
  state = withKeeper((command.roster ?? []).reduce(addMember, state), command);
  if (state.members.length > MEMBERS_MAX)
    return { problems: ['the district would have too many members'] };
  const ids = state.members.flatMap(({ intersection }) => intersection?.id ?? []);
  state = withUnplanned(
    state,
    ids.filter((id) => !descriptionOf(before, id)),
  );

  const judged = listRegisters(arrived);
  const found = judged.flatMap((register) => {
    const text = describeConflict(register.target, register);
    return text === undefined ? [] : { target: register.target, text };
  });
  const keys = new Set(judged.map(registerKeyOf));
  const conflicts = [
    ...registers.conflicts.filter((one) => !keys.has(registerKeyOf(one))),
    ...found,
  ];
  const by = readAudit({ atMs: command.atMs });
  const reports = found.map(({ text }) => ({ kind: 'merge.conflict', text, by }));
  return {
    ...mergeHistory(state, command.history, reports),
    registers: {
      ...registers,
      records: toRecords(values.filter((value) => !isFile(value))),
      held: toRecords(held),
      conflicts,
    },
  };
};
