/**
 * Detects duplicate messages by their sequence counters, separately for each incarnation of each
 * sender. Messages sent over datagrams and connections can arrive out of order, so the node keeps a
 * sliding window of counters (RFC 4303, section 3.4.3) instead of only the highest one. A sender
 * does not reset its counter when it joins another cluster, so a message from one cluster cannot be
 * replayed in the next.
 */
const WINDOW_SIZE = 1024;
/** Maximum number of incarnations to track. The least recently active one is evicted first. */
const INCARNATIONS_MAX = 2000;

/**
 * A bitmap of the received counters in a sliding window. The bit position is the counter modulo the
 * window size.
 */
class CounterWindow {
  /**
   * A logical timestamp for LRU eviction: the total message count at the time this replay window
   * was last used.
   */
  usedAt = 0;
  /** The time at which this replay window was last used, in milliseconds. */
  usedMs = 0;
  readonly #seen = new Uint32Array(WINDOW_SIZE / 32);
  #highest: number;

  /**
   * Creates a replay window. If `rejectsEarlier` is true, all message counters up to `highest` are
   * treated as already received.
   */
  constructor(highest: number, rejectsEarlier: boolean) {
    this.#highest = highest;
    if (rejectsEarlier) this.#seen.fill(0xffff_ffff);
  }

  /** Marks a counter as received. Returns true if the counter is new. */
  markReceived(counter: number): boolean {
    if (counter <= this.#highest - WINDOW_SIZE) return false;
    if (counter - this.#highest >= WINDOW_SIZE) this.#seen.fill(0);
    // Clear the bits of the counters that leave the window, so that new counters can reuse them.
    else for (let k = this.#highest + 1; k < counter; k += 1) this.#clear(k);
    const position = counter % WINDOW_SIZE;
    const bit = 1 << (position & 31);
    const word = this.#seen[position >> 5] as number;
    if (counter > this.#highest) this.#highest = counter;
    else if ((word & bit) !== 0) return false;
    this.#seen[position >> 5] = word | bit;
    return true;
  }

  #clear(counter: number): void {
    const position = counter % WINDOW_SIZE;
    this.#seen[position >> 5] = (this.#seen[position >> 5] as number) & ~(1 << (position & 31));
  }
}

export class ReplayWindows {
  readonly #windows = new Map<string, CounterWindow>();
  readonly #now: () => number;
  #received = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Marks a message as received. Returns true if it was not received before. */
  isNew(senderKey: string, counter: number): boolean {
    const window = this.#windows.get(senderKey) ?? this.#open(senderKey, counter);
    if (!window.markReceived(counter)) return false;
    this.#touch(window);
    return true;
  }

  /** Returns true if a replay window exists for this sender incarnation. */
  has(senderKey: string): boolean {
    return this.#windows.has(senderKey);
  }

  /**
   * Returns true if a tracked incarnation has sent no new message for more than `forMs`
   * milliseconds.
   */
  isIdle(senderKey: string, forMs: number): boolean {
    const window = this.#windows.get(senderKey);
    return window !== undefined && this.#now() - window.usedMs > forMs;
  }

  /**
   * Starts a new replay window for a sender incarnation that has just been verified as live. Only
   * message counters above `counter` are accepted, because lower ones may be replays.
   */
  begin(senderKey: string, counter: number): void {
    this.#windows.delete(senderKey);
    this.#open(senderKey, counter, true);
  }

  #open(senderKey: string, counter: number, rejectsEarlier = false): CounterWindow {
    if (this.#windows.size >= INCARNATIONS_MAX) this.#evictOldest();
    const window = new CounterWindow(counter, rejectsEarlier);
    this.#touch(window);
    this.#windows.set(senderKey, window);
    return window;
  }

  #touch(window: CounterWindow): void {
    this.#received += 1;
    window.usedAt = this.#received;
    window.usedMs = this.#now();
  }

  #evictOldest(): void {
    let [oldest, usedAt] = ['', Number.POSITIVE_INFINITY];
    for (const [senderKey, window] of this.#windows) {
      if (window.usedAt < usedAt) [oldest, usedAt] = [senderKey, window.usedAt];
    }
    this.#windows.delete(oldest);
  }
}
