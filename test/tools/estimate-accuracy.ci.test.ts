/** Compares the estimate from loops with SUMO's vehicles, at a busy fixed-time signal. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hasSumo } from '../../integrations/sumo/io/executables.ts';
import { arrivalsMachine } from '../../machines/vehicle-detection/arrivals.ts';
import type { EstimateErrors } from '../../tools/bench/control/estimate-errors.ts';
import { judgeEstimates } from '../../tools/bench/control/estimate-run.ts';
import { removeFolder } from '../remove-folder.ts';
import { isInstalled, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { writeTown } from '../studies/benchmark/delay-towns.ts';

/** The turn bays are shorter than the distance to the advance loops, so they share those. */
const TOWN = {
  junctions: 1,
  mainVph: 1150,
  sideVph: 400,
  netgenerate: ['--default.lanenumber=2', '--turn-lanes=1', '--turn-lanes.length=50'],
};

warnIfSumoMissing('the test of the estimate’s accuracy');

test.skipIf(!isInstalled || !hasSumo('netgenerate', process.env))(
  'the estimate from loops follows the queues of turn bays, and those beyond the advance loop',
  { timeout: 120_000 },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'greenwave-estimate-'));
    onTestFinished(() => removeFolder(folder));
    const errors: EstimateErrors = {};
    const builds = [{ name: 'this', machine: arrivalsMachine, errors }];
    await judgeEstimates(writeTown(folder, 'town', TOWN), builds, { seed: 1, durationS: 480 });
    const relativeErrorOf = (kind: string) => {
      const { queueError = Number.NaN, queue = 0 } = errors[`${kind}|Any`] ?? {};
      return queueError / queue;
    };
    expect(relativeErrorOf('All turn bays')).toBeLessThan(0.32);
    expect(relativeErrorOf('Whole approach, queue beyond its loop')).toBeLessThan(0.14);
  },
);
