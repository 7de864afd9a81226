/**
 * Converts the arguments of `greenwave order` (an operator override) into commands for the
 * replicated log. Also checks node reports to see whether those commands have taken effect.
 */

import { intersectionsOf } from '../../machines/replicated-state/apply-command.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { Order, OrderKind } from '../../protocol/cluster/orders.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { OperatorError } from '../files/operator-error.ts';
import { servingNodes } from './command-targets.ts';
import type { DistrictClient } from './district-client.ts';
import type { OrderReports } from './order-reports.ts';

/** Timeout for a node to report its active overrides and lamp states. */
export const REPORT_TIMEOUT_MS = 10_000;

/** An override as the operator specified it, before validation against the district's state. */
export interface OrderSpec {
  readonly order: OrderKind | 'normal';
  readonly of?: string;
  /** The forced value of a sensor, input or output, or undefined to end the override. */
  readonly on?: boolean;
}

export interface OrderSession {
  readonly observer: DistrictClient;
  readonly reports: OrderReports;
}

/**
 * Returns the active overrides, sorted by intersection. Expired overrides are filtered out, because
 * they stay in the replicated state until their node ends them.
 */
export const activeOrders = ({ orders = [] }: State): Order[] =>
  orders
    .filter(({ untilMs = Number.POSITIVE_INFINITY }) => untilMs > Date.now())
    .sort((a, b) =>
      a.intersection < b.intersection ? -1 : a.intersection > b.intersection ? 1 : 0,
    );

export const isForcing = ({ order }: OrderSpec): boolean =>
  order === 'sensor' || order === 'input' || order === 'output';

export const nodesAt = (state: State, intersectionId: string): string[] =>
  servingNodes(state).flatMap(({ node, intersection }) =>
    intersection === intersectionId ? [node] : [],
  );

/**
 * Completes and validates an operator override. For manual control without a stage argument,
 * selects the next stage in the sequence. Throws if the override refers to a sensor that the
 * intersection does not have.
 */
export const resolveOrder = async (
  { observer, reports }: OrderSession,
  intersectionId: string,
  spec: OrderSpec,
): Promise<OrderSpec> => {
  const state = observer.state();
  const found = intersectionsOf(state).find(({ id }) => id === intersectionId);
  if (spec.order === 'stage' && spec.of === undefined && found) {
    const active = activeOrders(state).find(
      ({ intersection, order }) => intersection === intersectionId && order === 'stage',
    );
    const hasReport = () => reports.stages.has(intersectionId);
    if (!active && !(await reports.waitUntil(observer, hasReport, REPORT_TIMEOUT_MS))) {
      throw new OperatorError(
        `${intersectionId} has not reported which stage is green: specify the next stage explicitly`,
      );
    }
    const currentStage = active?.of ?? reports.stages.get(intersectionId);
    const planned = state.plan?.intersections.find(({ id }) => id === intersectionId)?.splits;
    const stages = planned?.map(({ stage }) => stage) ?? found.stages.map(({ id }) => id);
    return { ...spec, of: stages[(stages.indexOf(currentStage ?? '') + 1) % stages.length] ?? '' };
  }
  if (spec.order === 'sensor' && spec.on !== undefined) {
    const nodes = nodesAt(state, intersectionId);
    const hasReport = () => nodes.some((node) => reports.byNode.has(node));
    await reports.waitUntil(observer, hasReport, REPORT_TIMEOUT_MS);
    const sensors = nodes.flatMap((node) => reports.byNode.get(node)?.sensors ?? []);
    const lanes = found?.groups.flatMap(({ movements = [] }) => movements.map(({ from }) => from));
    if (hasReport() && ![...sensors, ...(lanes ?? [])].includes(spec.of ?? '')) {
      const available =
        sensors.length > 0
          ? `it has ${[...new Set(sensors)].join(', ')}`
          : 'no sensor is reporting';
      throw new OperatorError(`unknown sensor ${spec.of} at ${intersectionId}; ${available}`);
    }
  }
  return spec;
};

/**
 * The overrides that replace normal signal control. Returning an intersection to normal control
 * (`normal`) ends these overrides, but does not reset forced sensor, input or output values.
 */
const CONTROL_ORDERS: readonly string[] = ['flash', 'dark', 'stage', 'fixed'];

export const buildOrderCommands = (
  { orders = [] }: State,
  {
    intersectionId,
    spec,
    untilMs,
  }: { intersectionId: string; spec: OrderSpec; untilMs: number | undefined },
): Command[] => {
  const { order, of, on } = spec;
  const localOrders = orders.filter(({ intersection }) => intersection === intersectionId);
  if (order === 'normal') {
    return localOrders
      .filter((active) => CONTROL_ORDERS.includes(active.order))
      .map((active) => ({ kind: 'order.end', intersection: intersectionId, order: active.order }));
  }
  if (isForcing(spec) && on === undefined) {
    const isActive = localOrders.some((active) => active.order === order && active.of === of);
    const ended = { intersection: intersectionId, order, ...(of !== undefined && { of }) };
    return isActive ? [{ kind: 'order.end', ...ended }] : [];
  }
  return [
    {
      kind: 'order.give',
      intersection: intersectionId,
      order,
      ...(of !== undefined && { of }),
      ...(on !== undefined && { on }),
      ...(untilMs !== undefined && { untilMs }),
    },
  ];
};

/**
 * Returns true if the active overrides that a node reports show that the node has applied
 * `command`.
 */
export const isApplied = (command: Command, orders: readonly Order[] = []): boolean => {
  if (command.kind === 'order.give') {
    const { kind: _, ...order } = command;
    const text = canonicalJson(order);
    return orders.some((reported) => canonicalJson(reported) === text);
  }
  if (command.kind !== 'order.end') return false;
  return !orders.some(
    ({ order, of }) => order === command.order && (command.of === undefined || of === command.of),
  );
};

/**
 * Returns true if the lamp states match the operator override. For a `flash` override, at least one
 * signal group must be flashing amber, unless the district file configures only other flash modes.
 * This distinguishes the override from flashing that has another cause.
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
      const isWithoutAmber =
        groups.some(({ flash }) => flash) && !groups.some(({ flash }) => flash === 'amber');
      return !isSignalling && (all.includes('flashingAmber') || (isWithoutAmber && all.length > 0));
    }
    case 'dark':
      return all.length > 0 && all.every((lamp) => lamp === 'dark');
    case 'stage':
      return stages.some(
        ({ id, green }) => id === of && green.every((group) => lamps[group] === 'green'),
      );
    case 'normal':
      return isSignalling;
    default:
      return true;
  }
};
