/** Relates district files with permissive turns and advance detectors to a controller. */
import { expect, test } from 'vitest';
import { createPhaseMap, toLamps } from '../../../gateways/ntcip/controller/phase-map.ts';
import { createStatusLayout } from '../../../gateways/ntcip/controller/status.ts';
import {
  type DetectorLengths,
  listLoops,
  listUnusedLengths,
  SensorFrames,
} from '../../../gateways/ntcip/steering/sensor-frames.ts';
import { VirtualController } from '../../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../../gateways/ntcip/virtual-controller/database.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { describeController } from '../../../tools/ntcip/virtual-cabinet.ts';

const { configuration, intersection: read } = await describeController(
  new VirtualController(defaultDatabase()),
);
const empty = createStatusLayout(configuration, { hasControls: false }).decode(() => undefined, {
  atMs: 0,
  oldestMs: 0,
});

/** The left turn of phase 5 is permissive during phase 2, and yields to phase 6. */
const { unreviewed: _, ...reviewed } = read;
const permissive: NumberedIntersection = {
  ...reviewed,
  stages: read.stages.map((one) => (one.id === '2+6' ? { ...one, permissive: ['phase5'] } : one)),
  yields: [['phase5', 'phase6']],
  opposing: [['phase5', 'phase6']],
};

test.for<[string, NumberedIntersection, string[]]>([
  ['states a permissive turn', permissive, ['2 6 1']],
  ['accepts its trap', { ...permissive, yellowTraps: [['phase5', 'phase6']] }, ['2 6 1']],
  ['states that there is none', { ...reviewed, opposing: [] }, []],
  ['says nothing', reviewed, ['2 6 1', '4 8 3', '6 2 5', '8 4 7']],
  ['is unreviewed', { ...read, opposing: [] }, ['2 6 1', '4 8 3', '6 2 5', '8 4 7']],
  [
    'is unreviewed, and states a pair of even phases',
    { ...permissive, unreviewed: true },
    ['2 6 1', '4 8 3', '6 2 5', '8 4 7'],
  ],
  [
    'is unreviewed, and has through phases with odd numbers',
    {
      ...read,
      stages: read.stages.map((one) =>
        one.id === '1+5' ? { ...one, permissive: ['phase6'] } : one,
      ),
      yields: [['phase6', 'phase5']],
      opposing: [['phase6', 'phase5']],
    },
    ['2 6 1', '4 8 3', '6 2 5', '8 4 7', '1 5 2'],
  ],
])('finds the yellow traps of a file that %s', ([, intersection, expected]) => {
  const { traps } = createPhaseMap(intersection, configuration);
  expect(traps.map((one) => `${one.phase} ${one.oncoming} ${one.followers}`)).toEqual(expected);
});

test('shows a turn as permissive during its through phase, and a crossing by its own status', () => {
  const status = { ...empty, greens: [2, 6], pedClears: [6], overlapGreens: [1] };
  expect(toLamps(createPhaseMap(permissive, configuration), status)).toMatchObject({
    phase1: 'red',
    phase5: 'greenPermissive',
    phase6: 'green',
    ped2: 'red',
    ped6: 'amber',
    overlapA: 'green',
  });
});

test('counts the pulses of an advance detector, and leaves out a failed detector', () => {
  const lanes = [{ id: 'detector2', speedMps: 14, number: 2, advanceNumber: 9 }];
  const intersection = { ...read, lanes };
  const loops = listLoops(intersection, createPhaseMap(intersection, configuration), 80);
  const frames = new SensorFrames(loops);
  const results = [...'01001100000'].map((bit, k) =>
    frames.update({
      ...empty,
      atMs: 100 * k,
      detectors: bit === '1' ? [9] : [],
      failedDetectors: [2],
    }),
  );
  const counts = { passed: 2, occupancy: 0.3, gapS: 0.5 };
  expect(results.filter(Boolean)).toMatchObject([
    { stepS: 1, readings: [{ place: 'advance', distanceM: 80, groups: ['phase2'], ...counts }] },
  ]);
});

test('states the lengths of stop-line detectors, and warns of a detector that is not used', () => {
  const lanes = [
    { id: 'detector2', speedMps: 14, number: 2, advanceNumber: 9 },
    { id: 'detector3', speedMps: 14, number: 3 },
  ];
  const intersection = { ...read, lanes };
  const loops = listLoops(intersection, createPhaseMap(intersection, configuration), 80);
  const buildFrame = (lengths?: DetectorLengths) => {
    const frames = new SensorFrames(loops, lengths);
    frames.update(empty);
    return frames.update({ ...empty, atMs: 1000 });
  };
  const lengths = new Map<number | 'stopLine', number>([
    ['stopLine', 15],
    [3, 2],
    [4, 2],
  ]);
  const [first, , last] = loops.map(({ loop }) => loop);
  expect(buildFrame(lengths)).toEqual({
    ...buildFrame(),
    lengths: [
      { loop: first, lengthM: 15 },
      { loop: last, lengthM: 2 },
    ],
  });
  expect(buildFrame()).not.toHaveProperty('lengths');
  expect(listUnusedLengths(loops, lengths)).toEqual([
    expect.stringMatching(/detector 4, .* it uses 2, 3, 9$/),
  ]);
});
