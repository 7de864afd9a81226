/**
 * Sends a process's announcements. A changed announcement leaves at once. The same one is repeated for
 * every peer that asks, challenges or is not in the view yet, so repetitions are paced: on a narrow
 * link, they would otherwise delay the very responses that end them.
 */
import type { Only } from '../../protocol/cluster/event.ts';
import type { Message } from '../../protocol/cluster/messages.ts';
import { Pacer, type PacerOptions } from './pacer.ts';

type Announcement = Only<Message, 'membership.announce'>;

const OBSERVER_PAUSES_MS = [200, 600, 2_000];
/** A joining node asks four times within a second, and the roster depends on prompt responses. */
const NODE_PAUSES_MS = [0, 0, 0, 0, ...OBSERVER_PAUSES_MS];

interface AnnouncerOptions extends Pick<PacerOptions, 'clock' | 'readRoundTripMs'> {
  readonly isObserver: boolean;
  readonly send: (announcement: Announcement) => void;
}

/** Returns what the receivers learn from an announcement. They ignore the leader of an observer. */
const describe = ({ asks: _, leader, term, ...fields }: Announcement): string =>
  JSON.stringify(fields.phase === 'observer' ? fields : { ...fields, leader, term });

export class Announcer {
  readonly #pacer: Pacer;
  #latest: Announcement | undefined;
  /** True if one of the merged announcements asks for responses. */
  #asks = false;

  constructor({ isObserver, send, ...options }: AnnouncerOptions) {
    const sendLatest = () => {
      const asks = this.#asks;
      this.#asks = false;
      if (this.#latest) send({ ...this.#latest, asks });
    };
    const pausesMs = isObserver ? OBSERVER_PAUSES_MS : NODE_PAUSES_MS;
    this.#pacer = new Pacer({ ...options, pausesMs, send: sendLatest });
  }

  get latest(): Announcement | undefined {
    return this.#latest;
  }

  announce(announcement: Announcement): void {
    const isRepetition = this.#latest && describe(this.#latest) === describe(announcement);
    this.#latest = announcement;
    this.#asks ||= announcement.asks;
    if (isRepetition) this.#pacer.request();
    else this.#pacer.sendNow();
  }

  /** A process that has just appeared does not wait because of the requests of others. */
  onNewSender(): void {
    this.#pacer.reset();
  }

  cancel(): void {
    this.#pacer.cancel();
  }
}
