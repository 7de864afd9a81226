/**
 * What peers have told a starting node from logs that it has not applied. Pure helper functions for
 * `startup.ts`. Within a cluster, the most up-to-date log counts. Between clusters nothing is
 * decided here: the overrides of all of them apply, and one other description stops the greens.
 */

import { VIEW_MAX } from '../../../protocol/cluster/membership-messages.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';

export interface Answer extends LogPosition {
  readonly cluster: string;
  /** Absent if the peer's log does not contain the intersection. */
  readonly digest?: string;
  /** Absent if `digest` is. */
  readonly orders?: readonly Order[];
}

const isBehind = (a: LogPosition, b: LogPosition): boolean =>
  (a.term - b.term || a.index - b.index) < 0;

export const toAnswer = ({
  group,
  digest,
  orders,
  lastTerm = 0,
  lastIndex = 0,
}: InboundMessageOf<'startup.answer'>): Answer => ({
  cluster: group,
  term: lastTerm,
  index: lastIndex,
  ...(digest !== undefined && { digest }),
  ...(orders && { orders }),
});

export const withAnswer = (
  answers: readonly Answer[],
  message: InboundMessageOf<'startup.answer'>,
): readonly Answer[] => {
  // A node without a log answers only a roll call, and does not speak for a cluster.
  if (message.nonce !== undefined && message.lastIndex === undefined) return answers;
  const answer = toAnswer(message);
  const known = answers.find(({ cluster }) => cluster === answer.cluster);
  const isNewer = !known || isBehind(known, answer);
  return isNewer ? [...answers.filter((one) => one !== known), answer].slice(-VIEW_MAX) : answers;
};

export const hasMerged = (state: State | undefined, cluster: string): boolean =>
  state?.merges?.receipts.some(({ group }) => group === cluster) === true;

/** True if an answer comes from the node's own cluster, and the node has applied at least as much. */
export const isOvertaken = (answer: Answer, cluster: string, applied: LogPosition): boolean =>
  answer.cluster === cluster && applied.index > 0 && !isBehind(applied, answer);

export const withoutApplied = (answers: readonly Answer[], cluster: string, applied: LogPosition) =>
  answers.filter((one) => !isOvertaken(one, cluster, applied));

export const summariseAnswers = (answers: readonly Answer[], running: Intersection | null) => ({
  orders: answers.flatMap(({ orders = [] }) => orders),
  isContradicted: answers.some(
    ({ digest }) => digest !== undefined && digest !== digestOf(running),
  ),
});
