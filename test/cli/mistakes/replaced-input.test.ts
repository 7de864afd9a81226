/** Tests that no command writes its result over one of its inputs. */
import { copyFileSync, linkSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { createProgram } from '../../../cli/program.ts';
import { removeFolder } from '../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-replaced-'));
afterAll(() => removeFolder(folder));

const FILES = ['a', 'b', 'c'];
for (const name of FILES) writeFileSync(join(folder, name), name);
linkSync(join(folder, 'a'), join(folder, 'link-to-a'));
copyFileSync('districts/arterial.json', join(folder, 'town.json'));
copyFileSync('examples/corridor/UTDF.csv', join(folder, 'UTDF.csv'));
writeFileSync(join(folder, 'town.net.xml'), '<net/>');
writeFileSync(join(folder, 'map.geojson'), '{ "type": "FeatureCollection", "features": [] }');

/** Runs the checks that precede a command, and not the command itself. */
const check = async (line: string): Promise<void> => {
  const [name = '', ...words] = line.split(' ');
  const program = await createProgram(name);
  program.commands.find((one) => one.name() === name)?.action(() => {});
  const args = words.map((word) => (word.startsWith('-') ? word : join(folder, word)));
  await program.parseAsync([name, ...args], { from: 'user' });
};

test.each([
  ['import a -o a', '--output', 'a'],
  ['import a -o link-to-a', '--output', 'a'],
  ['import a b c -o c', '--output', 'c'],
  ['export a --geojson -o a', '--output', 'a'],
  ['export a --sumo b -o b', '--output', 'b'],
  ['drive a --report a', '--report', 'a'],
  ['drive a --district b --report b', '--report', 'b'],
  ['retime a --counts b --counts c --report b', '--report', 'b'],
])('greenwave %s is refused', async (line, flag, input) => {
  await expect(check(line)).rejects.toThrow(
    `${flag} would replace the input ${join(folder, input)};`,
  );
});

test.each([
  ['drive a --report town.net.xml', 'a SUMO network'],
  ['drive a --report town.json', 'a district file'],
  ['retime a --force --report UTDF.csv', 'a Synchro file'],
])('greenwave %s does not replace %s', async (line, kind) => {
  await expect(check(line)).rejects.toThrow(`which is ${kind}; choose another path`);
});

test.each([
  'export a --geojson -o map.geojson',
  'import a --force -o town.json',
  'import a -o b',
  'import a -o new',
  'import a --name b -o b',
  'import a/x -o b',
])('greenwave %s may write its output', async (line) => {
  await expect(check(line)).resolves.toBeUndefined();
});
