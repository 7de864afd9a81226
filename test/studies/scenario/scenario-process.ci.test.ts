/** Scenarios from Synchro files, with real netconvert and SUMO processes. */
import { describe, expect, test } from 'vitest';
import { importNetwork } from '../../../formats/sumo/import/import-network.ts';
import { findShortestGreenS } from '../../../formats/sumo/programs/phase-runs.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { listExistingLights } from '../../../studies/retime-sumo/existing-lights.ts';
import { inTemporaryFolder, runWithTrips } from '../../../studies/retime-sumo/plain-run.ts';
import { buildScenario, writeScenario } from '../../../studies/scenario/scenario.ts';
import { verifyInSumo } from '../../../studies/scenario/verification.ts';
import { describeVerification } from '../../../studies/scenario/verification-text.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { editCorridor } from './corridor-fixture.ts';

warnIfSumoMissing('scenarios from Synchro files');

const read = (...rows: readonly string[]) => readTables(editCorridor(...rows));
const ids = ['1'];

/** Returns the seconds for which signal 1 shows each state to the traffic between two nodes. */
const sumStates = async (rows: readonly string[], from: number, to: number) => {
  const { network, programs } = await buildScenario(read(...rows), { ids });
  const link = network.connections.find(
    (one) => one.from.startsWith(`${from}-1`) && one.to === `1-${to}`,
  )?.signal?.link;
  const sums: Record<string, number> = {};
  for (const { state, durationS } of programs[0]?.phases ?? []) {
    const letter = state[link ?? -1] ?? 'none';
    sums[letter] = (sums[letter] ?? 0) + durationS;
  }
  return sums;
};

describe.skipIf(!isInstalled)('with SUMO', () => {
  const singleLane = ['Lanes,1,1,0,0,1,1,0,1,2,0,1,2,0', 'Shared,1,2,0,,0,2,,0,2,,0,2,'];
  test.each([
    ['a protected left turn', [], 10, 11, { G: 15, y: 3, r: 92 }],
    ['a permitted left turn', [], 12, 10, { g: 34.5, y: 3.5, r: 72 }],
    ['a right turn', [], 10, 12, { G: 44.5, y: 4, s: 61.5 }],
    ['a right turn without RTOR', ['Allow RTOR,1,0'], 10, 12, { G: 44.5, y: 4, r: 61.5 }],
    ['a right turn from the left-turn lane', singleLane, 12, 2, { y: 3.5, s: 72 }],
    ['a free turn', ['PermPhase1,1,8,,-1,4'], 12, 2, { none: 110 }],
  ])('%s gets the times of the file', async (_, rows, from, to, expected) => {
    expect(await sumStates(rows, from, to)).toMatchObject(expected);
  });

  test('only actuated controllers become NEMA programs', async () => {
    const options = { ids: ['1', '2'] };
    const { programs, warnings } = await buildScenario(read('Control Type,2,3'), options);
    expect(warnings.filter(({ place }) => place === '1')).toEqual([]);
    expect(programs.map(({ type }) => type)).toEqual(['static', 'NEMA']);
  });

  test('a lane with only a permitted left turn extends its NEMA phase', () =>
    inTemporaryFolder(async (folder) => {
      // The minimum green alone would serve about a third of these turns.
      const tables = read('Control Type,1,3', 'Recall,1,0,3,,0,0,3,,0', 'Volume,1,400');
      const files = writeScenario(folder, await buildScenario(tables, { ids }));
      const scenario = { ...(await readScenario(files.scenario)), endS: 1100 };
      const { results } = await runWithTrips(scenario, { seed: 1, teleportS: 300 });
      expect(results.arrived / results.vehicles).toBeGreaterThan(0.75);
      const { district } = importNetwork(scenario.roads, { name: 'main' });
      expect(JSON.stringify(district)).not.toContain('"direction":"t"');
    }));

  test.each([
    [false, 17, 12],
    [true, 17, 12],
    [false, 30, 15],
    [true, 30, 15],
  ])(
    'with nema %s, a MinSplit of %d s keeps %d s of a 15 s arrow',
    async (nema, splitS, greenS) => {
      const tables = read('Control Type,1,3', `MinSplit,1,${splitS},23.5,,29.5,10,23.5,,29.5`);
      const { network, programs } = await buildScenario(tables, { ids, fixedTime: !nema });
      const roads = { ...network, programs };
      const [intersection] = importNetwork(roads, { name: 'main' }).district.intersections;
      const arrow = intersection?.groups.find(({ id }) => id.includes('E-l'));
      expect(arrow?.minGreenS).toBe(greenS);
      const [light] = listExistingLights(roads);
      const { phases = [] } = light?.toFixedTime({ durationsS: light.minimumsS, offsetS: 0 }) ?? {};
      expect(light?.keptBecause).toBeUndefined();
      expect(findShortestGreenS(phases, arrow?.movements?.[0]?.link ?? -1)).toBeGreaterThanOrEqual(
        greenS,
      );
    },
  );

  test('a street name stays text', async () => {
    const tables = read('Name,1,A & <B>,A & <B>,Main,Main');
    expect((await buildScenario(tables, { ids })).networkText).toContain('A &amp; &lt;B&gt;');
  });

  test('a queue of cars discharges within 5 % of 1,900 vehicles per hour of green', () =>
    inTemporaryFolder(async (folder) => {
      const tables = read('Volume,1,0,0,0,0,0,0,0,3000', 'HeavyVehicles,1,0,0,0,0,0,0,0,0');
      const files = writeScenario(folder, await buildScenario(tables, { ids }));
      const scenario = { ...(await readScenario(files.scenario)), endS: 5 * 110 };
      const { trips } = await runWithTrips(scenario, { seed: 1, teleportS: 300 });
      const served = trips.filter(({ exitsS: [, stopLineS = 0] }) => stopLineS >= 110).length;
      const laneHours = (4 * 2 * 44.5) / 3600;
      expect(Math.abs(served / laneHours / 1900 - 1)).toBeLessThan(0.05);
    }));

  test('verification finds a worse timing, on the same traffic', async () => {
    const volumes = 'Volume,1,0,1,0,0,0,0,0,200';
    const shortMainStreet = [
      'Start,1,90,0,,24,90,0,,24',
      'LocalStart,1,90,0,,24,90,0,,24',
      'End,1,0,24,,90,0,24,,90',
    ];
    const timings = { before: read(volumes), after: read(volumes, ...shortMainStreet), ids };
    const result = await verifyInSumo(timings, { seeds: [1, 2, 3], jobs: 1 });
    expect(result).toMatchObject({ verdict: 'worse', before: { movements: 2, mismatches: [] } });
    expect(result.after.vehicles).toBe(result.before.vehicles);
    expect(describeVerification(result)[0]).toContain('the existing timing is kept');
  });

  test('says that an actuated controller loses its turns on red', async () => {
    const tables = read(
      'Control Type,1,3',
      'Recall,1,0,3,,0,0,3,,0',
      'Volume,1,0,0,0,0,0,0,0,50,20,0,0,0',
    );
    const result = await verifyInSumo(
      { before: tables, after: tables, ids },
      { seeds: [1], jobs: 1 },
    );
    expect(result.withoutTurnsOnRed).toEqual(['1']);
    expect(describeVerification(result)).toContainEqual(expect.stringContaining('no turns on red'));
  });
});
