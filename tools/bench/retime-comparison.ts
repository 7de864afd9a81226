/**
 * Compares `greenwave retime` with the existing programs and with SUMO's own timing tools, on every
 * scenario in a directory. All three are judged on the same seeds. Needs Python and SUMO's tools
 * (Debian: `sumo-tools`), with `SUMO_HOME` set.
 *
 *   node tools/bench/retime-comparison.ts FOLDER [--seeds 1..5] [--jobs 2]
 *     [--budget SECONDS | --runs COUNT] [--red-clearance SECONDS]
 */
import { availableParallelism } from 'node:os';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { parseSeedRange } from '../../cli/options/options.ts';
import { readScenario } from '../../formats/sumo/scenario.ts';
import { runInParallel } from '../../studies/comparison/parallel-runs.ts';
import {
  type Estimate,
  estimateChangePercent,
  estimateMean,
} from '../../studies/comparison/statistics.ts';
import { DRIVE_DEFAULTS } from '../../studies/drive/drive-options.ts';
import type { RunFigures } from '../../studies/drive/summary/run-figures.ts';
import { findScenarios } from '../../studies/random-towns/scenario-files.ts';
import { runPlain } from '../../studies/retime-sumo/plain-run.ts';
import { retime } from '../../studies/retime-sumo/retime.ts';
import { addRedClearance, timeWithSumoTools, withScratchFolder } from './sumo-timing-tools.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '1..5' },
    jobs: { type: 'string', default: `${availableParallelism()}` },
    budget: { type: 'string' },
    runs: { type: 'string' },
    'red-clearance': { type: 'string' },
  },
});
const seeds = parseSeedRange(values.seeds);
const jobs = Number(values.jobs);
const teleportS = DRIVE_DEFAULTS.teleportAfterS;
const budgetS = Number(values.budget ?? (values.runs ? Number.NaN : 600));

const format = ({ mean, margin = 0 }: Estimate) => `${mean.toFixed(1)} ± ${margin.toFixed(1)}`;
const delaysOf = (runs: readonly RunFigures[]) => runs.map(({ meanDelayS }) => meanDelayS);
const printRow = (cells: readonly string[]) => process.stdout.write(`| ${cells.join(' | ')} |\n`);

const compare = async (file: string, folder: string) => {
  const startedMs = performance.now();
  const read = await readScenario(file);
  const clearanceS = values['red-clearance'];
  const scenario = clearanceS ? await addRedClearance(read, Number(clearanceS), folder) : read;
  const retiming = await retime(scenario, {
    seeds,
    jobs,
    teleportS,
    deadlineMs: budgetS ? startedMs + budgetS * 1000 : undefined,
    searchRunsMax: values.runs ? Number(values.runs) : undefined,
  });
  const elapsedS = (performance.now() - startedMs) / 1000;
  const run = (seed: number, programs?: string) =>
    runPlain(scenario, { seed, teleportS, programs });
  const { existingRuns, candidateRuns, outcome, searchSeeds } = retiming;
  const existing = delaysOf(
    existingRuns.length > 0 ? existingRuns : await runInParallel(seeds, jobs, run),
  );
  const retimed = outcome === 'improved' ? delaysOf(candidateRuns) : existing;
  const found = await timeWithSumoTools(scenario, {
    folder,
    jobs,
    teleportS,
    seed: searchSeeds[0] ?? 0,
  });
  const tools =
    found.programs === undefined
      ? undefined
      : delaysOf(await runInParallel(seeds, jobs, (seed) => run(seed, found.programs)));
  const overTools = tools && estimateChangePercent(tools, retimed);
  printRow([
    basename(file, '.sumocfg'),
    format(estimateMean(existing)),
    tools ? format(estimateMean(tools)) : 'failed',
    outcome === 'improved' ? format(estimateMean(retimed)) : `existing (${outcome})`,
    format(estimateChangePercent(existing, retimed)),
    overTools ? format(overTools) : '–',
    `${retiming.searchRuns} runs, ${elapsedS.toFixed(0)} s`,
    found.notes.join('; '),
  ]);
  return overTools && overTools.mean + (overTools.margin ?? 0) < 0;
};

const files = (await Promise.all(positionals.map(findScenarios))).flat();
if (files.length === 0) throw new Error('specify a directory with SUMO scenarios');
const header = [
  'Scenario',
  'Existing (s)',
  'SUMO’s tools (s)',
  '`retime` (s)',
  'Against existing (%)',
  'Against tools (%)',
  'Search, total time',
  'Tools',
];
printRow(header);
printRow(header.map(() => '---'));
const wins: (boolean | undefined)[] = [];
for (const file of files) wins.push(await withScratchFolder((folder) => compare(file, folder)));
process.stdout.write(
  `\nMean delay with 95 % intervals on seeds ${values.seeds}; changes are paired. \`retime\` is clearly ` +
    `better than SUMO’s tools on ${wins.filter(Boolean).length} of ${files.length} scenarios; ` +
    `the tools failed on ${wins.filter((win) => win === undefined).length}.\n`,
);
