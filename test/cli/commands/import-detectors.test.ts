/** An import of a Synchro file gives the detector lengths for the wiring, outside the district. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type ImportArguments, runImport } from '../../../cli/commands/import.ts';
import type { DetectorLength } from '../../../formats/import/imported-district.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { corridor, editCorridor } from '../../studies/scenario/corridor-fixture.ts';

const importText = async (text: string, options: ImportArguments = {}) => {
  const folder = temporaryFolder();
  const [file, output] = [join(folder, 'street.csv'), join(folder, 'street.json')];
  writeFileSync(file, text);
  const chunks: string[] = [];
  const write = (chunk: string) => void chunks.push(chunk);
  await runImport(file, { ...options, output }, { writeResult: write, writeMessage: write });
  return { printed: chunks.join(''), district: JSON.parse(readFileSync(output, 'utf8')) };
};

const COORDINATED = 'Control Type,1,3';

// NBL has a set-back loop, NBT a row of two, SBL none, SBT a damaged cell, and EBT an advance loop.
const mixed = editCorridor(
  COORDINATED,
  'numDetects,1,1,2,,0,1,,1,2,,1,1',
  'DetectPos1,1,20,0,,0,0,,0,0,,0,0\nDetectPos2,1,,14,,,,,,94',
  'DetectSize1,1,6,6,,50,#REF!,,20,6,,50,50\nDetectSize2,1,,6,,,,,,6',
);

test('--json has the length of each stop-line detector, without setback and advance loop', async () => {
  const { printed } = await importText(mixed, { json: true, mainStreetPriority: true });
  const lengths: DetectorLength[] = JSON.parse(printed).detectorLengths;
  const lengthsFrom = (side: string) =>
    lengths.flatMap(({ intersection, lane, lengthM }) =>
      intersection === '1' && lane.startsWith(`1.${side}-`) ? lengthM : [],
    );
  expect([...'SNWE'].map(lengthsFrom)).toEqual([
    [6.1, 1.83],
    [],
    [1.83, 1.83, 6.1],
    [15.24, 15.24, 15.24],
  ]);
});

test('the summary names the lanes that differ, and the district does not change', async () => {
  const { printed, district } = await importText(mixed);
  expect(printed).toMatch(/^ {2}15.24 m \(50 ft\) on 33 lanes$/m);
  expect(printed).toMatch(/^ {2}6.1 m \(20 ft\) on 2 lanes: 1.S-\d+_0, 1.W-\d+_2$/m);
  expect(printed).toMatch(/^ {2}none, or unknown on 2 lanes: 1.N-\d+_0, 1.N-\d+_1$/m);
  expect(district.intersections).toEqual(
    (await importText(editCorridor(COORDINATED))).district.intersections,
  );
});

test('a file without detectors prints no lengths', async () => {
  const { printed } = await importText(corridor.replace(/^(numDetects|DetectSize).*\n/gm, ''));
  expect(printed).not.toContain('lengthM');
});
