/**
 * Estimates of a leader's clock: its offset from the node's local clock, and the maximum error of
 * that offset. Pure helper functions for `timekeeper.ts` and for every machine that stores an
 * estimate.
 */
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { maxDriftMs } from '../../../protocol/cluster/timing.ts';

export interface Sample {
  /** Clock offset: the leader's time minus the local time. */
  readonly offsetMs: number;
  readonly boundMs: number;
  /** Local time at which the sample was taken. */
  readonly takenMs: number;
}

export interface Estimate extends Sample {
  /** The Raft term of the leader whose clock is estimated. */
  readonly term: number;
  /** True if the estimated clock is this node's own clock, in which case there is no drift. */
  readonly isOwn: boolean;
}

/**
 * Maximum number of clock estimates retained, one per Raft term. Each leader schedules green
 * intervals in advance on its own clock. If the leader changes every few seconds, a single green
 * interval can therefore depend on the clocks of many leaders.
 */
const ESTIMATES_MAX = 16;

/**
 * Returns the error bound of a sample at local time `atMs`. The bound grows with the age of the
 * sample, because both clocks may drift.
 */
export const boundAt = (
  { boundMs, takenMs, isOwn = false }: Sample & { readonly isOwn?: boolean },
  atMs: number,
  { clockDriftPpmMax }: Pick<Timing, 'clockDriftPpmMax'>,
): number => boundMs + (isOwn ? 0 : maxDriftMs(atMs - takenMs, clockDriftPpmMax));

/**
 * Adds a clock estimate, replacing any estimate for the same leader term. Keeps only the newest
 * `ESTIMATES_MAX` estimates.
 */
export const withEstimate = (estimates: readonly Estimate[], added: Estimate): Estimate[] =>
  [...estimates.filter(({ term }) => term !== added.term), added].slice(-ESTIMATES_MAX);
