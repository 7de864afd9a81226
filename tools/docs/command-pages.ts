/** Generates docs/reference/commands.md from the CLI's command definitions. */
import type { Command } from 'commander';
import { loadCommands } from '../../cli/commands.ts';
import {
  DocumentedCommand,
  EXIT_CODE_DESCRIPTIONS,
  USAGE_ERROR,
  USAGE_OR_DISTRICT_ERROR,
} from '../../cli/options/documented-command.ts';

const commandGroups = await loadCommands();

const isDocumented = (command: Command) => command instanceof DocumentedCommand;

/**
 * Escapes text for a Markdown table: `|` would end the cell, and `<` outside a code span would
 * start an HTML tag.
 */
const escapeCell = (text: string): string =>
  text
    .replaceAll('|', '\\|')
    .split('`')
    .map((part, index) => (index % 2 === 0 ? part.replaceAll('<', '&lt;') : part))
    .join('`');

const formatTable = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');

/** Generates the table of all commands by category, and the table of common exit codes. */
export const commandList = (): string => {
  const rows = Object.entries(commandGroups).flatMap(([group, commands]) =>
    commands.map((command, index) => {
      const name = command.name();
      return [
        index === 0 ? `**${group}**` : '',
        `[${name}](#greenwave-${name})`,
        formatDescription(command),
      ];
    }),
  );
  const codes = Object.entries(EXIT_CODE_DESCRIPTIONS).map(([code, meaning]) => [
    code,
    escapeCell(meaning),
  ]);
  return [
    formatTable(['Category', 'Command', 'Description'], rows),
    formatTable(['Exit code', 'Meaning'], codes),
    'Code 2 also means that the district rejected the request, or that no district was found. The section of a command lists that code only if it has a further meaning there.',
  ].join('\n\n');
};

const formatDescription = (command: Command): string => escapeCell(command.description());

/** An option is common if this many commands have it with the same description and default. */
const COMMON_USES_MIN = 3;

/** Returns the table rows of a command's arguments and options, with the same text as `--help`. */
const listOptions = (command: Command) => {
  const help = command.createHelp();
  const entries = [
    ...help.visibleArguments(command).map((one) => ({
      flag: one.name(),
      term: help.argumentTerm(one),
      text: help.argumentDescription(one),
    })),
    ...help.visibleOptions(command).map((option) => ({
      flag: option.long ?? option.flags,
      term: help.optionTerm(option),
      text: help.optionDescription(option),
    })),
  ];
  return entries
    .filter(({ flag }) => flag !== '--help')
    .map(({ flag, term, text }) => ({ flag, row: [`\`${term}\``, escapeCell(text)] }));
};

const allCommands: readonly Command[] = Object.values(commandGroups)
  .flat()
  .flatMap((command) => [command, ...command.commands.filter(isDocumented)]);

/** Returns the rows of the common options by flag. Of a flag's meanings, the most used one counts. */
const findCommonOptions = (): ReadonlyMap<string, readonly string[]> => {
  const options = allCommands
    .flatMap(listOptions)
    .filter(({ flag }) => flag.startsWith('--') || flag === 'district');
  const keys = options.map(({ row }) => row.join());
  return new Map(
    options
      .map((option, index) => ({
        ...option,
        uses: keys.filter((key) => key === keys[index]).length,
      }))
      .filter(({ uses }) => uses >= COMMON_USES_MIN)
      .sort((one, other) => one.flag.localeCompare(other.flag, 'en') || one.uses - other.uses)
      .map(({ flag, row }) => [flag, row]),
  );
};

const commonOptions = findCommonOptions();

export const commandReference = (): string =>
  [
    '## Common options',
    'The section of each command names the common options that it accepts. On every command, an option that takes one value keeps its last if it is repeated, and a warning says so.',
    formatTable(['Option', 'Description'], [...commonOptions.values()]),
    ...Object.entries(commandGroups).flatMap(([group, commands]) => [
      `## ${group}`,
      ...commands.map((command) => formatSection(command)),
    ]),
  ].join('\n\n');

const formatSection = (command: DocumentedCommand, parent?: Command): string => {
  const { notes = [], examples } = command.documentation;
  const exampleBlocks = examples.map(({ does, run, prints, needs }) => {
    const requirement = needs === undefined ? '' : ` (requires ${needs})`;
    const lines = [...run.split('\n').map((line) => `$ ${line}`), ...(prints ? [prints] : [])];
    return `${escapeCell(does)}${requirement}:\n\n\`\`\`console\n${lines.join('\n')}\n\`\`\``;
  });
  return [
    parent
      ? `#### greenwave ${parent.name()} ${command.name()}`
      : `### greenwave ${command.name()}`,
    `${formatDescription(command)}.`,
    ...(parent ? [] : [`\`\`\`\n${formatUsage(command)}\n\`\`\``]),
    ...notes.map(escapeCell),
    ...exampleBlocks,
    ...formatOptions(command),
    formatExits(command),
    ...command.commands.filter(isDocumented).map((one) => formatSection(one, command)),
  ].join('\n\n');
};

/** Lists the exit codes of a command, except the usual meanings of code 2. */
const formatExits = (command: DocumentedCommand): string => {
  const lines = command
    .exits()
    .filter(([, meaning]) => meaning !== USAGE_ERROR && meaning !== USAGE_OR_DISTRICT_ERROR)
    .map(([code, meaning]) => `- ${code}: ${escapeCell(meaning)}`);
  return `Exit codes:\n\n${lines.join('\n')}`;
};

const formatUsage = (command: Command): string =>
  [command, ...command.commands]
    .map((one) => {
      const usage = one.parent === command ? `${command.name()} ${one.name()}` : one.name();
      return `greenwave ${usage} ${one.usage()}`.replace(/^ +/gm, '');
    })
    .join('\n');

/** An earlier command is referred to if it describes this many options in the same words. */
const SHARED_OPTIONS_MIN = 3;

const isCommon = ({ flag, row }: ReturnType<typeof listOptions>[number]): boolean =>
  commonOptions.get(flag)?.join() === row.join();

/** Returns the first earlier command that has several of this one's options, and those options. */
const findSharedOptions = (command: Command) => {
  const own = listOptions(command).filter((option) => !isCommon(option));
  return allCommands
    .slice(0, allCommands.indexOf(command))
    .filter(({ parent }) => !allCommands.some((one) => one === parent))
    .map((earlier) => {
      const rows = new Set(listOptions(earlier).map(({ row }) => row.join()));
      return { name: earlier.name(), options: own.filter(({ row }) => rows.has(row.join())) };
    })
    .find(({ options }) => options.length >= SHARED_OPTIONS_MIN);
};

/** Generates the table of a command's own arguments and options, and names those described elsewhere. */
const formatOptions = (command: Command): string[] => {
  const options = listOptions(command);
  const common = options.filter(isCommon);
  const shared = findSharedOptions(command);
  const described = new Set([...common, ...(shared?.options ?? [])].map(({ flag }) => flag));
  const rows = options.filter(({ flag }) => !described.has(flag)).map(({ row }) => row);
  const formatFlags = (list: typeof options) => list.map(({ flag }) => `\`${flag}\``).join(', ');
  return [
    ...(rows.length > 0 ? [formatTable(['Argument or option', 'Description'], rows)] : []),
    ...(shared
      ? [
          `Options as for [${shared.name}](#greenwave-${shared.name}): ${formatFlags(shared.options)}.`,
        ]
      : []),
    ...(common.length > 0 ? [`[Common options](#common-options): ${formatFlags(common)}.`] : []),
  ];
};
