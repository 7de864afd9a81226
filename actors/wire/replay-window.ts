/**
 * Detects duplicate messages by the counter of each sender incarnation. Messages sent over
 * datagrams and connections can arrive out of order, so the node keeps a sliding window of counters
 * (RFC 4303, section 3.4.3) instead of only the highest one. An incarnation uses one counter across
 * all clusters that it joins, so a message from one cluster cannot be replayed in the next.
 */
const WINDOW = 1024;
/** Maximum number of incarnations to track. The least recently active one is evicted first. */
const INCARNATIONS_MAX = 2000;

/**
 * A bitmap of the received counters in a sliding window. The bit position is the counter modulo the
 * window size.
 */
class Window {
  /** The total number of received messages when this window was last used, for LRU eviction. */
  usedAt = 0;
  /** The time at which this window was last used. */
  usedMs = 0;
  readonly #seen = new Uint32Array(WINDOW / 32);
  #highest: number;

  /** If `rejectsEarlier` is true, only counters above `highest` are accepted as new. */
  constructor(highest: number, isAfter: boolean) {
    this.#highest = highest;
    if (isAfter) this.#seen.fill(0xffff_ffff);
  }

  /** Marks a counter as received. Returns true if the counter is new. */
  take(counter: number): boolean {
    if (counter <= this.#highest - WINDOW) return false;
    if (counter - this.#highest >= WINDOW) this.#seen.fill(0);
    // Clear the bits of the counters that leave the window, so that new counters can reuse them.
    else for (let k = this.#highest + 1; k < counter; k += 1) this.#clear(k);
    const place = counter % WINDOW;
    const bit = 1 << (place & 31);
    const word = this.#seen[place >> 5] as number;
    if (counter > this.#highest) this.#highest = counter;
    else if ((word & bit) !== 0) return false;
    this.#seen[place >> 5] = word | bit;
    return true;
  }

  #clear(counter: number): void {
    const place = counter % WINDOW;
    this.#seen[place >> 5] = (this.#seen[place >> 5] as number) & ~(1 << (place & 31));
  }
}

export class ReplayWindows {
  readonly #windows = new Map<string, Window>();
  readonly #now: () => number;
  #received = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Marks a message as received. Returns true if it was not received before. */
  isNew(life: string, counter: number): boolean {
    const window = this.#windows.get(life) ?? this.#open(life, counter);
    if (!window.take(counter)) return false;
    this.#use(window);
    return true;
  }

  /** Returns true if a window exists for this sender incarnation. */
  knows(life: string): boolean {
    return this.#windows.has(life);
  }

  /**
   * Returns true if a tracked incarnation has sent no new message for more than `forMs`
   * milliseconds.
   */
  isSilent(life: string, forMs: number): boolean {
    const window = this.#windows.get(life);
    return window !== undefined && this.#now() - window.usedMs > forMs;
  }

  /**
   * Starts a new window for an incarnation that has proved to be live. Only later counters are
   * accepted, because earlier ones may be replays.
   */
  begin(life: string, counter: number): void {
    this.#windows.delete(life);
    this.#open(life, counter, true);
  }

  #open(life: string, counter: number, isAfter = false): Window {
    if (this.#windows.size >= INCARNATIONS_MAX) this.#forgetOldest();
    const window = new Window(counter, isAfter);
    this.#use(window);
    this.#windows.set(life, window);
    return window;
  }

  #use(window: Window): void {
    this.#received += 1;
    window.usedAt = this.#received;
    window.usedMs = this.#now();
  }

  #forgetOldest(): void {
    let [oldest, usedAt] = ['', Number.POSITIVE_INFINITY];
    for (const [life, window] of this.#windows) {
      if (window.usedAt < usedAt) [oldest, usedAt] = [life, window.usedAt];
    }
    this.#windows.delete(oldest);
  }
}
