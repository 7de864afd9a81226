/** Tests that every import is marked as unreviewed, and says what to review. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { runImport } from '../../../cli/commands/import.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { listReviewPoints } from '../../../protocol/district/review-points.ts';
import { listObjections } from '../../../runtime/district/files/district-check.ts';
import { readDistrictFile } from '../../../runtime/district/files/district-file.ts';
import { importFiles } from '../../../visualizer/sources/import/import-files.ts';
import { crossing } from '../../cabinet/crossing.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { ROOT } from '../../source-text.ts';

const SOURCES = ['examples/corridor/UTDF.csv', 'test/formats/sumo/two-lights.net.xml'];

const importToFile = async (source: string) => {
  const output = join(temporaryFolder(), 'town.json');
  let text = '';
  const write = (more: string) => {
    text += more;
  };
  await runImport(join(ROOT, source), { output }, { writeResult: write, writeMessage: write });
  return { output, text };
};

test.each(SOURCES)('the import of %s marks and lists every intersection', async (source) => {
  const { output, text } = await importToFile(source);
  const file = readDistrictFile(output);
  for (const one of file.district.intersections) {
    expect(listObjections(one, file)[0]).toContain('marked as unreviewed');
    expect(text).toContain(`\nreview ${one.id}: conflicts, times and flash displays`);
  }
});

test.each(SOURCES)('the web UI marks its import of %s', async (source) => {
  const outcome = await importFiles([
    new File([readFileSync(join(ROOT, source))], basename(source)),
  ]);
  const { intersections = [] } = (
    'content' in outcome ? outcome.content : {}
  ) as Partial<DistrictFile>;
  expect(new Set(intersections.map(({ unreviewed }) => unreviewed))).toEqual(new Set([true]));
});

test('deleting the marks of the bundled corridor releases it, with the same digests', async () => {
  const { output } = await importToFile('examples/corridor/UTDF.csv');
  const digests = readDistrictFile(output).district.intersections.map((one) => digestOf(one));
  writeFileSync(output, readFileSync(output, 'utf8').replaceAll(/^.*"unreviewed": true.*\n/gm, ''));
  const file = readDistrictFile(output);
  expect(file.district.intersections.flatMap((one) => listObjections(one, file))).toEqual([]);
  expect(file.district.intersections.map((one) => digestOf(one))).toEqual(digests);
});

test('the review names an accepted trap, a short amber and a missing red clearance', () => {
  const pair: [string, string] = ['left', 'south'];
  const groups = crossing().groups.map((group) =>
    group.id === 'east' ? { ...group, amberS: 1, redClearanceS: 0 } : group,
  );
  const intersection = { ...crossing(), groups, opposing: [pair], yellowTraps: [pair] };
  expect(listReviewPoints(intersection, {}).slice(1)).toEqual([
    'yellow trap: left with south',
    'short amber: east (1 s)',
    'no red clearance: east',
    'implausible value: east.amberS',
  ]);
});
