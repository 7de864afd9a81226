/** The district and the scenario of one Synchro file run together, with real SUMO processes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { placeIntersections } from '../../../formats/sumo/match/place-intersections.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { readSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { driveScenario } from '../../../library/sumo.ts';
import type { Context as Phases } from '../../../machines/signals/signal-control/phases.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import { performRun } from '../../../studies/comparison/study-run.ts';
import type { DriveOptions } from '../../../studies/drive/drive-options.ts';
import { drive } from '../../../studies/drive/drive-run.ts';
import { prepareDrive } from '../../../studies/drive/drive-setup.ts';
import { buildScenario, writeScenario } from '../../../studies/scenario/scenario.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { corridor, editCorridor } from './corridor-fixture.ts';

warnIfSumoMissing('districts from Synchro files in SUMO');

describe.skipIf(!isInstalled)('a district from Synchro, on the scenario of signal 3', () => {
  let folder = '';
  let file = '';
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'greenwave-district-run-'));
    const example = (name: string) => join(import.meta.dirname, '../../../examples/corridor', name);
    const { tables, ids, peakHour } = await readSynchroInput(example('UTDF.csv'), {
      signals: ['3'],
      counts: [example('counts.csv')],
      period: { fromMinute: 7 * 60, untilMinute: 9 * 60 },
    });
    file = writeScenario(folder, { ...(await buildScenario(tables, { ids })), peakHour }).scenario;
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const importDistrict = (text = corridor, only = ['3']) =>
    importUtdf(text, { name: 'town', only }).district;
  const write = (district: DistrictFile) => {
    const districtFile = join(folder, 'town.json');
    writeFileSync(districtFile, JSON.stringify(district, null, 2));
    return districtFile;
  };
  const listWarnings = async (district: DistrictFile) => {
    const messages: string[] = [];
    await prepareDrive(file, { districtFile: write(district) }, (warnings) =>
      messages.push(...warnings.map(({ message }) => message)),
    );
    return messages.join('\n');
  };
  /** Runs the scenario, and returns the device, the code and the parameter of each logged event. */
  const runWithLog = async (options: DriveOptions) => {
    const eventLogDirectory = mkdtempSync(join(folder, 'logs-'));
    const result = await driveScenario(file, { ...options, sensing: 'loops', eventLogDirectory });
    const rows = readFileSync(join(eventLogDirectory, 'events.csv'), 'utf8').trim().split('\n');
    const head = rows[0]?.split(',') ?? [];
    const events = rows.slice(1).map((row) => {
      const cell = (name: string) => Number(row.split(',')[head.indexOf(name)]);
      return { device: cell('DeviceId'), code: cell('EventId'), parameter: cell('Parameter') };
    });
    const listParameters = (code: number) =>
      new Set(events.flatMap((one) => (one.code === code ? one.parameter : [])));
    return { result, devices: new Set(events.map(({ device }) => device)), listParameters };
  };

  test('repeats its event log exactly, and replaces another log only by force', async () => {
    const options = {
      sensing: 'loops',
      endS: 40,
      eventLogDirectory: join(folder, 'logs'),
    } as const;
    const read = () => readFileSync(join(options.eventLogDirectory, 'events.csv'), 'utf8');
    await driveScenario(file, options);
    const first = read();
    await driveScenario(file, options);
    await expect(driveScenario(file, { ...options, seed: 2 })).rejects.toThrow('events.csv exists');
    expect(read()).toBe(first);
    await driveScenario(file, { ...options, seed: 2, force: true });
    expect(read()).not.toBe(first);
  });

  test('has the delay of the scenario’s own program, and logs the channels of its lanes', async () => {
    const district = importDistrict();
    const { result, devices, listParameters } = await runWithLog({
      districtFile: write(district),
      endS: 220,
    });
    const { figures } = await performRun({ file, options: { control: 'filed', endS: 220 } });
    expect(result.violationCount).toBe(0);
    expect(result.vehicles.meanDelayS / figures.meanDelayS).toBeCloseTo(1, 1);
    expect(devices).toEqual(new Set([3]));
    const { stopLines, advances } = numbersOf(district).intersections.get('3') ?? {};
    const channels = listParameters(82);
    const through = (district.intersections[0]?.groups ?? [])
      .filter(({ number }) => number === 2 || number === 6)
      .flatMap(({ movements = [] }) => movements.map(({ from }) => from));
    expect(through.length).toBeGreaterThan(1);
    for (const lane of through) {
      expect(channels).toContain(stopLines?.get(lane));
      expect(channels).toContain(advances?.get(lane));
    }
    const all = [...(stopLines?.values() ?? []), ...(advances?.values() ?? [])];
    expect(all).toEqual(expect.arrayContaining([...channels]));
  });

  test.each([
    [false, true],
    [true, false],
  ])('turns on red only if the baseline does (actuated: %s)', async (nema, mayTurn) => {
    const path = join(import.meta.dirname, '../../../examples/corridor/night.csv');
    const { tables, ids } = await readSynchroInput(path, { signals: ['3'] });
    const own = mkdtempSync(join(folder, 'turns-'));
    const { scenario } = writeScenario(own, await buildScenario(tables, { ids, fixedTime: !nema }));
    const { roads } = await readScenario(scenario);
    const [placed] = placeIntersections(importDistrict().intersections, roads);
    const movements = placed?.groups.flatMap((group) => group.movements ?? []) ?? [];
    expect(movements.some(({ direction }) => direction === 'r')).toBe(true);
    expect(movements.some(({ stopThenTurn }) => stopThenTurn)).toBe(mayTurn);
  });

  test('gives its numbers to the event log of the scenario alone', async () => {
    const { devices, listParameters } = await runWithLog({ control: 'fixed', endS: 120 });
    const groups = importDistrict().intersections[0]?.groups ?? [];
    const phases = groups.flatMap(({ kind, number }) => (kind === 'vehicle' && number) || []);
    expect(devices).toEqual(new Set([3]));
    expect([...listParameters(1)]).toEqual(expect.arrayContaining(phases));
  });

  test('runs the plan of the counted hour, in step from the first second', async () => {
    const imported = importDistrict();
    const [configured] = imported.plans ?? [];
    const [part] = configured?.intersections ?? [];
    if (!configured || !part) throw new Error('the import has no plan');
    const am = { ...configured, id: 'am', intersections: [{ ...part, offsetS: 20 }] };
    const district: DistrictFile = {
      ...imported,
      intersections: imported.intersections.map((one) => ({ ...one, control: 'coordinated' })),
      plans: [configured, { ...am, hours: { from: '06:00', to: '10:00', days: ['tue'] } }],
    };
    const options = { districtFile: write(district), sensing: 'loops', endS: 30 } as const;
    const { plan, recording } = await drive(await prepareDrive(file, options, () => {}));
    expect(plan).toMatchObject({ selectedBy: 'counts', periods: [{ atS: 0, plan: 'am' }] });
    const stage = district.intersections[0]?.stages.find(({ id }) => id === part.splits[0]?.stage);
    const start = recording
      .changesOf('3')
      .find(({ lamps }) => stage?.green.some((group) => lamps?.[group] === 'green'));
    expect(Math.abs((start?.atMs ?? 0) - 20_000)).toBeLessThanOrEqual(1000);
  });

  test('runs free under a named plan, which is no fallback', async () => {
    const imported = importDistrict();
    const [configured] = imported.plans ?? [];
    if (!configured) throw new Error('the import has no plan');
    const intersections = configured.intersections.map((part) => ({ ...part, free: true }));
    const districtFile = write({
      ...imported,
      plans: [configured, { ...configured, id: 'night', intersections }],
    });
    const modes = new Set<string | undefined>();
    const options = { districtFile, plan: 'night', control: 'coordinated', endS: 30 } as const;
    const outcome = await drive({
      ...(await prepareDrive(file, { ...options, sensing: 'loops' }, () => {})),
      onStep: async ({ districts }) => {
        const phases = districts.all[0]?.node('n1').getSnapshot('phases');
        modes.add((phases?.context as Phases | undefined)?.mode.report?.reason);
      },
    });
    expect(outcome.plan?.periods).toEqual([{ atS: 0, plan: 'night' }]);
    expect(modes).toContain('freePlan');
    expect(outcome).toMatchObject({ fallbackPercent: 0, unsafe: 0 });
  });

  test('has only its intersections in the scenario simulated', async () => {
    expect(await listWarnings(importDistrict(corridor, ['2', '3']))).toMatch(
      /no traffic light for 2, and simulates only/,
    );
    await expect(listWarnings(importDistrict(corridor, ['2']))).rejects.toThrow(
      'the network has no traffic light at the junction of 2',
    );
  });

  test('is warned of an approach with other lanes', async () => {
    const row = corridor.split('\n').findLast((line) => line.startsWith('Lanes,3,')) ?? '';
    const wider = editCorridor(row.replace(/,2,/, ',3,'));
    expect(await listWarnings(importDistrict())).not.toMatch(/in the network/);
    expect(await listWarnings(importDistrict(wider))).toMatch(
      /3\.W-2 has \d lanes, but Main Street \(edge 2-3[.\d]*\) has \d in the network/,
    );
  });

  test('is refused if a street comes from elsewhere', async () => {
    const moved = JSON.parse(JSON.stringify(importDistrict()).replaceAll('3.W-2', '3.W-99'));
    await expect(listWarnings(moved)).rejects.toThrow(
      /town\.json:\d+[\s\S]*no signal group of 3 controls Main Street \(edge 2-3[\s\S]*3\.W-99/,
    );
  });
});
