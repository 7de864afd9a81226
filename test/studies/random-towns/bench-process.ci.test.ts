/**
 * Runs `greenwave bench-traffic` with real SUMO on a directory of scenarios, in several control
 * modes.
 */
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasSumo } from '../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { runBaselinePrograms } from '../../../studies/random-towns/baseline-run.ts';
import { planPeriod } from '../../../studies/runner/study-period.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { Process } from '../../e2e/processes.ts';
import { makeSquare } from '../../formats/sumo/square-network.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';

const canRun = isInstalled && hasSumo('netgenerate', process.env);
warnIfSumoMissing('the comparison of control modes on a directory of scenarios');

const bench = async (folder: string, ...args: string[]) => {
  const process = new Process(['bench-traffic', folder, ...args], folder);
  const code = await process.ended(240_000);
  return { code, stderr: process.stderr, stdout: process.stdout };
};

describe.skipIf(!canRun)('greenwave bench-traffic', () => {
  const square = canRun ? dirname(makeSquare()) : '';

  test('runs every scenario in a directory, following symbolic links, and prints each run and the means', async () => {
    const folder = temporaryFolder();
    symlinkSync(square, join(folder, 'square'));
    const controls = ['--controls', 'sumo-fixed,adaptive', '--seeds', '1..2'];
    const { code, stdout } = await bench(folder, ...controls, '--amber', '3', '--json');
    const lines = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const means = lines.pop();
    expect(lines.map(({ control, seed }) => `${control} ${seed}`)).toEqual([
      'sumo-fixed 1',
      'sumo-fixed 2',
      'adaptive 1',
      'adaptive 2',
    ]);
    const [fixed, adaptive] = means.means;
    expect(adaptive).toMatchObject({ scenario: 'square', control: 'adaptive', n: 2, unsafe: 0 });
    expect(adaptive.meanDelayS).toBeLessThan(fixed.meanDelayS);
    expect(adaptive.leastS).toBeLessThanOrEqual(adaptive.meanDelayS);
    expect(adaptive.mostS).toBeGreaterThanOrEqual(adaptive.meanDelayS);
    expect(means.settings).toMatchObject({ sense: 'vehicles', amberS: 3, minGreenS: 5 });
    expect(code).toBe(0);
  });

  test('drive --seeds compares with the existing program, and a reused worker gives the result of a single run', async () => {
    const run = async (...args: string[]) => {
      const options = ['--until', '120', '--detection', 'loops,missed=10%', '--json', ...args];
      const process = new Process(['drive', join(square, 'square.sumocfg'), ...options], square);
      expect(await process.ended(240_000)).toBe(0);
      return process.stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
    };
    const [lines, [single]] = await Promise.all([
      run('--seeds', '1..2', '--jobs', '1'),
      run('--seed', '2', '--warm-up', '40'),
    ]);
    expect(lines.map(({ control }) => control)).toEqual([
      ...['filed', 'filed', 'adaptive', 'adaptive'],
      undefined,
    ]);
    expect(lines[3]).toMatchObject({ seed: 2, sense: single.sense, meanDelayS: single.meanDelayS });
    const [existing, adaptive] = lines[4].means;
    expect(adaptive.changePercent).toBeCloseTo(
      100 * (adaptive.meanDelayS / existing.meanDelayS - 1),
      0,
    );
    expect(lines[4].means).toHaveLength(2);
    expect(lines[1].meanDelayS).toBe(single.existingDelayS);
    const { baseline, changePercent } = lines[4].sumoActuated;
    expect(baseline).toMatchObject({ control: 'sumo-actuated', n: 2 });
    expect(baseline.meanDelayS).not.toBe(existing.meanDelayS);
    expect(changePercent).toBeCloseTo(100 * (adaptive.meanDelayS / baseline.meanDelayS - 1), 0);
  });

  test('a short comparison warns, and leaves the same warm-up out of both sides', async () => {
    const compare = async (...args: string[]) => {
      const options = ['--until', '120', '--seeds', '1..1', '--jobs', '1', '--json', ...args];
      const process = new Process(['drive', 'square.sumocfg', ...options], square);
      await process.ended(240_000);
      const runs = process.stdout.split('\n', 2).filter(Boolean);
      return { stderr: process.stderr, vehicles: runs.map((line) => JSON.parse(line).vehicles) };
    };
    const [short, whole] = [await compare(), await compare('--warm-up', '0')];
    expect(short.stderr).toContain('the first 40 s are a warm-up');
    expect(whole.stderr).toContain('without a warm-up');
    expect(short.vehicles[1]).toBe(short.vehicles[0]);
    expect(short.vehicles[0]).toBeLessThan(0.8 * whole.vehicles[0]);
    expect((await compare('--warm-up', '2m')).stderr).toContain('shorter than the run of 120 s');
  });

  test('a warm-up that ends between two steps keeps the figures by intersection', async () => {
    const scenario = { ...(await readScenario(join(square, 'square.sumocfg'))), endS: 120 };
    const options = { control: 'filed', seed: 1, teleportS: 300, measuredFromS: 30.5 } as const;
    const { intersections = [] } = await runBaselinePrograms(scenario, options);
    expect(intersections.some(({ vehicles }) => vehicles > 0)).toBe(true);
  });

  test('a comparison of 20 minutes has only the warning', async () => {
    const period = await planPeriod(join(square, 'square.sumocfg'), { endS: 1200 });
    expect(period).toEqual({ warmUpS: 0, warnings: [expect.stringContaining('short')] });
  });

  test('rejects a directory without scenarios, and an unknown control mode', async () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'empty'));
    const { code, stderr } = await bench(folder);
    expect(stderr).toContain(
      'no .sumocfg file found in this directory or its direct subdirectories',
    );
    expect(code).toBe(2);
    const unknownControl = await bench(folder, '--controls', 'greedy');
    expect(unknownControl.stderr).toContain(
      'It must be a comma-separated list of: sumo-fixed, sumo-actuated',
    );
    expect(unknownControl.code).toBe(2);
  });
});
