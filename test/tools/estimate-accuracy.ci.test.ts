/** Compares the estimate from loops with SUMO's vehicles, at a busy fixed-time signal. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { hasSumo } from '../../formats/sumo/io/executables.ts';
import { arrivalsMachine } from '../../machines/signals/vehicle-detection/arrivals.ts';
import type { EstimateErrors } from '../../tools/bench/control/estimate-errors.ts';
import { judgeEstimates } from '../../tools/bench/control/estimate-run.ts';
import { removeFolder } from '../remove-folder.ts';
import { isInstalled, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { writeTown } from '../studies/random-towns/delay-towns.ts';

/** The turn bays are shorter than the distance to the advance loops, so they share those. */
const TOWN = {
  junctions: 1,
  mainVph: 1150,
  sideVph: 400,
  netgenerate: ['--default.lanenumber=2', '--turn-lanes=1', '--turn-lanes.length=50'],
};

warnIfSumoMissing('the test of the estimate’s accuracy');

/** Returns the error of one kind of queue as a share of its length, over some seeds. */
const measureRelativeError = async (kind: string, seedCount: number): Promise<number> => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-estimate-'));
  onTestFinished(() => removeFolder(folder));
  const file = writeTown(folder, 'town', TOWN);
  const errors: EstimateErrors = {};
  const builds = [{ name: 'this', machine: arrivalsMachine, errors }];
  for (let seed = 1; seed <= seedCount; seed++)
    await judgeEstimates(file, builds, { seed, durationS: 480 });
  const { queueError = Number.NaN, queue = 0 } = errors[`${kind}|Any`] ?? {};
  return queueError / queue;
};

describe.skipIf(!isInstalled || !hasSumo('netgenerate', process.env))('the loops’ estimate', () => {
  test('follows the queues of turn bays', async () => {
    expect(await measureRelativeError('All turn bays', 1)).toBeLessThan(0.32);
  });

  // Single seeds range from 0.07 to 0.17. Without a balance, the mean is 0.18.
  test('follows the queues beyond the advance loop', async () => {
    expect(await measureRelativeError('Whole approach, queue beyond its loop', 8)).toBeLessThan(
      0.14,
    );
  });
});
