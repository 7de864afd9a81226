/**
 * Decides when a process restarts its node as a new incarnation, and when it tries the disk of a
 * failed store again. The machine belongs to the process, so it is not one of the node's machines.
 *
 * It keeps two things from overlapping: incarnations, which would vote twice, and users of the
 * store's lock. An incarnation therefore restarts at most once, the next store opens only after a
 * repair attempt has ended, and no restart begins once the process is stopping.
 */
import { assertEvent, assign, emit, setup } from 'xstate';

/** The interval at which a node tries the disk of a failed store again. */
const REPAIR_CHECK_MS = 2_000;
/**
 * A restart interrupts the signals, so the wait before a repair doubles, up to this limit, while the
 * store keeps failing within that time of one.
 */
const REPAIR_DELAY_MS_MAX = 300_000;

/** Why a node restarts. One field is set. */
export interface RestartCause {
  /** The cluster that the node joins after the restart, replacing its current cluster. */
  readonly group?: string;
  /**
   * The number of a newer incarnation of this node that peers have seen. The node must restart with
   * a higher incarnation number.
   */
  readonly supersededBy?: number;
  /** True if the node restarts on the same store, for example to run another description. */
  readonly isRedescribed?: boolean;
  /** True if the disk of a failed store or of a substitute accepts writes again. */
  readonly isRepaired?: boolean;
}

interface Context {
  /** The number of successive restarts because peers had seen a newer incarnation. */
  readonly outbids: number;
  /** The cause of the latest restart. */
  readonly cause: RestartCause;
  /** The wait before this incarnation's first repair attempt, or null while its store works. */
  readonly repairDelayMs: number | null;
  readonly lastRepair: { readonly atMs: number; readonly delayMs: number } | null;
}

export type IncarnationsEvent =
  | { type: 'restart.requested'; cause: RestartCause; outbids?: number | undefined }
  | { type: 'restart.succeeded' }
  | { type: 'restart.failed' }
  | { type: 'store.failed'; at: number }
  | { type: 'repair.succeeded'; at: number }
  | { type: 'repair.failed' }
  | { type: 'stop.requested' }
  | { type: 'stop.succeeded' };

/**
 * The life cycle of the process that runs a node. It emits requests to repair the store and to kill,
 * start and stop the node, and expects an event with the outcome of each but the kill.
 */
