/**
 * The gateway's outbox: a queue of events to publish in order. Each event is retried until the NATS
 * server has stored it. While the server is unreachable, events accumulate. If the queue overflows,
 * the oldest events are dropped and the loss is reported.
 *
 * The machine performs no I/O. It emits write requests and receives their results as events.
 */
import { assertEvent, assign, emit, setup } from 'xstate';
import type { CityEvent } from './messages.ts';

/** Maximum number of queued events, and how many of the oldest are dropped on overflow. */
export const QUEUED_EVENTS_MAX = 2_000;
const OVERFLOW_DROP_COUNT = 200;
/** Delay before a failed write is retried. */
const RETRY_DELAY_MS = 2_000;

interface QueuedEvent {
  /** Sequence number of the event within this gateway. */
  readonly number: number;
  readonly event: CityEvent;
}

interface Context {
  readonly waiting: readonly QueuedEvent[];
  readonly last: number;
}

export type OutboxEvent =
  | { readonly type: 'outbox.add'; readonly event: CityEvent }
  /**
   * The NATS server has stored the event, which either this gateway or another gateway published.
   */
  | { readonly type: 'engine.kept'; readonly number: number }
  | { readonly type: 'engine.failed'; readonly number: number };

export type OutboxRequest =
  | ({ readonly type: 'engine.write' } & QueuedEvent)
  | { readonly type: 'outbox.lost'; readonly events: number };

const isFull = ({ waiting }: Context): boolean => waiting.length >= QUEUED_EVENTS_MAX;

export const outboxMachine = setup({
  types: {} as { context: Context; events: OutboxEvent; emitted: OutboxRequest },
  delays: { again: RETRY_DELAY_MS },
  guards: {
    isFull: ({ context }) => isFull(context),
    hasMore: ({ context }) => context.waiting.length > 1,
    isFirst: ({ context, event }) => {
      assertEvent(event, 'engine.kept');
      return event.number === context.waiting[0]?.number;
    },
  },
  actions: {
    add: assign(({ context, event }) => {
      assertEvent(event, 'outbox.add');
      const number = context.last + 1;
      const waiting = isFull(context)
        ? context.waiting.slice(OVERFLOW_DROP_COUNT)
        : context.waiting;
      return { last: number, waiting: [...waiting, { number, event: event.event }] };
    }),
    drop: assign(({ context }) => ({ waiting: context.waiting.slice(1) })),
    reportLoss: emit({ type: 'outbox.lost', events: OVERFLOW_DROP_COUNT }),
    write: emit(({ context: { waiting } }): OutboxRequest => {
      const [first] = waiting;
      if (!first) throw new Error('a write was requested, but the event queue is empty');
      return { type: 'engine.write', ...first };
    }),
  },
}).createMachine({
  id: 'outbox',
  description: 'Publishes events to NATS in order, and retries each until it is stored.',
  context: { waiting: [], last: 0 },
  initial: 'empty',
  on: {
    'outbox.add': [
      {
        description: 'The queue is full: drops the oldest events and reports the loss.',
        guard: 'isFull',
        actions: ['reportLoss', 'add'],
      },
      { description: 'Queues the event.', actions: 'add' },
    ],
  },
  states: {
    empty: {
      description: 'No event is queued.',
      on: {
        'outbox.add': {
          description: 'Queues the event and publishes it.',
          target: 'writing',
          actions: 'add',
        },
      },
    },
    writing: {
      description: 'Waits for the server to store the oldest event.',
      entry: 'write',
      on: {
        'engine.kept': [
          {
            description: 'The server has stored the oldest event.',
            guard: 'isFirst',
            target: 'next',
          },
          {
            description: 'An overflow has already dropped the stored event: publishes the next.',
            target: 'writing',
            reenter: true,
          },
        ],
        'engine.failed': { description: 'The write failed.', target: 'pausing' },
      },
    },
    next: {
      description: 'Removes the stored event from the queue.',
      always: [
        {
          description: 'More events are queued.',
          guard: 'hasMore',
          target: 'writing',
          actions: 'drop',
        },
        { description: 'That was the last event.', target: 'empty', actions: 'drop' },
      ],
    },
    pausing: {
      description: 'Waits before retrying a failed write.',
      after: {
        again: { description: 'Retry delay: publishes the oldest event again.', target: 'writing' },
      },
    },
  },
});
