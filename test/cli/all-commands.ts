/** Loads all CLI commands with their options. The CLI itself loads each command on demand. */
import { loadCommands } from '../../cli/commands.ts';

const commandGroups = await loadCommands();
export const commands = Object.values(commandGroups).flat();

/** All commands and subcommands, each with the words that call it. */
export const namedCommands = commands.flatMap((command) => [
  { name: command.name(), command },
  ...command.commands.map((sub) => ({ name: `${command.name()} ${sub.name()}`, command: sub })),
]);
