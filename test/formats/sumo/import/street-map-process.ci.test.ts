/**
 * `greenwave import` finds the traffic signals in an OpenStreetMap file, using SUMO’s netconvert.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { runImport } from '../../../../cli/commands/import.ts';
import { scenarioCommand } from '../../../../cli/commands/scenario.ts';
import { importSumo } from '../../../../formats/sumo/import/import-sumo.ts';
import { hasSumo } from '../../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../../formats/sumo/scenario.ts';
import { readDistrict } from '../../../../runtime/district/files/district-file.ts';
import { removeFolder } from '../../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-osm-'));
afterAll(() => removeFolder(folder));

const isInstalled = hasSumo('netconvert', process.env);
if (!isInstalled) console.log('skipped the OpenStreetMap import: netconvert is not installed');

const map = readFileSync(fileURLToPath(new URL('crossroads.osm', import.meta.url)), 'utf8');
const silent = { writeResult: () => {}, writeMessage: () => {} };

const save = (name: string, content: string | Uint8Array) => {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
};

const importMap = (name: string, text: string) =>
  runImport(save(name, text), { output: join(folder, 'town.json') }, silent);

const leftHandMap = map.replace(
  '</osm>',
  `<relation id="9"><member type="way" ref="99" role="outer"/>
    <tag k="boundary" v="administrative"/><tag k="driving_side" v="left"/></relation></osm>`,
);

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

test.runIf(isInstalled).each([
  ['no tag', map, undefined, 'right'],
  ['no tag and an option', map, 'left', 'left'],
  ['a tagged boundary', leftHandMap, undefined, 'left'],
] as const)(
  'on a map with %s, the far-side turns yield to oncoming traffic',
  async (name, text, drivingSide, side) => {
    const { district, warnings } = await importSumo(save('side.osm.gz', gzipSync(text)), {
      drivingSide,
    });
    const isAssumed = name === 'no tag';
    expect(/right-hand traffic is assumed/.test(warnings[0]?.message ?? '')).toBe(isAssumed);
    expect(warnings.map(({ message }) => message).join()).toContain('guesses of netconvert');
    const [far, near] = side === 'left' ? ['r', 'l'] : ['l', 'r'];
    for (const { groups, opposing = [], ...rest } of district.intersections) {
      expect([rest.drivingSide, rest.unreviewed === true]).toEqual([side, true]);
      const turns = groups
        .filter(({ id }) => opposing.some(([turn]) => turn === id))
        .map(({ movements = [] }) => movements.map(({ direction }) => direction));
      expect(turns.some((directions) => directions.some((one) => one === far))).toBe(true);
      expect(turns).not.toContainEqual([near]);
    }
  },
);

test.each(['test/formats/sumo/two-lights.net.xml', 'examples/corridor/UTDF.csv'])(
  '--driving-side is refused for %s',
  async (file) => {
    await expect(runImport(file, { drivingSide: 'left' }, silent)).rejects.toThrow(
      'applies only to OpenStreetMap files',
    );
  },
);

test('a map in PBF format is refused with the command that converts it', async () => {
  const file = save('town.osm.pbf', '\0\0\0\r\n\tOSMHeader\x18');
  await expect(runImport(file, {}, silent)).rejects.toThrow('osmium cat');
  await expect(readScenario(file)).rejects.toThrow('osmium cat');
});

test('greenwave scenario names the commands that make a scenario of a map', async () => {
  const run = scenarioCommand.parseAsync([save('town.osm', map)], { from: 'user' });
  await expect(run).rejects.toThrow(/netconvert --osm-files.*right-hand traffic is assumed/s);
});

const tools = join(process.env['SUMO_HOME'] ?? '/usr/share/sumo', 'tools', 'randomTrips.py');

test.runIf(isInstalled && existsSync(tools) && process.platform !== 'win32')(
  'the commands in the error make a scenario with the driving side of the map',
  async () => {
    const message = await readScenario(save("a, b's $(c).osm", leftHandMap)).catch(String);
    const commands = `${message}`.split('\n').filter((line) => line.startsWith('  '));
    execFileSync('sh', ['-ec', commands.join('\n')], { cwd: folder, stdio: 'pipe' });
    const { roads, routes } = await readScenario(join(folder, 'a-b-s-c.sumocfg'));
    expect(roads.isLeftHand).toBe(true);
    expect(readFileSync(routes[0] ?? '', 'utf8')).toContain('<vehicle ');
  },
  60_000,
);
