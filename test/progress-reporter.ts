/** A Vitest reporter that prints one line for each tenth of a run's files, instead of one a file. */
import type { Reporter, TestSpecification, Vitest } from 'vitest/node';

const STEPS = 10;

export class ProgressReporter implements Reporter {
  #vitest: Vitest | undefined;
  #startedMs = 0;
  #total = 0;
  #finished = 0;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunStart(specifications: readonly TestSpecification[]): void {
    this.#startedMs = performance.now();
    this.#total = specifications.length;
    this.#finished = 0;
  }

  onTestModuleEnd(): void {
    this.#finished += 1;
    const isStep = this.#finished % Math.ceil(this.#total / STEPS) === 0;
    if (!isStep || this.#finished === this.#total) return;
    const elapsedS = Math.round((performance.now() - this.#startedMs) / 1000);
    this.#vitest?.logger.log(` ${this.#finished} of ${this.#total} files after ${elapsedS} s`);
  }
}
