/** Tests the warning about movements that meet but are not listed as a conflict. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { importSumo } from '../../../formats/sumo/import/import-sumo.ts';
import { importSynchro } from '../../../formats/synchro/import/import-synchro.ts';
import { findConflictWarnings } from '../../../protocol/district/conflict-warnings.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { externalData } from '../../external-data.ts';
import {
  hasScenarios,
  SCENARIOS,
  scenarioFile,
  warnIfScenariosMissing,
} from '../../formats/sumo/read-fixture.ts';
import { importNode, mainStreet } from '../../formats/synchro/utdf-fixture.ts';
import { ROOT } from '../../source-text.ts';

const listPairs = (intersection: NumberedIntersection): string[] =>
  findConflictWarnings(intersection).map(
    ({ message }) => /add (.*) to conflicts/.exec(message)?.[1] ?? '',
  );

/** Returns the listed conflicts that cause no warning when all are deleted. */
const findUnnoticed = (intersection: NumberedIntersection) => {
  const found = listPairs({ ...intersection, drivingSide: 'right', conflicts: [], yields: [] });
  return intersection.conflicts.filter(
    (pair) => ![pair, pair.toReversed()].some((one) => found.includes(JSON.stringify(one))),
  );
};

/** Builds an intersection without conflicts from routes such as `W E`. */
const build = (
  routes: readonly string[],
  more: Partial<NumberedIntersection> = {},
): NumberedIntersection => ({
  id: 'x',
  node: 'n',
  position: [0, 0],
  groups: routes.map((route, link) => {
    const [from = '', to = '', direction] = route.split(' ');
    const kind = from === to ? 'pedestrian' : 'vehicle';
    const movements = [{ link, from, to, ...(direction && { direction }) }];
    return {
      id: `g${link}`,
      kind,
      minGreenS: 5,
      maxGreenS: 9,
      amberS: 3,
      redClearanceS: 1,
      movements,
    };
  }),
  conflicts: [],
  yields: [],
  stages: [],
  ...more,
});

test.each<[string[], 'left' | 'right' | undefined, boolean]>([
  [['W E', 'N S'], undefined, true],
  [['west_0 east_0', 'North-in South-out'], undefined, true],
  [['south-west northeast', 'N S'], undefined, true],
  [['W E', 'E W'], undefined, false],
  [['W N', 'E W'], 'right', true],
  [['W N', 'E W'], 'left', false],
  [['W S', 'E W'], 'left', true],
  [['W S', 'E W'], 'right', false],
  [['W N', 'E S'], 'right', false],
  [['W E_0', 'S E_0'], undefined, true],
  [['W E_1', 'S E_0'], undefined, false],
  [['a_0 bridge_0', 'b_0 bridge_0'], undefined, true],
  [['W N', 'N-walk N-walk'], undefined, true],
  [['W E', 'N-walk N-walk'], undefined, false],
  [['a.W a.E', 'b.N b.S'], undefined, false],
  [['N_0 N-out_0 s', 'E_0 E-out_0 s'], undefined, false],
  [['one two', 'three four'], undefined, false],
])('the routes %j, driving on the %s, meet: %s', (routes, drivingSide, meet) => {
  const intersection = build(routes, drivingSide && { drivingSide });
  expect(listPairs(intersection)).toEqual(meet ? ['["g0","g1"]'] : []);
});

test.each(['conflicts', 'yields', 'yieldsByLaw'])('a pair in %s is not reported', (field) => {
  expect(listPairs(build(['W E', 'N S'], { [field]: [['g1', 'g0']] }))).toEqual([]);
});

test('the side of the road follows from the lanes', () => {
  expect(listPairs(build(['W_1 N l', 'W_0 S r', 'E W s']))).toEqual(['["g0","g2"]']);
  expect(listPairs(build(['W_0 N l', 'W_1 S r', 'E W s']))).toEqual(['["g1","g2"]']);
});

test('the shipped districts have no warning, and each conflict of the arterial is missed if deleted', () => {
  expect(
    readDistrict(join(ROOT, 'districts/shared.json')).intersections.flatMap(listPairs),
  ).toEqual([]);
  for (const intersection of readDistrict(shippedDistrict).intersections) {
    expect(listPairs(intersection)).toEqual([]);
    for (const pair of intersection.conflicts) {
      const isOther = (other: readonly string[]) => !other.every((id) => pair.includes(id));
      const [conflicts, yields] = [
        intersection.conflicts.filter(isOther),
        intersection.yields.filter(isOther),
      ];
      expect(
        listPairs({ ...intersection, conflicts, yields }),
        `${intersection.id} ${pair}`,
      ).toHaveLength(1);
    }
  }
});

test('a Synchro import has no warning until its conflicts are deleted', () => {
  const { intersections } = importNode(mainStreet).district;
  expect(intersections.flatMap(listPairs)).toEqual([]);
  const found = intersections.flatMap((one) => listPairs({ ...one, conflicts: [], yields: [] }));
  expect(found.join()).toMatch(/"[NS]-sr?","[EW]-sr?"|"[EW]-sr?","[NS]-sr?"/);
  expect(found.join()).toContain('-ped"');
});

warnIfScenariosMissing('unlisted conflicts in imported networks');

describe.skipIf(!hasScenarios)('an import of a real network', () => {
  test.each(SCENARIOS.filter((name) => /^cologne|1$/.test(name)))(
    '%s has no warning, and every conflict is noticed',
    async (name) => {
      const { intersections } = (await importSumo(scenarioFile(name))).district;
      expect(intersections.flatMap(listPairs)).toEqual([]);
      expect(intersections.flatMap(findUnnoticed)).toEqual([]);
    },
  );

  const others = [
    'hamburg/network.net.xml.gz',
    'pasubio/pasubio.sumocfg',
    'ingolstadt7/ingolstadt7.net.xml',
  ];
  test.each(others)('%s has no warning', async (name) => {
    const { district } = await importSumo(externalData(`scenarios/${name}`));
    expect(district.intersections.flatMap(listPairs)).toEqual([]);
  });

  const tempe = externalData('field/tempe/UTDF.csv');
  test.skipIf(!existsSync(tempe))('Tempe has no warning', async () => {
    expect((await importSynchro(tempe)).district.intersections.flatMap(listPairs)).toEqual([]);
  });
});
