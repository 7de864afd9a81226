/**
 * Converts the arguments of `greenwave order` (an operator override) into a command for the
 * replicated log. Also checks node reports to see whether that command has taken effect.
 */

import { isEndedBy, validateOrder } from '../../../machines/district/commands/overrides.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { orderedFlashOf } from '../../../protocol/district/flash-displays.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import {
  CONTROL_ORDERS,
  isControlOrder,
  type Order,
  type OrderKind,
} from '../../../protocol/district/log/operator-orders.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { namesLane } from '../../../protocol/district/queries.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { listServingNodes } from './command-targets.ts';
import type { DistrictSession } from './district-session.ts';

/** Timeout for a node to report its active overrides and lamp states. */
export const REPORT_TIMEOUT_MS = 10_000;

/** An override as the operator specified it, before validation against the district's state. */
export interface OrderSpec {
  readonly order: OrderKind | 'normal';
  readonly of?: string;
  /** The forced value of a sensor, input or output, or undefined to end the override. */
  readonly on?: boolean;
}

/** The duration of an override, and its expected end on the district's clock. */
export interface OrderExpiry {
  readonly forMs: number;
  readonly untilMs: number;
}

export type OrderCommand = Extract<Command, { kind: 'order.give' | 'order.end' }>;

/** Returns the overrides in the replicated state, sorted by intersection. */
export const activeOrders = ({ orders = [] }: State): Order[] =>
  orders.toSorted((a, b) =>
    a.intersection < b.intersection ? -1 : a.intersection > b.intersection ? 1 : 0,
  );

export const isForcing = ({ order }: OrderSpec): boolean =>
  order === 'sensor' || order === 'input' || order === 'output';

/**
 * Completes and validates an operator override. For manual control without a stage argument,
 * selects the next stage in the sequence. Throws if the override refers to a sensor that the
 * intersection does not have.
 */
export const resolveOrder = async (
  session: DistrictSession,
  intersectionId: string,
  spec: OrderSpec,
): Promise<OrderSpec> => {
  const { reports } = session;
  const state = session.state();
  const found = session.intersections().get(intersectionId);
  if (spec.order === 'stage' && spec.of === undefined && found) {
    const active = activeOrders(state).find(
      ({ intersection, order }) => intersection === intersectionId && order === 'stage',
    );
    const readStage = () =>
      session.nodesAt(intersectionId).flatMap((node) => reports.stages.get(node)?.stage ?? [])[0];
    const isKnown = () =>
      readStage() !== undefined || session.findObstacle(intersectionId)?.needsPerson === true;
    if (!active) await session.waitAt(intersectionId, isKnown, REPORT_TIMEOUT_MS);
    const currentStage = active?.of ?? readStage();
    if (currentStage === undefined) {
      throw new OperatorError(
        `${intersectionId} has not reported which stage is green: specify the next stage explicitly`,
      );
    }
    const planned = state.plan?.intersections.find(({ id }) => id === intersectionId)?.splits;
    const stages = planned?.map(({ stage }) => stage) ?? found.stages.map(({ id }) => id);
    return { ...spec, of: stages[(stages.indexOf(currentStage) + 1) % stages.length] ?? '' };
  }
  if (spec.order === 'sensor' && spec.on !== undefined) {
    const nodes = listServingNodes(state, intersectionId);
    const hasReport = () => nodes.some((node) => reports.byNode.has(node));
    await session.waitAt(intersectionId, hasReport, REPORT_TIMEOUT_MS);
    const sensors = nodes.flatMap((node) => reports.byNode.get(node)?.sensors ?? []);
    const lanes = found?.groups.flatMap(({ movements = [] }) => movements.map(({ from }) => from));
    const { of = '' } = spec;
    if (hasReport() && !sensors.includes(of) && !lanes?.some((lane) => namesLane(of, lane))) {
      const available =
        sensors.length > 0
          ? `it has ${[...new Set(sensors)].join(', ')}`
          : 'no sensor is reporting';
      throw new OperatorError(`unknown sensor ${spec.of} at ${intersectionId}; ${available}`);
    }
  }
  const { order: kind } = spec;
  const isTargeted = kind === 'stage' || (kind === 'input' && spec.on !== undefined);
  if (isTargeted && listServingNodes(state, intersectionId).length === 0) {
    // The leader cannot check the target, because it has no description of an absent intersection.
    const order = { ...spec, order: kind, intersection: intersectionId, untilMs: 0 };
    const [problem] = validateOrder(state, { kind: 'order.give', ...order }, found);
    if (problem !== undefined) throw new OperatorError(problem);
  }
  return spec;
};

