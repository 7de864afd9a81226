#!/usr/bin/env node
/**
 * The program `greenwave`: its commands, and the exit code for each kind of error
 * (`command-line/documented-command.ts` lists them).
 */
import { existsSync, statSync } from 'node:fs';
import modules from 'node:module';
import { Command, CommanderError } from 'commander';
import { ConfigError } from '../protocol/assert.ts';
import { installed } from '../runtime/files/installation.ts';
import { MissingFileError, OperatorError } from '../runtime/files/operator-error.ts';
import { placeFailure } from '../runtime/files/system-errors.ts';
import { complain, endLog } from '../runtime/io/live-output.ts';
import { VERSION } from '../runtime/version.ts';
import { reorderArguments } from './command-line/argument-order.ts';
import { EXITS } from './command-line/documented-command.ts';
import { commandGroups, loadCommand } from './commands.ts';

// Node.js 22 and later can keep compiled code. Their own place for it is /tmp, where others could
// plant some; whoever may write here may change the program anyway. Where nobody may, none is kept.
const { enableCompileCache } = modules as { enableCompileCache?: (folder: string) => unknown };
enableCompileCache?.(installed('node_modules/.cache/greenwave'));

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
  .addHelpText(
    'after',
    `
Examples:
  Run six intersections with simulated traffic, live in your terminal:
    greenwave up
  Show what one command does, with examples:
    greenwave preempt --help

Exit codes:
${Object.entries(EXITS)
  .map(([code, meaning]) => `  ${code}  ${meaning}`)
  .join('\n')}

Manual: ${installed('docs/commands.md')}`,
  );

/** The words after the program's name, without a leading `help`. */
const asked = process.argv.slice(2).filter((word) => word !== 'help' || process.argv[2] !== word);

for (const [group, commands] of Object.entries(commandGroups)) {
  for (const listed of commands) {
    const { name, description } = listed;
    const isCalled = name === asked.find((word) => !word.startsWith('-'));
    const command = isCalled
      ? await loadCommand(listed)
      : new Command(name).description(description);
    // The commands within a command do not inherit it.
    for (const one of [command, ...command.commands]) one.exitOverride();
    program.addCommand(command.helpGroup(`${group}:`));
  }
}
program.exitOverride();

// All work is done by now, and printed. Node would still wait for open handles. After a TLS
// connection was reset during a write, Node 20.20 waits for ever, at full processor load.
process.on('exit', () => process.exit());

/** The running command, with its arguments. */
let called: Command = program;
program.hook('preAction', (_, command) => {
  called = command;
});

/**
 * Commander answers `help WORD` and `WORD --help` with the general help, even if no such command
 * exists.
 */
const isUnknown = (word = '-') =>
  !word.startsWith('-') && !program.commands.some((command) => command.name() === word);
const words = isUnknown(asked[0]) ? asked.slice(0, 1) : process.argv.slice(2);

const isFile = (name: string) => existsSync(name) && statSync(name).isFile();

/**
 * The text for an operator's mistake, with the intended call if it can be guessed; undefined for
 * other errors.
 */
const mistakeIn = (error: unknown): string | undefined => {
  if (error instanceof MissingFileError) {
    const meant = reorderArguments(called.args, error.file, isFile);
    const call = meant && ['greenwave', called.name(), ...meant].join(' ');
    return `${error.message}${call ? `. Did you mean ${call}?` : ''}`;
  }
  if (error instanceof OperatorError || error instanceof ConfigError) return error.message;
  return placeFailure(error);
};

try {
  await program.parseAsync(words, { from: 'user' });
} catch (error) {
  const mistake = mistakeIn(error);
  if (error instanceof CommanderError) {
    // Commander has already printed the mistake. Help and version are no mistakes.
    process.exitCode = error.exitCode === 0 ? 0 : 2;
  } else if (mistake !== undefined) {
    complain(`greenwave: ${mistake}`);
    process.exitCode = 2;
  } else {
    complain(`greenwave: ${error instanceof Error ? error.stack : String(error)}`);
    process.exitCode = 1;
  }
}
await endLog();
