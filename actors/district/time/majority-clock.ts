/**
 * Collects the hosts' clocks for the vote on majority time (`machines/district/time-base/majority-time.ts`),
 * and keeps its result. It is no statechart, because the network actor reads it for single messages.
 */
import {
  type ClockFault,
  type ClockReadings,
  compareClocks,
  type MajorityTime,
  readMajorityTime,
  voteOnMajorityTime,
} from '../../../machines/district/time-base/majority-time.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { Clock } from '../../bus/clock.ts';

/** A clock that shows an earlier date has never been set. Boards start in 1970, 2000 or 2010. */
const SET_FROM_MS = Date.UTC(2025, 0, 1);
export interface MajorityClockOptions {
  readonly id: string;
  readonly clock: Clock;
  /** Returns the host's time of day in Unix milliseconds. */
  readonly wall: () => number;
  /** A caller that provides the minutes since midnight also vouches for the date of `wall`. */
  readonly minute?: () => number;
}

export class MajorityClock {
  readonly #options: MajorityClockOptions;
  readonly #peersMs = new Map<string, number | undefined>();
  #isLeader = false;
  #time: MajorityTime = {};

  constructor(options: MajorityClockOptions) {
    this.#options = options;
  }

  onEvent(event: BusEvent): void {
    if (event.type === 'membership.joined') this.#peersMs.set(event.peer, undefined);
    else if (event.type === 'membership.left') this.#peersMs.delete(event.peer);
    else if (event.type === 'election.elected') this.#isLeader = event.leader === this.#options.id;
    else if (event.type === 'election.lost') this.#isLeader = false;
    else if (event.type === 'clock.jumped') {
      // The monotonic clock stood still during a suspension, which invalidates every offset.
      for (const peer of this.#peersMs.keys()) this.#peersMs.set(peer, undefined);
      this.#time = { ...this.#time, offsetMs: undefined, isOwn: false };
    }
  }

  /** False for a time that shows only that its clock has never been set. */
  isSet(wallMs: number): boolean {
    return wallMs >= SET_FROM_MS || this.#options.minute !== undefined;
  }

  /** Records the timestamp of a message. The timestamp was rounded down to whole seconds. */
  record(peer: string, timestampS: number, at: number): void {
    if (this.#peersMs.has(peer)) this.#peersMs.set(peer, timestampS * 1000 + 500 - at);
  }

  /** Returns the majority time or, if no majority has confirmed one, the host's own time. */
  read(): { wallMs: number; isUnconfirmed: boolean } {
    const readings = this.#vote();
    return readMajorityTime(this.#time, readings);
  }

  /** Returns the current faults of the hosts' clocks. */
  compare(): ClockFault[] {
    const readings = this.#vote();
    const { next, faults } = compareClocks(this.#time, readings, (wallMs) => this.isSet(wallMs));
    this.#time = next;
    return faults;
  }

  #vote(): ClockReadings & { readonly wallMs: number } {
    const { id, wall, clock } = this.#options;
    const [wallMs, at] = [wall(), clock.now()];
    const readings = {
      id,
      at,
      wallMs,
      isLeader: this.#isLeader,
      ownMs: wallMs - at,
      peersMs: this.#peersMs,
    };
    this.#time = voteOnMajorityTime(this.#time, readings);
    return readings;
  }
}
