/**
 * The scenarios that `bench-traffic --held-out` generates are reproducible from their seed, and
 * congested.
 */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hasSumo } from '../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { performRun } from '../../../studies/comparison/study-run.ts';
import { runBaselinePrograms } from '../../../studies/random-towns/baseline-run.ts';
import { generateScenario } from '../../../studies/random-towns/random-scenario.ts';
import { Process } from '../../e2e/processes.ts';
import { removeFolder } from '../../remove-folder.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { sized } from '../../size.ts';

const canRun = isInstalled && hasSumo('netgenerate', process.env);
warnIfSumoMissing('the generation of random scenarios');

const folder = mkdtempSync(join(tmpdir(), 'greenwave-towns-'));
afterAll(() => removeFolder(folder));

let crossings: Promise<string> | undefined;
/** Generates a scenario with crossings, once for all tests. */
const generateCrossings = () => {
  crossings ??= generateScenario(join(folder, 'shared'), 'december', 'town-01');
  return crossings;
};

const contents = (file: string) =>
  ['.rou.xml', '.net.xml'].map((ending) =>
    // Ignore the XML comment in which netgenerate records the current time and its options.
    readFileSync(file.replace('.sumocfg', ending), 'utf8').replace(/<!--[\s\S]*?-->/g, ''),
  );

test.skipIf(!canRun)(
  'a generated scenario is determined by its seed, and is congested under its fixed-time programs',
  async () => {
    const [one, same, other] = [
      await generateCrossings(),
      await generateScenario(join(folder, 'same'), 'december', 'town-01'),
      await generateScenario(join(folder, 'other'), 'a seed', 'town-01'),
    ];
    expect(contents(same)).toEqual(contents(one));
    expect(contents(other)).not.toEqual(contents(one));
    const own = { control: 'sumo-fixed', seed: 1, teleportS: 300 } as const;
    const { meanDelayS, teleports } = await runBaselinePrograms(await readScenario(other), own);
    expect(meanDelayS).toBeGreaterThan(40);
    expect(teleports).toBeLessThanOrEqual(2);
  },
);

test.skipIf(!canRun)(
  'adaptive control keeps the queues of an overloaded grid from locking around a block',
  async () => {
    const file = await generateScenario(join(folder, 'grid'), 'evaluation 2026-12-27', 'town-02');
    for (const sensing of (['loops,missed=10%', 'vehicles'] as const).slice(0, sized(1, 2))) {
      const options = { control: 'adaptive', sensing, seed: 2, keepClearanceTimes: true } as const;
      const { figures } = await performRun({ file, options });
      expect(figures.teleports).toBeLessThanOrEqual(2);
      expect(figures.longestRedS).toBeLessThanOrEqual(180);
    }
  },
);

test.skipIf(!canRun)(
  'a generated scenario with crossings has pedestrians, and SUMO accepts its baseline programs',
  async () => {
    const file = await generateCrossings();
    const own = { control: 'sumo-actuated', seed: 1, teleportS: 300 } as const;
    const { people, meanPeopleDelayS } = await runBaselinePrograms(await readScenario(file), own);
    expect(people).toBeGreaterThan(100);
    expect(meanPeopleDelayS).toBeGreaterThan(0);
  },
);

test.skipIf(!canRun)(
  'by default, nodes that run a program with short pedestrian clearances have its delay',
  async () => {
    const file = await generateCrossings();
    const compare = async (...args: string[]) => {
      const options = ['--seeds', '1..1', '--until', '300', '--detection', 'vehicles,connected=5%'];
      const drive = new Process(['drive', file, ...options, '--json', ...args], folder);
      expect(await drive.ended(600_000)).toBe(0);
      return JSON.parse(drive.stdout.trim().split('\n').at(-1) ?? '');
    };
    const { means } = await compare();
    expect(means[1].meanDelayS).toBe(means[0].meanDelayS);
    expect((await compare('--no-as-filed')).means[1].meanDelayS).not.toBe(means[0].meanDelayS);
  },
);
