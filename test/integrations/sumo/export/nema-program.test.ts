/** Programs that follow sensors have the rings of Synchro’s file, or say why SUMO cannot run them. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exportPrograms } from '../../../../integrations/sumo/export/export-programs.ts';
import { programFile } from '../../../../integrations/sumo/program-file.ts';
import { readSumoNetwork } from '../../../../integrations/sumo/sumo-network.ts';
import { actuatedControllers } from '../../../../integrations/synchro/actuation.ts';
import { importUtdf } from '../../../../integrations/synchro/import-utdf.ts';
import { rawLights } from '../raw-network.ts';
import { comparedRings } from './filed-rings.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const streets = read('main-street.net.xml');
const timing = read('../../synchro/main-street.csv');

const nemaExport = async (utdf = timing) =>
  exportPrograms(
    importUtdf(utdf, { name: 'main' }).district.intersections,
    await readSumoNetwork([streets]),
    actuatedControllers(utdf),
  );

test('rings, gaps, splits, recalls and offsets are those of the file', async () => {
  const { programs, warnings } = await nemaExport();
  expect(comparedRings(timing, programFile(programs))).toEqual({ differences: [], count: 2 });
  expect(warnings).toEqual([]);
});

test('the comparison finds what differs', async () => {
  const { programs } = await nemaExport();
  const other = timing.replace('VehExt,2,3,', 'VehExt,2,4,').replace('Start,1,12.5', 'Start,1,11');
  const { differences } = comparedRings(other, programFile(programs));
  expect(differences).toContain('2 gap of 1: 3, not 4');
  expect(differences).toContain('1 ring1 after 4: 11, not 12.5');
});

test('whoever crosses the traffic of a phase beside it yields', async () => {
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

test('phases with a lane that no sensor of SUMO sees are called in every cycle', async () => {
  // From the south, people turn left on the round green, from a lane of their own.
  const { programs } = await nemaExport(timing.replace('Phase1,1,3,8,', 'Phase1,1,,8,'));
  expect(programs[0]?.params?.get('minRecall')).toBe('8');
});

test('phases that end at a barrier together turn red at once, as SUMO needs it', async () => {
  const utdf = timing.replace('Yellow,1,3,3.5,3,3.5,3,3.5,3,3.5', 'Yellow,1,3,3.5,3,3.5,3,3.5,3,4');
  const { programs, warnings } = await nemaExport(utdf);
  expect(warnings.map(({ place, message }) => `${place} ${message}`)).toEqual([
    '1 phase 4 turns red 0.5 s earlier, to cross the barrier with its neighbour',
  ]);
  expect(comparedRings(utdf, programFile(programs)).differences).toEqual([]);
});

test('a written program is read as it was', async () => {
  const { programs } = await nemaExport();
  const again = await readSumoNetwork(['<net>', programFile(programs), '</net>']);
  expect(again.programs).toEqual(programs);
});

test.each([
  ['Control Type,1,3', 'Control Type,1,0', 'its controller has no sensors'],
  ['Node 0,1,1', 'Node 0,1,1\nNode 1,1,3', 'its controller also serves another light'],
  ['BRP,1,111,112,211,212', 'BRP,1,111,112,211,311', 'SUMO has two barriers, and it has 3'],
  ['BRP,1,111,112', 'BRP,1,112,111', 'SUMO coordinates the last phases before a barrier'],
  ['MinGreen,1,5,10', 'MinGreen,1,10,10', 'the minimum green of phase 1 exceeds its split'],
  ['VehExt,1,1.5,3,', 'VehExt,1,1.5,,', 'phase 2 has no VehExt in the file'],
])('%s as %s: the light keeps its fixed program', async (filed, other, reason) => {
  const { programs, warnings } = await nemaExport(timing.replace(filed, other));
  expect(programs.map(({ type }) => type)).toEqual(['static', 'NEMA']);
  expect(warnings[0]?.message).toContain(reason);
  expect(warnings[0]?.message).toContain('it keeps a fixed program');
});
