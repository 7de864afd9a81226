/**
 * Derives the district's time of day from the clocks of its hosts, so that one wrong clock changes
 * nothing. Every message header carries the sender's time in seconds.
 *
 * The district's time is the time on which a majority of the live nodes agrees. A node that is alone
 * trusts its own clock only if it is the leader, which makes it the only voter. Without a majority,
 * the last agreed time is continued on the monotonic clock. Clocks that all agree on a wrong time
 * cannot be detected here, so durations never depend on this time (`machines/orders`).
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { CLOCK_TOLERANCE_MS } from '../../protocol/cluster/time-base.ts';
import type { Clock } from './clock.ts';

/** A clock that shows an earlier date has never been set. Boards start in 1970, 2000 or 2010. */
const SET_FROM_MS = Date.UTC(2025, 0, 1);
/** Interval at which the clocks are compared for alarms. */
export const COMPARISON_INTERVAL_MS = 5_000;
/** How long a jump of the district's time is reported. */
const JUMP_REPORT_MS = 600_000;
/** Maximum number of hosts that one node reports. */
const REPORTED_HOSTS_MAX = 10;

/** A fault that a comparison found. `byMs` is positive if the clock is ahead or jumped forward. */
export interface ClockFault {
  readonly node: string;
  readonly fault: 'differs' | 'jumped';
  readonly byMs: number;
}

export interface DistrictClockOptions {
  readonly id: string;
  readonly clock: Clock;
  /** Returns the host's time of day in Unix milliseconds. */
  readonly wall: () => number;
  /** A caller that provides the minutes since midnight also vouches for the date of `wall`. */
  readonly minute?: () => number;
}

const agree = (aMs: number, bMs: number): boolean => Math.abs(aMs - bMs) <= CLOCK_TOLERANCE_MS;

/** All clocks are kept as offsets from this node's monotonic clock. */
export class DistrictClock {
  readonly #options: DistrictClockOptions;
  /** The offset of each live peer's clock, or undefined until a message has arrived. */
  readonly #peers = new Map<string, number | undefined>();
  #isLeader = false;
  #agreedMs: number | undefined;
  #jump: { readonly byMs: number; readonly at: number } | undefined;
  /** The hosts whose clocks differed at the previous comparison. */
  #suspects: ReadonlySet<string> = new Set();

  constructor(options: DistrictClockOptions) {
    this.#options = options;
  }

  onEvent(event: BusEvent): void {
    if (event.type === 'membership.joined') this.#peers.set(event.peer, undefined);
    else if (event.type === 'membership.left') this.#peers.delete(event.peer);
    else if (event.type === 'election.elected') this.#isLeader = event.leader === this.#options.id;
    else if (event.type === 'election.lost') this.#isLeader = false;
    else if (event.type === 'clock.jumped') {
      // The monotonic clock stood still during a suspension, which invalidates every offset.
      for (const peer of this.#peers.keys()) this.#peers.set(peer, undefined);
      this.#agreedMs = undefined;
    }
  }

  /** False for a time that shows only that its clock has never been set. */
  isSet(wallMs: number): boolean {
    return wallMs >= SET_FROM_MS || this.#options.minute !== undefined;
  }

  /** Records the timestamp of a message. The timestamp was rounded down to whole seconds. */
  record(peer: string, timestampS: number, at: number): void {
    if (this.#peers.has(peer)) this.#peers.set(peer, timestampS * 1000 + 500 - at);
  }

  /** Returns the district's time or, if no majority has confirmed one, the host's own time. */
  read(): { wallMs: number; isUnconfirmed: boolean } {
    const [wallMs, at] = [this.#options.wall(), this.#options.clock.now()];
    const agreedMs = this.#update(wallMs - at);
    if (agreedMs === undefined) return { wallMs, isUnconfirmed: true };
    // The host's own clock is more precise than the timestamps of its peers.
    const isOwnRight = agree(agreedMs, wallMs - at);
    return { wallMs: isOwnRight ? wallMs : Math.round(at + agreedMs), isUnconfirmed: false };
  }

  /**
   * Returns the current faults. A clock must differ in two successive comparisons, because messages
   * that were queued during a stall carry old timestamps.
   */
  compare(): ClockFault[] {
    const { id, wall, clock } = this.#options;
    const ownMs = wall() - clock.now();
    // Unset clocks agree with each other, but are no reason to blame one that is set.
    const candidatesMs = [this.#update(ownMs), ownMs, ...this.#peers.values()];
    const referenceMs =
      candidatesMs.find((ms) => ms !== undefined && this.isSet(clock.now() + ms)) ??
      candidatesMs[0] ??
      ownMs;
    const differing = [[id, ownMs] as const, ...this.#peers].flatMap(([node, ms]): ClockFault[] =>
      ms === undefined || agree(ms, referenceMs)
        ? []
        : [{ node, fault: 'differs', byMs: ms - referenceMs }],
    );
    const confirmed = differing.filter(({ node }) => this.#suspects.has(node));
    this.#suspects = new Set(differing.map(({ node }) => node));
    if (this.#jump && clock.now() - this.#jump.at > JUMP_REPORT_MS) this.#jump = undefined;
    const jumps: ClockFault[] = this.#jump
      ? [{ node: id, fault: 'jumped', byMs: this.#jump.byMs }]
      : [];
    return [...confirmed.slice(0, REPORTED_HOSTS_MAX), ...jumps];
  }

  #update(ownMs: number): number | undefined {
    const majorityMs = this.#findMajority(ownMs);
    if (majorityMs === undefined) return this.#agreedMs;
    if (this.#agreedMs !== undefined && !agree(majorityMs, this.#agreedMs)) {
      const byMs = (this.#jump?.byMs ?? 0) + majorityMs - this.#agreedMs;
      this.#jump = agree(byMs, 0) ? undefined : { byMs, at: this.#options.clock.now() };
    }
    this.#agreedMs = majorityMs;
    return majorityMs;
  }

  #findMajority(ownMs: number): number | undefined {
    if (this.#peers.size === 0) return this.#isLeader ? ownMs : undefined;
    const offsetsMs = [ownMs, ...this.#peers.values()].filter((ms) => ms !== undefined);
    const isMajority = (candidateMs: number) => {
      const count = offsetsMs.filter((ms) => agree(ms, candidateMs)).length;
      return count > 1 && count * 2 > offsetsMs.length;
    };
    if (isMajority(ownMs)) return ownMs;
    // If a majority agrees, it includes the median.
    const medianMs = offsetsMs.sort((a, b) => a - b)[offsetsMs.length >> 1] ?? ownMs;
    return isMajority(medianMs) ? medianMs : undefined;
  }
}
