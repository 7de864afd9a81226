/**
 * Keeps the registers up to date while a cluster applies its own log. A command has seen everything
 * before it in that log, so its version follows from the state, whichever client submitted it.
 */

import type { DecodedCommand } from '../../../protocol/cluster/decoded-command.ts';
import {
  type Command,
  PREEMPTIONS_MAX,
  requestIdOf,
  type State,
  type Voter,
} from '../../../protocol/cluster/log-commands.ts';
import { MERGE_SUBJECT } from '../../../protocol/cluster/merge-record.ts';
import { targetsOf } from '../../../protocol/cluster/operator-orders.ts';
import type { KnownTarget, Registers } from '../../../protocol/cluster/registers.ts';
import { omit } from '../../../protocol/collections.ts';
import { isEndedBy } from '../commands/overrides.ts';
import { isPlanReleased, operatorPlanOf } from '../commands/plan-ids.ts';
import { orderTargetOf, setsAnyOf } from './order-values.ts';
import { beginRegisters, mayKeepRegisters, suspendRegisters } from './register-upgrade.ts';
import {
  groupByRegister,
  hasEnded,
  joinVersions,
  registerKeyOf,
  toRecords,
  toValues,
  type Value,
} from './register-values.ts';

/** A valid command, with the states before and after it. */
interface Transition {
  readonly before: State;
  readonly command: Command;
  readonly decoded: DecodedCommand;
  readonly after: State;
}

const nodeTargetOf = ({ node, store }: Voter): KnownTarget => ['node', node, store];

/** Returns the retired stores that `state` has and `other` lacks. */
const listRetiredOnlyIn = (state: State, other: State): KnownTarget[] => {
  if (state.retired === other.retired) return [];
  const keys = new Set(other.retired?.map((one) => registerKeyOf({ target: nodeTargetOf(one) })));
  return (state.retired ?? [])
    .map(nodeTargetOf)
    .filter((target) => !keys.has(registerKeyOf({ target })));
};

/**
 * Returns the registers that a command sets. Only operators' commands set any. The switch has no
 * default, so a new kind of command does not compile until it says what a merge does with it.
 */
const listTargets = ({ before, decoded: command, after }: Transition): KnownTarget[] => {
  const { orders = [] } = before;
  switch (command.kind) {
    case 'order.give':
      return targetsOf(command).map((intersection) => orderTargetOf({ ...command, intersection }));
    case 'order.end':
      return command.untilMs === undefined
        ? orders.filter(isEndedBy(command)).map(orderTargetOf)
        : [];
    case 'description.change':
      if (!command.intersection) return [];
      return [
        ['description', command.intersection.id],
        ...listRetiredOnlyIn(after, before),
        ...listRetiredOnlyIn(before, after),
      ];
    case 'member.dismiss':
      return listRetiredOnlyIn(after, before);
    case 'roster.retire': {
      const { intersections } = command.retire;
      return [
        ...intersections.map((id): KnownTarget => ['description', id]),
        ...orders.filter((one) => intersections.includes(one.intersection)).map(orderTargetOf),
        ...listRetiredOnlyIn(after, before),
      ];
    }
    case 'plan.adopt':
      return operatorPlanOf(after) || isPlanReleased(command.plan) ? [['plan']] : [];
    case 'timetable.set':
      return [['timetable']];
    case 'contract.prepare':
    case 'contract.withdraw':
      return [['timing']];
    case 'preempt.call':
      return command.isLocal ? [] : [['preemption', command.id]];
    // These only end a value (`findEnding`), are short-lived, or concern one cluster alone.
    case 'preempt.end':
    case 'alarm.acknowledge':
    case 'priority.request':
    case 'priority.checkOut':
    case 'member.admit':
    case 'flash.ready':
    case 'changeover.ready':
    case 'contract.ready':
    case 'contract.switch':
    case 'right.enter':
    case 'right.grant':
    case 'right.release':
    case 'right.rest':
    case 'timescale.open':
    case 'term.open':
    case 'voters.change':
    case 'registers.begin':
    case 'merge.record':
    case 'merge.step':
      return [];
  }
};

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
  const isPlanDropped = operatorPlanOf(before) !== undefined && !operatorPlanOf(after);
  const calls = (before.preemptions ?? [])
    .filter(({ id, isLocal }) => !isLocal && !after.preemptions?.some((call) => call.id === id))
    .map(({ id }) => id);
  if (!isPlanDropped && calls.length === 0) return undefined;
  return ({ target: [kind, id = ''] }: Value) =>
    (kind === 'plan' && isPlanDropped) || (kind === 'preemption' && calls.includes(id));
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
