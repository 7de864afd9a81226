/**
 * Commits an operator order for one or all intersections, and waits until their lamps follow it.
 */

import { intersectionsOf } from '../../machines/replicated-state/apply-command.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import { OperatorError } from '../files/operator-error.ts';
import {
  ANSWER_MS_MAX,
  commandsFor,
  doLampsFollow,
  exactWish,
  isFollowed,
  type Link,
  nodesAt,
  type Wish,
} from './order-commands.ts';

/**
 * Timeout for the lamps to follow an order. Minimum green, amber and red clearance times still
 * apply.
 */
const LAMPS_MS_MAX = 120_000;
/** Number of intersections whose commands are proposed concurrently. */
const TOGETHER = 32;

interface OrderRequest {
  /** The target intersection, or undefined for all intersections. */
  readonly intersection?: string;
  readonly wish: Wish;
  readonly untilMs: number | undefined;
}

/** The result of an order at one intersection, as printed with `--json`. */
export interface OrderResult extends Wish {
  readonly intersection: string;
  readonly untilMs?: number;
  readonly index: number;
  readonly commitMs: number;
  /**
   * The time from the command until all nodes of the intersection received the order (`knownMs`),
   * and until the lamps followed it (`lampsMs`).
   */
  readonly knownMs: number | null;
  readonly lampsMs: number | null;
}

/** Commits the order for each intersection, and waits until their lamps follow. */
export const giveOrder = async (
  link: Link,
  { intersection, wish, untilMs }: OrderRequest,
): Promise<OrderResult[]> => {
  const state = link.observer.state();
  const known = intersectionsOf(state)
    .map(({ id }) => id)
    .sort();
  if (intersection !== undefined && !known.includes(intersection)) {
    throw new OperatorError(
      `unknown intersection ${intersection}; the district has ${known.join(', ')}`,
    );
  }
  const places = intersection === undefined ? known : [intersection];
  const exact = await exactWish(link, places[0] ?? '', wish);
  const tasks = places.flatMap((place): OrderTask[] => {
    const commands = commandsFor(state, { place, wish: exact, untilMs });
    return commands.length > 0 ? [{ place, commands }] : [];
  });
  if (tasks.length === 0) {
    const what =
      wish.order === 'normal'
        ? 'is already under normal control'
        : `has no active order for ${wish.order} ${wish.of}`;
    throw new OperatorError(
      `${intersection ?? 'every intersection'} ${what}; run greenwave order to list the active orders`,
    );
  }
  const given: Given[] = [];
  for (let k = 0; k < tasks.length; k += TOGETHER) {
    const some = tasks.slice(k, k + TOGETHER);
    given.push(...(await Promise.all(some.map((task) => commitAll(link, task)))));
  }
  return Promise.all(given.map((one) => follow(link, one, exact)));
};

/** The commands that apply an order at one intersection. */
interface OrderTask {
  readonly place: string;
  readonly commands: readonly Command[];
}

/** The committed commands of one intersection, with their last log index and commit latency. */
interface Given extends OrderTask {
  readonly sinceMs: number;
  readonly index: number;
  readonly commitMs: number;
}

const commitAll = async ({ observer }: Link, { place, commands }: OrderTask): Promise<Given> => {
  const sinceMs = performance.now();
  const committed = await Promise.all(commands.map((command) => observer.commit(command)));
  const last = Math.max(...committed.map(({ index }) => index));
  return { place, commands, sinceMs, index: last, commitMs: performance.now() - sinceMs };
};

const follow = async (
  { observer, reports }: Link,
  { place, commands, sinceMs, index, commitMs }: Given,
  wish: Wish,
): Promise<OrderResult> => {
  const nodes = nodesAt(observer.state(), place);
  const told = () => nodes.map((node) => reports.places.get(node));
  const isKnown = () =>
    nodes.length > 0 &&
    told().every((report) => report && commands.every((one) => isFollowed(one, report.orders)));
  const knows = await reports.until(observer, isKnown, ANSWER_MS_MAX);
  const knownMs = knows ? performance.now() - sinceMs : null;
  const found = intersectionsOf(observer.state()).find(({ id }) => id === place);
  const isLit = () =>
    !!found && told().every((report) => doLampsFollow(wish, report?.lamps ?? {}, found));
  const isDone = knows && (await reports.until(observer, isLit, LAMPS_MS_MAX));
  const lampsMs = isDone ? performance.now() - sinceMs : null;
  const [first] = commands;
  const untilMs = first?.kind === 'order.give' ? first.untilMs : undefined;
  const end = untilMs === undefined ? {} : { untilMs };
  return { intersection: place, ...wish, ...end, index, commitMs, knownMs, lampsMs };
};
