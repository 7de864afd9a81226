/**
 * Manages operator subscriptions to the lamp status of an intersection and builds the status
 * messages. Pure helper functions for `phases.ts` and `witness.ts`. Each intersection is reported
 * by only one of those two machines.
 *
 * A subscription expires after the requested duration unless the operator's command renews it. A
 * command that has exited therefore causes traffic only briefly, and nothing is sent without
 * subscribers. Rejected alternative: broadcasting every change, which would make up most of the
 * network traffic of a large cluster.
 */

import type { Only } from '../../../protocol/cluster/event.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import { runsNamedPlan } from '../commands/plan-ids.ts';

/**
 * Maximum number of concurrent subscribers. Beyond this limit, the oldest subscriber is dropped.
 */
const SUBSCRIBERS_MAX = 8;

export interface Subscriber {
  readonly host: string;
  readonly port: number;
  readonly untilMs: number;
}

export type StatusMessage = Only<Message, 'phases.tell'>;

/** Creates a subscriber from a `phases.ask` request. */
export const createSubscriber = ({
  reply,
  forMs,
  at,
}: InboundMessageOf<'phases.ask'>): Subscriber => ({
  ...reply,
  untilMs: at + forMs,
});

/** Adds or renews a subscriber, and removes the subscriptions that have expired by `at`. */
export const withSubscriber = (
  subscribers: readonly Subscriber[],
  subscriber: Subscriber,
  at: number,
): Subscriber[] => {
  const others = subscribers.filter(
    ({ host, port, untilMs }) =>
      untilMs > at && !(host === subscriber.host && port === subscriber.port),
  );
  return [...others, subscriber].slice(-SUBSCRIBERS_MAX);
};

/** Builds a status message for each subscriber whose subscription has not expired. */
export const statusMessages = (
  subscribers: readonly Subscriber[],
  at: number,
  fields: Omit<StatusMessage, 'type'>,
): Emitted[] =>
  subscribers
    .filter(({ untilMs }) => at <= untilMs)
    .map(({ host, port }) => ({
      type: 'wire.send',
      to: { host, port },
      message: { type: 'phases.tell', ...fields },
    }));

/**
 * Returns the plan or call in a committed log entry, for a notification to subscribers. Returns
 * null if the entry has no plan or call for this intersection.
 */
export const acknowledgementOf = (
  event: FactOf<'replica.committed' | 'calls.started'>,
  { id }: Intersection,
): Pick<StatusMessage, 'plan' | 'call'> | null => {
  const { command } = event;
  if (command.kind === 'plan.adopt') {
    const coversIntersection = command.plan.intersections.some((entry) => entry.id === id);
    return coversIntersection ? { plan: command.plan.id } : null;
  }
  if (command.kind === 'plans.edit') {
    const running = event.type === 'replica.committed' ? event.state?.plan : undefined;
    if (!running) return null;
    const isEdited = command.settings.some(
      (one) => one.kind === 'timing' && one.intersection === id && runsNamedPlan(running, one.plan),
    );
    return isEdited ? { plan: running.id } : null;
  }
  if (command.kind !== 'preempt.call' && command.kind !== 'priority.call') return null;
  return command.intersection === id ? { call: command.id } : null;
};
