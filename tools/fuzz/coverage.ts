/**
 * Reports which code has run since the last call, from the counts of blocks that the JavaScript
 * engine keeps. The fuzzer is guided by it. It needs neither an instrumented build nor a native
 * module.
 */
import { Session } from 'node:inspector';

export class Coverage {
  readonly #session = new Session();
  readonly #known = new Set<string>();

  constructor() {
    this.#session.connect();
    this.#session.post('Profiler.enable');
    this.#session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  /** Blocks of our code that ran for the first time since the last call. */
  fresh(): string[] {
    const fresh = [...this.ran()].filter((block) => !this.#known.has(block));
    for (const block of fresh) this.#known.add(block);
    return fresh;
  }

  /** Blocks of our code that ran since the last call of either function. */
  ran(): Set<string> {
    const ran = new Set<string>();
    this.#session.post('Profiler.takePreciseCoverage', (_, taken) => {
      for (const { url, functions } of taken?.result ?? []) {
        if (!url.includes('/dist/')) continue;
        for (const { ranges } of functions) {
          for (const { startOffset, endOffset, count } of ranges) {
            if (count > 0) ran.add(`${url}:${startOffset}:${endOffset}`);
          }
        }
      }
    });
    return ran;
  }

  close(): void {
    this.#session.disconnect();
  }
}
