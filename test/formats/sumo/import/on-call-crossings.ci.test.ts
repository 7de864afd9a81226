/** A stated crossing that is on call costs nothing until it is called, and then gets its full time. */
import { describe, expect, test } from 'vitest';
import { validateImport } from '../../../../formats/import/import-result.ts';
import { exportPrograms } from '../../../../formats/sumo/export/export-programs.ts';
import { importNetwork } from '../../../../formats/sumo/import/import-network.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { formatProgramFile } from '../../../../formats/sumo/programs/program-file.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { importScenarioDistrict } from '../../../../studies/drive/scenario-district.ts';
import { importExistingDistrict } from '../../../../studies/retime-sumo/retimed-district.ts';
import { runSignals } from '../../../machines/signals/signal-control/dual-ring.ts';
import { buildNetwork } from './network-sketch.ts';

/** The crossing needs 7 s of walk and 18 s of clearance, in the third phase. */
const buildStreets = (program: string, key: string) =>
  buildNetwork({ links: ['W>E s', 'N>S s'], foes: ['0-1'], program }).replace(
    '</tlLogic>',
    `<param key="greenwave.${key}:2:west" value="7 18"/>$&`,
  );

const readRoads = (key: string, greenS = 8) =>
  readSumoNetwork([buildStreets(`30 Gr, 3 yr, ${greenS} rG, 3 ry`, key)]);

const importLight = async (key: string, greenS?: number) => {
  const imported = importNetwork(await readRoads(key, greenS), { name: 'town' });
  const intersection = validateImport('town', imported).district.intersections[0] as Intersection;
  return { intersection, messages: imported.warnings.map(({ message }) => message).join('\n') };
};

describe('a crossing that is longer than its vehicle green', () => {
  test('makes its light fixed unless it is marked as on call', async () => {
    expect((await importLight('crossing')).intersection.control).toBe('fixed');
    const { intersection, messages } = await importLight('crossingOnCall');
    expect(intersection.control).toBeUndefined();
    expect(messages).toContain('west in its program, so fixed-time control leaves its cycle');
  });

  test.each(['actuated', 'adaptive'] as const)(
    'gets its full walk and clearance under %s control, only after a call',
    async (control) => {
      const { intersection } = await importLight('crossingOnCall');
      const [main = '', side = ''] = intersection.stages.map(({ green }) => green[0]);
      const { periodsOf } = runSignals(
        { ...intersection, control },
        {
          traffic: (s) => [s % 20 < 10 ? main : side],
          inputs: { 100: ['call', 'west'] },
          seconds: 200,
        },
      );
      const walks = periodsOf('west').filter(([fromS]) => fromS > 60);
      const [[walkS, clearanceS] = [0, 0]] = walks;
      const clearance = periodsOf('west', (lamp) => lamp === 'amber').at(-1) ?? [0, 0];
      expect(walks).toHaveLength(1);
      expect(walkS).toBeGreaterThan(100);
      expect(clearanceS - walkS).toBeGreaterThanOrEqual(6.95);
      expect(clearance.map((atS) => Math.round(atS - clearanceS))).toEqual([0, 18]);
      const nextMainS = periodsOf(main).find(([, untilS]) => untilS > walkS)?.[0];
      expect(nextMainS).toBeGreaterThanOrEqual(clearanceS + 18 + 2.95);
      const uncalled = periodsOf(side).filter(([fromS, untilS]) => fromS > 60 && untilS < 100);
      expect(Math.min(...uncalled.map(([fromS, untilS]) => untilS - fromS))).toBeLessThan(12);
    },
  );

  test('is left out of a run, where nobody calls it', async () => {
    const messages: string[] = [];
    const { district } = importScenarioDistrict(
      { roads: await readRoads('crossingOnCall'), network: 'town', beginS: 0 },
      { control: 'adaptive', redClearance: 'network', minGreen: 5, forecasts: true },
      (warnings) => messages.push(...warnings.map(({ message }) => message)),
    );
    expect(district.intersections[0]?.control).toBe('adaptive');
    expect(district.intersections[0]?.groups.map(({ id }) => id)).not.toContain('west');
    expect(messages).toContainEqual(expect.stringContaining('nobody calls'));
  });
});

