/**
 * Rejects a word in the place of a command that is none, before any argument is parsed. Commander
 * would print the general help for `help NAME`, and would pass `key lst` to `key FILE`, which
 * creates secret keys.
 */
import type { Command } from 'commander';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { qualifiedNameOf } from '../options/command-line.ts';
import { HELP_POINTER } from '../options/program-help.ts';
import { findSimilarCommands } from '../options/similar-words.ts';

interface Synonyms {
  readonly words: readonly string[];
  /** Follows the word “To”. */
  readonly purpose: string;
  readonly run: string;
}

/** Words that other programs have as commands. */
export const SYNONYMS: readonly Synonyms[] = [
  { words: ['start', 'run', 'demo'], purpose: 'run a district on this machine', run: 'up' },
  { words: ['alarm', 'alarms', 'nodes'], purpose: 'list the nodes and alarms', run: 'status' },
  { words: ['init', 'create'], purpose: 'create a district file', run: 'new --help' },
  {
    words: ['validate', 'verify', 'lint'],
    purpose: 'validate a district file and simulate it',
    run: 'simulate --district FILE',
  },
  { words: ['version'], purpose: 'print the version', run: '--version' },
  {
    words: ['doc', 'docs', 'man', 'manual'],
    purpose: 'read about one command',
    run: 'help COMMAND',
  },
];

export const KEY_SYNONYMS: readonly Synonyms[] = [
  { words: ['help'], purpose: 'list the commands', run: 'key --help' },
  { words: ['initialise', 'initialize'], purpose: 'create the first keys', run: 'key init' },
  { words: ['new', 'create', 'generate'], purpose: 'create a key', run: 'key add' },
  { words: ['show', 'status'], purpose: 'list the keys', run: 'key list' },
  { words: ['rm', 'remove', 'del', 'delete'], purpose: 'revoke a key', run: 'key revoke' },
];

const hasCommand = (parent: Command, name: string): boolean =>
  parent.commands.some((command) => command.name() === name);

/** Returns a sentence with the commands of `parent` that the word may mean. */
const suggest = (parent: Command, word: string, synonyms: readonly Synonyms[]) => {
  const synonym = synonyms.find(({ words }) => words.includes(word.toLowerCase()));
  if (synonym) return `To ${synonym.purpose}, run \`greenwave ${synonym.run}\`.`;
  const names = parent.commands.map((command) => command.name());
  const prefix = parent.parent ? `greenwave ${parent.name()}` : 'greenwave';
  const similar = findSimilarCommands(word, names).map((name) => `\`${prefix} ${name}\``);
  return similar.length > 0 ? `Did you mean ${similar.join(' or ')}?` : undefined;
};

const rejectKeyCommand = (key: Command, args: readonly string[]): void => {
  // No option of `key` itself takes a value.
  const word = args.find((arg) => !arg.startsWith('-'));
  if (word === undefined || hasCommand(key, word) || /[./\\]/.test(word)) return;
  const suggestion = suggest(key, word, KEY_SYNONYMS);
  if (suggestion === undefined) return;
  throw new OperatorError(
    `unknown command key ${word}. ${suggestion}\n` +
      `To create a shared key file of that name, write ./${word}.`,
  );
};

/** `greenwave ntcip help` would otherwise contact a host of that name. */
const rejectHelpAsName = (parent: Command, [name, ...rest]: readonly string[]): void => {
  const command = parent.commands.find((one) => one.name() === name);
  if (!command) return;
  if (rest.join(' ') === 'help') {
    const line = `greenwave ${qualifiedNameOf(command)} --help`;
    throw new OperatorError(`unknown argument help. Did you mean \`${line}\`?`);
  }
  rejectHelpAsName(command, rest);
};

/** Throws an `OperatorError`. `args` are the program's arguments, without a leading `help`. */
export const rejectUnknownCommand = (program: Command, args: readonly string[]): void => {
  const [name = '-', ...rest] = args;
  if (name.startsWith('-')) return;
  const command = program.commands.find((one) => one.name() === name);
  if (!command) {
    const suggestion = suggest(program, name, SYNONYMS);
    const problem = `unknown command ${name}.${suggestion ? ` ${suggestion}` : ''}`;
    throw new OperatorError(`${problem}\n${HELP_POINTER}`);
  }
  if (name === 'key') rejectKeyCommand(command, rest);
  rejectHelpAsName(program, args);
};
