/**
 * Runs an operator command from the command line: passes Ctrl-C on, and prints the progress as it
 * happens. With `--json`, the progress goes to standard error.
 */

import type { District } from '../../protocol/district/resolved-district.ts';
import {
  completeObstacle,
  formatObstacle,
  type Obstacle,
} from '../../protocol/district/status/obstacle.ts';
import { completeCommands, type SuggestedCommand } from '../../protocol/suggested-command.ts';
import {
  type Link,
  type OperatorCommand,
  runCommand,
} from '../../runtime/district/operator/command-runner.ts';
import { OperatorError, UnknownOutcomeError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import { createPrinter, onStopSignal } from '../../runtime/io/process-io.ts';
import { readInvocation } from './invocation.ts';

export interface OutputOptions {
  readonly json?: true;
  /** The text of the result is the content of a file. */
  readonly csv?: true;
}

export interface CommandTexts<R> {
  /** The district file, as the operator gave it. Every suggested command repeats it. */
  readonly file: string | undefined;
  /** The district, if the command reaches it over the network. */
  readonly district?: District;
  readonly committed?: (result: R) => string | undefined;
  readonly settled?: (result: R, target: string) => string | undefined;
  /** Says what stays in force if the wait ends without the effect. Undefined if nothing does. */
  readonly inForce?: (result: R) => string | undefined;
  /** A further remedy for an obstacle. */
  readonly advise?: (obstacle: Obstacle) => string | undefined;
  /** The commands that a refusal may suggest, without a district file. */
  readonly suggested?: readonly SuggestedCommand[];
}

export interface Completion<R> {
  readonly result: R;
  /** Prints `document` with the obstacles as JSON, or else `text`, and then exits the process. Call it last. */
  finish(exitCode: number, document: object, text?: string): void;
}

export const warn = (message: string): void => printError(`greenwave: ${message}`);

/** Prints a line that belongs to no JSON document. */
export const createProgressPrinter = ({ json }: OutputOptions): ((line?: string) => void) => {
  const print = json ? printError : createPrinter();
  return (line) => void (line && print(line));
};

export const runOperatorCommand = async <L extends Link, R>(
  command: OperatorCommand<L, R>,
  options: OutputOptions,
  { file, district, committed, settled, inForce, advise, suggested = [] }: CommandTexts<R>,
): Promise<Completion<R>> => {
  const print = createProgressPrinter(options);
  const stop = new AbortController();
  onStopSignal(() => stop.abort());
  const withAdvice = (obstacle: Obstacle): Obstacle => {
    const remedy = [obstacle.remedy, advise?.(obstacle)].filter(Boolean).join('. ');
    // The socket is that of a lamp driver, which the commands of obstacles do not take.
    return completeObstacle(
      { ...obstacle, remedy },
      readInvocation(file, { ...options, socket: undefined }, district),
    );
  };
  const formatUndo = (undo: readonly SuggestedCommand[]) =>
    [
      'To restore the previous state, run:',
      ...undo.map((one) => `  ${formatLocalCommand(one, readInvocation(file, options))}`),
    ].join('\n');
  const named = new Set<string>();
  const { result, isPending, obstacles, undo } = await runCommand(command, {
    signal: stop.signal,
    onCommitted: (result) => print(committed?.(result)),
    onSettled: (result, target) => print(settled?.(result, target)),
    // An obstacle of the whole district may end in an error, which leaves standard output empty.
    onObstacle: (one) => {
      named.add(formatObstacle(one));
      (one.intersection ? print : warn)(formatObstacle(withAdvice(one)));
    },
    formatUndo,
  }).catch((error) => {
    if (!(error instanceof OperatorError)) throw error;
    const newLines = error.message.split('\n').filter((line) => !named.has(line));
    error.message = completeCommands(newLines.join('\n'), suggested, readInvocation(file, options));
    if (!stop.signal.aborted) throw error;
    // A connection that is still opening, or a handshake, must not go on.
    warn(error.message);
    return process.exit(error instanceof UnknownOutcomeError ? 5 : 2);
  });
  const finish: Completion<R>['finish'] = (exitCode, document, text) => {
    const found = obstacles.length > 0 && { obstacles: obstacles.map(withAdvice) };
    if (options.json) process.stdout.write(`${JSON.stringify({ ...document, ...found })}\n`);
    else if (options.csv) process.stdout.write(text ?? '');
    else print(text);
    const remains = isPending ? inForce?.(result) : undefined;
    if (isPending && stop.signal.aborted) print('Interrupted: only the wait has ended.');
    print(remains);
    if (remains !== undefined && undo.length > 0) print(formatUndo(undo));
    // The timers of a transport would keep the process alive.
    if (process.stdout.writableLength === 0) process.exit(exitCode);
    // A pipe takes only 64 KiB at once, and an exit would discard the rest.
    process.stdout.write('', () => process.exit(exitCode));
  };
  return { result, finish };
};
