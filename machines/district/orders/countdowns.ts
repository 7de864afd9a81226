/**
 * Measures the remaining duration of timed operator overrides and of calls on the node's monotonic
 * clock. Pure helper functions for `orders.ts` and `calls.ts`.
 *
 * The countdown of an override starts when the node first sees it, and pauses while the node is down.
 * It can therefore end late, but never early.
 */
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { isForcingOrder, isTimed, withSuspended } from '../commands/overrides.ts';

/** How far the time of day may lie outside an override's period before the two disagree. */
const CLOCK_TOLERANCE_MS = 30_000;
/** Tolerated excess over the maximum duration of a forced value. */
const FORCED_TOLERANCE_MS = 600_000;
/** An expiry time that is further away than this indicates a clock that is far behind. */
const DURATION_MS_MAX = 367 * 86_400_000;
/** Interval at which a node proposes again to remove what has expired. */
const REMOVAL_RETRY_MS = 5_000;
/** Spacing of the nodes' grace periods, so that usually only one of them proposes a removal. */
export const GRACE_STEP_MS = 1_000;

export interface Countdown {
  readonly endsAt: number;
  /** When this node last proposed the removal of the expired override or call. */
  readonly proposedAt?: number;
}
export type Countdowns = Readonly<Record<string, Countdown>>;
/** The remaining milliseconds of each countdown, as written to the store. */
export type StoredCountdowns = Readonly<Record<string, number>>;

export interface Now {
  readonly at: number;
  /** The time of day, in Unix milliseconds. */
  readonly wallMs: number;
  /** True if no majority of the district's clocks has confirmed the time of day. */
  readonly isUnconfirmed: boolean;
}

/** Identifies a countdown. The overrides of one command share theirs. */
export const keyOf = ({ order, requestId = '', untilMs, forMs }: Order): string =>
  `${order} ${untilMs} ${forMs ?? ''} ${requestId}`;

/**
 * Returns the duration to count down, or undefined if it cannot be determined yet. An override in
 * an old store may have only an expiry time, which is converted once the clock is confirmed.
 */
const computeDurationMs = (order: Order, now: Now, forcedMsMax: number): number | undefined => {
  const { forMs, untilMs = 0 } = order;
  if (forMs === undefined && now.isUnconfirmed) return undefined;
  const durationMs = forMs ?? untilMs - now.wallMs;
  if (isForcingOrder(order) && durationMs > forcedMsMax + FORCED_TOLERANCE_MS) return 0;
  return durationMs > DURATION_MS_MAX ? undefined : Math.max(0, durationMs);
};

/** Returns the countdowns of `orders`: continues the running ones and starts the missing ones. */
export const startCountdowns = (
  running: Countdowns,
  orders: readonly Order[],
  { now, forcedMsMax }: { now: Now; forcedMsMax: number },
): Countdowns =>
  Object.fromEntries(
    orders
      .flatMap(withSuspended)
      .filter(isTimed)
      .flatMap((order) => {
        const key = keyOf(order);
        const countdown = running[key];
        if (countdown) return [[key, countdown]];
        const durationMs = computeDurationMs(order, now, forcedMsMax);
        return durationMs === undefined ? [] : [[key, { endsAt: now.at + durationMs }]];
      }),
  );

export const isExpired = (countdowns: Countdowns, order: Order, at: number): boolean =>
  isTimed(order) && (countdowns[keyOf(order)]?.endsAt ?? Number.POSITIVE_INFINITY) <= at;

/**
 * True if the time of day lies outside the period of an override that has not expired. Either the
 * clock is wrong, or the countdown was paused by a power cut.
 */
export const isInDoubt = ({ untilMs, forMs = DURATION_MS_MAX }: Order, { wallMs }: Now): boolean =>
  untilMs !== undefined &&
  (wallMs > untilMs + CLOCK_TOLERANCE_MS || wallMs < untilMs - forMs - CLOCK_TOLERANCE_MS);

export const computeLeftMs = ({ endsAt }: Countdown, at: number): number =>
  Math.max(0, Math.ceil(endsAt - at));

/** Returns when a node with this grace period next proposes the removal. */
export const computeRemovalAt = ({ endsAt, proposedAt }: Countdown, graceMs: number): number =>
  proposedAt === undefined || proposedAt < endsAt + graceMs
    ? endsAt + graceMs
    : proposedAt + REMOVAL_RETRY_MS;

export const saveCountdowns = (countdowns: Countdowns, at: number): StoredCountdowns =>
  Object.fromEntries(
    Object.entries(countdowns).map(([key, countdown]) => [key, computeLeftMs(countdown, at)]),
  );

export const resumeCountdowns = (stored: StoredCountdowns, at: number): Countdowns =>
  Object.fromEntries(Object.entries(stored).map(([key, leftMs]) => [key, { endsAt: at + leftMs }]));
