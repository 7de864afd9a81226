/** Tests how links are combined into signal groups for difficult signal programs. */
import { expect, test } from 'vitest';
import { numberDuplicates } from '../../../../formats/import/group-names.ts';
import type { Light } from '../../../../formats/sumo/import/lights.ts';
import { selectSafePhases } from '../../../../formats/sumo/import/phases.ts';
import {
  computeGroupRelations,
  groupSignals,
} from '../../../../formats/sumo/import/signal-groups.ts';
import { nameApproaches } from '../../../../formats/sumo/network/approach-names.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import { conflictsOf } from '../../../../protocol/district/check-intersection.ts';
import { importText, twoLights } from '../read-fixture.ts';

/**
 * Builds a traffic light with links 0 and 1 on one approach, and 2 and 3 on another. Link 0
 * conflicts with 2, and 1 with 3.
 */
const light = (yields: readonly string[], states: readonly string[]): Light => ({
  id: 'here',
  position: [0, 0],
  farSide: 'l',
  signals: [0, 1, 2, 3].map((link) => ({
    link,
    kind: 'vehicle',
    junctions: ['here'],
    movements: [
      {
        from: link < 2 ? 'main' : 'side',
        fromLane: link % 2,
        to: `out${link}`,
        toLane: 0,
        signal: { light: 'here', link },
        direction: 's',
        hasPriority: true,
      },
    ],
  })),
  programs: [
    {
      light: 'here',
      id: '0',
      type: 'static',
      offsetS: 0,
      phases: states.map((state) => ({ durationS: 10, state })),
    },
  ],
  relation: (a, b) => ({
    isFoe: Math.abs(a - b) === 2,
    isMerge: false,
    isRegulated: true,
    isOncoming: false,
    mustYield: yields.includes(`${a} ${b}`),
    isSettled: true,
  }),
});

const buildGroups = (trafficLight: Light) => {
  const { phases } = selectSafePhases(trafficLight);
  const groups = groupSignals(trafficLight, phases, new Map());
  const links = groups.map(({ signals }) => signals.map(({ link }) => link));
  return { links, groups, pairs: computeGroupRelations(trafficLight, groups, phases), phases };
};

test('two approaches form two groups if one always yields to the other', () => {
  const { links, pairs } = buildGroups(light(['0 2', '1 3'], ['ggGG']));
  expect(links).toEqual([
    [0, 1],
    [2, 3],
  ]);
  expect(pairs.yields).toHaveLength(1);
});

test('groups whose links yield in opposite directions are split, so that their safe stage is preserved', () => {
  const { links, groups, pairs, phases } = buildGroups(light(['0 2', '3 1'], ['gggg']));
  expect(phases[0]?.lit.size).toBe(4);
  expect(links).toEqual([[0], [1], [2], [3]]);
  const [a0, a1, b0, b1] = groups.map(({ id }) => id);
  expect(pairs.yields).toEqual([
    [a0, b0],
    [b1, a1],
  ]);
});

test('no yield relation is created that would allow conflicting greens without right of way', () => {
  // The first phase is safe because link 0 yields to link 2 and link 1 is red. Link 1 never yields,
  // so links 0 and 1 cannot form one permissive signal group.
  const { groups, pairs } = buildGroups(light(['0 2'], ['grGG', 'Grrr', 'GGrr']));
  const ids = groups.map(({ id }) => id);
  const table = conflictsOf(pairs);
  expect(table.allows(ids[0] ?? '', true, ids[2] ?? '', false)).toBe(true);
  expect(table.allows(ids[1] ?? '', true, ids[2] ?? '', true)).toBe(false);
});

test('two permissive groups may be green together if one of them yields', () => {
  const { pairs, groups } = buildGroups(light(['0 2', '1 3'], ['gggg']));
  expect(pairs.yields).toEqual([[groups[0]?.id, groups[1]?.id]]);
});

test('a link index that controls conflicting movements is never green', async () => {
  const crossing = twoLights.replace('linkIndex="3" dir="l"', 'linkIndex="5" dir="l"');
  const { district, warnings } = await importText(crossing);
  const [west] = district.intersections;
  const dark = west?.groups.find(({ movements = [] }) => movements.some(({ link }) => link === 5));
  const lit = west?.stages.flatMap(({ green, permissive = [] }) => [...green, ...permissive]);
  expect(lit).not.toContain(dark?.id);
  expect(warnings[0]?.message).toMatch(/stays red.* linkIndex: link 5 \(\S+ → \S+ and \S+ → \S+\)/);
  expect(checkDistrict(district)).toHaveProperty('district');
});

test('approaches are named after four compass points if these are distinct, and after eight otherwise', () => {
  const named = (...bearings: number[]) => [
    ...nameApproaches(bearings.map((bearing, k) => ({ edge: `e${k}`, bearing }))).values(),
  ];
  expect(named(10, 95, 200, 280)).toEqual(['N', 'E', 'S', 'W']);
  expect(named(350, 40)).toEqual(['NE', 'N']);
  expect(named(0, 5, 180)).toEqual(['N1', 'N2', 'S']);
  expect(numberDuplicates(['a', 'b', 'a'])).toEqual(['a1', 'b', 'a2']);
});
