/**
 * `greenwave check`: runs the model checker, with one process per model and one concurrent process
 * per core. The command fails if an invariant is violated, if a state space is not exhausted, or if
 * a required condition is never reached, because the model would then prove nothing.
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
  .argument('[model...]', 'models to check (default: all)')
  .option('--list', 'list the models without checking them')
  .option(
    '--states-max <count>',
    'abort a model after this number of states',
    wholeNumber(1, STATES_MAX),
  )
  .addOption(jobsOption())
  .option('--json', 'print the progress, the results and the summary as JSON lines')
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
      0: 'all models were explored exhaustively without a violation',
      1: 'an invariant was violated, or a model was not explored exhaustively',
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

/** Returns the named models in registry order, or all models if `names` is empty. */
const choose = (names: readonly string[]): readonly Model[] => {
  const known = models.map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) {
    throw new OperatorError(
      `unknown model ${unknown.join(', ')}; available models: ${known.join(', ')}`,
    );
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
    process.stderr.write(`${name} did not finish: its process failed\n`);
  return failed.length === 0;
};

type Report = (line: SearchProgress | ModelResult) => void;

/** Checks each model in a separate child process. */
const inProcesses = (
  chosen: readonly Model[],
  { statesMax, jobs }: Options,
  report: Report,
): Promise<void> => {
  const limit = statesMax === undefined ? [] : ['--states-max', `${statesMax}`];
  const commands = chosen.map(({ name }) => ['check', name, ...limit, '--jobs', '1', '--json']);
  const onLine = (parsed: unknown) => {
    const line = parsed as SearchProgress | ModelResult | { kind: 'summary' };
    // Skip the summary line of a child process, which covers only one model.
    if (line.kind !== 'summary') report(line);
  };
  return runWorkers(commands, { jobs, onLine });
};
