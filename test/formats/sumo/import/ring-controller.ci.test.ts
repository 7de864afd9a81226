/** The import of a dual-ring program keeps the timing of the Synchro file that it came from. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { exportPrograms } from '../../../../formats/sumo/export/export-programs.ts';
import { importNetwork } from '../../../../formats/sumo/import/import-network.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { formatProgramFile } from '../../../../formats/sumo/programs/program-file.ts';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { readActuatedControllers } from '../../../../formats/synchro/utdf/actuation.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../../../protocol/district/district.ts';
import { statedMaxGreenS } from '../../../../protocol/district/signal-rules.ts';
import { importScenarioDistrict } from '../../../../studies/drive/scenario-district.ts';
import { formatBaselinePrograms } from '../../../../studies/drive/simulator/baseline-programs.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const streets = read('../export/main-street.net.xml');
const timing = read('../../synchro/main-street.csv');

const buildXml = async (utdf: string) => {
  const { programs } = exportPrograms(
    importUtdf(utdf, { name: 'main' }).district.intersections,
    await readSumoNetwork([streets]),
    readActuatedControllers(utdf),
  );
  return streets.replace('</net>', `${formatProgramFile(programs)}</net>`);
};
const buildRoads = async (utdf = timing) => readSumoNetwork([await buildXml(utdf)]);
const importRoads = async (utdf?: string) =>
  importNetwork(await buildRoads(utdf), { name: 'main', isNumbered: true }).district;

/** Returns the signal group of a phase of the first signal. */
const groupOf = ({ intersections }: DistrictFile, phase: number) => {
  const group = intersections[0]?.groups.find((one) => 'number' in one && one.number === phase);
  if (!group) throw new Error(`no group has phase ${phase}`);
  return group;
};

test('the plan has the cycle, offset, splits and coordinated phases of the file', async () => {
  const district = await importRoads();
  expect(checkDistrict(district)).toHaveProperty('district');
  const [plan] = district.plans ?? [];
  expect(plan?.cycleS).toBe(90);
  const [first, second] = plan?.intersections ?? [];
  // Phase 2 begins 2 s before phase 6, during the amber of phase 5.
  expect(first?.splits.map(({ splitS }) => splitS)).toEqual([13, 2, 35.5, 12, 27.5]);
  expect([first?.offsetS, second?.offsetS]).toEqual([12.5, 40]);
  expect(first?.coordinated).toEqual([2, 6].map((phase) => groupOf(district, phase).id));
  expect(district.intersections[0]?.programs?.[0]?.timetable?.cycleS).toBe(90);
});

test('each signal group has the passage time, amber and recall of its phase', async () => {
  const district = await importRoads();
  expect(groupOf(district, 2)).toMatchObject({ passageS: 3, amberS: 3.5, recall: 'maximum' });
  expect(groupOf(district, 1)).toMatchObject({ passageS: 1.5, amberS: 3, minGreenS: 5 });
  expect(statedMaxGreenS(groupOf(district, 2))).toBeUndefined();
  expect(statedMaxGreenS(groupOf(district, 4))).toBe(23);
});

test('a phase is skipped without a call unless it is coordinated or SUMO recalls it', async () => {
  const xml = await buildXml(timing.replace(/^Recall,1,.*/m, 'Recall,1,0,0,1,0,0,3,0,0'));
  const listSkipped = async (text: string) => {
    const { district } = importNetwork(await readSumoNetwork([text]), {
      name: 'main',
      isNumbered: true,
    });
    return [1, 2, 3, 6].filter((phase) => groupOf(district, phase).skipWithoutCall);
  };
  expect(await listSkipped(xml)).toEqual([1]);
  expect(await listSkipped(xml.replaceAll(/<param key="minRecall"[^>]*>/g, ''))).toEqual([]);
});

test('a free-running controller gets no plan, and its maximum greens are limits', async () => {
  const district = await importRoads(timing.replaceAll(/(Control Type,\d),3/g, '$1,2'));
  expect(district.plans).toBeUndefined();
  expect(statedMaxGreenS(groupOf(district, 2))).toBe(32.5);
});

test('a NEMA program has rings, and a stage for a left turn beside its through movement', async () => {
  const district = await importRoads();
  const { hasRings, stages = [], adaptiveStages = [] } = district.intersections[0] ?? {};
  expect(hasRings).toBe(true);
  for (const phases of [
    [1, 6],
    [3, 8],
    [4, 7],
  ]) {
    const green = expect.arrayContaining(phases.map((phase) => groupOf(district, phase).id));
    expect([...stages, ...adaptiveStages]).toContainEqual(expect.objectContaining({ green }));
  }
});

test('the baseline with fixed times keeps the cycle', async () => {
  const xml = formatBaselinePrograms(await buildRoads(), { control: 'sumo-fixed' });
  const durationsS = [...xml.matchAll(/duration="([\d.]+)"/g)].map(([, s]) => Number(s));
  expect(durationsS.reduce((sum, s) => sum + s)).toBe(2 * 90);
});

describe('a crossing that needs 21 s beside a minimum green of 8 s', () => {
  const prepareRun = async (utdf: string) => {
    const roads = await buildRoads(utdf);
    const messages: string[] = [];
    const { district } = importScenarioDistrict(
      { roads, network: 'main', beginS: 0 },
      { control: 'adaptive', redClearance: 'network', minGreen: 5, forecasts: true },
      (warnings) => messages.push(...warnings.map(({ message }) => message)),
    );
    const phases = roads.programs.findLast(({ light }) => light === '1')?.phases ?? [];
    const baselineS = phases.find(({ nema }) => nema?.name === '4')?.minS;
    return { minimumsS: [baselineS, groupOf(district, 4).minGreenS], messages };
  };

  test('is served by neither side of a comparison if it has no recall, with a warning', async () => {
    const { minimumsS, messages } = await prepareRun(timing);
    expect(minimumsS).toEqual([8, 8]);
    expect(messages).toContainEqual(expect.stringContaining('nobody calls'));
  });

  test.each([2, 4])('is served by both sides on recall %i', async (recall) => {
    const utdf = timing.replace('Recall,1,0,3,0,0,', `Recall,1,0,3,0,${recall},`);
    expect((await prepareRun(utdf)).minimumsS).toEqual([21, 21]);
  });

  test('becomes a signal group on call in an imported district file', async () => {
    const district = await importRoads();
    const crossing = district.intersections[0]?.groups.find(({ id }) => id === 'N-ped');
    expect(groupOf(district, 4).minGreenS).toBe(8);
    expect(crossing).toMatchObject({ onCall: true });
    expect((crossing?.minGreenS ?? 0) + (crossing?.amberS ?? 0)).toBe(21);
  });
});
