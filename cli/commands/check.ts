/**
 * `greenwave check`: searches models exhaustively, each in its own process, as many at once as
 * there are cores. It fails when a model is violated, when it is not exhausted, or when a condition
 * that must occur never did, because then the model proves nothing.
 */

import pc from 'picocolors';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printer } from '../../runtime/io/process-io.ts';
import { runWorkers } from '../../runtime/io/worker-processes.ts';
import { processClock } from '../../runtime/process-clock.ts';
import type { Model } from '../../simulation/model-checker/model.ts';
import { models } from '../../simulation/model-checker/models/all-models.ts';
import {
  isVerified,
  type ModelResult,
  runModel,
  type SearchProgress,
} from '../../simulation/model-checker/run-model.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { jobsOption, wholeNumber } from '../options/options.ts';
import { progressText, resultText, titleText, totalText } from '../output/model-text.ts';

const STATES_MAX = 1_000_000_000;

interface Options {
  readonly list?: true;
  readonly json?: true;
  readonly statesMax?: number;
  readonly jobs: number;
}

export const checkCommand: DocumentedCommand = new DocumentedCommand('check')
  .argument('[model...]', 'which models (default: all)')
  .option('--list', 'describe the models, and search none')
  .option(
    '--states-max <count>',
    'give a model up beyond this many states',
    wholeNumber(1, STATES_MAX),
  )
  .addOption(jobsOption())
  .option('--json', 'print progress, each model and the summary as JSON lines')
  .document({
    examples: [
      {
        does: 'List the models',
        run: 'greenwave check --list',
        prints: `election: three nodes, one new term
…`,
      },
    ],
    exits: {
      0: 'every model was searched completely, and holds',
      1: 'a rule was broken, or a model was not searched completely',
    },
  })
  .action(async (names: readonly string[], options: Options) => {
    const chosen = choose(names);
    if (options.list) {
      list(chosen, options);
      return;
    }
    process.exitCode = (await check(chosen, options)) ? 0 : 1;
  });

/** The models of these names, in the order of the registry. */
const choose = (names: readonly string[]): readonly Model[] => {
  const known = models.map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) {
    throw new OperatorError(`no model ${unknown.join(', ')}; there are ${known.join(', ')}`);
  }
  return names.length === 0 ? models : models.filter(({ name }) => names.includes(name));
};

const list = (chosen: readonly Model[], { json }: Options): void => {
  const print = printer();
  for (const model of chosen) {
    const { name, title, bounds, limits } = model;
    print(json ? JSON.stringify({ kind: 'model', name, title, bounds, limits }) : titleText(model));
  }
};

const check = async (chosen: readonly Model[], options: Options): Promise<boolean> => {
  const print = printer();
  const results: ModelResult[] = [];
  const tell = (line: SearchProgress | ModelResult) => {
    if (options.json) print(JSON.stringify(line));
    else if (line.kind === 'progress') process.stderr.write(`${pc.dim(progressText(line))}\n`);
    else print(`${titleText(line)}\n${resultText(line)}\n`);
    if (line.kind === 'model') results.push(line);
  };
  const isAlone = options.jobs === 1 || chosen.length === 1;
  const search = { ...options, clock: processClock };
  if (isAlone) for (const model of chosen) tell(runModel(model, search, tell));
  else await inProcesses(chosen, options, tell);
  const unfinished = chosen.filter(({ name }) => !results.some((result) => result.name === name));
  const failed = [...results.filter((result) => !isVerified(result)), ...unfinished];
  const states = results.reduce((sum, result) => sum + result.states, 0);
  const summary = { models: chosen.length, states, failed: failed.map(({ name }) => name) };
  if (options.json) print(JSON.stringify({ kind: 'summary', ...summary }));
  else print(totalText(summary));
  for (const { name } of unfinished)
    process.stderr.write(`${name} came to no end: its process failed\n`);
  return failed.length === 0;
};

type Report = (line: SearchProgress | ModelResult) => void;

/** Searches each model in its own process. */
const inProcesses = (
  chosen: readonly Model[],
  { statesMax, jobs }: Options,
  report: Report,
): Promise<void> => {
  const limit = statesMax === undefined ? [] : ['--states-max', `${statesMax}`];
  const commands = chosen.map(({ name }) => ['check', name, ...limit, '--jobs', '1', '--json']);
  const onLine = (parsed: unknown) => {
    const line = parsed as SearchProgress | ModelResult | { kind: 'summary' };
    // The last line of a child process summarises only its own model.
    if (line.kind !== 'summary') report(line);
  };
  return runWorkers(commands, { jobs, onLine });
};
