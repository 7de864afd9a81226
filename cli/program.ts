/**
 * The program `greenwave`: its commands, and the exit code for each kind of error
 * (`command-line/documented-command.ts` lists them).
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
  Show what one command does, with examples:
    greenwave preempt --help

Exit codes:
${Object.entries(EXITS)
  .map(([code, meaning]) => `  ${code}  ${meaning}`)
  .join('\n')}

Manual: ${installed('docs/commands.md')}`;

/** The program, of whose commands only the one with this name is loaded. */
export const programFor = async (calledName: string | undefined): Promise<Command> => {
  const program = new Command('greenwave')
    .description('Runs traffic signals without a central computer')
    .usage('<command> [options]')
    .version(VERSION)
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpCommand(
      new Command('help')
        .argument('[command]')
        .description('Show the help of a command')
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
      // The commands within a command do not inherit it.
      for (const one of [command, ...command.commands]) one.exitOverride();
      program.addCommand(command.helpGroup(`${group}:`));
    }
  }
  return program.exitOverride();
};

/**
 * Commander answers `help WORD` and `WORD --help` with the general help, even if no such command
 * exists.
 */
const isUnknown = (program: Command, word = '-') =>
  !word.startsWith('-') && !program.commands.some((command) => command.name() === word);

const isFile = (name: string) => existsSync(name) && statSync(name).isFile();

/**
 * The text for an operator's mistake, with the intended call if it can be guessed; undefined for
 * other errors.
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

/** Prints an error of the running command, and returns its exit code. */
const reportError = (error: unknown, called: Command): number => {
  // Commander has already printed the mistake. Help and version are no mistakes.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const mistake = mistakeIn(error, called);
  complain(`greenwave: ${mistake ?? (error instanceof Error ? error.stack : String(error))}`);
  return mistake === undefined ? 1 : 2;
};

/** Runs the command that these words name, and sets the exit code of this process. */
export const runProgram = async (words: readonly string[]): Promise<void> => {
  const asked = words.filter((word) => word !== 'help' || words[0] !== word);
  const program = await programFor(asked.find((word) => !word.startsWith('-')));

  // All work is done by then, and printed. Node would still wait for open handles. After a TLS
  // connection was reset during a write, Node 20.20 waits for ever, at full processor load.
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
