/** Tests the files that `greenwave generate` writes. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { generateCommand } from '../../../cli/commands/generate.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-generate-'));
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const generate = (...args: string[]) =>
  generateCommand.parseAsync([...args, '-o', folder], { from: 'user' });
const chart = () => join(folder, 'chart.json');

test('the coverage of a machine is merged into the existing coverage file', async () => {
  const machinesIn = () =>
    (JSON.parse(readFileSync(chart(), 'utf8')) as { machine: string }[]).map(
      ({ machine }) => machine,
    );
  await generate('node', '--chart', chart());
  expect(machinesIn()).toEqual(['node']);
  await generate('arrivals', '--chart', chart());
  await generate('node', '--chart', chart());
  expect(machinesIn()).toEqual(['node', 'arrivals']);
  expect(readdirSync(folder).sort()).toEqual(['arrivals.test.ts', 'chart.json', 'node.test.ts']);
});

test('the last line says where the tests are and how to run them, also if none has changed', async () => {
  await generate('node');
  await generate('node');
  const printed = vi.mocked(process.stdout.write).mock.calls.map(([text]) => `${text}`);
  expect(printed.at(-2)).toContain('no file has changed');
  expect(printed.at(-1)).toContain(`The tests are in ${folder}. Run them with \`npx vitest run `);
});

test('a file that is not a coverage file is not overwritten', async () => {
  writeFileSync(chart(), 'a letter');
  await expect(generate('node', '--chart', chart())).rejects.toThrow(/is not a coverage file/);
  expect(readFileSync(chart(), 'utf8')).toBe('a letter');
});

test('an unwritable output path is reported before generation starts', async () => {
  // The module does not exist, so the error would be different if the command got as far as
  // generating tests.
  const file = join(folder, 'file');
  writeFileSync(file, '');
  await expect(generate('./none.js', '--chart', folder)).rejects.toMatchObject({ code: 'EISDIR' });
  const into = ['./none.js', '-o', join(file, 'within')];
  await expect(generateCommand.parseAsync(into, { from: 'user' })).rejects.toMatchObject({
    code: process.platform === 'win32' ? 'ENOENT' : 'ENOTDIR',
  });
});

test('--check lists outdated files and writes nothing', async () => {
  const file = join(folder, 'node.test.ts');
  writeFileSync(file, 'old');
  await expect(generate('node', '--check')).rejects.toThrow(`not up to date: ${file}`);
  expect(readFileSync(file, 'utf8')).toBe('old');
});
