/**
 * Begins and suspends the registers. A state has them only while every member and the leader have
 * the feature `registers`. When they begin, they inherit whatever is in force.
 *
 * This is the only migration of an old store, and it is an entry of the log, so that all replicas
 * make it at the same index. A suspension comes only from a stored log, in which a leader has
 * admitted a node without the feature.
 */

import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import { VACANT } from '../../../protocol/cluster/roster.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { isCommonFeature } from '../../../protocol/district/log/features.ts';
import { createAdoptCommand } from '../../../protocol/district/log/free-plans.ts';
import type {
  Command,
  RegisterKind,
  Registers,
  State,
} from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type {
  Origin,
  Position,
  SuspendedRegisters,
  Target,
} from '../../../protocol/district/log/registers.ts';
import { digestDescription } from '../commands/file-values.ts';
import { orderTargetOf, withSuspended } from '../commands/overrides.ts';
import { markPlanReleased, operatorPlanOf } from '../commands/plan-ids.ts';
import {
  groupByRegister,
  joinVersions,
  kindOf,
  registerKeyOf,
  toRecords,
  toValues,
  type Value,
} from '../registers/register-values.ts';

const toCommand = ({ suspended: _, ready: __, ...fields }: Order): Command => ({
  ...fields,
  kind: 'order.give',
});

/**
 * The commands that would put a state's settings in force. `inheritValues` adds the overrides, and
 * descriptions count as files. Later kinds of register never occur in a state without registers.
 */
const SETTINGS: Record<string, (state: State) => [Target, Command][]> = {
  node: ({ retired = [] }) =>
    retired.map(({ node, store }) => [
      ['node', node, store],
      { kind: 'district.dismiss', node: VACANT, retire: { nodes: [node], intersections: [] } },
    ]),
  preemption: ({ preemptions = [] }) =>
    preemptions
      .filter(({ isLocal }) => !isLocal)
      .map((call) => [['preemption', call.id], { ...call, kind: 'preempt.call' }]),
  plan: (state) => {
    const plan = operatorPlanOf(state);
    return plan ? [[['plan'], createAdoptCommand(plan)]] : [];
  },
  timetable: ({ timetable }) =>
    timetable ? [[['timetable'], { kind: 'timetable.set', timetable }]] : [],
  timing: ({ contract }) => {
    if (!contract) return [];
    const { timing: from, next } = contract;
    return [[['timing'], { kind: 'contract.prepare', from, to: next?.timing ?? from }]];
  },
};

/** Returns what is in force in a state without registers, as if it had been set at `position`. */
export const inheritValues = (state: State, position: Position): Value[] => {
  const idOf = (command: Command) =>
    `${requestIdOf(command) ?? ''} ${digestOf([position.cluster, command])}`;
  const toValue = (target: Target, command: Command): Value => ({
    id: idOf(command),
    command,
    target,
    version: [position],
  });
  const orders = (state.orders ?? []).flatMap((top) =>
    withSuspended(top)
      .map(toCommand)
      .map((command, k, stack) => ({
        ...toValue(orderTargetOf(top), command),
        ...(k + 1 < stack.length && { suspends: stack.slice(k + 1).map(idOf) }),
      })),
  );
  const settings = Object.values(SETTINGS).flatMap((list) => list(state));
  return [...orders, ...settings.map((setting) => toValue(...setting))];
};

/** Keeps `registers.begin` within one message. */
const SUSPENDED_MAX = 1_000;

const listVersions = ({ records }: Registers): SuspendedRegisters =>
  [...groupByRegister(toValues(records)).values()]
    .flatMap(([first, ...others]) => {
      if (!first || !findRestatement(first.target)) return [];
      const version = joinVersions([first, ...others].map((value) => value.version));
      return { target: first.target, version };
    })
    .slice(-SUSPENDED_MAX);

const NO_PLAN = { id: 'none', cycleS: 60, intersections: [] };

/** Returns a command that leaves a register as it is, if `inheritValues` finds none for it. */
type Restatement = (state: State, id: string) => Command;

const restateDescription: Restatement = (state, id) => {
  const intersection = state.members.find((one) => one.intersection?.id === id)?.intersection;
  if (!intersection)
    return { kind: 'district.dismiss', node: VACANT, retire: { nodes: [], intersections: [id] } };
  const change = { id: 'upgrade', from: digestDescription(intersection) };
  return { kind: 'district.admit', node: VACANT, store: VACANT, intersection, links: [], change };
};

/** Defined for the kinds whose former values matter, and whose number the roster bounds. */
const RESTATEMENTS: Partial<Record<RegisterKind, Restatement>> = {
  order: (_, intersection) => ({ kind: 'order.end', intersection }),
  description: restateDescription,
  plan: ({ plan }) => ({ kind: 'plan.adopt', plan: markPlanReleased(plan ?? NO_PLAN) }),
  timetable: () => ({ kind: 'timetable.set' }),
};

const findRestatement = (target: Target): Restatement | undefined => {
  const kind = kindOf(target);
  return kind && RESTATEMENTS[kind];
};

const createRegisters = (
  state: State,
  { cluster, term }: Origin,
  seen: SuspendedRegisters = [],
): Registers => {
  const position = { cluster, term, count: 0 };
  const registers = groupByRegister(inheritValues(state, position));
  for (const { target, version } of seen) {
    const key = registerKeyOf({ target });
    const id = ` ${digestOf([cluster, target])}`;
    const restate = findRestatement(target) ?? restateDescription;
    const values = registers.get(key) ?? [{ id, command: restate(state, target[1] ?? ''), target }];
    registers.set(
      key,
      values.map((value) => ({ ...value, version: joinVersions([version, [position]]) })),
    );
  }
  return {
    ...position,
    records: toRecords([...registers.values()].flat()),
    held: [],
    conflicts: [],
  };
};

const supportsRegisters = (state: State): boolean => isCommonFeature(state, 'registers');

/** False if a command shows that a member, or the leader, keeps no registers. */
export const mayKeepRegisters = (after: State, command: Command): boolean => {
  if (command.kind === 'term.open' || command.kind === 'registers.begin')
    return command.origin !== undefined && supportsRegisters(after);
  return command.kind !== 'district.admit' || supportsRegisters(after);
};

/** Replaces the registers by their versions, from which they can begin again. */
export const suspendRegisters = (state: State): State => {
  const { registers, suspendedRegisters: _, ...rest } = state;
  if (!registers) return state;
  const suspendedRegisters = listVersions(registers);
  return { ...rest, ...(suspendedRegisters.length > 0 && { suspendedRegisters }) };
};

/** Returns the registers that a command begins in a state that has none. */
export const beginRegisters = (after: State, command: Command): Registers | undefined => {
  if (command.kind === 'registers.begin')
    return createRegisters(after, command.origin, command.seen);
  // Only a new cluster begins with its term. In any other, the leader appends `registers.begin`.
  if (command.kind === 'term.open' && command.origin && after.members.length === 0)
    return createRegisters(after, command.origin);
  return undefined;
};

/** True for the commands after which the last outdated member may be upgraded or gone. */
export const mayEndUpgrade = ({ kind }: Command): boolean =>
  kind === 'district.admit' || kind === 'district.dismiss' || kind === 'term.open';

/** Returns the entry that a leader appends if a state could have registers, but has none. */
export const buildRegistersBegin = (state: State, origin: Origin): Command | undefined => {
  if (state.registers || !supportsRegisters(state)) return undefined;
  // The entry repeats this field, because the snapshot of a member that was outdated may lack it.
  const seen = state.suspendedRegisters;
  return { kind: 'registers.begin', origin, ...(seen && { seen }) };
};
