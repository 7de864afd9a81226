/**
 * Starts the slowest files of each project first, so that no core idles at the end. In a fresh
 * checkout Vitest knows no durations, and orders the files by size.
 */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const SLOW = [
  /\/(timing-model|model-checker\/rights|ntcip\/steering|tools\/(forecasts|mutants))\.test/,
  /\/scenarios\/(maintenance|run-seed|sabotage|shared-sabotage|shared-seeds)\.test/,
  /\/e2e\/(examples|.*-commands|generate|ntcip|package|released|up)\.test/,
  /\/(fresh-towns|own-states)-process\.test/,
  /\/network\/(city|disks|faults|restarts)\.test/,
];

const isSlow = ({ moduleId }: TestSpecification) => SLOW.some((pattern) => pattern.test(moduleId));

export class SlowFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [...sorted.filter(isSlow), ...sorted.filter((file) => !isSlow(file))];
  }
}
