/**
 * A supervisor's status subscriptions. Each value is sent on change, at an interval, or both.
 * Sending a value on change restarts its interval.
 */
import type { CountInterval } from '../exchange-list/controller.ts';
import type { Value } from '../exchange-list/values.ts';

/** Maximum number of subscriptions. Further subscriptions are rejected. */
export const SUBSCRIPTIONS_MAX = 2_000;
/**
 * Traffic counts that are overdue by at most this time are still sent, one interval after another.
 * A longer delay means that the clock has been set forward.
 */
const CATCH_UP_MS = 60_000;

export interface StatusName {
  readonly component: string;
  readonly code: string;
  readonly name: string;
}

export interface SubscriptionRequest extends StatusName {
  /** Update interval, or 0 to send the value only on change. */
  readonly intervalMs: number;
  readonly isOnChange: boolean;
  /**
   * True for traffic counts, which are sent only at clock-aligned times, such as every full minute.
   * No initial value is sent.
   */
  readonly isCounted: boolean;
}

interface Subscription extends SubscriptionRequest {
  dueMs: number;
  lastSent: string | undefined;
}

export interface Update extends StatusName {
  readonly value: Value;
}

/** Reads a status. Returns undefined for a traffic count whose interval is incomplete. */
type Reader = (name: StatusName, interval?: CountInterval) => Value | undefined;

const keyOf = ({ component, code, name }: StatusName): string => `${component}\n${code}\n${name}`;

const firstDue = ({ intervalMs, isCounted }: SubscriptionRequest, nowMs: number): number => {
  if (intervalMs === 0) return Number.POSITIVE_INFINITY;
  return isCounted ? (Math.floor(nowMs / intervalMs) + 1) * intervalMs : nowMs + intervalMs;
};

export class Subscriptions {
  readonly #subscriptions = new Map<string, Subscription>();

  /**
   * Adds or updates a subscription. Returns true if an initial value must be sent now, which is the
   * case for every new subscription other than traffic counts.
   */
  add(request: SubscriptionRequest, nowMs: number): boolean {
    const existing = this.#subscriptions.get(keyOf(request));
    // Repeating a subscription must not skip a traffic count that has just become due.
    const isUnchanged = request.isCounted && existing?.intervalMs === request.intervalMs;
    this.#subscriptions.set(keyOf(request), {
      ...request,
      dueMs: isUnchanged ? existing.dueMs : firstDue(request, nowMs),
      lastSent: existing?.lastSent,
    });
    return existing === undefined && !request.isCounted;
  }

  has(name: StatusName): boolean {
    return this.#subscriptions.has(keyOf(name));
  }

  remove(name: StatusName): void {
    this.#subscriptions.delete(keyOf(name));
  }

  retain(predicate: (name: StatusName) => boolean): void {
    for (const [key, subscription] of this.#subscriptions)
      if (!predicate(subscription)) this.#subscriptions.delete(key);
  }

  get size(): number {
    return this.#subscriptions.size;
  }

  /** Records the initial value that was sent for a subscription. */
  recordSent({ value, ...name }: Update): void {
    const existing = this.#subscriptions.get(keyOf(name));
    if (existing) existing.lastSent = JSON.stringify(value);
  }

  /** Returns the updates that are due, and records them as sent. */
  collectDue(nowMs: number, read: Reader): Update[] {
    return [...this.#subscriptions.values()].flatMap((subscription) => {
      const { component, code, name, intervalMs, dueMs, isCounted } = subscription;
      // After a small step back, a traffic count waits, so that no interval is sent twice.
      const isClockSetBack =
        intervalMs > 0 && dueMs - nowMs > intervalMs + (isCounted ? CATCH_UP_MS : 0);
      const isClockSetForward = isCounted && nowMs - dueMs > CATCH_UP_MS;
      if (isClockSetBack || isClockSetForward) subscription.dueMs = firstDue(subscription, nowMs);
      const value = (isCounted ? takeCount : takeValue)(subscription, nowMs, read);
      return value === undefined ? [] : [{ component, code, name, value }];
    });
  }
}

/** Consecutive updates cover consecutive intervals, so that each vehicle is reported once. */
const takeCount = (subscription: Subscription, nowMs: number, read: Reader): Value | undefined => {
  const { dueMs, intervalMs } = subscription;
  if (nowMs < dueMs) return undefined;
  subscription.dueMs += intervalMs;
  return read(subscription, { startMs: dueMs - intervalMs, endMs: dueMs });
};

const takeValue = (subscription: Subscription, nowMs: number, read: Reader): Value | undefined => {
  const { dueMs, intervalMs, isOnChange, lastSent } = subscription;
  const isDue = nowMs >= dueMs;
  if (!isDue && !isOnChange) return undefined;
  const value = read(subscription);
  const text = JSON.stringify(value);
  if (!isDue && text === lastSent) return undefined;
  subscription.lastSent = text;
  // Count from the due time, so that the polling delay does not accumulate.
  const isOnSchedule = isDue && nowMs < dueMs + intervalMs;
  subscription.dueMs = firstDue(subscription, isOnSchedule ? dueMs : nowMs);
  return value;
};
