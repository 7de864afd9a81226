/** The detectors of a Synchro file are read, and fitted to the two inputs that a lane has. */
import { expect, test } from 'vitest';
import { fitToCabinet, layExistingDetectors } from '../../../formats/sumo/existing-detectors.ts';
import { parseStreetRecord } from '../../../formats/sumo/io/street-record.ts';
import { readLaneDetectors } from '../../../formats/synchro/utdf/lane-detectors.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { editCorridor } from '../../studies/scenario/corridor-fixture.ts';

const toDetectors = (ranges: readonly (readonly number[])[]) =>
  ranges.map(([positionM = 0, farM = 0]) => ({ positionM, lengthM: farM - positionM }));

test.each([
  ['one zone stays', [[0, 15]], [[0, 15]]],
  [
    'a stop-line loop and an advance loop stay',
    [
      [0, 2],
      [29, 31],
    ],
    [
      [0, 2],
      [29, 31],
    ],
  ],
  [
    'a row of short loops becomes one zone',
    [
      [0, 2],
      [5, 7],
      [10, 12],
    ],
    [[0, 12]],
  ],
  ['a set-back zone is extended to the stop line', [[12, 18]], [[0, 18]]],
  [
    'the farthest advance loop is kept',
    [
      [0, 2],
      [30, 32],
      [80, 82],
    ],
    [
      [0, 2],
      [80, 82],
    ],
  ],
  ['an advance loop alone is not laid', [[80, 82]], []],
  [
    'nothing is laid beyond the lane',
    [
      [0, 120],
      [130, 132],
    ],
    [[0, 100]],
  ],
])('%s', (_, stated, laid) => {
  expect(fitToCabinet(toDetectors(stated), 100)).toEqual(toDetectors(laid));
});

test('no loop ends beyond its lane, which would abort SUMO', () => {
  const detectors = [{ positionM: 0, lengthM: 1.83 }];
  for (let centimetres = 1500; centimetres < 2500; centimetres += 1) {
    const lengthM = centimetres / 100;
    const lane = { id: 'a_0', kind: 'vehicle', lengthM, speedMps: 15, shape: [] } as const;
    const stretches = [{ lane, endM: 0, isJoined: false }];
    const { sites } = layExistingDetectors(
      [{ ...lane, intersection: '1', street: 'a', groups: [], stretches, reachM: lengthM }],
      [{ id: 'a_0', node: '1', column: 'NBT', detectors }],
      { addsAdvanceLoops: false },
    );
    expect((sites[0]?.positionM ?? Number.NaN) + (sites[0]?.lengthM ?? 0)).toBeLessThanOrEqual(
      lengthM,
    );
  }
});

const ZONE = [{ positionM: 0, lengthM: 15.24 }];

test.each([
  ['feet become metres', [], ZONE, undefined],
  ['a size needs no count', ['numDetects,1,'], ZONE, undefined],
  ['a count of 0 means none', ['numDetects,1,0'], [], undefined],
  ['absent records mean unknown', ['numDetects,1,', 'DetectSize1,1,'], undefined, undefined],
  ['a missing detector is unknown', ['numDetects,1,2'], undefined, /NBL.*no DetectPos2/],
  ['a damaged cell is unknown', ['DetectSize1,1,#REF!'], undefined, /NBL.*#REF!.*unknown/],
])('in [Lanes], %s', (_, rows, detectors, warning) => {
  const messages: string[] = [];
  const tables = readTables(editCorridor(...rows));
  expect(
    readLaneDetectors(tables, { node: '1', key: 'nbl' }, ({ message }) => messages.push(message)),
  ).toEqual(detectors);
  expect(messages).toEqual(warning ? [expect.stringMatching(warning)] : []);
});

test.each([
  ['{', /not valid JSON; build the scenario again/],
  ['{"lengthUnit":"ft","lanes":[],"movements":3}', /movements.*build the scenario again/],
])('the street record %s is refused', (text, message) => {
  expect(() => parseStreetRecord(text)).toThrow(message);
});
