/**
 * Sends a process's announcements. A changed announcement leaves at once. The same one is repeated for
 * every peer that asks, challenges or is not in the view yet, so repetitions are paced: on a narrow
 * link, they would otherwise delay the very responses that end them.
 *
 * A periodic announcement skips the members that know it already, unless its Trickle timer is due.
 * The timer starts again when the announcement changes, and when a member names another leader. The
 * header's timestamp counts as a part of the announcement, because the members vote on their clocks.
 */
import type { InboundMessageOf, Only } from '../../protocol/cluster/event.ts';
import type { Message } from '../../protocol/cluster/messages.ts';
import type { Audience } from '../../protocol/cluster/requests.ts';
import { CLOCK_TOLERANCE_MS } from '../../protocol/cluster/time-base.ts';
import { advanceTrickle, suppressTrickle, TRICKLE_START } from '../../protocol/trickle.ts';
import { Pacer, type PacerOptions } from './pacer.ts';

type Announcement = Only<Message, 'membership.announce'>;

const OBSERVER_PAUSES_MS = [200, 600, 2_000];
/** A joining node asks four times within a second, and the roster depends on prompt responses. */
const NODE_PAUSES_MS = [0, 0, 0, 0, ...OBSERVER_PAUSES_MS];
/** At rest, the members receive every 64th periodic announcement. */
const DOUBLINGS_MAX = 6;

interface AnnouncerOptions extends Pick<PacerOptions, 'clock' | 'readRoundTripMs'> {
  readonly isObserver: boolean;
  readonly send: (announcement: Announcement, audience: Audience) => void;
}

/** Returns what the receivers learn from an announcement. They ignore the leader of an observer. */
const describe = ({ asks: _, leader, term, ...fields }: Announcement): string =>
  JSON.stringify(fields.phase === 'observer' ? fields : { ...fields, leader, term });

export class Announcer {
  readonly #pacer: Pacer;
  #latest: Announcement | undefined;
  /** True if one of the merged announcements asks for responses. */
  #asks = false;
  /** The audience of the merged announcements. Undefined while none is pending. */
  #audience: Audience | undefined;
  #trickle = TRICKLE_START;
  /** The offset of the host's clock from the monotonic one, as the members know it. */
  #clockOffsetMs: number | undefined;

  constructor({ isObserver, send, ...options }: AnnouncerOptions) {
    const sendLatest = () => {
      const [asks, audience = {}] = [this.#asks, this.#audience];
      this.#asks = false;
      this.#audience = undefined;
      if (this.#latest) send({ ...this.#latest, asks }, audience);
    };
    const pausesMs = isObserver ? OBSERVER_PAUSES_MS : NODE_PAUSES_MS;
    this.#pacer = new Pacer({ ...options, pausesMs, send: sendLatest });
  }

  get latest(): Announcement | undefined {
    return this.#latest;
  }

  /** @param knownTo For a periodic announcement: the members that have received an earlier one. */
  announce(announcement: Announcement, knownTo?: Audience['knownTo']): void {
    const isRepetition = this.#latest && describe(this.#latest) === describe(announcement);
    this.#latest = announcement;
    this.#asks ||= announcement.asks;
    if (!isRepetition) this.#trickle = TRICKLE_START;
    const maySkip = knownTo !== undefined && !this.#endRound();
    this.#audience = maySkip ? (this.#audience ?? { knownTo }) : {};
    if (isRepetition) this.#pacer.request();
    else this.#pacer.sendNow();
  }

  /** Handles the announcement or heartbeat of another member of this cluster. */
  compare({ leader, term }: InboundMessageOf<'membership.announce' | 'detector.beat'>): void {
    const { doublings } = this.#trickle;
    if (leader !== this.#latest?.leader || term !== this.#latest?.term)
      this.#trickle = TRICKLE_START;
    // Nobody else describes this node, so the first and the slowest repetitions are not suppressed.
    else if (doublings > 0 && doublings < DOUBLINGS_MAX)
      this.#trickle = suppressTrickle(this.#trickle);
  }

  /** Repeats the announcement if the host's clock has been set since the last such repetition. */
  recordClock(offsetMs: number): void {
    this.#clockOffsetMs ??= offsetMs;
    if (Math.abs(offsetMs - this.#clockOffsetMs) <= CLOCK_TOLERANCE_MS / 2) return;
    this.#clockOffsetMs = offsetMs;
    this.#trickle = TRICKLE_START;
    if (this.#latest) this.announce({ ...this.#latest, asks: false });
  }

  /** A process that has just appeared does not wait because of the requests of others. */
  onNewSender(): void {
    this.#pacer.reset();
  }

  cancel(): void {
    this.#pacer.cancel();
  }

  /** Returns true if the members are due to receive the announcement. */
  #endRound(): boolean {
    const { timer, isDue } = advanceTrickle(this.#trickle, DOUBLINGS_MAX);
    this.#trickle = timer;
    return isDue;
  }
}
