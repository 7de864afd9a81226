/** `driveScenario` validates its options, and gives the same results as `greenwave drive`. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { hasSumo } from '../../../formats/sumo/io/executables.ts';
import {
  type DriveOptions,
  type DriveProgress,
  driveScenario,
  OperatorError,
} from '../../../library/sumo.ts';
import { makeSquare } from '../../formats/sumo/square-network.ts';
import { PROGRAM } from '../../program.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';

warnIfSumoMissing('the comparison of driveScenario with greenwave drive');
const canRun = isInstalled && hasSumo('netgenerate', process.env);

test.each<[DriveOptions, string]>([
  [{ seed: 1.5 }, 'seed must be an integer from 0 to 2147483647, but is 1.5'],
  [{ amberS: -1 }, 'amberS must be a number from 0 to 86400, but is -1'],
  [{ redClearanceS: Number.NaN }, 'redClearanceS must be a number from 0 to 86400, but is NaN'],
  [{ maxDistrictSize: 0 }, 'maxDistrictSize must be an integer from 1 to'],
  [JSON.parse('{"control":"best"}'), 'control must be one of fixed, actuated,'],
  [{ redClearanceS: 'network' }, 'missing.sumocfg does not exist'],
])('a missing scenario with the options %o is rejected: %s', async (options, message) => {
  const result = driveScenario('missing.sumocfg', options);
  await expect(result).rejects.toThrow(OperatorError);
  await expect(result).rejects.toThrow(message);
});

describe.skipIf(!canRun)('with SUMO', () => {
  const file = canRun ? makeSquare() : '';

  test('the default options give the same statistics as the command', async () => {
    const command = [PROGRAM, 'drive', file, '--until', '90', '--json'];
    const { stdout } = await promisify(execFile)(process.execPath, command);
    const printed = JSON.parse(stdout);
    const progress: DriveProgress[] = [];
    const { vehicles } = await driveScenario(file, {
      endS: 90,
      onProgress: (step) => progress.push(step),
    });
    expect(vehicles).toMatchObject({ count: printed.vehicles, arrived: printed.arrived });
    expect(vehicles.meanDelayS).toBeGreaterThan(0);
    expect(vehicles.meanDelayS).toBeCloseTo(printed.meanDelayS, 2);
    expect(vehicles.arrivalsOnGreenPercent).toBeCloseTo(printed.arrivalsOnGreenPercent, 2);
    expect(progress.at(-1)).toEqual({ simulatedS: 90, totalS: 90 });
  });

  test('an event log directory that cannot be created is an OperatorError', async () => {
    const eventLogDirectory = join(file, 'logs');
    await expect(driveScenario(file, { eventLogDirectory })).rejects.toThrow(OperatorError);
  });
});
