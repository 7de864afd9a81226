/** A scenario agrees with its Synchro file and with the capacity analysis, or its results say that it does not. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { compareRuns } from '../../../studies/comparison/single-comparison.ts';
import { findUnservedCounts } from '../../../studies/comparison/unserved-counts.ts';
import { renderReport } from '../../../studies/report/report.ts';
import { inTemporaryFolder, runPlain } from '../../../studies/retime-sumo/plain-run.ts';
import { buildScenario, writeScenario } from '../../../studies/scenario/scenario.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { editCorridor } from './corridor-fixture.ts';

warnIfSumoMissing('the fidelity of scenarios');

const readFixture = (name: string) =>
  readFileSync(new URL(`fixtures/${name}.csv`, import.meta.url), 'utf8');

const COLLISION_OPTIONS =
  '<collision.check-junctions value="true"/><collision.action value="warn"/>';

/** Runs the file's fixed times, and counts collisions inside junctions too. */
const simulate = (text: string, { endS = 1200, ids = ['1'] } = {}) =>
  inTemporaryFolder(async (folder) => {
    const built = await buildScenario(readTables(text), { ids });
    const { scenario: file } = writeScenario(folder, built, { durationS: endS });
    writeFileSync(file, readFileSync(file, 'utf8').replace('</conf', `${COLLISION_OPTIONS}$&`));
    const options = { seed: 1, teleportS: 300, byIntersection: true };
    return { built, run: await runPlain(await readScenario(file), options) };
  });

describe.skipIf(!isInstalled)('with SUMO', () => {
  test('no vehicles overlap where a busy double bay begins', async () => {
    const { run } = await simulate(readFixture('double-bay'));
    expect(run).toMatchObject({ junctionCollisionsChecked: true, collisions: 0 });
  });

  test('a permitted left turn has most of the capacity that the analysis gives it', async () => {
    const analysedVph = { 400: 549, 800: 334, 1200: 187 };
    let servedVph = 0;
    for (const oncomingVph of Object.keys(analysedVph)) {
      const volumes = `Volume,1,0,0,0,0,0,0,800,0,0,0,${oncomingVph},0`;
      const text = readFixture('permitted-left').replace(/^Volume,1,.*/m, volumes);
      const { run } = await simulate(text, { endS: 1800 });
      const turn = run.movements?.find(({ movement }) => movement === 'EBL');
      servedVph += 2 * ((turn?.vehicles ?? 0) - (turn?.unserved ?? 0));
    }
    const share = servedVph / sumOf(Object.values(analysedVph));
    expect(share).toBeGreaterThan(0.7);
    expect(share).toBeLessThan(1);
  });

  test('the movements account for the delay of the trips, and a served street is not marked', async () => {
    const { built, run } = await simulate(editCorridor(), { ids: ['1', '2'] });
    const { movements = [] } = run;
    expect(built.street).toMatchObject({ name: 'Main Street', lengthUnit: 'ft' });
    expect(movements).toHaveLength(24);
    const delayS = sumOf(movements.map(({ vehicles, meanDelayS }) => vehicles * meanDelayS));
    expect(delayS / run.vehicles / run.meanDelayS).toBeCloseTo(1, 1);
    expect(findUnservedCounts([run])).toEqual([]);
  });

  test('an overloaded movement is named beside the percentage, and in the report', async () => {
    const { run } = await simulate(
      editCorridor('Volume,1,60,150,50,70,130,50,70,2200,60,50,450,60'),
    );
    const [worst] = compareRuns(run, run).unservedCounts ?? [];
    expect(worst).toMatchObject({ node: '1', movement: 'EBT', countedVph: 2200 });
    expect(worst?.unserved).toBeGreaterThan(run.waitingOutside);
    const variant = { name: 'Existing', runs: [run] };
    const study = { name: 'Main', seeds: [1], conditions: [], before: variant, after: [variant] };
    const report = renderReport({
      title: '',
      command: [],
      studies: [{ ...study, lengthUnit: 'ft' }],
    });
    expect(report).toMatch(/does not serve its counts.*of EBT at 1/);
    expect(report).toMatch(/Queue before \(ft\).*EBT.*2,200/s);
    expect(report).not.toMatch(/\d m\b/);
  });

  test('a controller that SUMO cannot actuate gives the unused time to its main street', async () => {
    const text = editCorridor('Control Type,1,3', 'Recall,1,0,3,,0,0,3,,0', 'VehExt,1,');
    const measureGreenS = async (nema: boolean) => {
      const { network, programs } = await buildScenario(readTables(text), {
        ids: ['1'],
        fixedTime: !nema,
      });
      const { type, phases = [] } = programs[0] ?? {};
      const link = network.connections.find(
        ({ from, to }) => from.startsWith('10-1') && to === '1-2',
      )?.signal?.link;
      expect(type).toBe('static');
      expect(sumOf(phases.map(({ durationS }) => durationS))).toBeCloseTo(110);
      return sumOf(
        phases.map(({ state, durationS }) => (state[link ?? -1] === 'G' ? durationS : 0)),
      );
    };
    expect(await measureGreenS(false)).toBe(44.5);
    expect(await measureGreenS(true)).toBeGreaterThan(55);
  });
});
