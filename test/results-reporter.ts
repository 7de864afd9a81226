/**
 * A Vitest reporter that appends a line to a file as soon as a test file has finished, so that the
 * lines survive an interruption. `.ci/run` lists the slowest files from them, and selects the
 * files of a repeated run.
 *
 * The columns are the path, the result, the project, the elapsed seconds and the processor seconds.
 * If a path has several lines, the last one counts.
 */
import { appendFileSync } from 'node:fs';
import type { Reporter, SerializedError, TestModule } from 'vitest/node';

export class ResultsReporter implements Reporter {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  onTestModuleEnd(module: TestModule): void {
    if (!module.ok()) this.#append(module, 'FAILED');
    else this.#append(module, module.state() === 'skipped' ? 'skipped' : 'passed');
  }

  /** A file also fails if its worker has died, or if it has caused an unhandled error. */
  onTestRunEnd(modules: readonly TestModule[], errors: readonly SerializedError[]): void {
    for (const module of modules) {
      const isUnfinished = ['queued', 'pending'].includes(module.state());
      if (isUnfinished || errors.some((error) => error['VITEST_TEST_PATH'] === module.moduleId))
        this.#append(module, 'FAILED');
    }
  }

  #append(module: TestModule, result: 'passed' | 'skipped' | 'FAILED'): void {
    const { collectDuration, duration } = module.diagnostic();
    const times = [(collectDuration + duration) / 1000, module.meta().processorS ?? 0];
    const columns = [module.relativeModuleId, result, module.project.name];
    appendFileSync(this.#path, `${[...columns, ...times.map((s) => s.toFixed(1))].join('\t')}\n`);
  }
}
