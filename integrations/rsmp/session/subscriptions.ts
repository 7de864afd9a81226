/**
 * A supervisor's status subscriptions. Each value is sent on change, at an interval, or both.
 * Sending a value on change restarts its interval.
 */
import type { Value } from '../exchange-list/values.ts';

/** Maximum number of subscriptions. Further subscriptions are rejected. */
export const SUBSCRIPTIONS_MAX = 2_000;
/** Default update interval for a traffic count subscription that specifies no interval. */
const DEFAULT_COUNT_INTERVAL_MS = 60_000;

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

const keyOf = ({ component, code, name }: StatusName): string => `${component}\n${code}\n${name}`;

const nextDue = ({ intervalMs, isCounted }: SubscriptionRequest, nowMs: number): number => {
  if (intervalMs === 0) return Number.POSITIVE_INFINITY;
  return isCounted ? (Math.floor(nowMs / intervalMs) + 1) * intervalMs : nowMs + intervalMs;
};

export class Subscriptions {
  readonly #subscriptions = new Map<string, Subscription>();

  /**
   * Adds or updates a subscription. Returns true if an initial value must be sent now, which is the
   * case for every new subscription other than traffic counts.
   */
  add(requested: SubscriptionRequest, nowMs: number): boolean {
    const existing = this.#subscriptions.get(keyOf(requested));
    const request =
      requested.isCounted && requested.intervalMs === 0
        ? { ...requested, intervalMs: DEFAULT_COUNT_INTERVAL_MS }
        : requested;
    this.#subscriptions.set(keyOf(request), {
      ...request,
      dueMs: nextDue(request, nowMs),
      lastSent: existing?.lastSent,
    });
    return existing === undefined && !request.isCounted;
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
  collectDue(nowMs: number, read: (request: SubscriptionRequest) => Value): Update[] {
    const updates: Update[] = [];
    for (const subscription of this.#subscriptions.values()) {
      const isDue = nowMs >= subscription.dueMs;
      const sendsOnChange =
        !subscription.isCounted && (subscription.isOnChange || subscription.intervalMs === 0);
      // Reschedule the update if the site's clock has been set back.
      const isClockSetBack =
        subscription.dueMs - nowMs > subscription.intervalMs && subscription.intervalMs > 0;
      if (isClockSetBack) subscription.dueMs = nextDue(subscription, nowMs);
      if (!isDue && !sendsOnChange) continue;
      const value = read(subscription);
      const text = JSON.stringify(value);
      if (!isDue && text === subscription.lastSent) continue;
      subscription.lastSent = text;
      subscription.dueMs = nextDue(subscription, nowMs);
      const { component, code, name } = subscription;
      updates.push({ component, code, name, value });
    }
    return updates;
  }
}
