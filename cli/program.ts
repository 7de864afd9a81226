/**
 * The `greenwave` program: registers the subcommands and maps errors to exit codes. The exit codes
 * are listed in `options/documented-command.ts`.
 */
import { existsSync, statSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { ConfigError } from '../protocol/assert.ts';
import { installed } from '../runtime/files/installation.ts';
import { MissingFileError, OperatorError } from '../runtime/files/operator-error.ts';
import { placeFailure } from '../runtime/files/system-errors.ts';
import { complain, endLog } from '../runtime/io/live-output.ts';
import { VERSION } from '../runtime/version.ts';
import { commandGroups, loadCommand } from './commands.ts';
import { reorderArguments } from './options/argument-order.ts';
import { EXITS } from './options/documented-command.ts';

const AFTER_HELP = `
Examples:
  Run six intersections with simulated traffic, live in your terminal:
    greenwave up
  Show the help and examples for one command:
    greenwave preempt --help

Exit codes:
${Object.entries(EXITS)
  .map(([code, meaning]) => `  ${code}  ${meaning}`)
  .join('\n')}

Manual: ${installed('docs/commands.md')}`;

/**
 * Builds the Commander program. Only the subcommand `calledName` is loaded; the others are stubs
 * for the help output.
 */
export const programFor = async (calledName: string | undefined): Promise<Command> => {
  const program = new Command('greenwave')
    .description('Decentralised traffic signal control')
    .usage('<command> [options]')
    .version(VERSION)
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpCommand(
      new Command('help')
        .argument('[command]')
        .description('Show help for a command')
        .helpGroup('Help:'),
    )
    .addHelpText('after', AFTER_HELP);
  for (const [group, commands] of Object.entries(commandGroups)) {
    for (const listed of commands) {
      const { name, description } = listed;
      const command =
        name === calledName
          ? await loadCommand(listed)
          : new Command(name).description(description);
      // Nested subcommands do not inherit `exitOverride`.
      for (const one of [command, ...command.commands]) one.exitOverride();
      program.addCommand(command.helpGroup(`${group}:`));
    }
  }
  return program.exitOverride();
};

/**
 * True if `arg` is neither an option nor a known command. This check is needed because Commander
 * prints the general help for `help NAME` and `NAME --help` even if the command does not exist.
 */
const isUnknown = (program: Command, word = '-') =>
  !word.startsWith('-') && !program.commands.some((command) => command.name() === word);

const isFile = (name: string) => existsSync(name) && statSync(name).isFile();

/**
 * Returns the message for a user error, with a corrected command line if one can be inferred.
 * Returns undefined for all other errors.
 */
const mistakeIn = (error: unknown, called: Command): string | undefined => {
  if (error instanceof MissingFileError) {
    const meant = reorderArguments(called.args, error.file, isFile);
    const call = meant && ['greenwave', called.name(), ...meant].join(' ');
    return `${error.message}${call ? `. Did you mean ${call}?` : ''}`;
  }
  if (error instanceof OperatorError || error instanceof ConfigError) return error.message;
  return placeFailure(error);
};

/** Prints an error thrown by the running command, and returns the exit code. */
const reportError = (error: unknown, called: Command): number => {
  // Commander has already printed its message. It also throws for help and version, with exit code
  // 0.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const mistake = mistakeIn(error, called);
  complain(`greenwave: ${mistake ?? (error instanceof Error ? error.stack : String(error))}`);
  return mistake === undefined ? 1 : 2;
};

/** Runs the subcommand specified by `args`, and sets the exit code of this process. */
export const runProgram = async (words: readonly string[]): Promise<void> => {
  const asked = words.filter((word) => word !== 'help' || words[0] !== word);
  const program = await programFor(asked.find((word) => !word.startsWith('-')));

  // Force the exit: all work is done and printed by then, but Node.js would still wait for open
  // handles. After a TLS connection is reset during a write, Node.js 20.20 spins forever at full
  // CPU load.
  process.on('exit', () => process.exit());

  let called = program;
  program.hook('preAction', (_, command) => {
    called = command;
  });
  try {
    const known = isUnknown(program, asked[0]) ? asked.slice(0, 1) : words;
    await program.parseAsync(known, { from: 'user' });
  } catch (error) {
    process.exitCode = reportError(error, called);
  }
  await endLog();
};
