/** Generates the command reference in docs/commands.md from the CLI's command definitions. */
import type { Command } from 'commander';
import { loadCommands } from '../../cli/commands.ts';
import { type DocumentedCommand, EXITS } from '../../cli/options/documented-command.ts';

const commandGroups = await loadCommands();

/**
 * Escapes text for a Markdown table: `|` would end the cell, and `<` outside a code span would
 * start an HTML tag.
 */
const cell = (text: string): string =>
  text
    .replaceAll('|', '\\|')
    .split('`')
    .map((part, place) => (place % 2 === 0 ? part.replaceAll('<', '&lt;') : part))
    .join('`');

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');

/** Generates the table of all commands by category, and the table of common exit codes. */
export const commandList = (): string => {
  const rows = Object.entries(commandGroups).flatMap(([group, commands]) =>
    commands.map((command, place) => {
      const name = command.name();
      return [place === 0 ? `**${group}**` : '', `[${name}](#greenwave-${name})`, purpose(command)];
    }),
  );
  const codes = Object.entries(EXITS).map(([code, meaning]) => [code, cell(meaning)]);
  return [
    table(['Category', 'Command', 'Description'], rows),
    table(['Exit code', 'Meaning'], codes),
  ].join('\n\n');
};

const purpose = (command: Command): string => cell(command.description());

export const commandReference = (): string =>
  Object.entries(commandGroups)
    .flatMap(([group, commands]) => [`## ${group}`, ...commands.map(sectionOf)])
    .join('\n\n');

const sectionOf = (command: DocumentedCommand): string => {
  const { notes = [], examples } = command.documentation;
  const typed = examples.map(({ does, run, prints, needs }) => {
    const more = needs === undefined ? '' : ` (requires ${needs})`;
    const lines = [...run.split('\n').map((line) => `$ ${line}`), ...(prints ? [prints] : [])];
    return `${cell(does)}${more}:\n\n\`\`\`console\n${lines.join('\n')}\n\`\`\``;
  });
  return [
    `### greenwave ${command.name()}`,
    `${purpose(command)}.`,
    `\`\`\`\n${usageOf(command)}\n\`\`\``,
    ...notes.map(cell),
    ...typed,
    partsOf(command),
    table(
      ['Exit code', 'Meaning'],
      command.exits().map(([code, meaning]) => [code, cell(meaning)]),
    ),
  ].join('\n\n');
};

const usageOf = (command: Command): string =>
  [command, ...command.commands]
    .map((one) => {
      const usage = one.parent === command ? `${command.name()} ${one.name()}` : one.name();
      return `greenwave ${usage} ${one.usage()}`.replace(/^ +/gm, '');
    })
    .join('\n');

/**
 * Generates the table of a command's arguments and options, with the same descriptions and defaults
 * as `--help`.
 */
const partsOf = (command: Command): string => {
  const help = command.createHelp();
  const rows = [
    ...help
      .visibleArguments(command)
      .map((one) => [help.argumentTerm(one), help.argumentDescription(one)]),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== '--help')
      .map((one) => [help.optionTerm(one), help.optionDescription(one)]),
  ];
  return table(
    ['Argument or option', 'Description'],
    rows.map(([term = '', meaning = '']) => [`\`${term}\``, cell(meaning)]),
  );
};
