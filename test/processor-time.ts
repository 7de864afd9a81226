/**
 * A setup file that measures the processor time of a test file, for `results-reporter.ts`. Elapsed
 * time says little about a file that runs at the lowest priority. Needs Linux.
 */
import { readFileSync } from 'node:fs';
import { beforeEach } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    processorS?: number;
  }
}

const TICKS_PER_S = 100;

/** Sums `utime`, `stime`, `cutime` and `cstime` of proc(5), so it includes children that have ended. */
const readProcessorS = (): number => {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_S;
};

const startS = readProcessorS();

// These callbacks run in reverse order, so this one follows the clean-up of each test.
beforeEach(({ task, onTestFinished }) =>
  onTestFinished(() => {
    task.file.meta.processorS = readProcessorS() - startS;
  }),
);
