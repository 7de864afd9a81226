/**
 * Warns if an option is repeated and its earlier value is discarded. Commander keeps only the last
 * value, unless the option's parser collects them. No list of such parsers is needed: an earlier value
 * was discarded if the last one alone gives the same result.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Command, Option } from 'commander';

/** Must be called after the options of the command and its subcommands were added. */
export const warnOfRepeatedOptions = (command: Command, warn: (message: string) => void): void => {
  const given = new Set<string>();
  const reported = new Set<string>();
  for (const option of command.options.filter(({ required, optional }) => required || optional)) {
    const key = option.attributeName();
    // Commander's own listener was added first, so the new value is already stored.
    command.on(`option:${option.name()}`, (text: string | null) => {
      if (given.has(key) && !reported.has(key) && !hasCollected(command, option, text)) {
        reported.add(key);
        warn(`${option.long} is given more than once; only its last value is used`);
      }
      given.add(key);
    });
  }
  for (const subcommand of command.commands) warnOfRepeatedOptions(subcommand, warn);
};

const hasCollected = (command: Command, option: Option, text: string | null): boolean => {
  const value: unknown = command.getOptionValue(option.attributeName());
  // A number or a text holds one value, and may differ between two parses, as a deadline does.
  if (typeof value !== 'object') return false;
  if (!option.parseArg) return option.variadic;
  const last = text ?? option.presetArg;
  return !isDeepStrictEqual(value, option.parseArg(`${last}`, option.defaultValue));
};
