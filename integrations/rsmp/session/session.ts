/**
 * The connection of a site to its supervisor, as the core of RSMP 3.2.2 describes it: both tell their
 * versions, the site first; each sends a watchdog; then they exchange messages, until one side does
 * not acknowledge in time or the connection breaks.
 *
 * The machine decides the order and the times. It reads no message and has no socket: it hears what
 * came, and emits what is to be done next.
 */
import { assertEvent, assign, emit, setup } from 'xstate';

export interface SessionTiming {
  /** How long the supervisor may take to acknowledge a message, or to tell its version. */
  readonly acknowledgeMs: number;
  /** How often the site sends a watchdog. */
  readonly watchdogMs: number;
}

interface Awaited {
  readonly id: string;
  readonly dueMs: number;
}

interface Context {
  readonly timing: SessionTiming;
  /** Messages that are not acknowledged yet, oldest first. */
  readonly awaited: readonly Awaited[];
  /** The time of the last event. */
  readonly atMs: number;
  readonly reason: string;
}

export type SessionEvent =
  | { readonly type: 'link.opened' }
  | { readonly type: 'link.closed' }
  /** The supervisor told its version; `problem`: why that does not fit. */
  | { readonly type: 'supervisor.introduced'; readonly problem?: string }
  | { readonly type: 'supervisor.watched' }
  /** A message was sent that has to be acknowledged. */
  | { readonly type: 'message.sent'; readonly id: string; readonly at: number }
  | { readonly type: 'message.acknowledged'; readonly id: string; readonly at: number };

export type SessionRequest =
  | { readonly type: 'send.version' }
  | { readonly type: 'send.watchdog' }
  /** The exchange begins: the supervisor has to learn the state of the site. */
  | { readonly type: 'send.state' }
  | { readonly type: 'link.close'; readonly reason: string };

const SILENT = 'the supervisor did not acknowledge in time';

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
    noteSent: assign(({ context, event }) => {
      assertEvent(event, 'message.sent');
      const { id, at } = event;
      const dueMs = at + context.timing.acknowledgeMs;
      return { atMs: at, awaited: [...context.awaited, { id, dueMs }] };
    }),
    noteAcknowledged: assign(({ context, event }) => {
      assertEvent(event, 'message.acknowledged');
      return { atMs: event.at, awaited: context.awaited.filter(({ id }) => id !== event.id) };
    }),
    forgetSent: assign({ awaited: [] }),
    noteRejection: assign(({ event }) => {
      assertEvent(event, 'supervisor.introduced');
      return { reason: event.problem || SILENT };
    }),
    noteSilence: assign({ reason: SILENT }),
  },
}).createMachine({
  id: 'session',
  context: ({ input }) => ({ timing: input, awaited: [], atMs: 0, reason: SILENT }),
  type: 'parallel',
  states: {
    link: {
      initial: 'closed',
      on: { 'link.closed': '.closed' },
      states: {
        closed: { on: { 'link.opened': 'introducing' } },
        /** Until both know each other’s versions nothing else is sent. */
        introducing: {
          entry: emit({ type: 'send.version' }),
          after: { acknowledge: { target: 'closing', actions: 'noteSilence' } },
          on: {
            'supervisor.introduced': [
              { guard: 'isRejected', target: 'closing', actions: 'noteRejection' },
              { target: 'watching' },
            ],
          },
        },
        watching: {
          entry: 'sendWatchdog',
          after: { acknowledge: { target: 'closing', actions: 'noteSilence' } },
          on: {
            'supervisor.watched': { target: 'exchanging', actions: emit({ type: 'send.state' }) },
          },
        },
        exchanging: {
          after: { watchdog: { target: 'exchanging', reenter: true, actions: 'sendWatchdog' } },
        },
        closing: {
          entry: emit(({ context: { reason } }) => ({ type: 'link.close', reason })),
        },
      },
    },
    acknowledgements: {
      initial: 'complete',
      on: { 'link.closed': { target: '.complete', actions: 'forgetSent' } },
      states: {
        complete: { on: { 'message.sent': { target: 'awaited', actions: 'noteSent' } } },
        awaited: {
          after: { overdue: { target: 'missing', actions: 'noteSilence' } },
          on: {
            'message.sent': { actions: 'noteSent' },
            'message.acknowledged': [
              { guard: 'isLast', target: 'complete', actions: 'noteAcknowledged' },
              // The next message is due at another time.
              {
                guard: 'isOldest',
                target: 'awaited',
                reenter: true,
                actions: 'noteAcknowledged',
              },
              { actions: 'noteAcknowledged' },
            ],
          },
        },
        missing: {
          entry: emit(({ context: { reason } }) => ({ type: 'link.close', reason })),
        },
      },
    },
  },
});