test('a crossing that fits keeps a walk in the timetable, and its mark in an export', async () => {
  const { intersection, messages } = await importLight('crossingOnCall', 25);
  expect(intersection.programs?.[0]?.timetable?.greens['west']).toEqual([
    { fromS: 33, untilS: 40 },
  ]);
  expect(messages).not.toContain('west');
  const { programs } = exportPrograms([intersection], await readRoads('crossing'));
  expect(formatProgramFile(programs)).toMatch(
    /greenwave\.crossingOnCall:[\d,]+:west" value="7 18 /,
  );
});

test('a retiming ignores the mark beside a green that covers the crossing', async () => {
  const importWith = async (key: string) =>
    importExistingDistrict({ file: 'town.sumocfg', roads: await readRoads(key, 25) });
  expect(await importWith('crossingOnCall')).toEqual(await importWith('crossing'));
});

test('a long all-red after the parallel green does not become the buffer of a crossing', async () => {
  const xml = buildStreets('30 Gr, 3 yr, 25 rG, 3 ry, 59 rr', 'crossingOnCall');
  const { district } = importNetwork(await readSumoNetwork([xml]), { name: 'town' });
  expect(district.intersections[0]?.groups.at(-1)).toMatchObject({ id: 'west', onCall: true });
  expect(district.intersections[0]?.groups.at(-1)?.redClearanceS).toBeLessThanOrEqual(10);
});

describe('a mark that was edited by hand', () => {
  const importKey = async (key: string) => {
    const xml = buildStreets('30 Gr, 3 yr, 8 rG, 3 ry', 'KEY').replace('greenwave.KEY:2:west', key);
    return importNetwork(await readSumoNetwork([xml]), { name: 'town' });
  };

  test.each([
    'Greenwave.crossingOnCall:2,3:west',
    'greenwave.crossingoncall:2,3:west',
    ' greenwave.crossingOnCall:2, 3:west',
  ])('is read from “%s”', async (key) => {
    expect(await importKey(key)).toEqual(await importKey('greenwave.crossingOnCall:2,3:west'));
  });

  test.each([
    'greenwave.crosingOnCall:2:west',
    'grenwave.crossingOnCall:2:west',
    'crossingOnCall:2:west',
  ])('is refused as “%s”', async (key) => {
    await expect(importKey(key)).rejects.toThrow(`${key} is unknown`);
  });

  test.each([
    ['0,2', true],
    ['2,3', false],
    ['3,0', false],
  ])('with the phases %s is reported as not consecutive: %s', async (phases, isReported) => {
    const { warnings } = await importKey(`greenwave.crossingOnCall:${phases}:west`);
    expect(warnings.some(({ message }) => message.includes('not consecutive'))).toBe(isReported);
  });
});

test('the key of the phase numbers may have any letter case too', async () => {
  const readPrograms = async (key: string) => {
    const xml = buildStreets('30 Gr, 3 yr, 8 rG, 3 ry', 'KEY').replace('greenwave.KEY:2:west', key);
    return JSON.stringify(await readSumoNetwork([xml]), (_, value) =>
      value instanceof Map ? [...value] : value,
    );
  };
  expect(await readPrograms('Greenwave.phasenumbers')).toContain('"phases":[7,18]');
});

describe('the pedestrians of a crossing', () => {
  const read = (key: string, value: string) =>
    readSumoNetwork([
      buildStreets('30 Gr, 3 yr, 8 rG, 3 ry', 'crossingOnCall').replace(
        '</tlLogic>',
        `<param key="greenwave.${key}" value="${value}"/>$&`,
      ),
    ]);

  test('are written as they were read', async () => {
    const { programs } = await read('pedestrians:west', '900');
    expect(formatProgramFile(programs)).toContain('"greenwave.pedestrians:west" value="900"');
  });

  test.each([
    ['pedestrians:east', '5', 'must follow the parameter of crossing east'],
    ['pedestrians:west', '-5', 'must be a number of pedestrians per hour'],
    ['pedestrians:west', '', 'must be a number of pedestrians per hour'],
  ])('are refused as %s="%s"', (key, value, message) =>
    expect(read(key, value)).rejects.toThrow(message),
  );
});