export const incarnationsMachine = setup({
  types: {} as {
    context: Context;
    events: IncarnationsEvent;
    emitted:
      | { type: 'repair.due' }
      | { type: 'kill.due'; cause: RestartCause; mayLackOrders: boolean }
      | { type: 'start.due' }
      | { type: 'stop.due' };
  },
  delays: {
    backoff: ({ context }) => context.repairDelayMs ?? REPAIR_CHECK_MS,
    retry: REPAIR_CHECK_MS,
  },
  actions: {
    recordFailure: assign(({ context: { lastRepair }, event }) => {
      assertEvent(event, 'store.failed');
      const isRelapse = lastRepair !== null && event.at - lastRepair.atMs < REPAIR_DELAY_MS_MAX;
      const delayMs = isRelapse ? 2 * lastRepair.delayMs : REPAIR_CHECK_MS;
      return { repairDelayMs: Math.min(delayMs, REPAIR_DELAY_MS_MAX) };
    }),
    recordRepair: assign(({ context, event }) => {
      assertEvent(event, 'repair.succeeded');
      const lastRepair = { atMs: event.at, delayMs: context.repairDelayMs ?? REPAIR_CHECK_MS };
      return { cause: { isRepaired: true }, lastRepair };
    }),
    recordRequest: assign(({ context, event }) => {
      assertEvent(event, 'restart.requested');
      return { cause: event.cause, outbids: event.outbids ?? context.outbids };
    }),
    clearFailure: assign({ repairDelayMs: null }),
    requestRepair: emit({ type: 'repair.due' }),
    requestKill: emit(({ context: { cause, repairDelayMs } }) => ({
      type: 'kill.due' as const,
      cause,
      // A merge carries the overrides over itself.
      mayLackOrders: repairDelayMs !== null && cause.group === undefined,
    })),
    requestStart: emit({ type: 'start.due' }),
    requestStop: emit({ type: 'stop.due' }),
  },
}).createMachine({
  id: 'incarnations',
  description: 'Runs the successive incarnations of a node in one process.',
  context: { outbids: 0, cause: {}, repairDelayMs: null, lastRepair: null },
  initial: 'running',
  states: {
    running: {
      description: 'An incarnation runs, and its store works.',
      entry: 'clearFailure',
      on: {
        'store.failed': {
          description: 'The store is a substitute, has failed or has stalled.',
          target: 'awaitingRepair',
          actions: 'recordFailure',
        },
        'restart.requested': {
          description: 'The node has merged, is superseded or must run another description.',
          target: 'restarting',
          actions: 'recordRequest',
        },
        'stop.requested': {
          description: 'Stops the node gracefully.',
          target: 'stopping',
          actions: 'requestStop',
        },
      },
    },
    awaitingRepair: {
      description: 'An incarnation runs, but its store may lack the overrides that it follows.',
      initial: 'backingOff',
      states: {
        backingOff: {
          description: 'Waits for the first attempt, longer after each relapse.',
          after: {
            backoff: { description: 'Backoff: tries the disk.', target: '#incarnations.repairing' },
          },
        },
        retrying: {
          description: 'An attempt has failed.',
          after: {
            retry: {
              description: 'Retry interval: tries again.',
              target: '#incarnations.repairing',
            },
          },
        },
      },
      on: {
        'restart.requested': {
          description: 'The node restarts for another reason.',
          target: 'restarting',
          actions: 'recordRequest',
        },
        'stop.requested': {
          description: 'Stops the node gracefully.',
          target: 'stopping',
          actions: 'requestStop',
        },
      },
    },
    repairing: {
      description: 'An incarnation runs, while an attempt to open the disk holds the lock.',
      entry: 'requestRepair',
      on: {
        'repair.succeeded': {
          description: 'The disk can take the place of the failed store.',
          target: 'restarting',
          actions: 'recordRepair',
        },
        'repair.failed': {
          description: 'The disk cannot be used yet.',
          target: 'awaitingRepair.retrying',
        },
        'restart.requested': {
          description: 'The node restarts for another reason, which voids the attempt.',
          target: 'restarting.awaitingAttempt',
          actions: 'recordRequest',
        },
        'stop.requested': {
          description: 'Stops the node gracefully, which voids the attempt.',
          target: 'stopping.awaitingBoth',
          actions: 'requestStop',
        },
      },
    },
    restarting: {
      description: 'No incarnation runs. The lamp driver controls the lamps.',
      entry: 'requestKill',
      initial: 'opening',
      states: {
        awaitingAttempt: {
          description: 'A repair attempt still holds the lock.',
          on: {
            'repair.failed': { description: 'The lock is free.', target: 'opening' },
            'stop.requested': {
              description: 'No further incarnation is needed.',
              target: '#incarnations.stopping.awaitingAttempt',
            },
          },
        },
        opening: {
          description: 'Opens the next store, and creates the next incarnation.',
          entry: 'requestStart',
          on: {
            'restart.succeeded': {
              description: 'The next incarnation starts.',
              target: '#incarnations.running',
            },
            'restart.failed': {
              description: 'The next incarnation cannot start.',
              target: '#incarnations.stopped',
            },
            'stop.requested': {
              description: 'The opening cannot be interrupted.',
              target: '#incarnations.stopping.awaitingRestart',
            },
          },
        },
      },
    },
    stopping: {
      description: 'Waits for whatever uses the store, and ignores requests to restart.',
      initial: 'awaitingNode',
      states: {
        awaitingNode: {
          description: 'The node leaves its cluster.',
          on: {
            'stop.succeeded': {
              description: 'The node has closed its store.',
              target: '#incarnations.stopped',
            },
          },
        },
        awaitingAttempt: {
          description: 'Only a repair attempt still holds the lock.',
          on: {
            'repair.failed': { description: 'The lock is free.', target: '#incarnations.stopped' },
          },
        },
        awaitingBoth: {
          description: 'The node leaves its cluster, and a repair attempt is in progress.',
          on: {
            'stop.succeeded': { description: 'The node has stopped.', target: 'awaitingAttempt' },
            'repair.failed': { description: 'The attempt has ended.', target: 'awaitingNode' },
          },
        },
        awaitingRestart: {
          description: 'A restart is in progress.',
          on: {
            'restart.succeeded': {
              description: 'Stops the new incarnation gracefully.',
              target: 'awaitingNode',
              actions: 'requestStop',
            },
            'restart.failed': {
              description: 'There is nothing to stop.',
              target: '#incarnations.stopped',
            },
          },
        },
      },
    },
    stopped: { description: 'No incarnation runs, and the store is closed.', type: 'final' },
  },
});
