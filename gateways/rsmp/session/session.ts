/**
 * The connection between a site and its supervisor, as defined by the RSMP core specification
 * 3.2.2. Both sides send their versions, the site first, and then each sends a watchdog message.
 * After that they exchange messages until an acknowledgement times out or the connection is lost.
 *
 * The machine controls only sequencing and timeouts. It does not parse messages or own a socket: it
 * receives events and emits requests.
 */
import { assertEvent, assign, emit, setup } from 'xstate';

export interface SessionTiming {
  /** Timeout for the supervisor to acknowledge a message or to send its version. */
  readonly acknowledgeMs: number;
  /** Interval between the site's watchdog messages. */
  readonly watchdogMs: number;
}

interface PendingAck {
  readonly id: string;
  readonly dueMs: number;
}

interface Context {
  readonly timing: SessionTiming;
  /** Unacknowledged messages, oldest first. */
  readonly awaited: readonly PendingAck[];
  /** Time at which a message was last sent or acknowledged. */
  readonly atMs: number;
  readonly reason: string;
}

export type SessionEvent =
  | { readonly type: 'link.opened' }
  | { readonly type: 'link.closed' }
  /** The supervisor sent its version. `problem` is set if the version message was rejected. */
  | { readonly type: 'supervisor.introduced'; readonly problem?: string }
  | { readonly type: 'supervisor.watched' }
  /** The site sent a message that requires an acknowledgement. */
  | { readonly type: 'message.sent'; readonly id: string; readonly at: number }
  | { readonly type: 'message.acknowledged'; readonly id: string; readonly at: number };

export type SessionRequest =
  | { readonly type: 'send.version' }
  | { readonly type: 'send.watchdog' }
  /** The handshake is complete, and the site must send its current state to the supervisor. */
  | { readonly type: 'send.state' }
  | { readonly type: 'link.close'; readonly reason: string };

const ACK_TIMEOUT_REASON = 'the supervisor did not acknowledge in time';

export const sessionMachine = setup({
  types: {} as {
    input: SessionTiming;
    context: Context;
    events: SessionEvent;
    emitted: SessionRequest;
  },
  delays: {
    acknowledge: ({ context }) => context.timing.acknowledgeMs,
    watchdog: ({ context }) => context.timing.watchdogMs,
    overdue: ({ context: { awaited, atMs } }) => Math.max(0, (awaited[0]?.dueMs ?? atMs) - atMs),
  },
  guards: {
    isRejected: ({ event }) => {
      assertEvent(event, 'supervisor.introduced');
      return event.problem !== undefined;
    },
    isLast: ({ context, event }) => {
      assertEvent(event, 'message.acknowledged');
      return context.awaited.every(({ id }) => id === event.id);
    },
    isOldest: ({ context, event }) => {
      assertEvent(event, 'message.acknowledged');
      return context.awaited[0]?.id === event.id;
    },
  },
  actions: {
    sendWatchdog: emit({ type: 'send.watchdog' }),
    recordSent: assign(({ context, event }) => {
      assertEvent(event, 'message.sent');
      const { id, at } = event;
      const dueMs = at + context.timing.acknowledgeMs;
      return { atMs: at, awaited: [...context.awaited, { id, dueMs }] };
    }),
    recordAcknowledged: assign(({ context, event }) => {
      assertEvent(event, 'message.acknowledged');
      return { atMs: event.at, awaited: context.awaited.filter(({ id }) => id !== event.id) };
    }),
    clearPending: assign({ awaited: [] }),
    recordRejection: assign(({ event }) => {
      assertEvent(event, 'supervisor.introduced');
      return { reason: event.problem || ACK_TIMEOUT_REASON };
    }),
    recordTimeout: assign({ reason: ACK_TIMEOUT_REASON }),
  },
}).createMachine({
  id: 'session',
  description: 'Runs the handshake and the timeouts of an RSMP connection.',
  context: ({ input }) => ({ timing: input, awaited: [], atMs: 0, reason: ACK_TIMEOUT_REASON }),
  type: 'parallel',
  states: {
    link: {
      description: 'The handshake and the watchdog messages.',
      initial: 'closed',
      on: { 'link.closed': { description: 'The connection has closed.', target: '.closed' } },
      states: {
        closed: {
          description: 'There is no connection.',
          on: {
            'link.opened': { description: 'The connection has opened.', target: 'introducing' },
          },
        },
        introducing: {
          description: 'Sends the Version message, and nothing else until the reply.',
          entry: emit({ type: 'send.version' }),
          after: {
            acknowledge: {
              description: 'Timeout: the supervisor sent no Version message.',
              target: 'closing',
              actions: 'recordTimeout',
            },
          },
          on: {
            'supervisor.introduced': [
              {
                description: "The supervisor's Version message is rejected.",
                guard: 'isRejected',
                target: 'closing',
                actions: 'recordRejection',
              },
              { description: 'The version exchange is complete.', target: 'watching' },
            ],
          },
        },
        watching: {
          description: "Sends the first Watchdog message and awaits the supervisor's.",
          entry: 'sendWatchdog',
          after: {
            acknowledge: {
              description: 'Timeout: the supervisor sent no Watchdog message.',
              target: 'closing',
              actions: 'recordTimeout',
            },
          },
          on: {
            'supervisor.watched': {
              description: "The handshake is complete: sends the site's state.",
              target: 'exchanging',
              actions: emit({ type: 'send.state' }),
            },
          },
        },
        exchanging: {
          description: 'The connection is established.',
          after: {
            watchdog: {
              description: 'Watchdog interval: sends a Watchdog message.',
              target: 'exchanging',
              reenter: true,
              actions: 'sendWatchdog',
            },
          },
        },
        closing: {
          description: 'Closes the connection after a failed handshake.',
          entry: emit(({ context: { reason } }) => ({ type: 'link.close', reason })),
        },
      },
    },
    acknowledgements: {
      description: 'The messages that the supervisor must acknowledge.',
      initial: 'complete',
      on: {
        'link.closed': {
          description: 'Discards the pending acknowledgements.',
          target: '.complete',
          actions: 'clearPending',
        },
      },
      states: {
        complete: {
          description: 'Every message is acknowledged.',
          on: {
            'message.sent': {
              description: "Records the message's acknowledgement deadline.",
              target: 'awaited',
              actions: 'recordSent',
            },
          },
        },
        awaited: {
          description: 'At least one message is unacknowledged.',
          after: {
            overdue: {
              description: 'Acknowledgement timeout of the oldest message.',
              target: 'missing',
              actions: 'recordTimeout',
            },
          },
          on: {
            'message.sent': {
              description: "Records the message's acknowledgement deadline.",
              actions: 'recordSent',
            },
            'message.acknowledged': [
              {
                description: 'The last pending message is acknowledged.',
                guard: 'isLast',
                target: 'complete',
                actions: 'recordAcknowledged',
              },
              {
                description: 'Restarts the timeout for the next oldest message.',
                guard: 'isOldest',
                target: 'awaited',
                reenter: true,
                actions: 'recordAcknowledged',
              },
              {
                description: 'The oldest message is still unacknowledged.',
                actions: 'recordAcknowledged',
              },
            ],
          },
        },
        missing: {
          description: 'Closes the connection after an acknowledgement timeout.',
          entry: emit(({ context: { reason } }) => ({ type: 'link.close', reason })),
        },
      },
    },
  },
});
