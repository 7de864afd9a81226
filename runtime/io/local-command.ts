/**
 * Formats the commands that a program suggests to its own user, for the shell of this system. Text
 * that is sent to other hosts or written to a journal must not depend on the system, and uses
 * `protocol/suggested-command.ts` directly.
 */
import {
  formatCommand,
  type Invocation,
  quoteArgument,
  type SuggestedCommand,
  suggestCommand,
} from '../../protocol/suggested-command.ts';
import { quoteForShell } from './child-processes.ts';

export const quoteLocalArgument = (word: string): string =>
  process.platform === 'win32' ? quoteForShell(word) : quoteArgument(word);

/** Formats a command for a line of its own. */
export const formatLocalCommand = (command: SuggestedCommand, invocation?: Invocation): string =>
  formatCommand(command, { ...invocation, quote: quoteLocalArgument });

/** Formats a command for use within a sentence. */
export const suggestLocalCommand = (command: SuggestedCommand, invocation?: Invocation): string =>
  suggestCommand(command, { ...invocation, quote: quoteLocalArgument });
