/**
 * The `guards` benchmark: measures the current and the baseline revision, and checks the regression
 * limits.
 */
import { mapSamples, type Samples } from '../figure-table.ts';
import { checkGuard, GUARDS, type Guard } from '../guards.ts';
import { measureFailover, measureThroughput, withVoters } from './consensus.ts';
import { measureIdle } from './idle.ts';
import type { BenchRun } from './run.ts';
import { measureDistrictStart, measureNodeStart } from './startup.ts';

export const benchGuards = async (fullRun: BenchRun): Promise<void> => {
  const run = { ...fullRun, options: { ...fullRun.options, peers: false } };
  const { current, baseline, table } = run;
  if (!baseline) {
    table.note('The regression checks were skipped because they require --compare.');
    return;
  }
  const check = (guard: Guard, samples: Samples<number>) => {
    table.addEach(guard, samples);
    run.guardResults.push(
      checkGuard(guard, {
        current: samples.get(current.name) ?? [],
        baseline: samples.get(baseline.name) ?? [],
      }),
    );
  };
  const commitRates = async (storage: 'memory' | 'disk') => {
    const samples = await withVoters(run, storage, (clusters) => measureThroughput(run, clusters));
    return mapSamples(samples, ({ commitsPerS }) => commitsPerS);
  };

  check(GUARDS.failover, await measureFailover(run));
  const idle = await measureIdle(run, 5, []);
  check(
    GUARDS.idleCpu,
    mapSamples(idle, ({ cpuMsPerS }) => cpuMsPerS),
  );
  const starts = await measureNodeStart(run);
  check(
    GUARDS.memory,
    mapSamples(starts, ({ residentMB }) => residentMB),
  );
  check(GUARDS.up, await measureDistrictStart(run));
  check(GUARDS.memoryCommits, await commitRates('memory'));
  check(GUARDS.diskCommits, await commitRates('disk'));
};
