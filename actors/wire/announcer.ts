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
/**
 * With seed peers, each request of an observer brings a response from every node. This is how long an
 * observer waits for those, and how long a node assumes that its own is still on the way.
 */
const RESPONSE_WAIT_MS = 1_500;
/** At rest, the members receive every 64th periodic announcement. */
const DOUBLINGS_MAX = 6;

interface AnnouncerOptions extends Pick<PacerOptions, 'clock' | 'readRoundTripMs'> {
  readonly isObserver: boolean;
  readonly isUnicast: () => boolean;
  readonly send: (announcement: Announcement, audience: Audience) => void;
}

/** Returns what the receivers learn from an announcement. They ignore the leader of an observer. */
const describe = ({ asks: _, leader, term, ...fields }: Announcement): string =>
  JSON.stringify(fields.phase === 'observer' ? fields : { ...fields, leader, term });

export class Announcer {
  readonly #pacer: Pacer;
  readonly #options: AnnouncerOptions;
  /** When each challenger was last sent the latest announcement. */
  readonly #servedAtMs = new Map<string, number>();
  #latest: Announcement | undefined;
  /** True if one of the merged announcements asks for responses. */
  #asks = false;
  /** The audience of the merged announcements. Undefined while none is pending. */
  #audience: Audience | undefined;
  #trickle = TRICKLE_START;
  /** The offset of the host's clock from the monotonic one, as the members know it. */
  #clockOffsetMs: number | undefined;

  constructor(options: AnnouncerOptions) {
    const { clock, isObserver, isUnicast, send } = options;
    this.#options = options;
    const sendLatest = () => {
      const [asks, audience = {}] = [this.#asks, this.#audience];
      this.#asks = false;
      this.#audience = undefined;
      if (this.#latest) send({ ...this.#latest, asks }, audience);
    };
    const pausesMs = isObserver ? OBSERVER_PAUSES_MS : NODE_PAUSES_MS;
    const readRoundTripMs = () =>
      Math.max(options.readRoundTripMs?.() ?? 0, isObserver && isUnicast() ? RESPONSE_WAIT_MS : 0);
    this.#pacer = new Pacer({ clock, pausesMs, readRoundTripMs, send: sendLatest });
  }

  get latest(): Announcement | undefined {
    return this.#latest;
  }

  /** @param knownTo For a periodic announcement: the members that have received an earlier one. */
  announce(announcement: Announcement, knownTo?: Audience['knownTo']): void {
    const isRepetition = this.#latest && describe(this.#latest) === describe(announcement);
    this.#latest = announcement;
    this.#asks ||= announcement.asks;
    if (!isRepetition) {
      this.#trickle = TRICKLE_START;
      this.#servedAtMs.clear();
    }
    const maySkip = knownTo !== undefined && !this.#endRound();
    this.#audience = maySkip ? (this.#audience ?? { knownTo }) : {};
    if (isRepetition) this.#pacer.request();
    else this.#pacer.sendNow();
  }

  /** Sends the announcement that follows the response to a challenge. */
  repeat(announcement: Announcement, audience: Audience): void {
    if (this.#options.isUnicast()) this.#options.send(announcement, audience);
    else this.announce(announcement);
  }

  recordServed(peers: readonly string[]): void {
    this.#forgetServed();
    for (const peer of peers) this.#servedAtMs.set(peer, this.#options.clock.now());
  }

  /** Lists the challengers to which the latest announcement has just been sent. */
  listServed(): string[] {
    this.#forgetServed();
    return [...this.#servedAtMs.keys()];
  }

  /** Drops an observer's pending request, because the responses to an earlier one are arriving. */
  onResponse(): void {
    if (!this.#options.isObserver || !this.#options.isUnicast() || !this.#asks) return;
    this.#asks = false;
    this.#pacer.cancel();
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

  #forgetServed(): void {
    const nowMs = this.#options.clock.now();
    for (const [peer, atMs] of this.#servedAtMs)
      if (nowMs - atMs >= RESPONSE_WAIT_MS) this.#servedAtMs.delete(peer);
  }

  /** Returns true if the members are due to receive the announcement. */
  #endRound(): boolean {
    const { timer, isDue } = advanceTrickle(this.#trickle, DOUBLINGS_MAX);
    this.#trickle = timer;
    return isDue;
  }
}
