/** A Vitest reporter that ends a run with one line on why tests were skipped. */
import type { Reporter, TestModule, Vitest } from 'vitest/node';
import { platformTags } from './platform-tags.ts';

const OTHER = 'need a program, root or GREENWAVE_TEST_DATA (see test/README.md)';

export class SkipReporter implements Reporter {
  #vitest: Vitest | undefined;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    if (!this.#vitest) return;
    const { testNamePattern, tagsFilter = [] } = this.#vitest.config;
    // Tests that another filter excludes cannot be told from those that lack something.
    if (testNamePattern || tagsFilter.length > 0) return;
    const counts = new Map<string, number>();
    for (const module of modules) {
      for (const { tags } of module.children.allTests('skipped')) {
        const unmet = platformTags.find(({ name, skip }) => skip && tags.includes(name));
        const other = module.ok() ? OTHER : 'are in a file that failed';
        const reason = unmet?.description ?? other;
        counts.set(reason, (counts.get(reason) ?? 0) + 1);
      }
    }
    const reasons = [...counts].map(([reason, count]) => `${count} ${reason}`);
    if (reasons.length > 0) this.#vitest.logger.log(`Skipped tests: ${reasons.join('; ')}.`);
  }
}
