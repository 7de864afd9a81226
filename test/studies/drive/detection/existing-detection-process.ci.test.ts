/** `--detection existing` on scenarios from Synchro files, with real netconvert and SUMO processes. */
import { rmSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { placeIntersections } from '../../../../formats/sumo/match/place-intersections.ts';
import { readScenario } from '../../../../formats/sumo/scenario.ts';
import { readTables } from '../../../../formats/synchro/utdf/tables.ts';
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { DetectionSpec } from '../../../../studies/drive/detection/detection-spec.ts';
import { drive } from '../../../../studies/drive/drive-run.ts';
import { prepareDrive } from '../../../../studies/drive/drive-setup.ts';
import { inTemporaryFolder } from '../../../../studies/retime-sumo/plain-run.ts';
import { runStudy } from '../../../../studies/runner/run-study.ts';
import { formatZones } from '../../../../studies/scenario/baseline-zones.ts';
import { buildScenario, writeScenario } from '../../../../studies/scenario/scenario.ts';
import { isInstalled, warnIfSumoMissing } from '../../../simulation/traffic/small-town.ts';
import { editCorridor } from '../../scenario/corridor-fixture.ts';

warnIfSumoMissing('the detectors of Synchro files');

/** Studies signal 1, which has ten lanes, for `endS` seconds. */
const study = (text: string, sensing?: DetectionSpec, endS = 2, vehicles?: string) =>
  inTemporaryFolder(async (folder) => {
    const built = await buildScenario(readTables(text), { ids: ['1'] });
    const warnings: string[] = [];
    const files = writeScenario(folder, built);
    if (vehicles) writeFileSync(files.routes, `<routes>${vehicles}</routes>`);
    const setup = await prepareDrive(
      files.scenario,
      { sensing, endS, warmUpS: 0, control: 'actuated' },
      (all) => warnings.push(...all.map(({ message }) => message)),
    );
    const frames: SensorFrame[] = [];
    const outcome = await drive({
      ...setup,
      onStep: async ({ step }) => void frames.push(...step.reads.values()),
    });
    const loops = (frames[0]?.readings ?? []).flatMap((one) => (one.kind === 'loop' ? one : []));
    const codes = (outcome.detectionNotes ?? []).map(({ code }) => code);
    return { built, frames, loops, warnings, codes, outcome, setup };
  });

describe.skipIf(!isInstalled)('with SUMO', () => {
  test('by default, each lane gets its zone, which counts fewer vehicles than pass it', async () => {
    const { loops, frames, codes, outcome } = await study(editCorridor(), undefined, 300);
    expect(loops.map(({ distanceM }) => distanceM)).toEqual(Array(10).fill(0));
    expect(frames[0]?.undetected).toEqual([]);
    const count = frames.flatMap(({ edges = [] }) => edges).filter(({ isOn }) => !isOn).length;
    expect(count).toBeGreaterThan(0.2 * outcome.arrived);
    expect(count).toBeLessThan(0.8 * outcome.arrived);
    expect(codes).toEqual(['possibleDefaults']);
  });

  test.each([-2, -5, -9])('a zone sees a car that is inserted inside it, at %i m', async (atM) => {
    const car = `<vehicle id="a" depart="1" departPos="${atM}"><route edges="10-1.1"/></vehicle>`;
    const { frames } = await study(editCorridor(), 'existing', 4, car);
    expect(frames.flatMap(({ edges = [] }) => edges).filter(({ isOn }) => isOn)).toHaveLength(1);
  });

  test('two loops become two inputs, and one zone for SUMO’s controller', async () => {
    const text = editCorridor(
      'Control Type,1,3',
      'numDetects,1,1,1,,1,1,,1,2,,1,1',
      'DetectSize1,1,50,50,,50,50,,20,6,,50,50\nDetectPos2,1,,,,,,,,94\nDetectSize2,1,,,,,,,,6',
    );
    const { built, frames, loops, warnings, codes } = await study(text, 'existing');
    const lengths = frames[0]?.lengths ?? [];
    expect(lengths.map(({ loop }) => loop)).toEqual(loops.map(({ loop }) => loop));
    expect(lengths.map(({ lengthM }) => lengthM).sort((a, b) => a - b)).toEqual([
      ...Array(4).fill(1.83),
      6.1,
      ...Array(7).fill(15.24),
    ]);
    const advance = loops.filter(({ place }) => place === 'advance');
    expect(advance.map(({ distanceM }) => distanceM)).toEqual([28.65, 28.65]);
    expect(warnings.join()).not.toContain('cabinet');
    const eastbound = built.street.lanes.filter(({ column }) => column.startsWith('EB'));
    expect(eastbound.map(({ baselineZoneM }) => baselineZoneM)).toEqual([30.48, 30.48, 6.1]);
    for (const { id } of eastbound) expect(built.programs[0]?.params?.has(id)).toBe(true);
    expect(codes).toContain('baselineDiffers');
  });

  test('a lane without a usable detector is on recall, and gets no advance loop', async () => {
    const text = editCorridor(
      'numDetects,1,1,1,,1,1,,0,1,,1,1',
      'DetectPos1,1,40,0,,0,0,,0,0,,100,0',
    );
    const { frames, loops, warnings, codes } = await study(text, 'existing+advance');
    expect(frames[0]?.undetected?.toSorted()).toEqual(['E-l', 'W-l']);
    const lanesAt = (place: string) =>
      loops.flatMap((one) => (one.place === place ? one.lanes : [])).sort();
    expect(lanesAt('stopLine')).toHaveLength(8);
    expect(lanesAt('advance')).toEqual(lanesAt('stopLine'));
    expect(warnings.join('\n')).toMatch(
      /NBL has detectors from 40 to 90 ft.*lays 0 to 90 ft and the added advance loop/,
    );
    expect(warnings.join('\n')).toMatch(/WBL has detectors from 100 to 150 ft.*on recall/);
    expect(codes).toContain('moreThanFile');
  });

  test('a lane without a detector has none under the existing timing either', async () => {
    // Southbound, only the through lane has a zone. Northbound, no lane has one.
    const text = editCorridor(
      'Control Type,1,3',
      'Recall,1,0,3,,0,0,3,,0',
      'numDetects,1,0,0,,0,1,,1,1,,1,1',
    );
    const { built, codes, setup } = await study(text, 'existing');
    const { params } = built.programs[0] ?? {};
    expect([params?.get('minRecall'), params?.get('maxRecall')]).toEqual(['4', '2,6,8']);
    expect(formatZones(built.street).filter((zone) => zone.includes('vTypes'))).toHaveLength(3);
    expect(codes).not.toContain('baselineDiffers');
    // SUMO's controller allows no turns on red, although the file does.
    expect(built.layout.turns.some(({ column }) => column.allowsTurnOnRed)).toBe(true);
    const placed = placeIntersections(setup.district.intersections, setup.scenario.roads);
    const movements = placed.flatMap(({ groups }) => groups.flatMap((one) => one.movements ?? []));
    expect(movements.filter(({ stopThenTurn }) => stopThenTurn)).toEqual([]);
  });

  test('a zone that is set back by 50 ft is the same on both sides', async () => {
    const text = editCorridor('Control Type,1,3', 'DetectPos1,1,50,0,,0,0,,0,0,,0,0');
    const { built, frames } = await study(text, 'existing');
    expect(frames[0]?.undetected).toEqual([]);
    const { baselineZoneM } = built.street.lanes.find(({ column }) => column === 'NBL') ?? {};
    expect(Math.max(...(frames[0]?.lengths ?? []).map(({ lengthM }) => lengthM))).toBeCloseTo(
      baselineZoneM ?? 0,
      0,
    );
  });

  test('an added loop that replaces a nearer one is in the note, and is no warning', async () => {
    const text = editCorridor(
      'numDetects,1,1,1,,1,1,,1,2,,1,1',
      'DetectSize1,1,50,50,,50,50,,20,6,,50,50\nDetectPos2,1,,,,,,,,94\nDetectSize2,1,,,,,,,,6',
    );
    const { loops, warnings, outcome } = await study(text, 'existing+advance');
    expect(loops.map(({ distanceM }) => distanceM)).not.toContain(28.65);
    expect(warnings.join()).not.toContain('cabinet');
    expect(outcome.detectionNotes?.[0]?.message).toContain(
      'an added advance loop on 10 lanes, on 2 of them instead of a nearer one',
    );
  });

  test('a range that shortens the zones is named, and leaves no room for an added loop', async () => {
    const { warnings, codes } = await study(editCorridor(), 'existing+advance,range=10');
    expect(warnings.join('\n')).toMatch(/the range of 33 ft; the study lays 0 to 33 ft$/m);
    expect(codes).toEqual(['possibleDefaults']);
  });

  test('a scenario that was copied without its street record is refused with the remedy', () =>
    inTemporaryFolder(async (folder) => {
      const built = await buildScenario(readTables(editCorridor()), { ids: ['1'] });
      const { scenario, street } = writeScenario(folder, built);
      rmSync(street);
      await expect(readScenario(scenario)).rejects.toThrow(
        /corridor.street.json: .*copy it with the scenario, or delete the line/,
      );
    }));

  test('a study is refused for unknown detectors before its first run', () =>
    inTemporaryFolder(async (folder) => {
      const tables = readTables(editCorridor('DetectSize1,1,#REF!'));
      const { scenario } = writeScenario(folder, await buildScenario(tables, { ids: ['1'] }));
      const startedRuns: string[] = [];
      const running = runStudy({
        files: [scenario],
        configurationsOf: () => [
          { control: 'filed', options: { control: 'filed', endS: 2 } },
          { control: 'actuated', options: { control: 'actuated', sensing: 'existing', endS: 2 } },
        ],
        seeds: [1],
        jobs: 1,
        viewOf: (file) => void startedRuns.push(file),
      });
      await expect(running).rejects.toThrow(/needs the street’s own detectors/);
      expect(startedRuns).toEqual([]);
    }));

  test('a result with `loops` says that it assumes more than the file has', async () => {
    const { frames, outcome } = await study(editCorridor(), 'loops');
    expect(frames[0]).not.toHaveProperty('lengths');
    expect(outcome.detectionNotes?.[0]?.message).toMatch(/more detection.*none an advance loop/);
  });

  test('unknown detectors are refused with the remedy, and the default says so', async () => {
    const text = editCorridor('numDetects,1,,1,,1,1,,1,1,,1,1', 'DetectSize1,1,,9,,9,9,,9,9,,9,9');
    await expect(study(text, 'existing')).rejects.toThrow(/NBL at 1; add numDetects/);
    expect((await study(text)).codes).toEqual(['unknownDetectors']);
  });
});
