/** Networks that SUMO loads are imported, in every notation that SUMO accepts. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { importSumo } from '../../../../library/sumo.ts';
import { removeFolder } from '../../../remove-folder.ts';

const NETWORK = readFileSync(new URL('../two-lights.net.xml', import.meta.url), 'utf8');
const PROGRAM = /<tlLogic[\s\S]*?<\/tlLogic>/;
const FIRST_DURATION = /duration="(\d+)"/;

const importText = (text: string, included = '') => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-networks-'));
  onTestFinished(() => removeFolder(folder));
  writeFileSync(join(folder, 'town.net.xml'), text);
  writeFileSync(join(folder, 'part.xml'), `<part>${included}</part>`);
  return importSumo(join(folder, 'town.net.xml'));
};

const listTimings = async (text: string, included?: string) =>
  (await importText(text, included)).district.intersections
    .map(({ id, programs }) => ({ id, steps: programs?.[0]?.steps }))
    .sort((a, b) => a.id.localeCompare(b.id));

test.each([
  ['times as H:MM:SS', NETWORK.replace(FIRST_DURATION, 'duration="0:00:$1"')],
  ['a program without an id', NETWORK.replace(/ programID="[^"]*"/, '')],
  ['a DOCTYPE that declares nothing', NETWORK.replace('<net ', '<!DOCTYPE net><net ')],
  ['an included file', NETWORK.replace(PROGRAM, '<include href="part.xml"/>')],
])('a network with %s has the same timing', async (_, text) => {
  expect(text).not.toBe(NETWORK);
  expect(await listTimings(text, PROGRAM.exec(NETWORK)?.[0])).toEqual(await listTimings(NETWORK));
});

test('a light that exceeds a limit of district files stays with SUMO, and the others are imported', async () => {
  const { district, warnings } = await importText(
    NETWORK.replace('"2"  state="rrrrsrr"', '"99999" state="rrrrsrr"'),
  );
  expect(district.intersections).toHaveLength(1);
  expect(JSON.stringify(warnings)).toMatch(/for 99999 s.*shorten.*SUMO keeps control/);
});

test.each([
  ['a Git LFS pointer', 'version https://git-lfs.github.com/spec/v1\nsize 5\n', 'git lfs pull'],
  ['a circular include', '<net><include href="town.net.xml"/></net>', 'circular include'],
  ['an include outside its directory', '<net><include href="../a.xml"/></net>', '--scenario-root'],
])('%s is rejected with a remedy', async (_, text, remedy) => {
  await expect(importText(text)).rejects.toThrow(remedy);
});
