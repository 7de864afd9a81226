/**
 * Collects block coverage from V8's precise coverage counters to guide the fuzzer. It needs neither
 * an instrumented build nor a native module.
 */
import { Session } from 'node:inspector';

export class Coverage {
  readonly #session = new Session();
  readonly #seenBlocks = new Set<string>();

  constructor() {
    this.#session.connect();
    this.#session.post('Profiler.enable');
    this.#session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  /**
   * Returns the Greenwave code blocks that have been covered for the first time since the last
   * query.
   */
  takeNewBlocks(): string[] {
    const newBlocks = [...this.takeExecutedBlocks()].filter(
      (block) => !this.#seenBlocks.has(block),
    );
    for (const block of newBlocks) this.#seenBlocks.add(block);
    return newBlocks;
  }

  /**
   * Returns the Greenwave code blocks that have run since the last query, and resets the counters.
   */
  takeExecutedBlocks(): Set<string> {
    const executed = new Set<string>();
    this.#session.post('Profiler.takePreciseCoverage', (_, response) => {
      for (const { url, functions } of response?.result ?? []) {
        if (!url.includes('/dist/')) continue;
        for (const { ranges } of functions) {
          for (const { startOffset, endOffset, count } of ranges) {
            if (count > 0) executed.add(`${url}:${startOffset}:${endOffset}`);
          }
        }
      }
    });
    return executed;
  }

  close(): void {
    this.#session.disconnect();
  }
}
