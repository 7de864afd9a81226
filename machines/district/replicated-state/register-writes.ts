/**
 * Keeps the registers up to date while a cluster applies its own log. A command has seen everything
 * before it in that log, so its version follows from the state, whichever client submitted it.
 */

import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import { omit } from '../../../protocol/collections.ts';
import {
  PREEMPTIONS_MAX,
  type Registers,
  type State,
} from '../../../protocol/district/log/log-commands.ts';
import { MERGE_SUBJECT } from '../../../protocol/district/log/merge-record.ts';
import type { Transition } from '../commands/command-handler.ts';
import { handlerOf } from '../commands/handler-table.ts';
import { isEndedBy, setsAnyOf } from '../commands/overrides.ts';
import { REGISTERS } from '../commands/register-table.ts';
import { listRetiredOnlyIn } from '../commands/roster.ts';
import {
  groupByRegister,
  hasEnded,
  joinVersions,
  type KnownTarget,
  registerKeyOf,
  toRecords,
  toValues,
  type Value,
} from '../registers/register-values.ts';
import { beginRegisters, mayKeepRegisters, suspendRegisters } from './register-upgrade.ts';

const listTargets = ({ decoded, before, after }: Transition): KnownTarget[] =>
  decoded.kind === 'merge.record'
    ? []
    : (handlerOf(decoded).writes?.listTargets(decoded, { before, after }) ?? []);

/** Replaces the values that a command has seen, including those that are held back. */
const write = (registers: Registers, transition: Transition): Registers => {
  const targets = new Map(
    listTargets(transition).map((target) => [registerKeyOf({ target }), target]),
  );
  if (targets.size === 0) return registers;
  const { command, after } = transition;
  const { cluster, term } = registers;
  const position = { cluster, term, count: registers.count + 1 };
  const [values, held] = [toValues(registers.records), toValues(registers.held)];
  const seen = groupByRegister([...values, ...held]);
  const isSuspended = setsAnyOf((after.orders ?? []).flatMap(({ suspended = [] }) => suspended));
  const writes = [...targets].map(([key, target]) => {
    const former = seen.get(key) ?? [];
    const suspends = former.filter(isSuspended).map(({ id }) => id);
    const version = joinVersions([[position], ...former.map((one) => one.version)]);
    return { target, version, ...(suspends.length > 0 && { suspends }) };
  });
  const id = `${requestIdOf(command) ?? ''} ${cluster}.${term}.${position.count}`;
  const remains = (value: Value) => !targets.has(registerKeyOf(value)) || isSuspended(value);
  return {
    ...position,
    records: [...toRecords(values.filter(remains)), { id, command, writes }],
    held: toRecords(held.filter(remains)),
    conflicts: registers.conflicts.filter((one) => !targets.has(registerKeyOf(one))),
  };
};

/** Returns a predicate for the values that end without a command, or undefined if none does. */
const findEnding = ({ before, command, after }: Transition) => {
  if (command.kind === 'order.end' && command.untilMs !== undefined) {
    return setsAnyOf((before.orders ?? []).filter(isEndedBy(command)));
  }
  const ended = Object.values(REGISTERS).flatMap((one) =>
    one.retire ? one.listEnded(before, after) : [],
  );
  if (ended.length === 0) return undefined;
  return ({ target }: Value) => ended.some((one) => one.every((name, k) => name === target[k]));
};

/** An ended value stays, so that no copy of it comes into force again. */
const markEnded = (registers: Registers, transition: Transition): Registers => {
  const isEnding = findEnding(transition);
  if (!isEnding) return registers;
  const mark = (value: Value) => (isEnding(value) ? { ...value, leftMs: 0 } : value);
  return {
    ...registers,
    records: toRecords(toValues(registers.records).map(mark)),
    held: toRecords(toValues(registers.held).map(mark)),
  };
};

/** Bounds the registers whose names are random: those of ended preemptions and of retired stores. */
const forgetOldest = (registers: Registers, { before, after }: Transition): Registers => {
  if (before.preemptions === after.preemptions && before.retired === after.retired)
    return registers;
  const values = toValues(registers.records);
  const calls = values.filter((value) => value.target[0] === 'preemption' && hasEnded(value));
  const stores = new Set(
    listRetiredOnlyIn(before, after).map((target) => registerKeyOf({ target })),
  );
  const forgotten = new Set([
    ...calls.slice(0, -PREEMPTIONS_MAX),
    ...values.filter(
      (one) => one.command.kind === 'district.dismiss' && stores.has(registerKeyOf(one)),
    ),
  ]);
  if (forgotten.size === 0) return registers;
  return { ...registers, records: toRecords(values.filter((value) => !forgotten.has(value))) };
};

const updateRegisters = (registers: Registers, transition: Transition): Registers => {
  const command = transition.decoded;
  if (command.kind === 'term.open' || command.kind === 'registers.begin') {
    const { cluster, term } = command.origin ?? registers;
    return { ...registers, cluster, term };
  }
  if (command.kind === 'merge.record') return registers;
  if (command.kind === 'alarm.acknowledge' && command.acknowledges === MERGE_SUBJECT) {
    return { ...registers, conflicts: [] };
  }
  return forgetOldest(write(markEnded(registers, transition), transition), transition);
};

/** Returns the state after a command, with the command recorded in the registers that it sets. */
export const recordInRegisters = (transition: Transition): State => {
  const { command, after } = transition;
  if (!mayKeepRegisters(after, command)) return suspendRegisters(after);
  const registers = after.registers
    ? updateRegisters(after.registers, transition)
    : beginRegisters(after, command);
  if (!registers || registers === after.registers) return after;
  return { ...omit(after, ['registers', 'suspendedRegisters']), registers };
};
