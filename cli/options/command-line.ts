/** Keeps a command line as it was typed, so that a message can repeat it with a correction. */
import type { Command } from 'commander';

/** The values of the options that were typed, by flag. An option without a value has `true`. */
export type TypedOptions = Readonly<Record<string, readonly string[] | true>>;

/** Returns the name of a command with that of its parent, such as `key add`. */
export const qualifiedNameOf = (command: Command): string =>
  command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();

/** Returns the innermost command that the parsed arguments have named. */
export const findCalledCommand = (command: Command): Command => {
  const subcommand = command.commands.find((one) => one.name() === command.args[0]);
  return subcommand ? findCalledCommand(subcommand) : command;
};

/** Returns an object that is filled during parsing. Commander itself keeps only parsed values. */
export const recordOptions = (program: Command): TypedOptions => {
  const typed: Record<string, readonly string[] | true> = {};
  const listen = (command: Command): void => {
    for (const option of command.options) {
      const flag = option.long ?? option.flags;
      command.on(`option:${option.name()}`, (text?: string | null) => {
        const earlier = typed[flag];
        const values = typeof earlier === 'object' ? earlier : [];
        typed[flag] = typeof text !== 'string' || [...values, text];
      });
    }
    command.commands.forEach(listen);
  };
  listen(program);
  return typed;
};
