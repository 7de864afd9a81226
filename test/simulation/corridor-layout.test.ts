/** Tests that diagrams show the corridors that the planner coordinates. */
import { expect, test } from 'vitest';
import { findCorridors } from '../../machines/signals/coordination/corridors.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import { layOutCorridors } from '../../simulation/time-space/corridor.ts';
import { selectCorridor } from '../../studies/diagrams/diagrams.ts';
import { crossroad, crossroads } from '../e2e/crossroads.ts';

const createStreet = (count: number): { intersections: Intersection[]; links: Link[] } => {
  const { intersections, links = [] } = crossroads(count, 6000);
  return { intersections: [...intersections], links: [...links] };
};

test.each([
  [55, ['x1 x2 x3']],
  [65, ['x1 x2', 'x2 x3']],
])('at a bend of %i°, the planner and the diagrams have the corridors %j', (degrees, expected) => {
  const { intersections, links } = createStreet(3);
  const angle = (degrees * Math.PI) / 180;
  intersections[2] = {
    ...crossroad(3),
    position: [600 + 300 * Math.cos(angle), 300 * Math.sin(angle)],
  };
  expect(findCorridors(intersections, links).map(({ stops }) => stops.join(' '))).toEqual(expected);
  expect(layOutCorridors({ intersections, links }).map(({ id }) => id)).toEqual(expected);
});

test('a diagram of a long street shows a section of the planner, unless signals beyond it are named', () => {
  const district = createStreet(14);
  expect(selectCorridor(district, undefined)?.stops).toHaveLength(12);
  expect(selectCorridor(district, ['x1', 'x14'])?.stops).toHaveLength(14);
});

test('only a whole street continues through a signal whose links share no group', () => {
  const street = createStreet(3);
  const links = street.links.map((link) => ({ ...link, fromGroups: ['NS'], toGroups: ['EW'] }));
  const count = (wholeStreets: boolean) =>
    layOutCorridors({ ...street, links }, { wholeStreets }).length;
  expect([count(false), count(true)]).toEqual([2, 1]);
});
