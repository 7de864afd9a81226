/** All commands with their options, which the program loads one by one. */
import { loadCommands } from '../../cli/commands.ts';

export const commandGroups = await loadCommands();
export const commands = Object.values(commandGroups).flat();
