/** If a traffic light has several signal programs, the importer selects the one that SUMO runs. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { importNetwork } from '../../../formats/sumo/import/import-network.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { removeFolder } from '../../remove-folder.ts';
import { importText, twoLights } from './read-fixture.ts';

const EAST = 'phase duration="25" state="GGGrr"';
const phases = (greenS: number) =>
  `<phase duration="${greenS}" state="GGGrr"/><phase duration="3" state="yyyrr"/>` +
  '<phase duration="9" state="rrrGr"/><phase duration="8" state="rrrrr"/>';
const program = (id: string, greenS: number) =>
  `<tlLogic id="east" type="static" programID="${id}" offset="4">${phases(greenS)}</tlLogic>`;

/** Imports the network with the given additional file, and returns the programs of `east`. */
const withAdditional = async (content: string, beginS = 0) =>
  (await importScenario(content, beginS)).district.intersections[1]?.programs;

const importScenario = async (content: string, beginS: number) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-programs-'));
  onTestFinished(() => removeFolder(folder));
  writeFileSync(join(folder, 'net.xml'), twoLights);
  writeFileSync(join(folder, 'tls.xml'), `<additional>${content}</additional>`);
  const input = '<net-file value="net.xml"/><additional-files value="tls.xml"/>';
  const file = join(folder, 'a.sumocfg');
  writeFileSync(
    file,
    `<configuration><input>${input}</input><time><begin value="${beginS}"/></time></configuration>`,
  );
  const { roads } = await readScenario(file);
  return importNetwork(roads, { name: 'test' });
};

test('the last of two programs in a network is imported', async () => {
  const text = twoLights.replace('</net>', `${program('new', 40)}</net>`);
  expect(text).toContain(EAST);
  const { district } = await importText(text);
  expect(district.intersections[1]?.programs).toMatchObject([
    { id: 'new', offsetS: 4, steps: [{ greenS: 40 }, { greenS: 9 }] },
  ]);
});

test('a program in an additional file replaces the network’s program', async () => {
  expect(await withAdditional(program('engineers', 33))).toMatchObject([
    { id: 'engineers', offsetS: 4, steps: [{ greenS: 33 }, { greenS: 9 }] },
  ]);
});

test('an additional file can override only the offset', async () => {
  expect(await withAdditional('<tlLogic id="east" programID="0" offset="12"/>')).toMatchObject([
    { id: '0', offsetS: 12, steps: [{ greenS: 25 }, { greenS: 10 }] },
  ]);
});

test.each([
  [0, 'night', 130],
  [129, 'night', 130],
  [130, 'day', 330],
  [500, 'night', undefined],
])(
  'with a WAUT schedule, the program that is active at %d s is imported: %s',
  async (beginS, id, nextS) => {
    const waut =
      '<WAUT id="w" refTime="30" startProg="night"><wautSwitch time="100" to="day"/>' +
      '<wautSwitch time="300" to="night"/></WAUT><wautJunction wautID="w" junctionID="east"/>';
    const made = await importScenario(program('night', 33) + program('day', 40) + waut, beginS);
    expect(made.district.intersections[1]?.programs).toMatchObject([{ id }]);
    const message = `WAUT w switches the program at ${nextS} s; this switch is ignored`;
    expect(made.warnings.filter(({ place }) => place === 'east')).toEqual(
      nextS === undefined ? [] : [{ place: 'east', message }],
    );
  },
);

test('an offset of "begin" is the begin time of the simulation', async () => {
  const text = program('a', 33).replace('offset="4"', 'offset="begin"');
  expect(await withAdditional(text, 70)).toMatchObject([{ id: 'a', offsetS: 70 }]);
});