interface OrderTargets {
  readonly intersection: string;
  readonly alsoAt: readonly string[];
  readonly spec: OrderSpec;
  readonly expiry?: OrderExpiry | undefined;
}

/**
 * Builds the one command for an override at all its targets. `normal` names every control override,
 * active or not, so that it also cancels one whose outcome is still unknown.
 */
export const buildOrderCommand = (
  state: State,
  { intersection, alsoAt, spec, expiry }: OrderTargets,
): OrderCommand => {
  const { order, of, on } = spec;
  const targets = { intersection, ...(alsoAt.length > 0 && { alsoAt: [...alsoAt] }) };
  if (order === 'normal') {
    const active = state.orders?.find(
      (one) => one.intersection === intersection && isControlOrder(one.order),
    );
    // Programs that know only `order` and `intersection` should see the active override end.
    const first = active?.order ?? CONTROL_ORDERS[0];
    const alsoEnds = CONTROL_ORDERS.filter((kind) => kind !== first);
    return { kind: 'order.end', ...targets, order: first, alsoEnds };
  }
  const fields = { ...targets, order, ...(of !== undefined && { of }) };
  if (isForcing(spec) && on === undefined) return { kind: 'order.end', ...fields };
  const registered = new Set(intersectionsOf(state).map(({ id }) => id));
  const isAbsent = [intersection, ...alsoAt].some((id) => !registered.has(id));
  return {
    kind: 'order.give',
    ...fields,
    ...(on !== undefined && { on }),
    ...expiry,
    ...(isAbsent && { allowsAbsent: true }),
  };
};

/** Returns the overrides in `state` that a command would end. */
export const findEndedOrders = ({ orders = [] }: State, command: OrderCommand): Order[] =>
  command.kind === 'order.end' ? orders.filter(isEndedBy(command)) : [];

/** Returns true if a list of active overrides shows that `command` applies at an intersection. */
export const isApplied = (
  command: OrderCommand,
  intersection: string,
  orders: readonly Order[] = [],
): boolean => {
  const local = orders.filter((order) => order.intersection === intersection);
  return command.kind === 'order.give'
    ? local.some(({ requestId }) => requestId === command.requestId)
    : !local.some(isEndedBy(command));
};

/**
 * Returns true if the lamp states match the operator override. For a `flash` override, they must
 * be the pattern of the district file, which may differ from the display of a fault.
 */
export const doLampsFollow = (
  { order, of }: OrderSpec,
  lamps: Lamps,
  { groups, stages }: Pick<Intersection, 'groups' | 'stages'>,
): boolean => {
  const all = Object.values(lamps);
  const isSignalling = all.some((lamp) => !['dark', 'flashingAmber', 'flashingRed'].includes(lamp));
  switch (order) {
    case 'flash': {
      const ordered = orderedFlashOf({ groups });
      return all.length > 0 && Object.entries(lamps).every(([id, lamp]) => lamp === ordered[id]);
    }
    case 'dark':
      return all.length > 0 && all.every((lamp) => lamp === 'dark');
    case 'stage': {
      const stage = stages.find(({ id }) => id === of);
      const own = groups.filter(({ id }) => stage?.green.includes(id));
      // A walk may have ended before the order arrives, or wait for a call.
      const held = own.filter(({ kind, onCall }) => kind !== 'pedestrian' && !onCall);
      return !!stage && (held.length > 0 ? held : own).every(({ id }) => lamps[id] === 'green');
    }
    case 'normal':
      return isSignalling;
    default:
      return true;
  }
};
