/**
 * Tracks the operator overrides (`order`) that are active at this node's intersection and publishes
 * them to the machines that execute them.
 *
 * *Expiry.* An override lasts for its duration, which every node counts down on its monotonic clock
 * (`countdowns.ts`). No countdown ends early, so any node may remove an override when its own
 * countdown ends: the intersection's node does so at once, and the voters after a grace period. An
 * override therefore expires on time while its node is partitioned, restarting or absent. After a
 * power cut of the whole district, or a restart in isolation, the countdowns resume from the store,
 * and the override lasts longer by the length of the outage.
 *
 * *Clocks.* The time of day never ends an override, because all hosts may agree on a wrong time. If
 * it disagrees with the countdown, the machine reports that, and the override continues, because
 * crews may be working in the intersection. Only a forced preemption stops (`expiry.ts`).
 *
 * *Forced inputs.* An override that forces a sensor or push button must expire within the limit in
 * the district file. The node treats an override with a longer duration as invalid, regardless of its
 * author, because a forgotten forced input would feed false data to signal control indefinitely.
 *
 * *Restart.* Overrides from the stored log stay active until the commit index has reached the end
 * of the stored log. Otherwise an older snapshot could briefly interrupt a flashing override.
 * Until a new board has the log, the overrides that its peers supply apply too (`startup.ts`). Of the
 * entries that the node has missed, only overrides that are still in force count (`missed-orders.ts`).
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { isSuperseded } from '../../cluster/consensus/stored-log.ts';
import { isTimed } from '../commands/overrides.ts';
import {
  type Countdowns,
  GRACE_STEP_MS,
  resumeCountdowns,
  type StoredCountdowns,
  saveCountdowns,
  startCountdowns,
} from './countdowns.ts';
import { planRemovals, selectActive } from './expiry.ts';
import { type Backlog, withOrdersInForce } from './missed-orders.ts';
import type { StoredOrders } from './stored-orders.ts';

const POLL_TIMER_ID = 'orders:look';
/**
 * The countdowns are saved, and the clock is read, after a tenth of the shortest remaining time,
 * within these bounds. A restart lengthens a countdown by at most that interval and the downtime.
 */
const POLL_INTERVAL_MS_MIN = 5_000;
const POLL_INTERVAL_MS_MAX = 60_000;

export interface OrdersInput {
  /** The id of this node. A voter also removes the expired overrides of other intersections. */
  readonly id?: string;
  /** The countdowns that the node saved before it restarted. */
  readonly countdowns?: StoredCountdowns;
  readonly intersection: Intersection | null;
  /**
   * Maximum time for which an operator override may force the value of an input. An override that
   * requests a longer duration never becomes active.
   */
  readonly forcedMsMax?: number;
  readonly stored: StoredOrders;
  /** True if the store has overrides that a repair has added. The log replaces them. */
  readonly hasAdded?: boolean;
}

export interface Context extends OrdersInput {
  /** The operator overrides of the district, according to the log entries known so far. */
  readonly orders: readonly Order[];
  /** The overrides of this intersection in logs that the node has not applied. */
  readonly supplied: readonly Order[];
  readonly running: Countdowns;
  /** When the countdowns were last saved. */
  readonly savedAt: number;
  /** This node's grace period before it removes others' overrides, or null if it is no voter. */
  readonly graceMs: number | null;
  /** The overrides that were last published in `orders.doubted`. */
  readonly doubtfulOrders: readonly Order[];
  /**
   * True once the commit index has reached the end of the log that the node loaded from disk at
   * start-up.
   */
  readonly isCaughtUp: boolean;
  /** Set while the node applies entries that it has missed. */
  readonly backlog: Backlog | null;
  /** The active operator overrides that were last published in `orders.changed`. */
  readonly activeOrders: readonly Order[];
}

export type Events =
  | FactOf<'membership.settled' | 'clock.due' | 'clock.told' | 'startup.supplied'>
  | FactOf<'replica.behind' | 'replica.committed' | 'replica.restored'>;

