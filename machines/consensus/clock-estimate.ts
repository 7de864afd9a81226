/**
 * Clock estimates: the offset of a timescale from the node's local clock, and the error bound of
 * that offset. Pure helper functions for `timekeeper.ts` and for every machine that stores an
 * estimate.
 */
import type { Timing } from '../../protocol/district/timing.ts';
import { maxDriftMs } from '../replicated-state/right-of-way.ts';

export interface Sample {
  /** Time on the timescale minus time on the local clock. */
  readonly offsetMs: number;
  readonly boundMs: number;
  /** Local time at which the sample was taken. */
  readonly takenMs: number;
}

export interface Estimate extends Sample {
  /** The Raft term that identifies the timescale. */
  readonly term: number;
  /** True if the timescale is this node's own clock, in which case there is no drift. */
  readonly isOwn: boolean;
}

/**
 * Maximum number of clock estimates retained. Rights of way are granted one planning horizon ahead,
 * so a green can span many timescales if the leader changes every few seconds.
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
 * Adds an estimate, replacing any estimate of the same timescale. Drops the oldest beyond
 * `ESTIMATES_MAX`.
 */
export const withEstimate = (estimates: readonly Estimate[], added: Estimate): Estimate[] =>
  [...estimates.filter(({ term }) => term !== added.term), added].slice(-ESTIMATES_MAX);
