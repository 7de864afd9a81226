/**
 * Validates and applies the flash intervals (`right.rest`) of shared intersections. A flash interval
 * is a period in which the lamps flash amber or are dark because of an operator override. No signal
 * group has a steady signal, so the road signs apply.
 *
 * A flash interval is treated as one right-of-way lease for all signal groups (`right-of-way.ts`).
 * It conflicts with every green, including greens of the same signal group. The rules that separate
 * two greens (bounded clock error, limited lookahead and irrevocable leases) therefore also prevent
 * one cabinet from flashing while another shows green.
 *
 * In addition, every node of the intersection must be reachable and must have confirmed that its
 * lamp driver has left normal signal operation. A majority is sufficient for a green but not for
 * flashing: motorists who see flashing amber from one cabinet must not meet traffic that follows
 * steady signals from another.
 *
 * Rejected alternative: a mode that each node enters when it receives the override. A partitioned
 * node would continue to show its greens.
 */

import type { Decoded } from '../../../protocol/district/log/decoded-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { type Order, orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import type { Interval } from '../../../protocol/district/log/right-of-way.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';
import { validateNoChangeover } from './changeovers.ts';
import type { CommandHandlers } from './command-handler.ts';
import {
  computeClearTimeMs,
  isEmptyInterval,
  isRetained,
  newestTimescaleOf,
  rightOf,
  withRight,
} from './right-of-way.ts';

type FlashIntervalCommand = Extract<Command, { kind: 'right.rest' }>;
type OrderReadyCommand = Decoded<'flash.ready'>;

/** Returns the active flashing or dark override at an intersection, if any. */
export const findFlashOrder = ({ orders = [] }: State, intersection: string): Order | undefined =>
  orders.find((one) => one.intersection === intersection && orderedLamps([one]) !== undefined);

const registeredIncarnationOf = ({ entered = [] }: State, node: string) =>
  entered.find((one) => one.node === node)?.incarnation;

/**
 * True if the node's current incarnation has confirmed that its lamp driver has left normal signal
 * operation.
 */
export const isReadyToFlash = (state: State, intersection: string, node: string): boolean =>
  findFlashOrder(state, intersection)?.ready?.some(
    (one) => one.node === node && one.incarnation === registeredIncarnationOf(state, node),
  ) === true;

const validateOrderReady = (
  state: State,
  { intersection, node, incarnation }: OrderReadyCommand,
): string[] => {
  if (!findFlashOrder(state, intersection))
    return [`no flashing or dark override is active at ${intersection}`];
  return registeredIncarnationOf(state, node) === incarnation
    ? []
    : [`this incarnation of ${node} is not registered`];
};

const applyOrderReady = (
  state: State,
  { intersection, node, incarnation }: OrderReadyCommand,
): State => {
  const order = findFlashOrder(state, intersection);
  const others = order?.ready?.filter((one) => one.node !== node) ?? [];
  const ready = [...others, { node, incarnation }].sort((a, b) => (a.node < b.node ? -1 : 1));
  return {
    ...state,
    orders: state.orders?.map((one) => (one === order ? { ...one, ready } : one)) ?? [],
  };
};

/**
 * Returns the period of flashing or dark operation that the latest leader scheduled, if it has not
 * ended and can therefore be extended.
 */
export const findOpenFlashInterval = (
  state: State,
  intersection: string,
  nowMs: number,
): Interval | undefined =>
  rightOf(state, intersection)?.intervals.findLast(
    ({ byOrder, term, untilMs }) =>
      byOrder && term === newestTimescaleOf(state)?.term && untilMs > nowMs,
  );

/**
 * Returns the earliest time at which every scheduled green, including its amber and red clearance,
 * is guaranteed to have ended.
 */
export const computeGreensClearTimeMs = (state: State, intersection: string): number =>
  Math.max(
    Number.NEGATIVE_INFINITY,
    ...(rightOf(state, intersection)?.intervals ?? [])
      .filter((one) => !one.byOrder && !isEmptyInterval(one))
      .map((one) => computeClearTimeMs(state, one)),
  );

const validateFlashInterval = (state: State, command: FlashIntervalCommand): string[] => {
  const intersection = descriptionOf(state, command.intersection);
  const { term, nowMs, fromMs, untilMs, present } = command;
  const newest = newestTimescaleOf(state);
  if (!intersection || !isShared(intersection))
    return [`no shared intersection ${command.intersection}`];
  if (term !== newest?.term)
    return [`the grant uses the leader clock of term ${term}, which is not the latest`];
  if (nowMs < newest.startMs)
    return [`the grant time ${nowMs} ms is before the start of the leader clock of term ${term}`];
  const problems: string[] = [];
  for (const node of nodesOf(intersection)) {
    const sinceMs =
      present.find((presence) => presence.node === node)?.sinceMs ?? Number.NEGATIVE_INFINITY;
    if (!isReadyToFlash(state, intersection.id, node))
      problems.push(`${node} has not left normal signal operation`);
    if (untilMs > Math.min(sinceMs, nowMs) + newest.horizonMs) {
      problems.push(
        `the end time ${untilMs} ms is more than rightHorizonMs after ${node} was last known to be in this cluster`,
      );
    }
  }
  const openInterval = findOpenFlashInterval(state, intersection.id, nowMs);
  const isExtended = openInterval?.fromMs === fromMs && untilMs >= openInterval.untilMs;
  if (!isExtended && fromMs < nowMs)
    problems.push('the flash interval starts before the grant time');
  // Also check for conflicts when a flashing period is extended, because greens may have been
  // scheduled after its original end.
  if (fromMs < computeGreensClearTimeMs(state, intersection.id))
    problems.push('the flash interval is too close to a green');
  if (untilMs <= fromMs) problems.push('the flash interval must end after it starts');
  return problems;
};

const applyFlashInterval = (state: State, command: FlashIntervalCommand): State => {
  const { intersection: id, term, fromMs, untilMs } = command;
  const { groups = [], nodes } = descriptionOf(state, id) ?? {};
  const right = rightOf(state, id);
  const retained = (right?.intervals ?? []).filter(
    (one) =>
      isRetained(state, one, command) &&
      !(one.byOrder && one.term === term && one.fromMs === fromMs),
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
  // Remember the last scheduled stage, so that the stage sequence resumes from it when flashing
  // ends.
  const last = right?.last ?? { stage: id, fromMs, greenUntilMs: fromMs, plannedMs: fromMs, term };
  return withRight(state, { intersection: id, last, intervals: [...retained, ...added] });
};

export const flashIntervalHandlers: CommandHandlers<'flash.ready' | 'right.rest'> = {
  'flash.ready': { validate: validateOrderReady, apply: applyOrderReady, writes: null },
  'right.rest': {
    validate: (state, command) => [
      ...validateNoChangeover(state, command.intersection),
      ...validateFlashInterval(state, command),
    ],
    apply: applyFlashInterval,
    writes: null,
  },
};
