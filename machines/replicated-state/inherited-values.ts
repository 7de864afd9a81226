/**
 * Derives values from a state that has no record of their commands: the descriptions that came from
 * files, and whatever was in force when the last member was upgraded.
 */
import { type Command, requestIdOf, type State } from '../../protocol/cluster/log-commands.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type {
  Origin,
  Position,
  Registers,
  SuspendedRegisters,
  Target,
} from '../../protocol/cluster/registers.ts';
import { VACANT } from '../../protocol/cluster/roster.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { mergesOf } from './merges.ts';
import { orderTargetOf } from './order-values.ts';
import { withSuspended } from './orders.ts';
import { markPlanReleased, operatorPlanOf } from './plan-ids.ts';
import {
  groupByRegister,
  joinVersions,
  registerKeyOf,
  toRecords,
  toValues,
  type Value,
} from './register-values.ts';

const digests = new WeakMap<Intersection, string>();

/** Caches the digest, because a merge compares every description of the district many times. */
export const digestDescription = (description: Intersection): string => {
  const digest = digests.get(description) ?? digestOf(description);
  digests.set(description, digest);
  return digest;
};

export const toFileValue = (intersection: Intersection, version: Position[] = []): Value => ({
  id: `file ${digestDescription(intersection)}`,
  command: { kind: 'district.admit', node: VACANT, store: VACANT, intersection, links: [] },
  target: ['description', intersection.id],
  version,
});

/** Returns the description that a value sets, or undefined for a retirement. */
export const toDescription = ({ command }: Value): Intersection | undefined =>
  command.kind === 'district.admit' ? command.intersection : undefined;

/**
 * Returns a value for each description that no command has set. An intersection that joined again
 * after its retirement has seen that retirement.
 */
export const listFileValues = (state: State): Value[] => {
  const registers = groupByRegister(toValues(state.registers?.records));
  const descriptions = [
    ...state.members.flatMap(({ intersection }) => intersection ?? []),
    ...mergesOf(state).disputes.map(({ description }) => description),
  ];
  const files = new Map(descriptions.map((one) => [digestDescription(one), one]));
  return [...files].flatMap(([digest, description]) => {
    const values = registers.get(registerKeyOf({ target: ['description', description.id] })) ?? [];
    const commanded = values.flatMap((value) => toDescription(value) ?? []);
    if (commanded.some((one) => digestDescription(one) === digest)) return [];
    return toFileValue(description, joinVersions(values.map(({ version }) => version)));
  });
};

const toCommand = ({ suspended: _, ready: __, ...fields }: Order): Command => ({
  ...fields,
  kind: 'order.give',
});

/** Returns the commands that would put a state's settings in force, other than its overrides. */
const listSettings = (state: State): [Target, Command][] => {
  const { retired = [], preemptions = [], timetable, contract } = state;
  const plan = operatorPlanOf(state);
  const settings: [Target, Command][] = retired.map(({ node, store }) => [
    ['node', node, store],
    { kind: 'district.dismiss', node: VACANT, retire: { nodes: [node], intersections: [] } },
  ]);
  for (const call of preemptions.filter(({ isLocal }) => !isLocal)) {
    settings.push([['preemption', call.id], { ...call, kind: 'preempt.call' }]);
  }
  if (plan) settings.push([['plan'], { kind: 'plan.adopt', plan }]);
  if (timetable) settings.push([['timetable'], { kind: 'timetable.set', timetable }]);
  if (contract) {
    const { timing: from, next } = contract;
    settings.push([['timing'], { kind: 'contract.prepare', from, to: next?.timing ?? from }]);
  }
  return settings;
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
  return [...orders, ...listSettings(state).map((setting) => toValue(...setting))];
};

/** The kinds of register whose former values matter, and whose number the roster bounds. */
const LASTING_KINDS = ['order', 'description', 'plan', 'timetable'];
/** Keeps `registers.begin` within one message. */
const SUSPENDED_MAX = 1_000;

export const suspendRegisters = ({ records }: Registers): SuspendedRegisters =>
  [...groupByRegister(toValues(records)).values()]
    .flatMap(([first, ...others]) => {
      if (!first || !LASTING_KINDS.includes(first.target[0] ?? '')) return [];
      const version = joinVersions([first, ...others].map((value) => value.version));
      return { target: first.target, version };
    })
    .slice(-SUSPENDED_MAX);

const NO_PLAN = { id: 'none', cycleS: 60, intersections: [] };

/** Returns a command that leaves a register as it is, if `inheritValues` finds none for it. */
const restate = (state: State, [kind, id = '']: Target): Command => {
  const intersection = state.members.find((one) => one.intersection?.id === id)?.intersection;
  if (kind === 'order') return { kind: 'order.end', intersection: id };
  if (kind === 'timetable') return { kind: 'timetable.set' };
  if (kind === 'plan') return { kind: 'plan.adopt', plan: markPlanReleased(state.plan ?? NO_PLAN) };
  if (!intersection)
    return { kind: 'district.dismiss', node: VACANT, retire: { nodes: [], intersections: [id] } };
  const change = { id: 'upgrade', from: digestDescription(intersection) };
  return { kind: 'district.admit', node: VACANT, store: VACANT, intersection, links: [], change };
};

export const createRegisters = (
  state: State,
  { cluster, term }: Origin,
  seen: SuspendedRegisters = [],
): Registers => {
  const position = { cluster, term, count: 0 };
  const registers = groupByRegister(inheritValues(state, position));
  for (const { target, version } of seen) {
    const key = registerKeyOf({ target });
    const id = ` ${digestOf([cluster, target])}`;
    const values = registers.get(key) ?? [{ id, command: restate(state, target), target }];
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
