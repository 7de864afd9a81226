/** A run takes an edited district file, and can control only some traffic lights. */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasSumo } from '../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { type DriveOptions, driveScenario, importSumo } from '../../../library/sumo.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { prepareDrive } from '../../../studies/drive/drive-setup.ts';
import { runBaselinePrograms } from '../../../studies/random-towns/baseline-run.ts';
import { makeSquare } from '../../formats/sumo/square-network.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';

warnIfSumoMissing('runs with an edited district');

describe.skipIf(!isInstalled || !hasSumo('netgenerate', process.env))('with SUMO', () => {
  const file = isInstalled && hasSumo('netgenerate', process.env) ? makeSquare() : '';
  const writeEdited = async (edit: (district: DistrictFile) => void) => {
    const district: DistrictFile = structuredClone((await importSumo(file)).district);
    edit(district);
    const districtFile = join(dirname(file), 'edited.json');
    writeFileSync(districtFile, JSON.stringify(district, null, 2));
    return districtFile;
  };
  const prepare = async (options: DriveOptions) =>
    (await prepareDrive(file, options, () => {})).district;

  test('the file’s control modes apply, unless a mode is given', async () => {
    const districtFile = await writeEdited(({ intersections: [first] }) => {
      if (first) first.control = 'actuated';
    });
    const controlsOf = async (options: DriveOptions) =>
      (await prepare({ districtFile, ...options })).intersections.map(({ control }) => control);
    expect(await controlsOf({})).toEqual(['actuated', 'adaptive', 'adaptive', 'adaptive']);
    expect(await controlsOf({ control: 'fixed', lights: ['A0', 'B1'] })).toEqual([
      'fixed',
      'fixed',
    ]);
  });

  test('the offsets and hours of a plan count from SUMO time 0', async () => {
    const districtFile = await writeEdited((district) => {
      const intersections = district.intersections.map(({ id, stages }) => ({
        id,
        offsetS: 50,
        splits: stages.map((stage) => ({ stage: stage.id, splitS: 60 / stages.length })),
      }));
      const plan = { cycleS: 60, intersections };
      district.plans = [
        { id: 'weekend', ...plan, hours: { from: '00:00', to: '09:00', days: ['sat'] } },
        { id: 'night', ...plan, hours: { from: '00:00', to: '05:00' } },
      ];
    });
    const { plans } = await prepare({ districtFile, lights: ['B0'] });
    // The nodes warm up for 30 s.
    expect(plans).toMatchObject([{ id: 'night', intersections: [{ id: 'B0', offsetS: 20 }] }]);
  });

  test.each<[string, (district: DistrictFile) => void, DriveOptions, string | RegExp]>([
    ['an amber time', () => {}, { amberS: 4 }, '--amber cannot be used with --district'],
    [
      'lengthened clearances',
      () => {},
      { keepClearanceTimes: false },
      '--no-as-filed cannot be used with',
    ],
    ['an unknown light', () => {}, { lights: ['Z9'] }, /no traffic light Z9 .* choose from A0, A1/],
    [
      'a wrong link index',
      ({ intersections }) =>
        Object.assign(intersections[0]?.groups[0]?.movements?.[0] ?? {}, { link: 99 }),
      {},
      /does not match the network[\s\S]*edited\.json:\d+[\s\S]*not link 99 of A0/,
    ],
    [
      'a link without a signal group',
      ({ intersections }) => intersections[0]?.groups[0]?.movements?.pop(),
      {},
      'which would stay red',
    ],
  ])('a file with %s is refused', async (_, edit, options, message) => {
    const districtFile = await writeEdited(edit);
    await expect(prepare({ districtFile, ...options })).rejects.toThrow(message);
  });

  test('the lights that a pilot omits keep SUMO’s program to the second', async () => {
    const districtFile = await writeEdited((district) => {
      district.intersections.splice(1);
      district.links = [];
    });
    const own = await runBaselinePrograms(await readScenario(file, {}), {
      control: 'sumo-fixed',
      amberS: undefined,
      redClearanceS: 0,
      seed: 1,
      teleportS: 300,
    });
    const fixed = await driveScenario(file, { districtFile, control: 'fixed' });
    expect(fixed.vehicles.meanDelayS).toBeCloseTo(own.meanDelayS, 6);
    const adaptive = await driveScenario(file, { lights: ['A0'] });
    expect(adaptive.vehicles.meanDelayS).not.toBeCloseTo(own.meanDelayS, 2);
  });
});
