/**
 * `greenwave import` finds the traffic signals in an OpenStreetMap file, using SUMO’s netconvert.
 */
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { runImport } from '../../../../cli/commands/import.ts';
import { hasSumo } from '../../../../integrations/sumo/executables.ts';
import { readDistrict } from '../../../../runtime/files/district-file.ts';
import { removeFolder } from '../../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-osm-'));
afterAll(() => removeFolder(folder));

const isInstalled = hasSumo('netconvert', process.env);
if (!isInstalled) console.log('skipped the OpenStreetMap import: netconvert is not installed');

const map = readFileSync(fileURLToPath(new URL('crossroads.osm', import.meta.url)), 'utf8');
const silent = { writeResult: () => {}, writeMessage: () => {} };

const importMap = (name: string, text: string) => {
  const file = join(folder, name);
  writeFileSync(file, text);
  return runImport(file, { output: join(folder, 'town.json') }, silent);
};

test.runIf(isInstalled)(
  'a map with two signals yields two intersections, even if its file name has special characters',
  async () => {
    await importMap('a, b; $(c) .osm', map);
    const { name, intersections, links } = readDistrict(join(folder, 'town.json'));
    expect(name).toBe('a, b; $(c) ');
    expect(intersections).toHaveLength(2);
    expect(links).toHaveLength(2);
    expect(links[0]?.lengthM).toBeGreaterThan(250);
  },
);

test.runIf(isInstalled).each([
  ['no signals', map.replaceAll('traffic_signals', 'stop'), 'the map has no traffic signals'],
  ['a DOCTYPE', map.replace('<osm', '<!DOCTYPE osm>\n<osm'), 'the file has a DOCTYPE'],
  ['truncated XML', map.slice(0, 900), 'the file is truncated'],
])('a map with %s is rejected', async (_, text, reason) => {
  await expect(importMap('wrong.osm', text)).rejects.toThrow(reason);
});

test('if netconvert is missing, the error explains how to install it', async () => {
  const { PATH, SUMO_HOME } = process.env;
  try {
    process.env['PATH'] = folder;
    delete process.env['SUMO_HOME'];
    await expect(importMap('town.osm', map)).rejects.toThrow('apt-get install sumo');
  } finally {
    process.env['PATH'] = PATH;
    if (SUMO_HOME !== undefined) process.env['SUMO_HOME'] = SUMO_HOME;
  }
  expect(readdirSync(folder)).toContain('town.osm');
});
