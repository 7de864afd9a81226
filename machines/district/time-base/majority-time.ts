/**
 * The vote on *majority time*: the UTC on which a majority of the hosts' clocks agrees, so that one
 * wrong clock changes nothing. Every node votes by itself, on the timestamps in message headers, which
 * every node sends. `docs/design/time.md` compares it with the other notions of time.
 *
 * A node that is alone trusts its own clock only if it is the leader, which makes it the only voter.
 * It then follows that clock until a majority agrees on one. If the majority is lost, its last result
 * is continued on the monotonic clock. Clocks that all agree on a wrong time cannot be detected here,
 * so durations never depend on this time (`machines/district/orders`).
 *
 * Every clock is given as its offset from this node's monotonic clock.
 */
import { CLOCK_TOLERANCE_MS } from '../../../protocol/cluster/time-base.ts';

/** How long a jump of the majority time is reported. */
const JUMP_REPORT_MS = 600_000;
/** Maximum number of hosts that one node reports. */
const REPORTED_HOSTS_MAX = 10;

/** The hosts' clocks at the monotonic time `at`. */
export interface ClockReadings {
  readonly id: string;
  readonly at: number;
  readonly isLeader: boolean;
  readonly ownMs: number;
  /** The clock of each live peer, or undefined until a message has arrived. */
  readonly peersMs: ReadonlyMap<string, number | undefined>;
}

export interface MajorityTime {
  /** Undefined until a majority has agreed. */
  readonly offsetMs?: number | undefined;
  /** True if the time comes from this node's clock alone. */
  readonly isOwn?: boolean;
  readonly jump?: { readonly byMs: number; readonly at: number } | undefined;
  /** The hosts whose clocks differed at the previous comparison. */
  readonly suspects?: ReadonlySet<string>;
}

/** A fault that a comparison found. `byMs` is positive if the clock is ahead or jumped forward. */
export interface ClockFault {
  readonly node: string;
  readonly fault: 'differs' | 'jumped';
  readonly byMs: number;
}

const agree = (aMs: number, bMs: number): boolean => Math.abs(aMs - bMs) <= CLOCK_TOLERANCE_MS;

const findMajority = ({ ownMs, peersMs }: ClockReadings): number | undefined => {
  const offsetsMs = [ownMs, ...peersMs.values()].filter((ms) => ms !== undefined);
  const isMajority = (candidateMs: number) => {
    const count = offsetsMs.filter((ms) => agree(ms, candidateMs)).length;
    return count > 1 && count * 2 > offsetsMs.length;
  };
  if (isMajority(ownMs)) return ownMs;
  // If a majority agrees, it includes the median.
  const medianMs = offsetsMs.sort((a, b) => a - b)[offsetsMs.length >> 1] ?? ownMs;
  return isMajority(medianMs) ? medianMs : undefined;
};

/** Returns the majority time after a vote. Successive jumps add up, and may cancel each other. */
export const voteOnMajorityTime = (time: MajorityTime, readings: ClockReadings): MajorityTime => {
  const majorityMs = findMajority(readings);
  const isAlone = readings.isLeader && readings.peersMs.size === 0;
  const isOwn = majorityMs === undefined && (isAlone || time.isOwn === true);
  const offsetMs = isOwn ? readings.ownMs : majorityMs;
  if (offsetMs === undefined) return time;
  if (time.offsetMs === undefined || agree(offsetMs, time.offsetMs))
    return { ...time, offsetMs, isOwn };
  const byMs = (time.jump?.byMs ?? 0) + offsetMs - time.offsetMs;
  return { ...time, offsetMs, isOwn, jump: agree(byMs, 0) ? undefined : { byMs, at: readings.at } };
};

/** Returns the majority time in Unix milliseconds or, if there is none, the host's time `wallMs`. */
export const readMajorityTime = (
  { offsetMs }: MajorityTime,
  { wallMs, at }: { readonly wallMs: number; readonly at: number },
): { wallMs: number; isUnconfirmed: boolean } => {
  if (offsetMs === undefined) return { wallMs, isUnconfirmed: true };
  // The host's own clock is more precise than the timestamps of its peers.
  const isOwnRight = agree(offsetMs, wallMs - at);
  return { wallMs: isOwnRight ? wallMs : Math.round(at + offsetMs), isUnconfirmed: false };
};

/**
 * Compares the hosts' clocks with the majority time. A clock must differ in two successive
 * comparisons, because messages that were queued during a stall carry old timestamps.
 *
 * @param isSet False for a Unix time that shows only that its clock has never been set.
 */
export const compareClocks = (
  time: MajorityTime,
  { id, at, ownMs, peersMs }: ClockReadings,
  isSet: (wallMs: number) => boolean,
): { next: MajorityTime; faults: ClockFault[] } => {
  // Unset clocks agree with each other, but are no reason to blame one that is set.
  const candidatesMs = [time.offsetMs, ownMs, ...peersMs.values()];
  const referenceMs =
    candidatesMs.find((ms) => ms !== undefined && isSet(at + ms)) ?? time.offsetMs ?? ownMs;
  const differing = [[id, ownMs] as const, ...peersMs].flatMap(([node, ms]): ClockFault[] =>
    ms === undefined || agree(ms, referenceMs)
      ? []
      : [{ node, fault: 'differs', byMs: ms - referenceMs }],
  );
  const confirmed = differing.filter(({ node }) => time.suspects?.has(node));
  const jump = time.jump && at - time.jump.at <= JUMP_REPORT_MS ? time.jump : undefined;
  const jumps: ClockFault[] = jump ? [{ node: id, fault: 'jumped', byMs: jump.byMs }] : [];
  return {
    next: { ...time, jump, suspects: new Set(differing.map(({ node }) => node)) },
    faults: [...confirmed.slice(0, REPORTED_HOSTS_MAX), ...jumps],
  };
};
