/** Measures heartbeat intervals from the journal of the receiving node. */
import { expect } from 'vitest';
import { lan } from '../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';

const median = (sorted: readonly number[]): number => sorted[sorted.length >> 1] ?? 0;

/** Returns the times at which the node `by` received heartbeats from `peer`. */
export const beatsOf = (lines: readonly JournalLine[], by: string, peer: string): number[] =>
  lines.flatMap((line) =>
    line.kind === 'heard' && line.node === by && line.type === 'detector.beat' && line.peer === peer
      ? [line.t]
      : [],
  );

interface Beats {
  readonly lines: readonly JournalLine[];
  /** The node that received the heartbeats. */
  readonly by: string;
  readonly peers: readonly string[];
}

const computeIntervalStats = ({ lines, by, peers }: Beats) =>
  peers.map((peer) => {
    const times = beatsOf(lines, by, peer);
    const gaps = times
      .slice(1)
      .map((t, k) => t - (times[k] ?? t))
      .toSorted((a, b) => a - b);
    return { peer, n: gaps.length, medianMs: median(gaps), maxMs: gaps.at(-1) ?? 0 };
  });

/**
 * Prints the heartbeat intervals, and asserts that they are as regular as those of the undisturbed
 * nodes (`others`) in the same period. A busy host delays both sets of nodes equally.
 */
export const expectBeats = (beats: Beats, others: Beats): void => {
  const [figures, usual] = [computeIntervalStats(beats), computeIntervalStats(others)];
  console.table([...figures, ...usual.map((one) => ({ ...one, peer: `${one.peer} (other)` }))]);
  const { beatMs, heartbeatTimeoutMs } = lan();
  const usualMs = Math.max(beatMs, ...usual.map(({ medianMs }) => medianMs));
  for (const { medianMs, maxMs } of figures) {
    expect(medianMs).toBeLessThan(1.25 * usualMs);
    expect(maxMs).toBeLessThan(heartbeatTimeoutMs);
  }
};
