/**
 * Ends the waits of a long-lived client when it fails. `Promise.race` with a promise of the failure
 * would leak: a promise that stays pending keeps every race in which it has taken part.
 */
export class FailureSignal {
  readonly #waiting = new Set<(error: Error) => void>();
  #error: Error | undefined;

  /** Only the first failure counts. */
  fail(error: Error): void {
    this.#error ??= error;
    for (const reject of this.#waiting) reject(this.#error);
  }

  /** Settles like `promise`, or rejects with the failure if that comes first. */
  race<T>(promise: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#error) reject(this.#error);
      this.#waiting.add(reject);
      void promise.then(resolve, reject).finally(() => this.#waiting.delete(reject));
    });
  }
}
