/**
 * Interleaves vehicle arrivals with the signal changes of their phase. Detectors have a known
 * latency, which is subtracted from each actuation before it is compared with the signal state.
 */

import type { Purpose } from '../../formats/event-log/detectors.ts';
import { DETECTOR_ON, GREEN, RED, YELLOW } from '../../formats/event-log/event-codes.ts';
import type { Aggregator, Cabinet } from './measure.ts';

export const ARRIVAL_CODES: readonly number[] = [GREEN, YELLOW, RED, DETECTOR_ON];

export interface ArrivalListener {
  /** Called when a phase turns green, yellow or red. */
  readonly onSignal: (phase: number, code: number, at: number) => void;
  readonly onArrival: (phase: number, at: number) => void;
  /** Called for each phase at a gap in the log. */
  readonly onGap?: (phase: number) => void;
}

interface Change {
  readonly at: number;
  readonly phase: number;
  readonly code: number;
}

/**
 * Calls the listener in order of latency-corrected time. At equal times, signal changes precede
 * arrivals. After a gap, a phase has no arrivals until a signal change shows its state.
 */
export const trackArrivals = (
  { detectors }: Cabinet,
  { purpose, latencyMs }: { readonly purpose: Purpose; readonly latencyMs: number },
  { onSignal, onArrival, onGap }: ArrivalListener,
): Required<Aggregator> => {
  const used = detectors.filter((detector) => detector.purpose === purpose);
  const phases = new Set(used.map(({ phase }) => phase));
  const phasesByChannel = new Map<number, number[]>();
  for (const { channel, phase } of used) {
    phasesByChannel.getOrInsert(channel, []).push(phase);
  }
  const changes: Change[] = [];
  const unknown = new Set<number>();
  const flushChangesUntil = (end: number) => {
    for (let change = changes[0]; change && change.at <= end; change = changes[0]) {
      changes.shift();
      unknown.delete(change.phase);
      onSignal(change.phase, change.code, change.at);
    }
  };
  return {
    add: ({ at, code, parameter }) => {
      const isSignal = code === GREEN || code === YELLOW || code === RED;
      if (isSignal && phases.has(parameter)) changes.push({ at, phase: parameter, code });
      if (code !== DETECTOR_ON) return;
      const arrivedAt = at - latencyMs;
      flushChangesUntil(arrivedAt);
      for (const phase of phasesByChannel.get(parameter) ?? []) {
        if (!unknown.has(phase)) onArrival(phase, arrivedAt);
      }
    },
    interrupt: () => {
      flushChangesUntil(Infinity);
      for (const phase of phases) {
        unknown.add(phase);
        onGap?.(phase);
      }
    },
    end: () => flushChangesUntil(Infinity),
  };
};
