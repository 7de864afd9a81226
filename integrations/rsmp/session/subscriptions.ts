/**
 * What a supervisor has subscribed to: each value is told when it changes, at intervals, or both. A
 * value that is told because it changed is next due a whole interval later.
 */
import type { Value } from '../exchange-list/values.ts';

/** More subscriptions than this are refused. */
export const SUBSCRIPTIONS_MAX = 2_000;
/** How often traffic data is told that was subscribed to without an interval. In milliseconds. */
const COUNTED_MS = 60_000;

export interface StatusName {
  readonly component: string;
  readonly code: string;
  readonly name: string;
}

export interface Wish extends StatusName {
  /** 0: only when it changes. */
  readonly intervalMs: number;
  readonly isOnChange: boolean;
  /** Traffic data is told at whole intervals of the clock, and not before the first is over. */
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

  /** Adds or changes a subscription. Returns whether it is new, so that its value is to be told now. */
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

  /** Remembers what was told at once. */
  told({ value, ...name }: Update): void {
    const known = this.#all.get(keyOf(name));
    if (known) known.told = JSON.stringify(value);
  }

  /** What is to be told now. */
  due(nowMs: number, read: (wish: Wish) => Value): Update[] {
    const updates: Update[] = [];
    for (const one of this.#all.values()) {
      const isDue = nowMs >= one.dueMs;
      const isWatched = !one.isCounted && (one.isOnChange || one.intervalMs === 0);
      // The clock of the site may have been set back.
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
