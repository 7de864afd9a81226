/**
 * `greenwave check`: runs the model checker. Each model runs in its own process, with at most one
 * process per CPU core. The command fails if an invariant is violated or a state space is not fully
 * explored. It also fails if a state that the model must reach is unreachable, because the
 * invariants might then hold vacuously.
 */

import { styleText } from 'node:util';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createPrinter } from '../../runtime/io/process-io.ts';
import { runWorkers } from '../../runtime/io/worker-processes.ts';
import { processClock } from '../../runtime/process-clock.ts';
import {
  isTimingModel,
  type CheckedModel as Model,
  checkedModels as models,
} from '../../simulation/checked-models.ts';
import {
  isVerified,
  type ModelResult,
  runModel,
  type SearchProgress,
} from '../../simulation/model-checker/run-model.ts';
import { runTimingModel, timingModels } from '../../simulation/timing-check/timing-model.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { integerInRange, jobsOption } from '../options/options.ts';
import {
  formatCheckSummary,
  formatModelResult,
  formatModelTitle,
  formatSearchProgress,
} from '../output/model-text.ts';

const STATES_MAX = 1_000_000_000;

interface Options {
  readonly list?: true;
  readonly json?: true;
  readonly statesMax?: number;
  readonly jobs: number;
}

export const checkCommand: DocumentedCommand = new DocumentedCommand('check')
  .argument('[model...]', 'models to check (default: all); `timing` selects all timing models')
  .option('--list', 'list the models without checking them')
  .option(
    '--states-max <count>',
    'stop checking a model after exploring this many states',
    integerInRange(1, STATES_MAX),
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
    const selected = selectModels(names.flatMap(expandName));
    if (options.list) {
      listModels(selected, options);
      return;
    }
    process.exitCode = (await checkModels(selected, options)) ? 0 : 1;
  });

const expandName = (name: string): string[] =>
  name === 'timing' ? timingModels.map((model) => model.name) : [name];

/** Returns the named models in registry order, or all models if `names` is empty. */
const selectModels = (names: readonly string[]): readonly Model[] => {
  const available = models.map(({ name }) => name);
  const unknown = names.filter((name) => !available.includes(name));
  if (unknown.length > 0) {
    throw new OperatorError(
      `unknown model ${unknown.join(', ')}; available models: ${available.join(', ')}`,
    );
  }
  return names.length === 0 ? models : models.filter(({ name }) => names.includes(name));
};

const listModels = (selected: readonly Model[], { json }: Options): void => {
  const print = createPrinter();
  for (const model of selected) {
    const { name, title, bounds, limits } = model;
    print(
      json
        ? JSON.stringify({ kind: 'model', name, title, bounds, limits })
        : formatModelTitle(model),
    );
  }
};

const checkModels = async (selected: readonly Model[], options: Options): Promise<boolean> => {
  const print = createPrinter();
  const results: ModelResult[] = [];
  const report = (line: SearchProgress | ModelResult) => {
    if (options.json) print(JSON.stringify(line));
    else if (line.kind === 'progress') printError(styleText('dim', formatSearchProgress(line)));
    else print(`${formatModelTitle(line)}\n${formatModelResult(line)}\n`);
    if (line.kind === 'model') results.push(line);
  };
  const runsInProcess = options.jobs === 1 || selected.length === 1;
  const searchOptions = { ...options, clock: processClock };
  const run = (model: Model) =>
    isTimingModel(model)
      ? runTimingModel(model, searchOptions, report)
      : runModel(model, searchOptions, report);
  if (runsInProcess) for (const model of selected) report(run(model));
  else await checkInChildProcesses(selected, options, report);
  const unfinished = selected.filter(({ name }) => !results.some((result) => result.name === name));
  const failed = [...results.filter((result) => !isVerified(result)), ...unfinished];
  const states = results.reduce((sum, result) => sum + result.states, 0);
  const summary = { models: selected.length, states, failed: failed.map(({ name }) => name) };
  const capped = results.flatMap(({ name, verdict }) => (verdict === 'capped' ? name : []));
  if (options.json) print(JSON.stringify({ kind: 'summary', ...summary }));
  else print(formatCheckSummary(summary, capped));
  for (const { name } of unfinished) printError(`${name} did not finish: its process failed`);
  return failed.length === 0;
};

type Report = (line: SearchProgress | ModelResult) => void;

/** Checks each model in a separate child process. */
const checkInChildProcesses = (
  selected: readonly Model[],
  { statesMax, jobs }: Options,
  report: Report,
): Promise<void> => {
  const limit = statesMax === undefined ? [] : ['--states-max', `${statesMax}`];
  const commands = selected.map(({ name }) => ['check', name, ...limit, '--jobs', '1', '--json']);
  const onLine = (parsed: unknown) => {
    const line = parsed as SearchProgress | ModelResult | { kind: 'summary' };
    // Skip the summary line of a child process, which covers only one model.
    if (line.kind !== 'summary') report(line);
  };
  return runWorkers(commands, { jobs, onLine });
};