const areOrdersEqual = (a: readonly Order[], b: readonly Order[]): boolean =>
  canonicalJson(a) === canonicalJson(b);

const computePollIntervalMs = (countdowns: Countdowns, at: number): number => {
  const leftMs = Math.min(...Object.values(countdowns).map(({ endsAt }) => endsAt - at));
  // A countdown that has ended needs no further updates, however long its removal takes.
  if (leftMs <= 0) return POLL_INTERVAL_MS_MAX;
  return Math.min(POLL_INTERVAL_MS_MAX, Math.max(POLL_INTERVAL_MS_MIN, leftMs / 10));
};

/** Identifies which countdowns exist and which of them have ended. */
const summarise = (countdowns: Countdowns, at: number): string =>
  Object.entries(countdowns)
    .map(([key, { endsAt }]) => `${key} ${endsAt <= at}`)
    .join();

/**
 * State machine that tracks the operator overrides for one intersection.
 *
 * It follows the replicated log and emits `orders.changed` whenever the set of active overrides
 * changes. When an override expires, it requests an `order.end` log entry. Its input is the
 * intersection, the overrides found in the stored log, and the maximum duration of a forced input.
 */
export const ordersMachine = setup({
  types: {} as { input: OrdersInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasNoIntersection: ({ context }) => context.intersection === null,
    isPollTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === POLL_TIMER_ID;
    },
    /** Skips the log entries that do not affect operator overrides. Most entries do not. */
    affectsOrders: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      if (!context.isCaughtUp || context.backlog) return true;
      const { kind } = event.command;
      return kind === 'order.give' || kind === 'order.end' || kind === 'voters.change';
    },
  },
  actions: {
    updateFromLog: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { id, stored, backlog } = context;
      const isCaughtUp = context.isCaughtUp || !isSuperseded(event, stored);
      if (!isCaughtUp || !event.state) return;
      if (context.hasAdded) {
        const puts = [{ key: 'added', value: null }];
        enqueue.emit({ type: 'storage.write', owner: 'orders', ticket: 1, puts, removes: [] });
        enqueue.assign({ hasAdded: false });
      }
      const { orders = [], voters } = event.state;
      const rank = voters.findIndex(({ node }) => node === id);
      enqueue.assign({ isCaughtUp, graceMs: rank < 0 ? null : (rank + 1) * GRACE_STEP_MS });
      if (backlog && isSuperseded(event, backlog))
        enqueue.assign({ orders: withOrdersInForce(context.orders, orders, backlog) });
      else enqueue.assign({ orders, backlog: null });
    }),
    recordBacklog: assign(({ event }) => {
      assertEvent(event, 'replica.behind');
      return { backlog: { index: event.index, term: event.term, orders: event.orders } };
    }),
    recordSupplied: assign(({ event }) => {
      assertEvent(event, 'startup.supplied');
      return { supplied: event.orders };
    }),
    resumeCountdowns: assign(({ context, event }) => ({
      running: resumeCountdowns(context.countdowns ?? {}, event.at),
      savedAt: event.at,
    })),
    /**
     * Publishes the active overrides, removes expired ones and saves the countdowns. Reads the time
     * of day only if an override is timed.
     */
    publishOrders: enqueueActions(({ context, event, enqueue }) => {
      const { graceMs, savedAt, forcedMsMax = Number.POSITIVE_INFINITY } = context;
      const orders = [...context.orders, ...context.supplied];
      const told = event.type === 'clock.told' ? event : undefined;
      if (orders.some(isTimed) && told?.wallMs === undefined) {
        enqueue.emit({ type: 'clock.ask' });
        return;
      }
      const { at } = event;
      const now = { at, wallMs: told?.wallMs ?? 0, isUnconfirmed: told?.isUnconfirmed === true };
      const intersection = context.intersection?.id;
      // Until the log is caught up, the overrides of other intersections are unknown.
      const started = {
        ...(!context.isCaughtUp && context.running),
        ...startCountdowns(context.running, orders, { now, forcedMsMax }),
      };
      const removals = planRemovals(context.orders, started, { at, intersection, graceMs });
      for (const command of removals.commands) {
        enqueue.emit({ type: 'replica.request', owner: 'orders', ticket: 1, command });
      }
      const running = removals.countdowns;
      const own = orders.filter((order) => order.intersection === intersection);
      const { active, doubtful } = selectActive(own, running, now);
      const intervalMs = computePollIntervalMs(running, at);
      const isRunning = Object.values(running).some(({ endsAt }) => endsAt > at);
      const isSaveDue =
        summarise(running, at) !== summarise(context.running, savedAt) ||
        (isRunning && at - savedAt >= intervalMs);
      if (isSaveDue) {
        const puts = [{ key: 'orders', value: saveCountdowns(running, at) }];
        enqueue.emit({ type: 'storage.write', owner: 'orders', ticket: 1, puts, removes: [] });
      }
      if (orders.some(isTimed)) {
        const isUnsettled = now.isUnconfirmed || doubtful.length > 0;
        const pollAt = at + (isUnsettled ? POLL_INTERVAL_MS_MIN : intervalMs);
        enqueue.emit({
          type: 'clock.wake',
          id: POLL_TIMER_ID,
          atMs: Math.min(pollAt, removals.nextAt),
        });
      }
      enqueue.assign({
        running,
        savedAt: isSaveDue ? at : savedAt,
        activeOrders: active,
        doubtfulOrders: doubtful,
      });
      if (!areOrdersEqual(doubtful, context.doubtfulOrders)) {
        enqueue.emit({ type: 'orders.doubted', orders: doubtful });
      }
      if (!areOrdersEqual(active, context.activeOrders)) {
        enqueue.emit({ type: 'orders.changed', orders: active });
      }
    }),
  },
}).createMachine({
  id: 'orders',
  description: 'Tracks the operator overrides at this intersection, and ends expired ones.',
  context: ({ input }) => ({
    ...input,
    orders: input.stored.orders,
    isCaughtUp: input.stored.index === 0,
    backlog: null,
    supplied: [],
    running: {},
    savedAt: 0,
    graceMs: null,
    activeOrders: [],
    doubtfulOrders: [],
  }),
  initial: 'starting',
  on: {
    'replica.behind': {
      description: 'Missed entries follow: records which overrides are still in force.',
      actions: 'recordBacklog',
    },
  },
  states: {
    starting: {
      description: 'Collects overrides while the duplicate id check is running.',
      always: {
        description: 'The node controls no intersection.',
        guard: 'hasNoIntersection',
        target: 'idle',
      },
      on: {
        // The node sends no lamp commands until it has verified that its id is unique
        // (`membership.settled`), so operator overrides need not be published earlier.
        'membership.settled': {
          description: 'Resumes the countdowns and publishes the active overrides.',
          target: 'following',
          actions: ['resumeCountdowns', 'publishOrders'],
        },
        'replica.committed': {
          description: 'Reads the overrides from the replicated state.',
          guard: 'affectsOrders',
          actions: 'updateFromLog',
        },
        'replica.restored': {
          description: 'Reads the overrides from the replicated state.',
          actions: 'updateFromLog',
        },
      },
    },
    following: {
      description: 'Publishes every change of the active overrides.',
      on: {
        'replica.committed': {
          description: 'Reads the overrides from the replicated state and publishes them.',
          guard: 'affectsOrders',
          actions: ['updateFromLog', 'publishOrders'],
        },
        'replica.restored': {
          description: 'Reads the overrides from the replicated state and publishes them.',
          actions: ['updateFromLog', 'publishOrders'],
        },
        'startup.supplied': {
          description: 'Publishes the overrides that peers have supplied.',
          actions: ['recordSupplied', 'publishOrders'],
        },
        'clock.due': {
          description: 'The countdowns are due to be checked.',
          guard: 'isPollTimer',
          actions: 'publishOrders',
        },
        'clock.told': {
          description: 'The time of day was read: updates countdowns and overrides.',
          actions: 'publishOrders',
        },
      },
    },
    idle: { description: 'The node controls no intersection.' },
  },
});
