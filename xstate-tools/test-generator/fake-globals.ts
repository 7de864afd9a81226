/**
 * Replaces the sources of randomness and time for the duration of one step of a machine. This
 * detects a machine that depends on them, and makes it repeatable if the user asks for that.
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

/**
 * A request for this many random bytes is taken to fill a pool, as in `nanoid`. The position in a
 * pool outlives the step, so only a constant content gives repeatable ids.
 */
const POOL_BYTES_MIN = 256;

/** Replaces a property, and returns a function that restores it. */
const replace = (target: object, key: string, value: unknown): (() => void) => {
  const original = Reflect.get(target, key);
  Reflect.set(target, key, value);
  return () => Reflect.set(target, key, original);
};

export class FakeGlobals {
  /** The last call that reached a fake, such as `Math.random()`. */
  lastCall: string | undefined;
  /** The position in the pseudorandom sequence. */
  randomIndex = 0;
  #nowMs = 0;

  readonly #random = (call = 'Math.random()'): number => {
    this.lastCall = call;
    this.randomIndex += 1;
    return randomAt(this.randomIndex);
  };

  readonly #randomUuid = (): string =>
    'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replaceAll('x', () =>
      Math.floor(this.#random('crypto.randomUUID()') * 16).toString(16),
    );

  readonly #fillRandomly = (view: ArrayBufferView): ArrayBufferView => {
    const call = 'crypto.getRandomValues()';
    this.lastCall = call;
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    bytes.set(bytes.map(() => (bytes.length < POOL_BYTES_MIN ? this.#random(call) * 256 : 0)));
    return view;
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
    const restorers = [
      replace(Math, 'random', () => this.#random()),
      replace(globalThis, 'Date', this.#date),
      replace(crypto, 'randomUUID', this.#randomUuid),
      replace(crypto, 'getRandomValues', this.#fillRandomly),
      replace(performance, 'now', () => this.#now('the performance timer') - EPOCH_MS),
    ];
    try {
      return step();
    } finally {
      for (const restore of restorers) restore();
    }
  }
}
