/**
 * Applies and checks the rests of shared intersections. Pure helper functions for `apply-command.ts`.
 * A rest is an interval in which no group has a steady signal, because people ordered yellow flash or
 * dark lamps: the signs count.
 *
 * It is a right of way of all groups together (`right-of-way.ts`), and conflicts with every green, also
 * of its own group. So all that keeps two greens apart also keeps a flashing cabinet apart from a
 * cabinet with greens: clock bounds, horizons, and what a cut-off holder may believe. On top of it,
 * every node of the intersection has to be present and to have confirmed that its lamp driver has left
 * the signals. A majority is enough for a green, but drivers who see amber flash at one cabinet must
 * not meet signals at another.
 *
 * Rejected: a mode that each node enters when it learns of the order, because a node that is cut off
 * would go on with its greens.
 */
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { orderedLamps } from '../../protocol/cluster/orders.ts';
import type { Interval } from '../../protocol/cluster/right-of-way.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared, nodesOf } from '../../protocol/district/queries.ts';
import { clearOf, isEmpty, newestOf, rightOf, withRight } from './right-of-way.ts';

type Rest = Extract<Command, { kind: 'right.rest' }>;
type Ready = Extract<Command, { kind: 'order.ready' }>;

/** The order for flashing or dark lamps that stands at an intersection. */
export const restOrderAt = ({ orders = [] }: State, intersection: string): Order | undefined =>
  orders.find((one) => one.intersection === intersection && orderedLamps([one]) !== undefined);

const entryOf = ({ entered = [] }: State, node: string) =>
  entered.find((one) => one.node === node)?.incarnation;

/** Whether the lamp driver of a node has left the signals, as far as its present incarnation said. */
export const isReadyToRest = (state: State, intersection: string, node: string): boolean =>
  restOrderAt(state, intersection)?.ready?.some(
    (one) => one.node === node && one.incarnation === entryOf(state, node),
  ) === true;

export const readyProblems = (
  state: State,
  { intersection, node, incarnation }: Ready,
): string[] => {
  if (!restOrderAt(state, intersection))
    return [`nothing is ordered for the lamps of ${intersection}`];
  return entryOf(state, node) === incarnation ? [] : [`${node} has not entered in this life`];
};

export const noteReady = (state: State, { intersection, node, incarnation }: Ready): State => {
  const order = restOrderAt(state, intersection);
  const others = order?.ready?.filter((one) => one.node !== node) ?? [];
  const ready = [...others, { node, incarnation }].sort((a, b) => (a.node < b.node ? -1 : 1));
  return {
    ...state,
    orders: state.orders?.map((one) => (one === order ? { ...one, ready } : one)) ?? [],
  };
};

/** The rest of the newest timescale that can be extended. */
export const presentRest = (
  state: State,
  intersection: string,
  nowMs: number,
): Interval | undefined =>
  rightOf(state, intersection)?.intervals.findLast(
    ({ byOrder, term, untilMs }) => byOrder && term === newestOf(state)?.term && untilMs > nowMs,
  );

/** From when nobody can have a green, or its amber or clearance, any more. */
export const greensClearMs = (state: State, intersection: string): number =>
  Math.max(
    Number.NEGATIVE_INFINITY,
    ...(rightOf(state, intersection)?.intervals ?? [])
      .filter((one) => !one.byOrder && !isEmpty(one))
      .map((one) => clearOf(state, one)),
  );

export const restProblems = (
  state: State,
  command: Rest,
  place: Intersection | undefined,
): string[] => {
  const { term, nowMs, fromMs, untilMs, present } = command;
  const newest = newestOf(state);
  if (!place || !isShared(place)) return [`no shared intersection ${command.intersection}`];
  if (term !== newest?.term) return [`timescale ${term} is not the newest`];
  if (nowMs < newest.startMs) return [`is of ${nowMs} ms, before its timescale was opened`];
  const problems: string[] = [];
  for (const node of nodesOf(place)) {
    const sinceMs =
      present.find((known) => known.node === node)?.sinceMs ?? Number.NEGATIVE_INFINITY;
    if (!isReadyToRest(state, place.id, node)) problems.push(`${node} has not left its signals`);
    if (untilMs > Math.min(sinceMs, nowMs) + newest.horizonMs) {
      problems.push(`${untilMs} ms is later than ${node} is known to be here for`);
    }
  }
  const own = presentRest(state, place.id, nowMs);
  const isExtended = own?.fromMs === fromMs && untilMs >= own.untilMs;
  if (!isExtended && fromMs < nowMs) problems.push('begins before it is granted');
  // Greens may have been granted after a rest that seemed to be the last one.
  if (fromMs < greensClearMs(state, place.id)) problems.push('is too close to a green');
  if (untilMs <= fromMs) problems.push('ends before it begins');
  return problems;
};

export const beginRest = (
  state: State,
  command: Rest,
  { id, groups, nodes }: Intersection,
): State => {
  const { term, nowMs, fromMs, untilMs } = command;
  const right = rightOf(state, id);
  const before = (right?.intervals ?? []).filter(
    (one) =>
      clearOf(state, one) > nowMs && !(one.byOrder && one.term === term && one.fromMs === fromMs),
  );
  const added = groups.map(
    ({ id: group }): Interval => ({
      group,
      permissive: false,
      fromMs,
      untilMs,
      byOrder: true,
      node: nodes?.[group] ?? '',
      term,
      released: false,
    }),
  );
  // The stages go on where they were.
  const last = right?.last ?? { stage: id, fromMs, greenUntilMs: fromMs, plannedMs: fromMs, term };
  return withRight(state, { intersection: id, last, intervals: [...before, ...added] });
};
