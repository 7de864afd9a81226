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

import { boundAt, type Sample } from '../../machines/cluster/consensus/clock-estimate.ts';
import type { Context as Electorate } from '../../machines/cluster/consensus/electorate.ts';
import type { Context as Lease } from '../../machines/cluster/consensus/lease.ts';
import type { Context as Timekeeper } from '../../machines/cluster/consensus/timekeeper.ts';
import type { Context as Leaseholder } from '../../machines/signals/shared-intersection/holder.ts';
import type { Context as Schedule } from '../../machines/signals/shared-intersection/schedule.ts';
import type { Normalise } from './context-normal-form.ts';

export interface TimeModel {
  /**
   * The machines whose timers fire at a modelled deadline. The timers of all other machines may
   * fire at any time.
   */
  readonly timedMachines: readonly string[];
  /** The amounts by which a clock may advance in one tick. */
  readonly advances: readonly number[];
  /**
   * Per-node exceptions to the default clock increments (`advances`): the amounts by which a given
   * node's clock may advance in one tick.
   */
  readonly advancesByNode?: Readonly<Record<string, readonly number[]>>;
  readonly latenessMax: number;
  /**
   * True if each node's clock measures the time since that node started. Otherwise clocks stay at
   * zero, and each tick shifts the stored timestamps into the past.
   */
  readonly hasAbsoluteClocks?: true;
}

/** The time remaining until each timer is due. A timer is due at zero or less. */
export type Deadlines = Readonly<Record<string, number>>;

/**
 * Returns true if a timer has a deadline. A timer's id starts with the machine that set it, as in
 * `lease:round`.
 */
export const isTimed = (time: TimeModel | undefined, timerId: string): boolean =>
  time?.timedMachines.includes(timerId.split(':')[0] ?? '') ?? false;

/**
 * Returns the timer deadlines after a clock has advanced. No timer is recorded as overdue by more
 * than `latenessMax`.
 */
export const advanceDeadlines = (
  deadlines: Deadlines,
  by: number,
  { latenessMax }: TimeModel,
): Deadlines =>
  Object.fromEntries(
    Object.entries(deadlines).map(([timerId, due]) => [timerId, Math.max(due - by, -latenessMax)]),
  );

/**
 * Returns true if a tick makes a timer overdue by more than `latenessMax`, which means that the
 * node is stalled. Models with absolute clocks measure the delay before the tick, because one of
 * their ticks is longer than the gap between most deadlines.
 */
export const isLate = (
  deadlines: Deadlines,
  by: number,
  { latenessMax, hasAbsoluteClocks }: TimeModel,
): boolean =>
  Object.values(deadlines).some((due) =>
    hasAbsoluteClocks ? due <= -latenessMax : due - by < -latenessMax,
  );

type ShiftTimestamps = (context: unknown, by: number) => object;

/**
 * For each machine, a function that moves the timestamps in its context into the past. This models
 * elapsed time while the node's clock stays at zero.
 */
export const shifts: Readonly<Record<string, ShiftTimestamps>> = {
  lease: (context, by) => {
    const { blockedUntilMs, untilMs, sentAt, timing, ...rest } = context as Lease;
    return {
      ...rest,
      timing,
      blockedUntilMs: Math.max(0, blockedUntilMs - by),
      untilMs: untilMs === null ? null : Math.max(0, untilMs - by),
      sentAt: Math.max(-timing.leaseMs, sentAt - by),
    };
  },
  electorate: (context, by) => {
    const electorate = context as Electorate;
    const { settleMs } = electorate.timing;
    const shift = (at: number, ageMax = settleMs) => Math.max(-ageMax, at - by);
    const peers = electorate.peers.map(([peer, status]) => {
      // Of two stable learners, one can have been live for longer.
      const isLearner =
        status.status === 'here' && !electorate.voters.some(({ node }) => node === peer);
      return [peer, { ...status, sinceAt: shift(status.sinceAt, settleMs + Number(isLearner)) }];
    });
    return { ...electorate, peers, electedAt: shift(electorate.electedAt) };
  },
};

/**
 * Functions that normalise the contexts of timed machines by resetting dead variables. See
 * `context-normal-form.ts`.
 */
export const timedNormalForms: Readonly<Record<string, Normalise>> = {
  // The following fields of the lease machine can be reset without changing its behaviour. `leader`
  // appears only in replies to clients that query a non-leader. An expired lease is equivalent to
  // no lease. `sentAt` is read only during a lease renewal round. A new leader always restarts the
  // wait for the previous lease to expire.
  lease: (context, { state }) => {
    const { blockedUntilMs, untilMs, sentAt, ...rest } = context as Lease;
    return {
      ...rest,
      leader: null,
      // Rounding a deadline up is safe: for an integer clock, `now < t` is equivalent to `now <
      // ceil(t)`.
      blockedUntilMs: state.startsWith('leading') ? Math.max(0, Math.ceil(blockedUntilMs)) : 0,
      untilMs: untilMs !== null && untilMs > 0 ? untilMs : null,
      sentAt: state === 'leading.renewing' ? sentAt : 0,
    };
  },
  electorate: (context) => ({ ...(context as object), ticket: 0 }),
  // The error bounds of all clock synchronisation samples grow at the same rate, so only the sample
  // with the smallest bound is retained.
  timekeeper: (context, { nowMs = 0 }) => {
    const { samples, ...rest } = context as Timekeeper;
    const bound = (sample: Sample) => boundAt(sample, nowMs, rest.timing);
    const best = [...samples].sort((a, b) => bound(a) - bound(b)).slice(0, 1);
    return { ...rest, samples: best };
  },
  // The models never reply to proposals, so request numbers (`ticket`) can be reset. A pending
  // proposal that is old enough to be retried is dropped. A new leader stores the offsets between
  // its own clock and the clocks of earlier leaders. These offsets can be cleared once the log
  // records the change to the new leader's clock.
  schedule: (context, { nowMs = 0 }) => {
    const { pendingProposals, timescale, present, ...rest } = context as Schedule;
    const oldestMs = nowMs - 2 * rest.timing.retryMs;
    const pending = Object.entries(pendingProposals)
      .filter(([, { atMs }]) => timescale && atMs > oldestMs)
      .map(([subject, { atMs }]) => [subject, { ticket: 0, atMs }]);
    const isOpen = timescale && rest.state.timescales?.some(({ term }) => term === timescale.term);
    return {
      ...rest,
      ticket: 0,
      pendingProposals: Object.fromEntries(pending),
      present: timescale ? present : {},
      timescale: isOpen ? { ...timescale, startedAtMs: 0, related: [] } : timescale,
    };
  },
  // A node stores the last lamp sequence that it sent to its lamp driver. The model can discard
  // that sequence once its green and amber intervals have ended, because it is then never compared
  // with a sequence that contains a green or amber. The modelled lamp driver replies immediately,
  // so no request is ever pending.
  holder: (context, { nowMs = 0 }) => {
    const { sentTimelines, litUntilMs, ...rest } = context as Leaseholder;
    const isLit = litUntilMs > nowMs;
    return {
      ...rest,
      ticket: 0,
      sentTimelines: isLit ? sentTimelines : null,
      litUntilMs: isLit ? litUntilMs : 0,
    };
  },
};
