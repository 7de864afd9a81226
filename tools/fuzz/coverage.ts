/**
 * Collects block coverage from V8's precise coverage counters to guide the fuzzer. It needs neither
 * an instrumented build nor a native module.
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

  /**
   * Returns the Greenwave code blocks that have run since the last query and were not reported as
   * new before.
   */
  fresh(): string[] {
    const fresh = [...this.ran()].filter((block) => !this.#known.has(block));
    for (const block of fresh) this.#known.add(block);
    return fresh;
  }

  /**
   * Returns the Greenwave code blocks that have run since the last query, and resets the counters.
   */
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
