/** A NEMA phase gives its number to the movement that it protects. */
import { expect, test } from 'vitest';
import { importNetwork } from '../../../../formats/sumo/import/import-network.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { buildNetwork } from './network-sketch.ts';

const RIGHT_HAND = { links: ['E>N r', 'E>W s', 'E>S l', 'N>E l'] };
const LEFT_HAND = { links: ['E>S l', 'E>W s', 'E>N r', 'S>E r'], isLeftHand: true };

test.each([
  ['a permissive right turn', RIGHT_HAND, ['rrGr', 'gGgr', 'rrrG']],
  ['a right turn that overlaps a left turn', RIGHT_HAND, ['rrGr', 'gGrr', 'GrrG']],
  ['the same overlap in left-hand traffic', LEFT_HAND, ['rrGr', 'gGrr', 'GrrG']],
  ['a through movement that overlaps a left turn', RIGHT_HAND, ['rGGr', 'GGrr', 'rrrG']],
])('%s does not take the number of another movement', async (_, sketch, states) => {
  const phases = states.map(
    (state, k) => `<phase name="${k + 1}" duration="20" state="${state}" yellow="3" red="1"/>`,
  );
  const xml = buildNetwork({ ...sketch, foes: ['3>1', '3>2'], program: '1 rrrr' })
    .replace('static', 'NEMA')
    .replace(/<phase .*?>/, `<param key="ring1" value="1,2,3"/>${phases.join('')}`);
  const { district } = importNetwork(await readSumoNetwork([xml]), {
    name: 'town',
    isNumbered: true,
  });
  const numbers = district.intersections[0]?.groups.map(({ number }) => number);
  expect(numbers).toEqual([undefined, 2, 1, 3]);
});
