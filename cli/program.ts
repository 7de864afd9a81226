/**
 * The `greenwave` program: registers the subcommands and maps errors to exit codes. The exit codes
 * are listed in `options/documented-command.ts`.
 */

import { isatty } from 'node:tty';
import { Command, CommanderError } from 'commander';
import { ConfigError } from '../protocol/assert.ts';
import { redirectDistrictWarnings } from '../runtime/district/files/district-warnings.ts';
import { OperatorError, UnknownOutcomeError } from '../runtime/files/operator-error.ts';
import { formatSystemError } from '../runtime/files/system-errors.ts';
import { closeLog, printError } from '../runtime/io/live-output.ts';
import { watchOutputErrors } from '../runtime/io/output-errors.ts';
import { setTextLayout } from '../runtime/io/text-layout.ts';
import { VERSION } from '../runtime/version.ts';
import { commandGroups, loadCommand } from './commands.ts';
import { rejectMisdirectedOutput, rejectReplacedInput } from './mistakes/replaced-input.ts';
import { rejectUnknownCommand } from './mistakes/unknown-command.ts';
import {
  findCalledCommand,
  qualifiedNameOf,
  recordOptions,
  type TypedOptions,
} from './options/command-line.ts';
import { readHelpWidth } from './options/documented-command.ts';
import { rejectOmittedName } from './options/omitted-name.ts';
import { formatHelpEnd, formatHelpStart, HELP_POINTER } from './options/program-help.ts';
import { warnOfRepeatedOptions } from './options/repeated-options.ts';
import { rejectWorkbooks } from './options/workbook-arguments.ts';

/** Time for the output to be written before a failed command with `--nats` is ended. */
const NATS_EXIT_DELAY_MS = 1_000;

/** By default, Commander does not wrap a description that has fewer than 40 columns. */
const HELP_LAYOUT = { minWidthToWrap: 10 };
const HELP_WIDTH = { getOutHelpWidth: readHelpWidth, getErrHelpWidth: readHelpWidth };

/** The errors of Commander that name no remedy. */
const USAGE_ERRORS = [
  'commander.excessArguments',
  'commander.missingArgument',
  'commander.missingMandatoryOptionValue',
];

/** The errors of Commander that a misplaced argument can cause. */
const ARGUMENT_ERRORS = [...USAGE_ERRORS, 'commander.invalidArgument'];

/**
 * Builds the Commander program. Only the subcommand `calledName` is loaded; the others are stubs
 * for the help output.
 */
export const createProgram = async (calledName: string | undefined): Promise<Command> => {
  const program = new Command('greenwave')
    .description('Decentralised traffic signal control')
    .usage('<command> [options]')
    .version(VERSION)
    .configureHelp({ ...HELP_LAYOUT, subcommandTerm: (command) => command.name() })
    .configureOutput(HELP_WIDTH)
    .addHelpCommand(
      new Command('help')
        .argument('[command]')
        .description('Show help for a command')
        .helpGroup('Help:'),
    )
    .showHelpAfterError(HELP_POINTER)
    .addHelpText('before', formatHelpStart)
    .addHelpText('after', formatHelpEnd);
  for (const [group, commands] of Object.entries(commandGroups)) {
    for (const listed of commands) {
      const { name, description } = listed;
      const command =
        name === calledName
          ? await loadCommand(listed)
          : new Command(name).description(description);
      // Nested subcommands do not inherit these settings.
      for (const subcommand of [command, ...command.commands])
        subcommand
          .exitOverride()
          .configureHelp(HELP_LAYOUT)
          .configureOutput({ ...HELP_WIDTH, outputError: (text) => printError(text.trimEnd()) });
      program.addCommand(command.helpGroup(`${group}:`));
    }
  }
  return program
    .hook('preAction', (_, command) => rejectWorkbooks(command))
    .hook('preAction', (_, command) => rejectOmittedName(command))
    .hook('preAction', (_, command) => rejectReplacedInput(command))
    .hook('preAction', (_, command) => rejectMisdirectedOutput(command))
    .exitOverride();
};

/** Returns the message for a user error, and undefined for all other errors. */
const describeUserError = (error: unknown): string | undefined =>
  error instanceof OperatorError || error instanceof ConfigError
    ? error.message
    : formatSystemError(error);

/** Prints an error thrown by the running command, and returns the exit code. */
const reportError = async (
  error: unknown,
  called: Command,
  options: TypedOptions,
): Promise<number> => {
  const explain = async () =>
    (await import('./mistakes/misplaced-arguments.ts')).explainMisplacedArguments(called, options);
  // Commander has already printed its message. It also throws for help and version, with exit code
  // 0.
  if (error instanceof CommanderError) {
    const explanation = ARGUMENT_ERRORS.includes(error.code) ? await explain() : undefined;
    if (explanation !== undefined) printError(explanation);
    else if (USAGE_ERRORS.includes(error.code))
      printError(
        `To list the arguments and options, run \`greenwave ${qualifiedNameOf(called)} --help\`.`,
      );
    return error.exitCode === 0 ? 0 : 2;
  }
  const userError = describeUserError(error);
  if (userError === undefined) {
    printError(`greenwave: ${error instanceof Error ? error.stack : String(error)}`);
    return 1;
  }
  const isUnknown = error instanceof UnknownOutcomeError;
  printError(`greenwave: ${(isUnknown ? undefined : await explain()) ?? userError}`);
  return isUnknown ? 5 : 2;
};

/** Runs the subcommand specified by `args`, and sets the exit code of this process. */
export const runProgram = async (args: readonly string[]): Promise<void> => {
  watchOutputErrors();
  redirectDistrictWarnings((message) => printError(`warning: ${message}`));
  if (isatty(1) || isatty(2))
    setTextLayout((await import('../runtime/io/fitted-text.ts')).fitToTerminal);
  const argsWithoutHelp = args.filter((arg) => arg !== 'help' || args[0] !== arg);
  const program = await createProgram(argsWithoutHelp.find((arg) => !arg.startsWith('-')));

  // Force the exit, because Node.js would wait for open handles even though all output is written.
  const forceExit = () => process.exit();
  process.on('exit', forceExit);
  // Node.js prints an unhandled exception only after the listeners of `exit` have returned.
  process.on('uncaughtExceptionMonitor', () => {
    if (process.listenerCount('uncaughtException') === 0) process.off('exit', forceExit);
  });

  warnOfRepeatedOptions(program, (message) => printError(`warning: ${message}`));
  const options = recordOptions(program);
  try {
    rejectUnknownCommand(program, argsWithoutHelp);
    await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    const called = findCalledCommand(program);
    process.exitCode = await reportError(error, called, options);
    // The NATS client never closes a socket on which the server has not answered.
    if ('nats' in called.opts()) setTimeout(() => process.exit(), NATS_EXIT_DELAY_MS).unref();
  }
  await closeLog();
};
