/**
 * Tests that `greenwave split` writes valid district files, and that a city file with too many
 * intersections cannot be used as a district file.
 */
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runImport } from '../../../cli/commands/import.ts';
import { runSplit } from '../../../cli/commands/split.ts';
import { readCity } from '../../../runtime/district/files/city-file.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { removeFolder } from '../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-split-'));
afterAll(() => removeFolder(folder));

const captureOutput = () => {
  const printed = { text: '', stderr: '' };
  const writer = {
    writeResult: (more: string) => {
      printed.text += more;
    },
    writeMessage: (more: string) => {
      printed.stderr += more;
    },
  };
  return { printed, writer };
};

const arterial = resolvePackagePath('districts/arterial.json');

test('each district is written as a valid district file', () => {
  const output = join(folder, 'arterial');
  const { printed, writer } = captureOutput();
  runSplit(arterial, { output, maxIntersections: 4 }, writer);
  const files = readdirSync(output);
  expect(files).toEqual(['arterial-1.json', 'arterial-2.json']);
  const districts = files.map((file) => readDistrict(join(output, file)));
  expect(districts.flatMap(({ intersections }) => intersections)).toHaveLength(6);
  expect(printed.text).toBe('');
  expect(printed.stderr).toContain(`2 districts of 3 intersections, written to ${output}`);
});

test('--json prints the summary as one line of JSON', () => {
  const { printed, writer } = captureOutput();
  runSplit(arterial, { output: join(folder, 'json'), maxIntersections: 4, json: true }, writer);
  expect(printed.stderr).toBe('');
  expect(JSON.parse(printed.text)).toMatchObject({
    city: 'arterial',
    districts: [
      { name: 'arterial-1', intersections: 3, neighbours: ['arterial-2'] },
      { name: 'arterial-2', intersections: 3, neighbours: ['arterial-1'] },
    ],
  });
});

test('an output directory that contains files from a different split is rejected', () => {
  const output = join(folder, 'again');
  const { writer } = captureOutput();
  runSplit(arterial, { output, maxIntersections: 2 }, writer);
  const before = readdirSync(output);
  expect(() => runSplit(arterial, { output, maxIntersections: 4 }, writer)).toThrow(
    'remove the files of the previous split',
  );
  expect(readdirSync(output)).toEqual(before);
});

test('a city can be imported and split, but is rejected as a district', async () => {
  const count = 1100;
  const city = join(folder, 'city.csv');
  writeFileSync(city, streetOf(count));
  const output = join(folder, 'city.json');
  const { printed, writer } = captureOutput();
  await runImport(city, { output }, writer);
  expect(printed.stderr).toContain(`split the city with: greenwave split ${output} -o FOLDER`);
  expect(() => readDistrict(output)).toThrow(
    `has ${count} entries, but a district may have at most 1000; split the city: greenwave split CITY.json -o FOLDER`,
  );
  expect(readCity(output).intersections).toHaveLength(count);
  runSplit(output, { output: join(folder, 'city') }, writer);
  const districts = readdirSync(join(folder, 'city'));
  expect(districts).toHaveLength(12);
  expect(readDistrict(join(folder, 'city', districts[0] ?? '')).intersections.length).toBeLessThan(
    101,
  );
});

/** Generates a Synchro UTDF file for a long street with a signal every 100 m. */
const streetOf = (count: number): string => {
  const nodes = Array.from({ length: count }, (_, k) => k + 1);
  const each = (line: (node: number) => string) => nodes.map(line).join('\n');
  return `[Network]
RECORDNAME,DATA
Metric,1
[Nodes]
INTID,TYPE,X,Y
${each((node) => `${node},0,${node * 100},0`)}
[Links]
RECORDNAME,INTID,EB,WB
${each((node) => `Up ID,${node},${node - 1},${node + 1}\nDistance,${node},100,100\nSpeed,${node},50,50`)}
[Lanes]
RECORDNAME,INTID,EBT,WBT,NBT
${each((node) => `Dest Node,${node},${node + 1},${node - 1},0\nPhase1,${node},2,2,4`)}
[Timeplans]
RECORDNAME,INTID,DATA
${each((node) => `Cycle Length,${node},60`)}
[Phases]
RECORDNAME,INTID,D2,D4
${each((node) =>
  ['BRP,111,211', 'MinGreen,5,5', 'MaxGreen,26,26', 'Yellow,3,3', 'AllRed,1,1', 'LocalStart,0,30']
    .map((line) => line.replace(',', `,${node},`))
    .join('\n'),
)}
`;
};
