/** Gives a workbook to every argument and option, of every command, that accepts a path. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterAll, expect, test } from 'vitest';
import { createProgram } from '../../cli/program.ts';
import { removeFolder } from '../remove-folder.ts';
import { commands } from './all-commands.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-workbooks-'));
afterAll(() => removeFolder(folder));

const write = (name: string, content: string): string => {
  writeFileSync(join(folder, name), content, 'latin1');
  return join(folder, name);
};

const WORKBOOKS = [
  write('a.xlsx', 'PK\x03\x04\x14\0\0\0\b\0[Content_Types].xml'),
  write('a.ods', 'PK\x03\x04\x14\0\0\0\0\0mimetypeapplication/vnd.oasis.opendocument.spreadsheet'),
  write('a.xls', '\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1'),
];
const text = write('text.xlsx', 'a,b\n');

/** Values for the other required arguments and options. The first that is accepted is used. */
const FILLERS = ['x', '127.0.0.1:1', 'nats://127.0.0.1:1', '1', 'plan', 'files:x'];

interface Slot {
  readonly parseArg?: ((value: string, previous: never) => unknown) | undefined;
}

const accepts = ({ parseArg }: Slot, value: string): boolean => {
  try {
    parseArg?.(value, undefined as never);
    return true;
  } catch {
    return false;
  }
};

const keepsPath = (slot: Slot, path: string): boolean =>
  accepts(slot, path) && [slot.parseArg?.(path, undefined as never) ?? path].flat().includes(path);

const fill = (slot: Slot): string => FILLERS.find((value) => accepts(slot, value)) ?? '';

/** Returns a command line for each place of a command that accepts a path. */
const listCommandLines = (command: Command, names: readonly string[], path: string): string[][] => {
  const { registeredArguments: slots, options } = command;
  const required = options.flatMap((one) => (one.mandatory ? [one.long ?? '', fill(one)] : []));
  const build = (values: readonly string[], ...more: string[]) => [
    ...names,
    ...values,
    ...required,
    ...more,
  ];
  const others = slots.filter((slot) => slot.required).map(fill);
  return [
    ...slots.flatMap((slot, k) =>
      accepts(slot, path)
        ? [build([...slots.slice(0, k).map(fill), path, ...others.slice(k + 1)])]
        : [],
    ),
    ...options
      .filter((option) => (option.required || option.optional) && keepsPath(option, path))
      .map((option) => build(others, option.long ?? '', path)),
    ...command.commands.flatMap((sub) => listCommandLines(sub, [...names, sub.name()], path)),
  ];
};

/** Returns the error that precedes the command's action. The action never runs. */
const parse = async (args: readonly string[]): Promise<string> => {
  const program = await createProgram(args[0]);
  // Other test files share the command objects, which keep this program and its hook as a parent.
  let isParsing = true;
  program.hook('preAction', () => {
    if (isParsing) throw new Error('accepted');
  });
  const message = await program.parseAsync(args, { from: 'user' }).then(
    () => '',
    (error: Error) => error.message,
  );
  isParsing = false;
  return message;
};

test.each(commands.map((command) => [command.name(), command] as const))(
  'greenwave %s names a workbook in every place',
  async (name, command) => {
    for (const path of WORKBOOKS) {
      for (const args of listCommandLines(command, [name], path)) {
        expect(await parse(args), args.join(' ')).toContain(`${path} is a workbook`);
      }
    }
  },
);

test('the table covers the file options, and a file is judged by its content', {
  tags: 'posix',
}, async () => {
  const lines = commands.flatMap((command) => listCommandLines(command, [command.name()], text));
  const flags = commands.flatMap(({ options }) =>
    options.filter((one) => /<(file|path|dir|folder)>/.test(one.flags)),
  );
  expect(lines.length).toBeGreaterThan(flags.length);
  expect(flags.filter((option) => !keepsPath(option, text)).map(({ long }) => long)).toEqual([]);
  expect(await parse(['measures', text])).toBe('accepted');
});
