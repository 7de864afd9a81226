/**
 * The `greenwave` program: registers the subcommands and maps errors to exit codes. The exit codes
 * are listed in `options/documented-command.ts`.
 */

import { existsSync, statSync } from 'node:fs';
import { isatty } from 'node:tty';
import { Command, CommanderError } from 'commander';
import { ConfigError } from '../protocol/assert.ts';
import { redirectDistrictWarnings } from '../runtime/files/district-warnings.ts';
import { resolvePackagePath } from '../runtime/files/installation.ts';
import {
  MissingFileError,
  OperatorError,
  UnknownOutcomeError,
} from '../runtime/files/operator-error.ts';
import { formatSystemError } from '../runtime/files/system-errors.ts';
import { closeLog, printError } from '../runtime/io/live-output.ts';
import { formatLocalCommand } from '../runtime/io/local-command.ts';
import { layOutText, setTextLayout } from '../runtime/io/text-layout.ts';
import { VERSION } from '../runtime/version.ts';
import { commandGroups, loadCommand } from './commands.ts';
import { reorderArguments } from './options/argument-order.ts';
import { EXIT_CODE_DESCRIPTIONS, readHelpWidth } from './options/documented-command.ts';
import { rejectOmittedName } from './options/omitted-name.ts';
import { warnOfRepeatedOptions } from './options/repeated-options.ts';
import { rejectWorkbooks } from './options/workbook-arguments.ts';

/** Time for the output to be written before a failed command with `--nats` is ended. */
const NATS_EXIT_DELAY_MS = 1_000;

/** By default, Commander does not wrap a description that has fewer than 40 columns. */
const HELP_LAYOUT = { minWidthToWrap: 10 };
const HELP_WIDTH = { getOutHelpWidth: readHelpWidth, getErrHelpWidth: readHelpWidth };

const AFTER_HELP = `
Examples:
  Run six intersections with simulated traffic, live in your terminal:
    greenwave up
  Show the help and examples for one command:
    greenwave preempt --help

Exit codes:
${Object.entries(EXIT_CODE_DESCRIPTIONS)
  .map(([code, meaning]) => `  ${code}  ${meaning}`)
  .join('\n')}

Manual: ${resolvePackagePath('docs/reference/commands.md')}`;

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
    .addHelpText('after', () => layOutText(AFTER_HELP));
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
    .exitOverride();
};

/**
 * True if `arg` is neither an option nor a known command. This check is needed because Commander
 * prints the general help for `help NAME` and `NAME --help` even if the command does not exist.
 */
const isUnknownCommand = (program: Command, arg = '-') =>
  !arg.startsWith('-') && !program.commands.some((command) => command.name() === arg);

const isFile = (name: string) => existsSync(name) && statSync(name).isFile();

/**
 * Returns the message for a user error, with a corrected command line if one can be inferred.
 * Returns undefined for all other errors.
 */
const describeUserError = (error: unknown, called: Command): string | undefined => {
  if (error instanceof MissingFileError) {
    const reordered = reorderArguments(called.args, error.file, isFile);
    const suggestion =
      reordered && formatLocalCommand({ name: called.name(), operands: reordered });
    return `${error.message}${suggestion ? `. Did you mean ${suggestion}?` : ''}`;
  }
  if (error instanceof OperatorError || error instanceof ConfigError) return error.message;
  return formatSystemError(error);
};

/** Prints an error thrown by the running command, and returns the exit code. */
const reportError = (error: unknown, called: Command): number => {
  // Commander has already printed its message. It also throws for help and version, with exit code
  // 0.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const userError = describeUserError(error, called);
  printError(`greenwave: ${userError ?? (error instanceof Error ? error.stack : String(error))}`);
  if (error instanceof UnknownOutcomeError) return 5;
  return userError === undefined ? 1 : 2;
};

/** Runs the subcommand specified by `args`, and sets the exit code of this process. */
export const runProgram = async (args: readonly string[]): Promise<void> => {
  redirectDistrictWarnings((message) => printError(`warning: ${message}`));
  if (isatty(1) || isatty(2))
    setTextLayout((await import('../runtime/io/fitted-text.ts')).fitToTerminal);
  const argsWithoutHelp = args.filter((arg) => arg !== 'help' || args[0] !== arg);
  const program = await createProgram(argsWithoutHelp.find((arg) => !arg.startsWith('-')));

  // Force the exit, because Node.js would wait for open handles even though all output is written.
  // Node.js 20.20 also busy-loops forever if a TLS connection was reset during a write.
  process.on('exit', () => process.exit());

  warnOfRepeatedOptions(program, (message) => printError(`warning: ${message}`));
  let called = program;
  program.hook('preAction', (_, command) => {
    called = command;
  });
  try {
    const argsToParse = isUnknownCommand(program, argsWithoutHelp[0])
      ? argsWithoutHelp.slice(0, 1)
      : args;
    await program.parseAsync(argsToParse, { from: 'user' });
  } catch (error) {
    process.exitCode = reportError(error, called);
    // The NATS client never closes a socket on which the server has not answered.
    if ('nats' in called.opts()) setTimeout(() => process.exit(), NATS_EXIT_DELAY_MS).unref();
  }
  await closeLog();
};
