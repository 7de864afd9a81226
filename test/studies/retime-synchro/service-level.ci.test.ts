/** No lane group falls to level of service F for a small gain. */
import { expect, test } from 'vitest';
import { readStreet, retime } from './street-fixture.ts';

const ACTUATED = readStreet('long-cycle');
const PRETIMED = ACTUATED.replace('Control Type,1,3', 'Control Type,1,0');

const withVolumes = (text: string, volumes: string) =>
  text.replace(/^Volume.*/m, `Volume,1,${volumes}`);

const listFailing = ({ signals }: ReturnType<typeof retime>) =>
  signals
    .flatMap(({ laneGroups }) => laneGroups)
    .filter(({ before, after }) => before.levelOfService !== 'F' && after.levelOfService === 'F');

test.each([
  ['by default', undefined],
  ['with --least-delay', 'least-delay'],
] as const)('%s, light left turns get the seconds that keep them from F', (_, progression) => {
  const result = retime(ACTUATED, { minS: 140, progression });
  expect(listFailing(result)).toEqual([]);
  // With two left turns at F, the delay would fall to 32.5 s.
  const { before = 0, after = before } = result.delayS ?? {};
  expect(after).toBeLessThan(before - 0.75 * (before - 32.5));
});

test.each([
  ['81,512,103,125,247,77,95,835,36,54,1385,96', 150],
  ['76,371,82,122,265,86,88,761,36,69,1042,87', 140],
])('with the volumes %s, no lane group falls to F for a small gain', (volumes, minS) => {
  expect(listFailing(retime(withVolumes(PRETIMED, volumes), { minS }))).toEqual([]);
});
