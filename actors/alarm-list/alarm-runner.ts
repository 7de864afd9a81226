/**
 * Runs the watchers (`machines/cluster/alarms/watcher.ts`): it keeps their states, owns their timers, and
 * applies their changes to the node's list of alarms. It makes no decision of its own.
 */
import {
  type AnyWatcher,
  type Change,
  type MemberView,
  stepWatcher,
} from '../../machines/cluster/alarms/watcher.ts';
import { createCause } from '../../protocol/alarms.ts';
import type { AlarmRules } from '../../protocol/cluster/alarm-rules.ts';
import type { TimestampedEvent } from '../bus/bus.ts';
import type { Clock } from '../bus/clock.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

/** The alarms of one kind of node. The watchers receive each event in their order. */
export interface AlarmSet {
  readonly watchers: Readonly<Record<string, AnyWatcher>>;
  readonly rules: AlarmRules;
}

export class AlarmRunner {
  readonly #rules: AlarmRules;
  readonly #tracker: AlarmTracker;
  readonly #clock: Clock;
  readonly #node: MemberView;
  /** The watchers that handle each type of event. */
  readonly #routes = new Map<string, AnyWatcher[]>();
  readonly #states = new Map<AnyWatcher, unknown>();
  /** The timer of each watcher, and of each active alarm that has `quietMs`. */
  readonly #timers = new Map<AnyWatcher | string, unknown>();

  constructor(
    { watchers, rules }: AlarmSet,
    tracker: AlarmTracker,
    clock: Clock,
    node: MemberView,
  ) {
    this.#rules = rules;
    this.#tracker = tracker;
    this.#clock = clock;
    this.#node = node;
    for (const watcher of Object.values(watchers)) {
      this.#states.set(watcher, watcher.initial);
      for (const type of Object.keys(watcher.on)) this.#routes.getOrInsert(type, []).push(watcher);
    }
  }

  onEvent(event: TimestampedEvent): void {
    const receivers = this.#routes.get(event.type);
    if (receivers) for (const watcher of receivers) this.#step(watcher, event);
  }

  stop(): void {
    for (const timer of this.#timers.values()) this.#clock.clearTimeout(timer);
    this.#timers.clear();
  }

  #step(watcher: AnyWatcher, event: TimestampedEvent): void {
    const step = stepWatcher(watcher, this.#states.get(watcher), event, this.#node);
    if (!step) return;
    // A change is reported over the bus, which calls the watchers again. So the state comes first.
    if (step.state !== undefined) this.#states.set(watcher, step.state);
    if (step.timeoutMs !== undefined) {
      this.#setTimer(watcher, step.timeoutMs, () =>
        this.#step(watcher, { type: 'timeout', at: this.#clock.now() }),
      );
    }
    for (const change of step.changes ?? []) this.#apply(change);
  }

  #apply(change: Change): void {
    const { alarm, about } = change;
    if (change.type === 'end') {
      this.#tracker.end(alarm, about);
      return;
    }
    const { reason, cause, details = reason } = change;
    this.#tracker.raise(alarm, reason, about, createCause(cause, details));
    const lifetime = this.#rules[alarm]?.lifetime;
    if (typeof lifetime !== 'object') return;
    this.#setTimer(`${alarm} ${about}`, lifetime.quietMs, () => this.#tracker.end(alarm, about));
  }

  #setTimer(key: AnyWatcher | string, delayMs: number | null, onTimeout: () => void): void {
    this.#clock.clearTimeout(this.#timers.get(key));
    this.#timers.delete(key);
    if (delayMs === null) return;
    const fire = () => {
      this.#timers.delete(key);
      onTimeout();
    };
    this.#timers.set(key, this.#clock.setTimeout(fire, delayMs));
  }
}
