/**
 * Discrete time for timed models: clocks advance in ticks, by integer amounts.
 *
 * By default, clocks are relative. A node's clock always reads zero, and past instants are
 * negative. A tick shifts all of the node's timestamps and deadlines backwards, and clamps those
 * that are too old to matter. Equivalent local states are therefore equal regardless of the elapsed
 * time, and time needs no bound. This is sound because machines only compare differences between
 * timestamps of their own clock. With absolute clocks, every tick would produce a new state.
 *
 * Relative clocks do not work if messages carry timestamps. Such models use absolute clocks
 * (`hasAbsoluteClocks`): each clock counts from the start of its node, nothing is shifted, and the
 * search terminates because the number of ticks is bounded.
 *
 * A tick advances all clocks together, each by one of `advances`, so two clocks can diverge up to
 * the drift bound and no further. A timer fires between its deadline and `latenessMax` after the
 * deadline. Time advances beyond that only if the node is stalled, and stalls count against the
 * fault budget. A stalled node takes no step while its clock advances, like any node that is not
 * scheduled.
 *
 * Election timers have no deadlines in these models. They may fire at any time, which
 * over-approximates the real behaviour.
 */

import { boundAt, type Sample } from '../../machines/consensus/clock-estimate.ts';
import type { Context as Electorate } from '../../machines/consensus/electorate.ts';
import type { Context as Lease } from '../../machines/consensus/lease.ts';
import type { Context as Timekeeper } from '../../machines/consensus/timekeeper.ts';
import type { Context as Holder } from '../../machines/shared-intersection/holder.ts';
import type { Context as Schedule } from '../../machines/shared-intersection/schedule.ts';
import type { Normalise } from './context-normal-form.ts';

export interface Time {
  /**
   * Machines whose timers have deadlines. The timers of all other machines may fire at any time.
   */
  readonly concerns: readonly string[];
  /** The amounts by which a clock may advance in one tick. */
  readonly advances: readonly number[];
  /** Per-node overrides of `advances`. */
  readonly advancesOf?: Readonly<Record<string, readonly number[]>>;
  readonly latenessMax: number;
  /** True if clocks are absolute, so that timestamps are not shifted on a tick. */
  readonly runs?: true;
}

/** The time remaining until each timer is due. A timer is due at zero or less. */
export type Deadlines = Readonly<Record<string, number>>;

/**
 * Returns true if a timer has a deadline. A timer's id starts with the machine that set it, as in
 * `lease:round`.
 */
export const isTimed = (time: Time | undefined, alarm: string): boolean =>
  time?.concerns.includes(alarm.split(':')[0] ?? '') ?? false;

/**
 * Returns the deadlines after a clock has advanced. A timer's lateness is capped at `latenessMax`.
 */
export const advanceDeadlines = (
  deadlines: Deadlines,
  by: number,
  { latenessMax }: Time,
): Deadlines =>
  Object.fromEntries(
    Object.entries(deadlines).map(([alarm, due]) => [alarm, Math.max(due - by, -latenessMax)]),
  );

/**
 * Returns true if a tick makes a timer later than allowed, which means that the node is stalled.
 * With absolute clocks, a tick is longer than the gaps between most deadlines, so the lateness
 * before the tick is used.
 */
export const isLate = (deadlines: Deadlines, by: number, { latenessMax, runs }: Time): boolean =>
  Object.values(deadlines).some((due) => (runs ? due <= -latenessMax : due - by < -latenessMax));

type ShiftStamps = (context: unknown, by: number) => object;

/**
 * For each machine, a function that shifts the timestamps in its context when a relative clock
 * advances.
 */
export const shifts: Readonly<Record<string, ShiftStamps>> = {
  lease: (context, by) => {
    const { barredUntilMs, untilMs, sentAt, timing, ...rest } = context as Lease;
    return {
      ...rest,
      timing,
      barredUntilMs: Math.max(0, barredUntilMs - by),
      untilMs: untilMs === null ? null : Math.max(0, untilMs - by),
      sentAt: Math.max(-timing.leaseMs, sentAt - by),
    };
  },
  electorate: (context, by) => {
    const electorate = context as Electorate;
    const { settleMs } = electorate.timing;
    const past = (at: number) => Math.max(-settleMs, at - by);
    const peers = electorate.peers.map(([peer, known]) => [
      peer,
      { ...known, sinceAt: past(known.sinceAt) },
    ]);
    return { ...electorate, peers, ledAt: past(electorate.ledAt) };
  },
};

/** Context normal forms for timed machines. See `context-normal-form.ts`. */
export const timedNormalForms: Readonly<Record<string, Normalise>> = {
  // `leader` appears only in replies to clients that query a non-leader. An expired lease is
  // equivalent to no lease. `sentAt` is read only during a renewal round. A new leader always
  // starts a new waiting period.
  lease: (context, { state }) => {
    const { barredUntilMs, untilMs, sentAt, ...rest } = context as Lease;
    return {
      ...rest,
      leader: null,
      // Rounding up is safe: for an integer clock, `now < t` is equivalent to `now < ceil(t)`.
      barredUntilMs: state.startsWith('leading') ? Math.max(0, Math.ceil(barredUntilMs)) : 0,
      untilMs: untilMs !== null && untilMs > 0 ? untilMs : null,
      sentAt: state === 'leading.renewing' ? sentAt : 0,
    };
  },
  electorate: (context) => ({ ...(context as object), ticket: 0 }),
  // The error bounds of all clock samples grow at the same rate, so only the best sample needs to
  // be retained.
  timekeeper: (context, { nowMs = 0 }) => {
    const { samples, ...rest } = context as Timekeeper;
    const bound = (sample: Sample) => boundAt(sample, nowMs, rest.timing);
    const best = [...samples].sort((a, b) => bound(a) - bound(b)).slice(0, 1);
    return { ...rest, samples: best };
  },
  // The models never reply to requests, so tickets are irrelevant. A request that is old enough to
  // be retried is dropped. A timescale's offset bounds to earlier timescales are read only until it
  // is opened.
  schedule: (context, { nowMs = 0 }) => {
    const { asked, kept, present, ...rest } = context as Schedule;
    const oldestMs = nowMs - 2 * rest.timing.retryMs;
    const waiting = Object.entries(asked)
      .filter(([, { atMs }]) => kept && atMs > oldestMs)
      .map(([what, { atMs }]) => [what, { ticket: 0, atMs }]);
    const isOpen = kept && rest.state.timescales?.some(({ term }) => term === kept.term);
    return {
      ...rest,
      ticket: 0,
      asked: Object.fromEntries(waiting),
      present: kept ? present : {},
      kept: isOpen ? { ...kept, keptAt: 0, related: [] } : kept,
    };
  },
  // An expired lamp sequence is never compared with one that lights a lamp. The modelled lamp
  // driver replies immediately, so no ticket is ever pending.
  holder: (context, { nowMs = 0 }) => {
    const { shown, litUntilMs, ...rest } = context as Holder;
    const isLit = litUntilMs > nowMs;
    return { ...rest, ticket: 0, shown: isLit ? shown : null, litUntilMs: isLit ? litUntilMs : 0 };
  },
};
