/** Steering respects the phase and detector options of NTCIP 1202, or names them. */
import { expect, test } from 'vitest';
import { readConfiguration } from '../../../gateways/ntcip/controller/configuration.ts';
import { ObjectReader } from '../../../gateways/ntcip/controller/object-reader.ts';
import { createPhaseMap } from '../../../gateways/ntcip/controller/phase-map.ts';
import { createStatusLayout } from '../../../gateways/ntcip/controller/status.ts';
import { createDetectorFilter } from '../../../gateways/ntcip/steering/detector-filter.ts';
import { listOverriddenSettings } from '../../../gateways/ntcip/steering/overridden-settings.ts';
import { VirtualController } from '../../../gateways/ntcip/virtual-controller/controller.ts';
import {
  type ControllerDatabase,
  defaultDatabase,
  type PhaseTiming,
} from '../../../gateways/ntcip/virtual-controller/database.ts';
import { describeController, VirtualCabinet } from '../../../tools/ntcip/virtual-cabinet.ts';
import { ASC } from './cabinet-setup.ts';

const standard = new VirtualController(defaultDatabase());

const readWith = (objects: Readonly<Record<string, number>>) =>
  readConfiguration(
    new ObjectReader({
      get: async (oids) =>
        oids.map((oid) => objects[oid.slice(ASC.length + 1)] ?? standard.get(oid)),
    }),
  );

// One character a second. The phase is red for five seconds, and then green.
const OCCUPIED = '#.######.#...';
test.for<[string, Record<string, number>, string]>([
  ['call and passage', {}, OCCUPIED],
  ['volume and occupancy', { '2.2.1.2.4': 3 }, '.............'],
  ['call', { '2.2.1.2.4': 128 }, '#.###........'],
  ['passage', { '2.2.1.2.4': 16 }, '.....###.#...'],
  ['a delay', { '2.2.1.6.4': 20 }, '....####.#...'],
  ['an extension', { '2.2.1.7.4': 25 }, '#.##########.'],
  ['a short queue limit', { '2.2.1.2.4': 64, '2.2.1.8.4': 2 }, '.....##......'],
  ['a long queue limit', { '2.2.1.2.4': 64, '2.2.1.8.4': 20 }, '.....###.....'],
])('a detector with %s acts as the MIB says', async ([, objects, expected]) => {
  const configuration = await readWith(objects);
  const listActing = createDetectorFilter(configuration.detectors);
  const empty = createStatusLayout(configuration, { hasControls: true }).decode(() => 0, {
    atMs: 0,
    oldestMs: 0,
  });
  const acting = [...OCCUPIED].map((mark, s) =>
    listActing({
      ...empty,
      atMs: s * 1000,
      greens: s < 5 ? [] : [4],
      detectors: mark === '#' ? [4] : [],
    }),
  );
  expect(acting.map((numbers) => (numbers.includes(4) ? '#' : '.')).join('')).toBe(expected);
});

test.for([
  ['1.2.1.15.4', 10, 'gap reduction of phase 4'],
  ['1.2.1.18.4', 60, 'dynamic maximum of phase 4'],
  ['1.2.1.21.4', 1025 + 2 ** 3, 'non-actuated operation of phase 4'],
  ['1.2.1.21.4', 1025 + 2 ** 9, 'soft recall of phase 4'],
  ['1.2.1.21.4', 1025 + 2 ** 11, 'simultaneous gap disable of phase 4'],
  ['1.2.1.21.4', 1025 + 2 ** 12, 'guaranteed passage of phase 4'],
  ['1.2.1.21.4', 1025 + 2 ** 14, 'conditional service of phase 4'],
  ['1.2.1.21.4', 1, 'single entry (dual entry off) of phases 1, 3, 4, 5, 7'],
  ['2.2.1.5.3', 8, 'switch phase of detector 3'],
  ['2.2.1.12.3', 10, 'fail time of detector 3'],
] as const)('%s = %i is named as the %s', async ([oid, value, text]) => {
  const { intersection } = await describeController(standard);
  const list = async (objects = {}) =>
    listOverriddenSettings(createPhaseMap(intersection, await readWith(objects)), []).join();
  expect(await list()).not.toContain(text);
  expect(await list({ [oid]: value })).toContain(text);
});

/** Steers a controller without traffic, and records when the main street's greens end. */
const steer = async (
  database: Partial<ControllerDatabase>,
  control: 'adaptive' | 'coordinated' = 'adaptive',
) => {
  const controller = new VirtualController(defaultDatabase(database));
  const endsS: number[] = [];
  controller.onEvent(({ timeMs, code, parameter }) => {
    if (code === 8 && parameter === 2) endsS.push(timeMs / 1000);
  });
  const intersection = { ...(await describeController(controller)).intersection, control };
  const cabinet = new VirtualCabinet({
    controller,
    step: () => controller.step(),
    intersection,
    steering: {},
  });
  await cabinet.run(25);
  expect(cabinet.mode).toBe('adaptive');
  expect(cabinet.warnings[0]).toContain('passage time');
  return { controller, cabinet, endsS };
};

const withMainStreet = (change: Partial<PhaseTiming>) => ({
  phases: defaultDatabase().phases.map((one) =>
    [2, 6].includes(one.number) ? { ...one, ...change } : one,
  ),
});
const REST_IN_WALK = withMainStreet({ hasPedRecall: true, restsInWalk: true });

test.for<[string, number, Partial<ControllerDatabase>]>([
  ['rest in walk', 25 + 12, REST_IN_WALK],
  ['maximum recall', 40, withMainStreet({ recall: 'maximum' })],
  ['a detector delay', 25 + 10, { detectorSettings: { 4: { delayS: 10 } } }],
])(
  'with %s, a car at 25 s ends the main street’s green at about %i s',
  async ([, endS, database]) => {
    const { controller, cabinet, endsS } = await steer(database);
    controller.setVehicleDetector(4, true);
    await cabinet.run(20);
    expect(endsS[0]).toBeGreaterThanOrEqual(endS);
    expect(endsS[0]).toBeLessThan(endS + 3);
  },
);

test('short pulses on a delayed and a counting detector never call their phases', async () => {
  const { controller, cabinet, endsS } = await steer({
    phases: defaultDatabase().phases.filter(({ number }) => number % 2 === 0),
    vehicleDetectors: [2, 6, 8, 4],
    overlaps: [],
    patterns: [],
    detectorSettings: { 3: { isCountOnly: true }, 4: { delayS: 10 } },
  });
  for (let k = 0; k < 200; k += 1) {
    for (const detector of [1, 2, 3, 4]) controller.setVehicleDetector(detector, k % 2 === 0);
    await cabinet.run(3);
  }
  expect([endsS, cabinet.mode]).toEqual([[], 'adaptive']);
});

test('a coordinated phase that rests in walk ends at its force-off', async () => {
  const { controller, cabinet, endsS } = await steer(REST_IN_WALK, 'coordinated');
  const splits = Object.entries({ '1+5': 12, '2+6': 48, '3+7': 12, '4+8': 18 }).map(
    ([stage, splitS]) => ({ stage, splitS }),
  );
  cabinet.supervisor.update({
    plan: { id: 'x1', offsetS: 0, coordinated: ['phase2', 'phase6'], splits },
    offsetMs: 0,
  });
  controller.setVehicleDetector(4, true);
  await cabinet.run(130);
  expect(endsS).toEqual([expect.closeTo(54.5, 0), expect.closeTo(144.5, 0)]);
});
