/**
 * The leader's vote on the *time base*, the local time from whose midnight the cycles count. Its
 * readings are precise to milliseconds, but only a leader receives them. Every node makes the vote
 * in `majority-time.ts`, which is too coarse for offsets.
 */
import { CLOCK_TOLERANCE_MS, type LocalClock } from '../../../protocol/cluster/time-base.ts';
import { computeUtcErrorMs, correct, utcAheadOf, withZone } from './local-time.ts';

/** Returns the two values in the middle, which are the same if their number is odd. */
const findMedians = (values: readonly number[]): [low: number, high: number] => {
  const sorted = values.toSorted((a, b) => a - b);
  return [sorted[(sorted.length - 1) >> 1] ?? 0, sorted[sorted.length >> 1] ?? 0];
};

/**
 * Corrects `current` to the median of the clocks that agree, if there are at least `quorum` of them,
 * and to the zone of a quorum of those. Between two clocks in the middle, every time is a median, so
 * a wrong clock moves nothing while half of the clocks are right. Returns undefined without a quorum.
 */
export const correctToMedian = (
  current: LocalClock,
  clocks: readonly LocalClock[],
  quorum: number,
): LocalClock | undefined => {
  // If a majority agrees, it includes the median.
  const [middleMs] = findMedians(clocks.map(utcAheadOf));
  const agreeing = clocks.filter(
    (one) => Math.abs(utcAheadOf(one) - middleMs) <= CLOCK_TOLERANCE_MS,
  );
  if (agreeing.length < quorum) return undefined;
  const [lowMs, highMs] = findMedians(agreeing.map(utcAheadOf));
  const utc = { aheadMs: Math.min(Math.max(utcAheadOf(current), lowMs), highMs), zoneMs: 0 };
  const [zoneMs] = findMedians(agreeing.map((one) => one.zoneMs));
  const isCommon = agreeing.filter((one) => one.zoneMs === zoneMs).length >= quorum;
  return correct(current, withZone(utc, isCommon ? zoneMs : current.zoneMs));
};

export interface TimeBase {
  /** The local time in use, relative to the node's clock. Null while it is unknown. */
  readonly local: LocalClock | null;
  /** True if `local` continues a time on which a majority of the clocks has agreed. */
  readonly isConfirmed: boolean;
  /** The host whose clock an unconfirmed time follows: a peer's id, or `OWN_CLOCK`. */
  readonly takenFrom: string | null;
}

/** Stands for this node's host in `takenFrom`. No node has this id. */
export const OWN_CLOCK = '';

export interface Ballot {
  /** The leader's host clock, or null if it is unset. */
  readonly host: LocalClock | null;
  /** The clock of each live peer, or null if it is unset or has not been reported. */
  readonly peers: Readonly<Record<string, LocalClock | null>>;
  readonly memberCount: number;
}

/**
 * Returns the leader's time base after comparing it with the hosts' clocks. Without a majority, a
 * confirmed time stays, and an unconfirmed one follows the clock from which it was taken. If the time
 * was inherited, that is the clock which still shows it.
 */
export const voteOnTimeBase = (
  { local, isConfirmed, takenFrom }: TimeBase,
  { host, peers, memberCount }: Ballot,
): TimeBase => {
  const live = [[OWN_CLOCK, host] as const, ...Object.entries(peers)];
  const readings = live.flatMap(([node, clock]) => (clock ? { node, clock } : []));
  // Any clock that is set is better than none.
  const current = local ?? readings[0]?.clock;
  if (!current) return { local, isConfirmed, takenFrom };
  // A leader that is being cut off must not take its own clock for a majority.
  const quorum = Math.max((live.length >> 1) + 1, Math.min(2, memberCount));
  const corrected = correctToMedian(
    current,
    readings.map(({ clock }) => clock),
    quorum,
  );
  if (corrected) return { local: corrected, isConfirmed: true, takenFrom: null };
  if (isConfirmed) return { local: current, isConfirmed, takenFrom };
  const source =
    readings.find(({ node }) => node === takenFrom) ??
    readings.find(({ clock }) => computeUtcErrorMs(clock, current) <= CLOCK_TOLERANCE_MS);
  return source
    ? { local: correct(current, source.clock), isConfirmed, takenFrom: source.node }
    : { local: current, isConfirmed, takenFrom };
};
