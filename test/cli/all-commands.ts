/** Loads all CLI commands with their options. The CLI itself loads each command on demand. */
import { loadCommands } from '../../cli/commands.ts';

const commandGroups = await loadCommands();
export const commands = Object.values(commandGroups).flat();
