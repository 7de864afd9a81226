/** No lane group falls to level of service F if a timing without that keeps most of the gain. */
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

test('of two failing lane groups, one stays at F if helping both costs too much', () => {
  const text = withVolumes(PRETIMED, '88,461,96,123,286,85,85,857,41,57,1233,84');
  const result = retime(text, { minS: 150 });
  expect(listFailing(result)).toHaveLength(1);
  // The delay falls from 43.7 s to 42.6 s with both at F, and to 43.2 s with neither.
  expect(result.delayS?.after).toBeLessThan(42.9);
});

test('a signal keeps its timing if only a fall to F would lift the gain to 5 %', () => {
  const text = withVolumes(ACTUATED, '27,566,94,61,287,47,84,1099,89,156,1148,93');
  expect(retime(text, { minS: 140 }).signals[0]?.kept).toEqual({
    code: 'no-clear-gain',
    message: expect.stringContaining('would fall to F'),
  });
});
