/**
 * Runs real nodes on a crossroads with crossings and bicycle lanes: whoever waits there calls,
 * however vehicles are sensed, and the figures tell how long.
 */
import { describe, expect, test } from 'vitest';
import { drive } from '../../../integrations/sumo/drive/drive-run.ts';
import { districtOf } from '../../../integrations/sumo/drive/driven-district.ts';
import { hasSumo } from '../../../integrations/sumo/program.ts';
import { readScenario } from '../../../integrations/sumo/scenario.ts';
import { SENSING, type Sensing } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Control } from '../../../protocol/district/district.ts';
import { isInstalled, tellSumoLeftOut } from '../../simulation/traffic/small-town.ts';
import { makeCrossing } from './crossing-network.ts';

const isHere = isInstalled && hasSumo('netgenerate', process.env);

tellSumoLeftOut('people and bicycles at lights');

const driven = async (file: string, control: Control, sensing: Sensing) => {
  const scenario = await readScenario(file);
  const times = { amber: 3, redClearance: 0, minGreen: 5, forecasts: true };
  const district = districtOf(scenario, { control, ...times });
  return drive({ scenario, district, sensing, seed: 1, endS: scenario.endS, teleportS: -1 });
};

const END_S = 400;
const from = (way: string, rest: string) => `${way} begin="0" end="300" ${rest}`;
/** Cars in one direction, so many that their green need not end. */
const cars = [
  `<flow id="e" ${from('from="left0A0" to="A0right0"', 'vehsPerHour="500"')}/>`,
  `<flow id="w" ${from('from="right0A0" to="A0left0"', 'vehsPerHour="500"')}/>`,
];
/** They start near the crossroads, and cross the street with the cars. */
const people = `<personFlow id="p" begin="0" end="300" period="40">
  <walk from="top0A0" to="A0bottom0" departPos="150" arrivalPos="20"/></personFlow>`;
/** They stop farther from the line than cars do. */
const bicycles = [
  '<vType id="bicycle" vClass="bicycle" jmStoplineGap="5"/>',
  `<flow id="b" type="bicycle" ${from('from="top0A0" to="A0bottom0"', 'period="70"')}/>`,
];

describe.skipIf(!isHere)('people at a crossing', () => {
  const file = isHere ? makeCrossing([...cars, people], END_S) : '';

  test.each(SENSING)('call when vehicles are sensed by %s', async (sensing) => {
    const outcome = await driven(file, 'adaptive', sensing);
    expect(outcome).toMatchObject({ unsafe: 0, people: 8 });
    expect(outcome.meanPeopleWaitingS).toBeGreaterThan(1);
    expect(outcome.longestPeopleWaitingS).toBeLessThan(90);
    expect(outcome.longestRedS).toBeGreaterThan(outcome.meanPeopleWaitingS);
  });

  test('call under actuated control too, and count in the longest red', async () => {
    const outcome = await driven(file, 'actuated', 'loops');
    expect(outcome).toMatchObject({ unsafe: 0, people: 8 });
    expect(outcome.longestPeopleWaitingS).toBeLessThan(90);
  });
});

describe.skipIf(!isHere)('bicycles on a lane of their own', () => {
  const file = isHere ? makeCrossing([...bicycles, ...cars], END_S) : '';

  test.each(SENSING)('call when vehicles are sensed by %s', async (sensing) => {
    const outcome = await driven(file, 'adaptive', sensing);
    expect(outcome.unsafe).toBe(0);
    expect(outcome.longestRedS).toBeGreaterThan(1);
    expect(outcome.longestRedS).toBeLessThan(100);
  });
});
