/** Trips along a corridor are recognised from the edges on which they depart and arrive. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { createEndToEndMeter } from '../../../../studies/drive/results/end-to-end.ts';
import { createTripsReader } from '../../../../studies/drive/results/trips.ts';

const streets = readFileSync(
  new URL('../../../formats/sumo/export/main-street.net.xml', import.meta.url),
  'utf8',
);

const trip = (from: string, to: string, times: string) =>
  `<tripinfo id="${from}" departLane="${from}_0" arrivalLane="${to}_1" ${times}/>`;

const measure = async (trips: readonly string[], network = streets) => {
  const meter = createEndToEndMeter(await readSumoNetwork([network]));
  const reader = createTripsReader({ measuredFromS: 100, onArrival: meter.add });
  reader.write(`<tripinfos>${trips.join('')}</tripinfos>`);
  reader.end();
  return meter.end();
};

const COMPLETED = 'depart="200" departDelay="10" arrival="290" duration="90" waitingCount="2"';

test('both directions count, with the wait to enter', async () => {
  const back = 'depart="200" departDelay="0" arrival="260" duration="60" waitingCount="1"';
  const result = await measure([trip('10_bay', '2_20', COMPLETED), trip('20_2', '1_10', back)]);
  expect(result).toMatchObject({ vehicles: 2, meanTripS: 80, meanStops: 1.5 });
  expect(result?.lights.toSorted()).toEqual(['1', '2']);
  expect(result?.directions.toSorted((a, b) => a.meanStops - b.meanStops)).toEqual([
    { from: '2', to: '1', vehicles: 1, meanTripS: 60, meanStops: 1 },
    { from: '1', to: '2', vehicles: 1, meanTripS: 100, meanStops: 2 },
  ]);
});

test.each([
  ['ends between the lights', trip('10_bay', '3_2', COMPLETED)],
  ['turns back', trip('10_bay', '1_10', COMPLETED)],
  ['is unfinished', trip('10_bay', '2_20', COMPLETED.replace('290', '-1'))],
  ['belongs to the warm-up', trip('10_bay', '2_20', COMPLETED.replace('200', '50'))],
])('a trip that %s does not count', async (_, one) => {
  expect(await measure([one])).toBeUndefined();
});
