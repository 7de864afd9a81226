/**
 * Actuated programs reproduce the rings in the Synchro file. If SUMO cannot run a controller, a
 * warning gives the reason.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exportPrograms } from '../../../../formats/sumo/export/export-programs.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { formatProgramFile } from '../../../../formats/sumo/programs/program-file.ts';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { readActuatedControllers } from '../../../../formats/synchro/utdf/actuation.ts';
import { rawLights } from '../raw-network.ts';
import { compareRings } from './nema-comparison.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const streets = read('main-street.net.xml');
const timing = read('../../synchro/main-street.csv');

const nemaExport = async (utdf = timing) =>
  exportPrograms(
    importUtdf(utdf, { name: 'main' }).district.intersections,
    await readSumoNetwork([streets]),
    readActuatedControllers(utdf),
  );

test('rings, gaps, splits, recalls and offsets match the UTDF file', async () => {
  const { programs, warnings } = await nemaExport();
  expect(compareRings(timing, formatProgramFile(programs))).toEqual({ differences: [], count: 2 });
  expect(warnings).toEqual([]);
});

test('the comparison detects differences', async () => {
  const { programs } = await nemaExport();
  const other = timing.replace('VehExt,2,3,', 'VehExt,2,4,').replace('Start,1,12.5', 'Start,1,11');
  const { differences } = compareRings(other, formatProgramFile(programs));
  expect(differences).toContain('2 gap of 1: 3, not 4');
  expect(differences).toContain('1 ring1 after 4: 11, not 12.5');
});

test('a movement that conflicts with a concurrent phase yields', async () => {
  const { programs } = await nemaExport();
  for (const { light, phases, params } of programs) {
    const { foes, response } = rawLights(streets).get(light) ?? {};
    const stateOf = (name: string) => phases.find(({ nema }) => nema?.name === name)?.state ?? '';
    const [one = [], other = []] = ['ring1', 'ring2'].map((ring) => params?.get(ring)?.split(','));
    const sides = [0, 2].flatMap((from) =>
      one
        .slice(from, from + 2)
        .flatMap((a) => other.slice(from, from + 2).map((b) => [stateOf(a), stateOf(b)] as const)),
    );
    const crossing = sides.flatMap(([a, b]) => {
      const shown = [...a].map((letter, k) => [letter, b[k]].sort()[0] ?? 'r');
      return [...(foes ?? [])].flatMap(([link, others]) =>
        [...others].filter((foe) => {
          const yields = (x: number, y: number) => shown[x] === 'g' && response?.get(x)?.has(y);
          const areLit = /g/i.test(shown[link] ?? 'r') && /g/i.test(shown[foe] ?? 'r');
          return areLit && !yields(link, foe) && !yields(foe, link);
        }),
      );
    });
    expect(sides.some(([a, b]) => `${a}${b}`.includes('g'))).toBe(true);
    expect(crossing).toEqual([]);
  }
});

test('a phase with a lane that has no SUMO detector is on minimum recall', async () => {
  // The left turn from the south has its own lane, and is only permissive.
  const { programs } = await nemaExport(timing.replace('Phase1,1,3,8,', 'Phase1,1,,8,'));
  expect(programs[0]?.params?.get('minRecall')).toBe('8');
});

test('phases that end at the same barrier turn red together, as SUMO requires', async () => {
  const utdf = timing.replace('Yellow,1,3,3.5,3,3.5,3,3.5,3,3.5', 'Yellow,1,3,3.5,3,3.5,3,3.5,3,4');
  const { programs, warnings } = await nemaExport(utdf);
  expect(warnings.map(({ place, message }) => `${place} ${message}`)).toEqual([
    '1 phase 4 turns red 0.5 s earlier, to cross the barrier together with the other ring',
  ]);
  expect(compareRings(utdf, formatProgramFile(programs)).differences).toEqual([]);
});

test('the program file round-trips', async () => {
  const { programs } = await nemaExport();
  const reparsed = await readSumoNetwork(['<net>', formatProgramFile(programs), '</net>']);
  expect(reparsed.programs).toEqual(programs);
});

test.each([
  ['Control Type,1,3', 'Control Type,1,0', 'the controller is pretimed'],
  ['Node 0,1,1', 'Node 0,1,1\nNode 1,1,3', 'the controller also operates another traffic light'],
  [
    '211,212,121,122,221,222',
    '211,311,121,122,221,321',
    'SUMO supports two barriers, but the controller has 3',
  ],
  ['BRP,1,111,112', 'BRP,1,112,111', 'SUMO requires coordinated phases to end at a barrier'],
  ['MinGreen,1,5,10', 'MinGreen,1,10,10', 'the minimum green of phase 1 exceeds its split'],
  ['VehExt,1,1.5,3,', 'VehExt,1,1.5,,', 'phase 2 has no VehExt in the UTDF file'],
])('replacing %s with %s exports a fixed-time program instead', async (original, other, reason) => {
  const { programs, warnings } = await nemaExport(timing.replace(original, other));
  expect(programs.map(({ type }) => type)).toEqual(['static', 'NEMA']);
  expect(warnings[0]?.message).toContain(reason);
  expect(warnings[0]?.message).toContain('a fixed-time program is exported instead');
});
