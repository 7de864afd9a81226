/** Tests long runs of real nodes that control SUMO traffic. */

import { describe, expect, test } from 'vitest';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { runBaselinePrograms } from '../../../studies/random-towns/baseline-run.ts';
import {
  hasScenarios,
  scenarioFile,
  warnIfScenariosMissing,
} from '../../formats/sumo/read-fixture.ts';
import { makeSquare } from '../../formats/sumo/square-network.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { canRun, type RunOptions, runScenario } from './scenario-run.ts';

warnIfSumoMissing('real nodes controlling SUMO traffic');
warnIfScenariosMissing('real nodes controlling one of the seven scenarios');

describe.skipIf(!canRun)('a 2 × 2 grid of traffic lights', () => {
  const config = canRun ? makeSquare() : '';

  test('a run without faults has fewer heartbeats, and the same delay with encoded forecasts', async () => {
    const run = async (options: Partial<RunOptions>) => {
      const settings = { control: 'adaptive', sensing: 'loops', endS: 120 } as const;
      return (await runScenario(config, { ...settings, ...options })).meanDelayS;
    };
    const countSent = (counts: Record<string, number>) => (line: JournalLine) => {
      if (line.kind === 'said') counts[line.type] = (counts[line.type] ?? 0) + 1;
    };
    const [study, faulty]: [Record<string, number>, Record<string, number>] = [{}, {}];
    // A journal makes the nodes encode their forecasts and send them to every node.
    expect(await run({ journal: countSent(study) })).toBe(await run({}));
    await run({ journal: countSent(faulty), cut: ['n1-n2@110..111'] });
    expect(study['arrivals.forecast']).toBeGreaterThan(50);
    expect(faulty['detector.beat']).toBeGreaterThan(20 * (study['detector.beat'] ?? Number.NaN));
  });
});

test.skipIf(!isInstalled || !hasScenarios)(
  '15 minutes of traffic in Ingolstadt have less delay than under SUMO’s own programs',
  async () => {
    const file = scenarioFile('ingolstadt1').replace('.net.xml', '.sumocfg');
    const scenario = await readScenario(file);
    const endS = scenario.beginS + 900;
    const ours = await runScenario(file, { control: 'adaptive', endS });
    expect(ours).toMatchObject({ unsafe: 0, findings: [] });
    const own = await runBaselinePrograms(
      { ...scenario, endS },
      { control: 'sumo-actuated', seed: 1, teleportS: 300 },
    );
    expect(ours.meanDelayS).toBeLessThan(own.meanDelayS);
  },
);
