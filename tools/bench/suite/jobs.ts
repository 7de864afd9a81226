/**
 * The `jobs` benchmark: runs each job as a process of its own, at its usual size and at ten times
 * that. GNU `time` measures it, because its figures include child processes such as SUMO.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { mapSamples } from '../figure-table.ts';
import { JobInputs } from '../jobs/job-inputs.ts';
import { JOBS, type Job } from '../jobs/job-table.ts';
import { createTempFolder, removeTempFolder } from '../processes/scratch.ts';
import type { Revision } from '../revision.ts';
import { type BenchRun, log, sampleAlternately } from './run.ts';

const TIMEOUT_S = 900;

interface Cost {
  readonly wallS: number;
  readonly cpuS: number;
  /** The peak resident memory of the largest process. */
  readonly peakMB: number;
  /** The last line of standard error, if the job failed. */
  readonly failure?: string;
}

/** Creates a project that has the revision installed as `greenwave`. */
const createProject = ({ dist }: Revision): string => {
  const [folder, root] = [createTempFolder(true), dirname(dist)];
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/greenwave'));
  symlinkSync(join(root, 'node_modules/xstate'), join(folder, 'node_modules/xstate'));
  return folder;
};

const measureJob = async (
  job: Job,
  size: number,
  inputs: JobInputs,
  revision: Revision,
): Promise<Cost> => {
  const cwd = createProject(revision);
  if (job.module) writeFileSync(join(cwd, 'job.mjs'), job.module(size, inputs));
  const args = job.args ? [revision.cli, ...job.args(size, inputs).map(String)] : ['job.mjs'];
  const command = ['timeout', '--foreground', `${TIMEOUT_S}`, process.execPath, ...args];
  const child = spawn('time', ['--quiet', '--output=cost', '--format=%e %U %S %M', ...command], {
    cwd,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [[status], stderr] = await Promise.all([once(child, 'close'), text(child.stderr)]);
  const figures = readFileSync(join(cwd, 'cost'), 'utf8').split(' ').map(Number);
  const [wallS = 0, userS = 0, systemS = 0, peakKiB = 0] = figures;
  removeTempFolder(cwd);
  const failure = `exit code ${status}: ${stderr.trim().split('\n').at(-1)?.slice(0, 100)}`;
  return {
    wallS,
    cpuS: userS + systemS,
    peakMB: peakKiB / 1024,
    ...(status !== (job.exitCode ?? 0) && { failure }),
  };
};

export const benchJobs = async (run: BenchRun): Promise<void> => {
  const { options, revisions, table } = run;
  const inputs = new JobInputs(createTempFolder(true), (run.baseline ?? run.current).cli);
  for (const [name, job] of Object.entries(JOBS)) {
    if (options.jobs && !options.jobs.includes(name)) continue;
    for (const size of options.scales.map((scale) => scale * job.usual)) {
      const label = `${name}, ${size} ${job.unit}`;
      const costs = await sampleAlternately(revisions, options.runs, async (revision) => {
        const cost = await measureJob(job, size, inputs, revision);
        const { failure, cpuS, peakMB } = cost;
        const result = failure ?? `${cpuS.toFixed(1)} s of CPU time, ${Math.round(peakMB)} MB`;
        log(`${label} (${revision.name}): ${result}`);
        if (failure) table.note(`${label} (${revision.name}) failed with ${failure}`);
        if (failure && revision === run.current) process.exitCode = 1;
        return cost;
      });
      for (const [key, quantity, unit] of [
        ['wallS', 'wall time', 's'],
        ['cpuS', 'CPU time', 's'],
        ['peakMB', 'peak memory', 'MB'],
      ] as const) {
        const values = mapSamples(costs, (cost) => cost[key]);
        table.addEach({ label: `${label}, ${quantity}`, unit }, values);
      }
    }
  }
};
