/**
 * Runs real nodes at an intersection with crossings and bicycle lanes. Waiting pedestrians and
 * cyclists place calls with every type of sensor, and their waiting times are reported.
 */
import { describe, expect, test } from 'vitest';
import { hasSumo } from '../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { SENSING, type Sensing } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Control } from '../../../protocol/district/district.ts';
import { performRun } from '../../../studies/comparison/study-run.ts';
import { drive } from '../../../studies/drive/drive-run.ts';
import { buildScenarioDistrict } from '../../../studies/drive/scenario-district.ts';
import { summarisePedestrianWaits } from '../../../studies/drive/summary/risk-counts.ts';
import { makeCrossing } from '../../formats/sumo/crossing-network.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';

const canRun = isInstalled && hasSumo('netgenerate', process.env);

warnIfSumoMissing('pedestrians and bicycles at traffic lights');

const runScenario = async (file: string, control: Control, sensing: Sensing) => {
  const scenario = await readScenario(file);
  const times = { amber: 3, redClearance: 0, minGreen: 5, forecasts: true };
  const district = buildScenarioDistrict(scenario, { control, ...times });
  return drive({ scenario, district, sensing, seed: 1, endS: scenario.endS, teleportS: -1 });
};

const END_S = 400;
const from = (way: string, rest: string) => `${way} begin="0" end="300" ${rest}`;
/** Enough cars on the east-west street to extend its green indefinitely. */
const cars = [
  `<flow id="e" ${from('from="left0A0" to="A0right0"', 'vehsPerHour="500"')}/>`,
  `<flow id="w" ${from('from="right0A0" to="A0left0"', 'vehsPerHour="500"')}/>`,
];
/** A flow of pedestrians who start near the intersection and cross the east-west street. */
const people = `<personFlow id="p" begin="0" end="300" period="40">
  <walk from="top0A0" to="A0bottom0" departPos="150" arrivalPos="20"/></personFlow>`;
/** A flow of bicycles, which stop farther back from the stop line than cars do. */
const bicycles = [
  '<vType id="bicycle" vClass="bicycle" jmStoplineGap="5"/>',
  `<flow id="b" type="bicycle" ${from('from="top0A0" to="A0bottom0"', 'period="70"')}/>`,
];

describe.skipIf(!canRun)('pedestrians at a crossing', () => {
  const file = canRun ? makeCrossing([...cars, people], END_S) : '';

  test.each(SENSING)('place calls with sensing level %s', async (sensing) => {
    const outcome = await runScenario(file, 'adaptive', sensing);
    expect(outcome).toMatchObject({ unsafe: 0, people: 8 });
    expect(outcome.meanPeopleWaitingS).toBeGreaterThan(1);
    expect(outcome.longestPeopleWaitingS).toBeLessThan(90);
    expect(outcome.longestRedS).toBeGreaterThan(outcome.meanPeopleWaitingS);
  });

  test('have their waits measured under the existing program too', async () => {
    const { figures } = await performRun({ file, options: { control: 'filed', warmUpS: 0 } });
    const waits = summarisePedestrianWaits(figures);
    expect(waits?.meanS).toBeGreaterThan(1);
    expect(waits?.meanS).toBeLessThan(figures.meanPeopleDelayS);
    expect(waits?.longestS).toBeLessThan(90);
  });

  test('place calls under actuated control', async () => {
    const outcome = await runScenario(file, 'actuated', 'loops');
    expect(outcome).toMatchObject({ unsafe: 0, people: 8 });
    expect(outcome.longestPeopleWaitingS).toBeLessThan(90);
  });
});

describe.skipIf(!canRun)('bicycles in a dedicated lane', () => {
  const file = canRun ? makeCrossing([...bicycles, ...cars], END_S) : '';

  test.each(SENSING)('place calls with sensing level %s', async (sensing) => {
    const outcome = await runScenario(file, 'adaptive', sensing);
    expect(outcome.unsafe).toBe(0);
    expect(outcome.longestRedS).toBeGreaterThan(1);
    expect(outcome.longestRedS).toBeLessThan(100);
  });
});
