/**
 * An imported signal program keeps its original cycle length and offset, and the lamps follow both.
 */
import { expect, test } from 'vitest';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { Simulation } from '../../../simulation/district/simulation.ts';
import { importText, twoLights } from './read-fixture.ts';

const phases = (list: readonly [number, string, string?][]) =>
  list
    .map(([seconds, state, more = '']) => `<phase duration="${seconds}" state="${state}" ${more}/>`)
    .join('');
const withProgram = (offsetS: number, list: readonly [number, string, string?][]) =>
  twoLights.replace(
    '</net>',
    `<tlLogic id="east" type="static" programID="a" offset="${offsetS}">${phases(list)}</tlLogic></net>`,
  );
const importProgram = async (offsetS: number, list: readonly [number, string, string?][]) =>
  (await importText(withProgram(offsetS, list))).district.intersections[1]?.programs?.[0];

test('a transition belongs to the preceding stage, even if the program starts with it', async () => {
  const program = await importProgram(10, [
    [4, 'yyyrr'],
    [9, 'rrrGr'],
    [8, 'rrrrr'],
    [30, 'GGGrr'],
  ]);
  expect(program).toMatchObject({
    offsetS: 14,
    steps: [
      { greenS: 9, splitS: 17 },
      { greenS: 30, splitS: 34 },
    ],
  });
});

test('a short green between two stages is part of the transition', async () => {
  const program = await importProgram(0, [
    [30, 'GGGrr'],
    [3, 'yyGrr'],
    [2, 'rrGrr'],
    [3, 'rryrr'],
    [9, 'rrrGr'],
    [8, 'rrrrr'],
  ]);
  expect(program?.steps).toMatchObject([{ splitS: 38 }, { splitS: 17 }]);
});

test('a stage that wraps around the end of the program is imported as one step', async () => {
  const program = await importProgram(50, [
    [12, 'GGGrr'],
    [3, 'yyyrr'],
    [9, 'rrrGr'],
    [8, 'rrrrr'],
    [20, 'GGGrr'],
  ]);
  expect(program).toMatchObject({
    offsetS: 30,
    steps: [
      { greenS: 32, splitS: 35 },
      { greenS: 9, splitS: 17 },
    ],
  });
});

test('phases that `next` skips are not run', async () => {
  const program = await importProgram(0, [
    [30, 'GGGrr'],
    [3, 'yyyrr'],
    [9, 'rrrGr'],
    [8, 'rrrrr', 'next="0"'],
    [70, 'GGrrr'],
  ]);
  expect(program?.steps.map(({ splitS }) => splitS)).toEqual([33, 17]);
});

test('under fixed-time control, the lamps keep the cycle length and offset', async () => {
  const { district: file } = await importText(
    withProgram(20, [
      [24, 'GGGrr'],
      [3, 'yyyrr'],
      [11, 'rrrGr'],
      [9, 'rrrrr'],
    ]),
  );
  const intersections = file.intersections.map((one) => ({ ...one, control: 'fixed' as const }));
  const result = checkDistrict({ ...file, intersections });
  if (!('district' in result)) throw new Error('the district is invalid');
  const greenStarts = new Map<string, number[]>([
    ['west', []],
    ['east', []],
  ]);
  const before = new Map<string, Lamps>();
  const first = { west: 'E-s', east: 'W-l' };
  const city = new Simulation({
    seed: 1,
    district: result.district,
    shown: ({ intersection, lamps, t }) => {
      const group = first[intersection as keyof typeof first];
      if (lamps[group] === 'green' && before.get(intersection)?.[group] !== 'green') {
        greenStarts.get(intersection)?.push(t / 1000);
      }
      before.set(intersection, lamps);
    },
  });
  city.start();
  await city.run(city.now() + 600_000);
  const last = (id: string) => (greenStarts.get(id) ?? []).slice(-4);
  const cycles = (id: string) => last(id).flatMap((at, k, all) => (k > 0 ? at - all[k - 1]! : []));
  for (const cycleS of cycles('west')) expect(cycleS).toBeCloseTo(72, 0);
  for (const cycleS of cycles('east')) expect(cycleS).toBeCloseTo(47, 0);
  const offsetOf = (id: string, cycleS: number) => (last(id).at(-1) ?? 0) % cycleS;
  expect(offsetOf('west', 72)).toBeCloseTo(7, 0);
  expect(offsetOf('east', 47)).toBeCloseTo(20, 0);
});
