/**
 * Writes the events of all districts to the control centre's event stream, each exactly once, and
 * recognises events that have arrived before. An event usually arrives twice: through the hub's
 * sources, and when the control centre polls the district.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { JetStreamClient } from '@nats-io/jetstream';
import { publishIfAbsent } from '../client/streams.ts';
import { type CityEvent, encodeJson } from '../messages.ts';
import { centreSubjects } from '../subjects.ts';

/** Maximum number of remembered events. The server still rejects a duplicate of an older one. */
const KNOWN_EVENTS_MAX = 400_000;
/**
 * Maximum number of events that wait for the server. Further events stay in their districts, from
 * where the next start of the control centre fetches them.
 */
const QUEUED_EVENTS_MAX = 100_000;
const RETRY_DELAY_MS = 2_000;

export class EventArchive {
  readonly #client: JetStreamClient;
  readonly #onError: (error: Error | undefined) => void;
  /** The subjects of known events, oldest first, and whether each is stored or queued. */
  readonly #known = new Map<string, boolean>();
  readonly #queue = new Map<string, CityEvent>();
  #isWriting = false;
  #isClosed = false;

  /** `onError` receives the result of each write. */
  constructor(client: JetStreamClient, onError: (error: Error | undefined) => void) {
    this.#client = client;
    this.#onError = onError;
  }

  /**
   * Queues an event unless the stream has it. Returns true if the event is new to this process.
   * `isStored` is set for an event that was read from the stream.
   */
  add(event: CityEvent, { isStored }: { isStored: boolean }): boolean {
    const subject = centreSubjects.event(event.district, event.id);
    const wasStored = this.#known.get(subject);
    if (wasStored) return false;
    const isQueued = !isStored && this.#queue.size < QUEUED_EVENTS_MAX;
    this.#known.set(subject, isStored || isQueued);
    if (this.#known.size > KNOWN_EVENTS_MAX) {
      const [oldest = ''] = this.#known.keys();
      this.#known.delete(oldest);
    }
    if (isQueued) {
      this.#queue.set(subject, event);
      void this.#write();
    }
    return wasStored === undefined;
  }

  /** Records that the stream has lost its content, so that known events are stored again. */
  markLost(): void {
    for (const subject of this.#known.keys()) this.#known.set(subject, false);
  }

  close(): void {
    this.#isClosed = true;
  }

  async #write(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    // The iterator also visits the entries that are added meanwhile.
    for (const [subject, event] of this.#queue) {
      while (!this.#isClosed && !(await this.#store(subject, event))) await wait(RETRY_DELAY_MS);
      this.#queue.delete(subject);
    }
    this.#isWriting = false;
  }

  async #store(subject: string, event: CityEvent): Promise<boolean> {
    try {
      await publishIfAbsent(this.#client, subject, encodeJson(event));
      this.#onError(undefined);
      return true;
    } catch (error) {
      this.#onError(error as Error);
      return false;
    }
  }
}
