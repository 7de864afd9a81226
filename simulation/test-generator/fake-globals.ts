/**
 * Replaces `Math.random` and `Date` for the duration of one step of a machine. This detects a
 * machine that depends on them, and makes it repeatable if the user asks for that.
 */

/** The wall-clock time at which virtual time starts. */
const EPOCH_MS = Date.UTC(2000, 0, 1, 12);

/** Returns the `index`th number of a fixed pseudorandom sequence (Mulberry32). */
const randomAt = (index: number): number => {
  let bits = Math.imul(index + 1, 0x6d2b79f5);
  bits = Math.imul(bits ^ (bits >>> 15), bits | 1);
  bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
  return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
};

export class FakeGlobals {
  /** The last call that reached a fake, such as `Math.random()`. */
  lastCall: string | undefined;
  /** The position in the pseudorandom sequence. */
  randomIndex = 0;
  #nowMs = 0;

  readonly #random = (): number => {
    this.lastCall = 'Math.random()';
    this.randomIndex += 1;
    return randomAt(this.randomIndex);
  };

  readonly #now = (call = 'Date.now()'): number => {
    this.lastCall = call;
    return EPOCH_MS + this.#nowMs;
  };

  readonly #date = new Proxy(Date, {
    apply: (RealDate) => new RealDate(this.#now('Date()')).toString(),
    construct: (RealDate, args, target) =>
      Reflect.construct(
        RealDate,
        args.length > 0 ? args : [this.#now('the Date constructor')],
        target,
      ),
    get: (RealDate, key) => (key === 'now' ? () => this.#now() : Reflect.get(RealDate, key)),
  });

  /** Calls `step` with the fakes installed, at the given virtual time and sequence position. */
  run<T>(from: { readonly nowMs: number; readonly randomIndex: number }, step: () => T): T {
    this.#nowMs = from.nowMs;
    this.randomIndex = from.randomIndex;
    const [realRandom, RealDate] = [Math.random, Date];
    Math.random = this.#random;
    globalThis.Date = this.#date;
    try {
      return step();
    } finally {
      Math.random = realRandom;
      globalThis.Date = RealDate;
    }
  }
}
