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
   * Returns the blocks of Greenwave code that have been executed for the first time since the
   * previous call.
   */
  takeNewBlocks(): string[] {
    const newBlocks = [...this.takeExecutedBlocks()].filter(
      (block) => !this.#seenBlocks.has(block),
    );
    for (const block of newBlocks) this.#seenBlocks.add(block);
    return newBlocks;
  }

  /**
   * Returns the blocks of Greenwave code that have been executed since the previous call, and
   * resets the coverage counters.
   */
  takeExecutedBlocks(): Set<string> {
    const executed = new Set<string>();
    this.#session.post('Profiler.takePreciseCoverage', (_, response) => {
      for (const { url, functions } of response?.result ?? []) {
        if (!url.endsWith('.ts')) continue;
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
