/**
 * Converts the arguments of `greenwave order` into log commands, and checks node reports to see
 * whether those commands have taken effect.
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

/** Timeout for a node's report. */
export const ANSWER_MS_MAX = 10_000;

/** An order as the operator specified it, before validation against the district's state. */
export interface Wish {
  readonly order: OrderKind | 'normal';
  readonly of?: string;
  /** The forced value of a sensor, input or output, or undefined to end the override. */
  readonly on?: boolean;
}

export interface Link {
  readonly observer: DistrictClient;
  readonly reports: OrderReports;
}

/**
 * Returns the active orders, sorted by intersection. Expired orders are filtered out, because they
 * stay in the replicated state until their node ends them.
 */
export const ordersIn = ({ orders = [] }: State): Order[] =>
  orders
    .filter(({ untilMs = Number.POSITIVE_INFINITY }) => untilMs > Date.now())
    .sort((a, b) =>
      a.intersection < b.intersection ? -1 : a.intersection > b.intersection ? 1 : 0,
    );

export const isForcing = ({ order }: Wish): boolean =>
  order === 'sensor' || order === 'input' || order === 'output';

export const nodesAt = (state: State, place: string): string[] =>
  servingNodes(state).flatMap(({ node, intersection }) => (intersection === place ? [node] : []));

/**
 * Resolves a `stage` order without a stage to the next stage in the sequence. Throws if a `sensor`
 * order refers to a sensor that the intersection does not have.
 */
export const exactWish = async (
  { observer, reports }: Link,
  place: string,
  wish: Wish,
): Promise<Wish> => {
  const state = observer.state();
  const found = intersectionsOf(state).find(({ id }) => id === place);
  if (wish.order === 'stage' && wish.of === undefined && found) {
    const standing = ordersIn(state).find(
      ({ intersection, order }) => intersection === place && order === 'stage',
    );
    const isTold = () => reports.stages.has(place);
    if (!standing && !(await reports.until(observer, isTold, ANSWER_MS_MAX))) {
      throw new OperatorError(
        `${place} has not reported which stage is green: specify the next stage explicitly`,
      );
    }
    const now = standing?.of ?? reports.stages.get(place);
    const planned = state.plan?.intersections.find(({ id }) => id === place)?.splits;
    const stages = planned?.map(({ stage }) => stage) ?? found.stages.map(({ id }) => id);
    return { ...wish, of: stages[(stages.indexOf(now ?? '') + 1) % stages.length] ?? '' };
  }
  if (wish.order === 'sensor' && wish.on !== undefined) {
    const nodes = nodesAt(state, place);
    const isTold = () => nodes.some((node) => reports.places.has(node));
    await reports.until(observer, isTold, ANSWER_MS_MAX);
    const sensors = nodes.flatMap((node) => reports.places.get(node)?.sensors ?? []);
    const lanes = found?.groups.flatMap(({ movements = [] }) => movements.map(({ from }) => from));
    if (isTold() && ![...sensors, ...(lanes ?? [])].includes(wish.of ?? '')) {
      const there =
        sensors.length > 0
          ? `it has ${[...new Set(sensors)].join(', ')}`
          : 'no sensor is reporting';
      throw new OperatorError(`unknown sensor ${wish.of} at ${place}; ${there}`);
    }
  }
  return wish;
};

/**
 * The orders that replace normal control. `normal` ends these, but leaves forced sensors, inputs
 * and outputs unchanged.
 */
const CONTROL: readonly string[] = ['flash', 'dark', 'stage', 'fixed'];

export const commandsFor = (
  { orders = [] }: State,
  { place, wish, untilMs }: { place: string; wish: Wish; untilMs: number | undefined },
): Command[] => {
  const { order, of, on } = wish;
  const here = orders.filter(({ intersection }) => intersection === place);
  if (order === 'normal') {
    return here
      .filter((standing) => CONTROL.includes(standing.order))
      .map((standing) => ({ kind: 'order.end', intersection: place, order: standing.order }));
  }
  if (isForcing(wish) && on === undefined) {
    const stands = here.some((standing) => standing.order === order && standing.of === of);
    const ended = { intersection: place, order, ...(of !== undefined && { of }) };
    return stands ? [{ kind: 'order.end', ...ended }] : [];
  }
  return [
    {
      kind: 'order.give',
      intersection: place,
      order,
      ...(of !== undefined && { of }),
      ...(on !== undefined && { on }),
      ...(untilMs !== undefined && { untilMs }),
    },
  ];
};

/** Returns true if the orders that a node reports reflect `command`. */
export const isFollowed = (command: Command, orders: readonly Order[] = []): boolean => {
  if (command.kind === 'order.give') {
    const { kind: _, ...order } = command;
    const text = canonicalJson(order);
    return orders.some((one) => canonicalJson(one) === text);
  }
  if (command.kind !== 'order.end') return false;
  return !orders.some(
    ({ order, of }) => order === command.order && (command.of === undefined || of === command.of),
  );
};

/**
 * Returns true if the lamps are consistent with the order. An ordered flash includes flashing amber
 * unless the district file configures none; otherwise the lamps are flashing for another reason.
 */
export const doLampsFollow = (
  { order, of }: Wish,
  lamps: Lamps,
  { groups, stages }: Pick<Intersection, 'groups' | 'stages'>,
): boolean => {
  const all = Object.values(lamps);
  const isSignal = all.some((lamp) => !['dark', 'flashingAmber', 'flashingRed'].includes(lamp));
  switch (order) {
    case 'flash': {
      const isWithoutAmber =
        groups.some(({ flash }) => flash) && !groups.some(({ flash }) => flash === 'amber');
      return !isSignal && (all.includes('flashingAmber') || (isWithoutAmber && all.length > 0));
    }
    case 'dark':
      return all.length > 0 && all.every((lamp) => lamp === 'dark');
    case 'stage':
      return stages.some(
        ({ id, green }) => id === of && green.every((group) => lamps[group] === 'green'),
      );
    case 'normal':
      return isSignal;
    default:
      return true;
  }
};
