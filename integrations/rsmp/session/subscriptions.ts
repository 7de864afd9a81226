/**
 * A supervisor's status subscriptions. Each value is sent on change, at an interval, or both.
 * Sending a value on change restarts its interval.
 */
import type { Value } from '../exchange-list/values.ts';

/** Maximum number of subscriptions. Further subscriptions are rejected. */
export const SUBSCRIPTIONS_MAX = 2_000;
/** Default update interval for traffic counts that are subscribed to without an interval. */
const COUNTED_MS = 60_000;

export interface StatusName {
  readonly component: string;
  readonly code: string;
  readonly name: string;
}

export interface Wish extends StatusName {
  /** Update interval, or 0 to send the value only on change. */
  readonly intervalMs: number;
  readonly isOnChange: boolean;
  /**
   * True for traffic counts, which are sent at clock-aligned interval boundaries and not before the
   * first boundary.
   */
  readonly isCounted: boolean;
}

interface Subscription extends Wish {
  dueMs: number;
  told: string | undefined;
}

export interface Update extends StatusName {
  readonly value: Value;
}

const keyOf = ({ component, code, name }: StatusName): string => `${component}\n${code}\n${name}`;

const nextDue = ({ intervalMs, isCounted }: Wish, nowMs: number): number => {
  if (intervalMs === 0) return Number.POSITIVE_INFINITY;
  return isCounted ? (Math.floor(nowMs / intervalMs) + 1) * intervalMs : nowMs + intervalMs;
};

export class Subscriptions {
  readonly #all = new Map<string, Subscription>();

  /**
   * Adds or updates a subscription. Returns true if an initial value must be sent now, which
   * applies to new subscriptions except traffic counts.
   */
  add(asked: Wish, nowMs: number): boolean {
    const known = this.#all.get(keyOf(asked));
    const wish =
      asked.isCounted && asked.intervalMs === 0 ? { ...asked, intervalMs: COUNTED_MS } : asked;
    this.#all.set(keyOf(wish), { ...wish, dueMs: nextDue(wish, nowMs), told: known?.told });
    return known === undefined && !wish.isCounted;
  }

  remove(name: StatusName): void {
    this.#all.delete(keyOf(name));
  }

  keepOnly(isKept: (name: StatusName) => boolean): void {
    for (const [key, one] of this.#all) if (!isKept(one)) this.#all.delete(key);
  }

  get size(): number {
    return this.#all.size;
  }

  /** Records the initial value that was sent for a subscription. */
  told({ value, ...name }: Update): void {
    const known = this.#all.get(keyOf(name));
    if (known) known.told = JSON.stringify(value);
  }

  /** Returns the updates that are due, and records them as sent. */
  due(nowMs: number, read: (wish: Wish) => Value): Update[] {
    const updates: Update[] = [];
    for (const one of this.#all.values()) {
      const isDue = nowMs >= one.dueMs;
      const isWatched = !one.isCounted && (one.isOnChange || one.intervalMs === 0);
      // The site's clock may have been set back.
      const isEarly = one.dueMs - nowMs > one.intervalMs && one.intervalMs > 0;
      if (isEarly) one.dueMs = nextDue(one, nowMs);
      if (!isDue && !isWatched) continue;
      const value = read(one);
      const text = JSON.stringify(value);
      if (!isDue && text === one.told) continue;
      one.told = text;
      one.dueMs = nextDue(one, nowMs);
      const { component, code, name } = one;
      updates.push({ component, code, name, value });
    }
    return updates;
  }
}
