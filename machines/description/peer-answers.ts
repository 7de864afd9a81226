/**
 * What peers have told a starting node from logs that it has not applied. Pure helper functions for
 * `startup.ts`. Within a cluster, the most up-to-date log counts. Between clusters nothing is
 * decided here: the overrides of all of them apply, and one other description stops the greens.
 */
import { type InboundMessageOf, VIEW_MAX } from '../../protocol/cluster/event.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';

export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

export interface Answer extends LogPosition {
  readonly cluster: string;
  /** Absent if the peer's log does not contain the intersection. */
  readonly digest?: string;
  /** Absent if the peer runs an earlier release. */
  readonly orders?: readonly Order[];
}

const isBehind = (a: LogPosition, b: LogPosition): boolean =>
  (a.term - b.term || a.index - b.index) < 0;

export const withAnswer = (
  answers: readonly Answer[],
  { group, digest, orders, lastTerm = 0, lastIndex = 0 }: InboundMessageOf<'startup.answer'>,
): readonly Answer[] => {
  const answer = {
    cluster: group,
    term: lastTerm,
    index: lastIndex,
    ...(digest !== undefined && { digest }),
    ...(orders && { orders }),
  };
  const known = answers.find(({ cluster }) => cluster === group);
  // Peers of earlier releases state no position, so there a digest counts more than none.
  const isNewer = !known || isBehind(known, answer) || (!isBehind(answer, known) && !known.digest);
  return isNewer ? [...answers.filter((one) => one !== known), answer].slice(-VIEW_MAX) : answers;
};

export const hasMerged = (state: State | undefined, cluster: string): boolean =>
  state?.merges?.receipts.some(({ group }) => group === cluster) === true;

/** Drops the answers from the node's own cluster that its log has overtaken. */
export const withoutApplied = (answers: readonly Answer[], cluster: string, applied: LogPosition) =>
  answers.filter((one) => one.cluster !== cluster || applied.index === 0 || isBehind(applied, one));

export const summariseAnswers = (answers: readonly Answer[], running: Intersection | null) => ({
  orders: answers.flatMap(({ orders = [] }) => orders),
  isContradicted: answers.some(
    ({ digest }) => digest !== undefined && digest !== digestOf(running),
  ),
});
