/** The import says which lights sensors should not control, and changes no further light's mode. */
import { expect, test } from 'vitest';
import { importNetwork } from '../../../../formats/sumo/import/import-network.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { buildJoinedNetwork, ONE_WAY, TWO_WAY } from './joined-sketch.ts';
import { buildNetwork } from './network-sketch.ts';

const withExitSignal = (program: string) =>
  buildNetwork({ links: ['W>E s A', 'N>S s A', 'W>E s B'], foes: ['1>0'], program });
const withGreens = (seconds: number) =>
  buildJoinedNetwork({ ...ONE_WAY, program: ONE_WAY.program.replaceAll('30', `${seconds}`) });
const roadWorks = buildNetwork({
  links: ['W>E s A', 'E>W s B'],
  program: '30 Gr, 3 yr, 55 rr, 30 rG, 3 ry, 55 rr',
});
const sharedIndex = buildJoinedNetwork(TWO_WAY).replace('linkIndex="1"', 'linkIndex="0"');

test.each([
  [
    'a junction that never shows red',
    withExitSignal('30 GrG, 3 yry, 30 rGG, 3 ryy'),
    /^$/,
    undefined,
  ],
  [
    'a red without a conflict',
    withExitSignal('30 GrG, 3 yry, 9 rGr, 30 rGG, 3 ryy'),
    /ramp meter/,
    'fixed',
  ],
  ['an assumed intergreen of 40 s', withGreens(30), /^$/, undefined],
  ['an assumed intergreen of 70 s', withGreens(60), /70 s apart/, undefined],
  ['a long clearance of road works', roadWorks, /^$/, undefined],
  ['conflicting movements under one index', sharedIndex, /WA → AB and NA → AB/, undefined],
])('the decision on a light with %s', async (_, xml, reason, control) => {
  const { district, keptPrograms } = importNetwork(await readSumoNetwork([xml]), { name: 'town' });
  expect(keptPrograms.get('light')?.reason ?? '').toMatch(reason);
  expect(district.intersections[0]?.control).toBe(control);
});
