/**
 * Tests the import of NEMA ring-and-barrier programs, and that a specified minimum green is never
 * reduced.
 */
import { expect, test } from 'vitest';
import type { ImportOptions } from '../../../formats/sumo/import/import-network.ts';
import { importText, twoLights } from './read-fixture.ts';

const east = async (program: string, options: Partial<ImportOptions> = {}) => {
  const text = twoLights.replace('</net>', `${program}</net>`);
  const { district } = await importText(text, options);
  return district.intersections[1];
};

const phase = (name: number, state: string) =>
  `<phase duration="90" state="${state}" minDur="7" maxDur="40" yellow="4" red="2" name="${name}"/>`;

const ringProgram = () => {
  const rings = [
    ['ring1', '0,2,4'],
    ['ring2', '0,6,0'],
  ]
    .map(([key, value]) => `<param key="${key}" value="${value}"/>`)
    .join('');
  const phases = phase(2, 'GGrrr') + phase(4, 'rrrGr') + phase(6, 'rrGrr');
  return `<tlLogic id="east" type="NEMA" programID="n" offset="0">${phases}${rings}</tlLogic>`;
};

test('signal groups are numbered by NEMA phase if the program has phases, and by link otherwise', async () => {
  const numbers = async (program: string, isNumbered?: boolean) => {
    const made = await east(program, { ...(isNumbered && { isNumbered }) });
    return made?.groups.map(({ id, number }) => [id, number]);
  };
  // Two signal groups belong to NEMA phase 2, but only one of them can be assigned that phase
  // number.
  expect(await numbers(ringProgram(), true)).toEqual([
    ['N-r1', 2],
    ['N-r2', undefined],
    ['W-l', 6],
    ['N-ped', 4],
  ]);
  expect(await numbers('', true)).toEqual([
    ['N-r1', 1],
    ['N-r2', 2],
    ['W-l', 3],
    ['N-ped', 4],
  ]);
  expect(await numbers(ringProgram())).toContainEqual(['W-l', undefined]);
});

test('concurrent phases of two rings form one stage, with the yellow and red times of the program', async () => {
  const made = await east(ringProgram());
  expect(made?.stages.map(({ green }) => green)).toEqual([['N-r1', 'N-r2', 'W-l'], ['N-ped']]);
  expect(made?.programs).toMatchObject([{ id: 'n', steps: [{ greenS: 40 }, { greenS: 40 }] }]);
  expect(made?.groups[0]).toMatchObject({ amberS: 4, redClearanceS: 2, minGreenS: 7 });
});

test('the minimum green of an actuated program takes precedence over a shorter configured minimum', async () => {
  const state = (greenS: number, lit: string) =>
    `<phase duration="${greenS}" state="${lit}" minDur="12" maxDur="50"/>`;
  const phases = `${state(30, 'GGGrr')}<phase duration="3" state="yyyrr"/>${state(20, 'rrrGr')}`;
  const program = (type: string) =>
    `<tlLogic id="east" type="${type}" programID="a" offset="0">${phases}</tlLogic>`;
  expect((await east(program('actuated'), { minGreenS: 5 }))?.groups[0]?.minGreenS).toBe(12);
  expect((await east(program('actuated'), { minGreenS: 15 }))?.groups[0]?.minGreenS).toBe(15);
  expect((await east(program('static'), { minGreenS: 5 }))?.groups[0]?.minGreenS).toBe(5);
});
