/** The finding names what gets clearly worse directly after the prediction. */
import { expect, test } from 'vitest';
import { listOutcomeSentences } from '../../../studies/retime-synchro/output/finding.ts';
import type { UtdfSummary } from '../../../studies/retime-synchro/output/summary.ts';
import { retimeWith, street } from './street-fixture.ts';

const unchanged = retimeWith(street(2), { analyseOnly: true });
const readSecondSentence = (changes: Partial<UtdfSummary>) =>
  listOutcomeSentences({ ...unchanged, ...changes })[1];

test('a timing without losses has none named', () => {
  expect(readSecondSentence({})).toBeUndefined();
});

test.each([
  [{ bandwidthS: 0 }, 'the green band narrows from 28 to 0 s'],
  [{ bandwidthS: 9.97 }, 'the green band narrows from 28 to 9.9 s'],
  [{ stops: 1.4 }, 'stops rise from 1.00 to 1.40'],
  [{ travelTimeS: 90 }, 'the travel time rises from 60 to 90 s'],
])('a direction with %o is named', (change, text) => {
  const before = { delayS: 20, stops: 1, travelTimeS: 60, bandwidthS: 28 };
  const streets = unchanged.streets.map((one) => ({
    ...one,
    directions: one.directions
      .slice(0, 1)
      .map((direction) => ({ ...direction, before, after: { ...before, ...change } })),
  }));
  expect(readSecondSentence({ streets })).toBe(
    `Main Street, from signal 1 to 2, eastbound: ${text}.`,
  );
});

test('a movement that falls to level of service F is named', () => {
  const result = retimeWith(street(1, 'Control Type,1,0'), { cycles: { minS: 70, maxS: 70 } });
  const failing = result.signals[0]?.laneGroups.find(({ after }) => after.levelOfService === 'F');
  expect(listOutcomeSentences(result)[1]).toMatch(/^Caught turns rise from \d+ to \d+ an hour/);
  expect(listOutcomeSentences(result)[2]).toContain(
    `The level of service falls to F for ${failing?.name} at signal 1`,
  );
});

test('neighbours that lose their common cycle are named, also if one gets half of it', () => {
  const signals = unchanged.signals.map((one, k) => ({
    ...one,
    cycleS: { before: 120, after: 120 / (k + 1) },
  }));
  expect(readSecondSentence({ signals })).toBe(
    'The common cycle ends between signals 1 and 2 (120 and 60 s).',
  );
});

test('a neighbour whose common cycle ends is told from one whose greens only move', () => {
  const lostCoordination = [false, true].map((hasCommonCycle, k) => ({
    id: `${8 + k}`,
    name: '',
    with: '1',
    hasCommonCycle,
    cause: '',
  }));
  expect(listOutcomeSentences({ ...unchanged, lostCoordination }).slice(1)).toEqual([
    expect.stringContaining('the common cycle with signal 8 ends'),
    expect.stringContaining('the green wave to and from signal 9 may be lost'),
  ]);
});

test('a change in delay that is rounded to nothing is neither a rise nor a fall', () => {
  const [prediction] = listOutcomeSentences({
    ...unchanged,
    signals: unchanged.signals.map((one) => ({ ...one, kept: undefined })),
    delayS: { before: 15.549, after: 15.551, changePercent: 0.01 },
  });
  expect(prediction).toContain('delay stays at about 15.5 s');
});

const volumeRow = (node: number, last: number | '') => `Volume,${node},${'10,'.repeat(11)}${last}`;

test.each([
  [9000, 'omits 9110 of the 9230 veh/h that were read: 9110 are at signal 2, where a volume'],
  ['', 'omits 110 of the 230 veh/h that were read: 110 are in no lane group.'],
] as const)('traffic outside the predicted delay is stated: a volume of “%s”', (volume, text) => {
  const result = retimeWith(street(2, volumeRow(1, 10), volumeRow(2, volume)), {
    analyseOnly: true,
  });
  expect(listOutcomeSentences(result)[1]).toContain(text);
});

test('a turn without a share in a lane is counted where its warning says', () => {
  const { signals, warnings } = retimeWith(street(1, 'Shared,1,,0,,,2,,,2,,,2,'), {
    analyseOnly: true,
  });
  const through = signals[0]?.laneGroups.find(({ column }) => column === 'NBT');
  expect(through?.movements.map(({ movement }) => movement)).toContain('NBR');
  expect(warnings.map(({ message }) => message).join()).toMatch(/NBR.* in the nearest lane/);
});
