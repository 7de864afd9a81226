/** Runs SUMO with imperfect detection. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasSumo } from '../../../../formats/sumo/io/executables.ts';
import { driveScenario } from '../../../../library/sumo.ts';
import { parseDetection } from '../../../../studies/drive/detection/detection-spec.ts';
import { selectFailures } from '../../../../studies/drive/detection/failed-sensors.ts';
import { prepareDrive } from '../../../../studies/drive/drive-setup.ts';
import { makeSquare } from '../../../formats/sumo/square-network.ts';
import { isInstalled, warnIfSumoMissing } from '../../../simulation/traffic/small-town.ts';
import { ROOT } from '../../../source-text.ts';

warnIfSumoMissing('the tests of imperfect detection');
const canRun = isInstalled && hasSumo('netgenerate', process.env);

describe.skipIf(!canRun)('failed sensors', () => {
  const file = canRun ? makeSquare() : '';
  const select = async (sense: string) => {
    const { scenario, district } = await prepareDrive(file, {}, () => {});
    const { intersections } = district;
    return selectFailures({ scenario, intersections, detection: parseDetection(sense), seed: 1 });
  };

  test('are drawn only from those with traffic', async () => {
    const names = (await select('lanes,dead=11')).map(({ name }) => name);
    expect(new Set(names).size).toBe(11);
    expect(names).not.toContain('right1B1');
    await expect(select('lanes,dead=16')).rejects.toThrow('working sensors have traffic');
  });

  test('can be named, and an unknown name lists the choices', async () => {
    expect(await select('loops,stuck=approach:left0A0')).toEqual([
      {
        mode: 'stuck',
        intersection: 'A0',
        scope: 'approach',
        name: 'left0A0',
        lanes: ['left0A0_0'],
      },
    ]);
    await expect(select('loops,dead=lane:A0/x')).rejects.toThrow('A0/left0A0_0');
  });

  test('are named in the result, and their traffic does not wait for the waiting limit', async () => {
    const result = await driveScenario(file, { sensing: 'loops,dead=approach:left0A0', endS: 200 });
    expect(result.failedSensors).toMatchObject([{ mode: 'dead', name: 'left0A0' }]);
    expect(result.maxRedWaitS).toBeLessThan(90);
  });
});

const SHORT_APPROACH = join(ROOT, 'test/formats/sumo/fixtures/short-approach/town.sumocfg');

test.skipIf(!canRun)(
  'a vehicle that waits inside the junction before a very short lane is detected',
  async () => {
    const result = await driveScenario(SHORT_APPROACH, { sensing: 'loops', endS: 250 });
    expect(result.importWarnings).toEqual([]);
    expect(result.maxRedWaitS).toBeLessThan(30);
  },
);
