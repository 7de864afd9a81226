/**
 * Runs `greenwave drive` with real SUMO on a generated network, with and without injected faults.
 * Also runs a scenario from outside the repository, if one is available. Safety is checked on the
 * lamp states that were actually shown.
 */
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { splitCity } from '../../../gateways/city/split/split-city.ts';
import { drawDiagrams, selectCorridor } from '../../../studies/diagrams/diagrams.ts';
import {
  buildScenarioDistrict,
  importScenarioDistrict,
  validateScenarioDistrict,
} from '../../../studies/drive/scenario-district.ts';
import { runBaselinePrograms } from '../../../studies/random-towns/baseline-run.ts';
import { makeSquare } from '../../formats/sumo/square-network.ts';
import { warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { canRun, runScenario } from './scenario-run.ts';

warnIfSumoMissing('real nodes controlling SUMO traffic');

describe.skipIf(!canRun)('a 2 × 2 grid of traffic lights', () => {
  const config = canRun ? makeSquare() : '';

  test('has less delay under adaptive control than under SUMO’s own programs', async () => {
    const scenario = await readScenario(config);
    const own = await runBaselinePrograms(scenario, {
      control: 'sumo-fixed',
      seed: 1,
      teleportS: 300,
    });
    const outcome = await runScenario(config, { control: 'adaptive' });
    expect(outcome).toMatchObject({ unsafe: 0, findings: [], vehicles: own.vehicles });
    expect(outcome.meanDelayS).toBeLessThan(own.meanDelayS * 0.8);
    // Adaptive control reduces delay, so CO₂ emissions must fall, but by less than half.
    expect(outcome.co2Kg).toBeLessThan(own.co2Kg);
    expect(outcome.co2Kg).toBeGreaterThan(own.co2Kg / 2);
    expect(outcome.arrivalsOnGreenPercent).toBeGreaterThan(50);
  });

  test.each(['fixed', 'actuated', 'coordinated'] as const)(
    'runs safely under %s control',
    async (control) => {
      const outcome = await runScenario(config, { control });
      expect(outcome).toMatchObject({ unsafe: 0, teleports: 0 });
      expect(outcome.arrived).toBeGreaterThan(outcome.vehicles * 0.5);
    },
  );

  test('runs as two districts, each with its own leader and plan', async () => {
    const scenario = await readScenario(config);
    const settings = { redClearance: 0, minGreen: 5, forecasts: true } as const;
    const original = importScenarioDistrict(scenario, { ...settings, control: 'coordinated' });
    const parts = splitCity(original.district, 2).districts.map((part) =>
      validateScenarioDistrict(part, scenario),
    );
    expect(parts).toHaveLength(2);
    const outcome = await runScenario(config, { control: 'coordinated', parts });
    expect(outcome).toMatchObject({ unsafe: 0, leaderlessS: 0 });
    expect(outcome.leaders.map(({ district }) => district)).toEqual(parts.map(({ name }) => name));
    expect(outcome.arrived).toBeGreaterThan(outcome.vehicles * 0.5);
  });

  test('runs one planning step per traffic light per second, and reports the planner’s share of the run time', async () => {
    const { planning, wallS, sumoS } = await runScenario(config, { control: 'adaptive', endS: 60 });
    // The sensor readings from the last second of the run are not delivered to any node.
    expect(planning.steps).toBe(4 * 59);
    expect(planning.medianMs).toBeGreaterThan(0);
    expect(planning.maxMs).toBeGreaterThanOrEqual(planning.p99Ms);
    expect(planning.wallPercent).toBeGreaterThan(0);
    expect(planning.wallPercent).toBeLessThan(100 * (1 - sumoS / wallS));
  });

  test('produces diagrams even with loop sensing: vehicle trajectories, and arrivals in each direction', async () => {
    const scenario = await readScenario(config);
    const settings = {
      control: 'actuated',
      amber: 3,
      redClearance: 0,
      minGreen: 5,
      forecasts: true,
    } as const;
    const district = buildScenarioDistrict(scenario, settings);
    const diagrams = {
      folder: join(dirname(config), 'drawn'),
      corridor: selectCorridor(district, undefined),
      span: { fromMs: 30_000, toMs: 120_000 },
      title: 'square',
      subtitle: 'actuated',
      beginS: scenario.beginS,
    };
    const how = {
      control: 'actuated',
      sensing: 'loops',
      trajectorySpan: diagrams.span,
      endS: 120,
    } as const;
    const outcome = await runScenario(config, how);
    const files = await drawDiagrams(outcome.recording, district, diagrams);
    expect(files.map((file) => basename(file))).toEqual([
      'time-space.svg',
      'purdue-northbound.svg',
      'purdue-southbound.svg',
    ]);
    const [file = ''] = files;
    const drawn = readFileSync(file, 'utf8').match(/<path [^>]*class="(up|down)"/g) ?? [];
    expect(drawn.length).toBeGreaterThan(10);
    expect(outcome.arrivalsOnGreenPercent).toBeGreaterThan(10);
  });

  test('stays safe when the leader is killed and links are cut, and the leader’s lamps keep cycling', async () => {
    const outcome = await runScenario(config, {
      control: 'adaptive',
      kill: ['leader@60..100'],
      cut: ['n2-n4@50..150'],
    });
    expect(outcome).toMatchObject({ unsafe: 0, findings: [] });
    expect(outcome.longestRedS).toBeLessThan(180);
    const [first, second] = outcome.leaders;
    const { deeds } = outcome;
    expect(deeds.map(({ atS, what }) => `${atS} ${what}`)).toEqual([
      '50 cut 1 of 6 links: n2-n4',
      `60 kill ${first?.leader}`,
      `100 start ${first?.leader}`,
      '150 restore 1 link',
    ]);
    expect(second?.leader).not.toBe(first?.leader);
    expect(outcome.leaderlessS).toBeLessThan(10);
    expect(outcome.flashing).toEqual([]);
  });

  test('has no leader without a majority of voters, while all signals keep cycling', async () => {
    const outcome = await runScenario(config, { control: 'adaptive', kill: ['majority@60..160'] });
    expect(outcome).toMatchObject({ unsafe: 0, findings: [] });
    expect(outcome.leaderlessS).toBeGreaterThan(90);
    expect(outcome.flashing).toEqual([]);
    expect(outcome.leaders.at(-1)?.atS).toBeGreaterThan(160);
  });

  test('produces the same results for the same seed', async () => {
    const figures = async () => {
      const outcome = await runScenario(config, { control: 'adaptive', endS: 120 });
      const { wallS, sumoS, memoryMB, planning, ...rest } = outcome;
      expect(wallS).toBeGreaterThan(sumoS);
      expect(memoryMB).toBeGreaterThan(process.memoryUsage().heapUsed / 1e6);
      return { ...rest, steps: planning.steps };
    };
    expect(await figures()).toEqual(await figures());
  });
});
