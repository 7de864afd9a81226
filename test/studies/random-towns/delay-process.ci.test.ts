/**
 * Protects the gains of adaptive control: compares the mean delay in small towns with
 * `recorded-delays.json`. `UPDATE_GOLDEN=1` rewrites that file.
 *
 * The runs are deterministic, but any change of behaviour moves a single run by several percent, as
 * another seed would. Before recording a higher delay, compare more seeds with `bench-traffic`.
 */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hasSumo, readInstalledVersion } from '../../../formats/sumo/io/executables.ts';
import { performRun } from '../../../studies/comparison/study-run.ts';
import { removeFolder } from '../../remove-folder.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { TOWNS, writeTown } from './delay-towns.ts';

const RUNS = [
  ['junction', 'vehicles'],
  ['street', 'loops'],
  ['split', 'vehicles,missed=60%'],
  ['split', 'loops,stop-line-only,dead=approach:left0A0'],
] as const;
const SEED = 101;
/** The tolerated loss in one run, and the tolerated change in the mean of all runs. */
const TOLERANCE_PERCENT = { run: 9, mean: 4 };
const RECORD_FILE = new URL('recorded-delays.json', import.meta.url);

interface RecordedDelays {
  readonly sumo: string;
  readonly delaysS: Record<string, number>;
}

const readRecord = (): RecordedDelays => JSON.parse(readFileSync(RECORD_FILE, 'utf8'));

const measureDelaysS = async (): Promise<RecordedDelays['delaysS']> => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-delay-'));
  onTestFinished(() => removeFolder(folder));
  const delaysS: RecordedDelays['delaysS'] = {};
  for (const [town, sensing] of RUNS) {
    const file = writeTown(folder, town, TOWNS[town]);
    const { figures } = await performRun({ file, options: { sensing, seed: SEED } });
    expect([figures.unsafe, figures.teleports], `${town} ${sensing}`).toEqual([0, 0]);
    delaysS[`${town} ${sensing}`] = Number(figures.meanDelayS.toFixed(2));
  }
  return delaysS;
};

warnIfSumoMissing('the delay regression test');

test.skipIf(!isInstalled || !hasSumo('netgenerate', process.env))(
  'adaptive control keeps its recorded delays',
  async ({ skip }) => {
    const sumo = await readInstalledVersion(process.env);
    if (process.env['UPDATE_GOLDEN'] === '1') {
      const delaysS = await measureDelaysS();
      writeFileSync(RECORD_FILE, `${JSON.stringify({ sumo, delaysS }, null, 2)}\n`);
      return;
    }
    const record = readRecord();
    skip(sumo !== record.sumo, `the delays were recorded with SUMO ${record.sumo}, not ${sumo}`);
    let meanPercent = 0;
    for (const [run, delayS] of Object.entries(await measureDelaysS())) {
      const percent = 100 * (delayS / (record.delaysS[run] ?? Number.NaN) - 1);
      expect.soft(percent, `loss in percent of ${run}`).toBeLessThan(TOLERANCE_PERCENT.run);
      meanPercent += percent / RUNS.length;
    }
    expect(meanPercent, 'mean loss in percent').toBeLessThan(TOLERANCE_PERCENT.mean);
    // A gain that is not recorded would hide a later loss.
    expect(-meanPercent, 'mean gain in percent; record it with UPDATE_GOLDEN=1').toBeLessThan(
      TOLERANCE_PERCENT.mean,
    );
  },
);
