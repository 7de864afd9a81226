/** Tests the plans from which the map draws intersections, and the placement of its labels. */
import { expect, test } from 'vitest';
import { SumoPositions } from '../../../cli/up/sumo-positions.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import {
  createDistrict,
  createSignalGroup,
} from '../../../simulation/district/generated-district.ts';
import { extractStreets } from '../../../visualizer/model/district-view.ts';
import type { Vector } from '../../../visualizer/model/geometry.ts';
import { createDemoDistrict } from '../../../visualizer/sources/districts.ts';
import { listSignals, locateHead } from '../../../visualizer/views/map/arm.ts';
import { distance } from '../../../visualizer/views/map/curve.ts';
import { layOutFirstView } from '../../../visualizer/views/map/first-view.ts';
import { centreBox, LabelSpace } from '../../../visualizer/views/map/label-space.ts';
import {
  projectCloseUp,
  projectMap,
  STUB_LENGTH_M,
} from '../../../visualizer/views/map/projection.ts';
import { buildMapScene, type Site } from '../../../visualizer/views/map/scene.ts';
import { listSignalSpots } from '../../../visualizer/views/map/signal-spots.ts';
import { trafficLanesOf } from '../../../visualizer/views/map/traffic-lanes.ts';

const arterial = createDemoDistrict('arterial');
const compass = ({ x, y }: Vector) =>
  Math.abs(x) > Math.abs(y) ? (x > 0 ? 'E' : 'W') : y > 0 ? 'S' : 'N';

/** Lists the signals of each arm from the centre line to the kerb, with their exits. */
const describeArms = ({ arms }: Site) =>
  Object.fromEntries(
    arms.map((arm) => [
      compass(arm.out),
      [
        ...listSignals(arm).map(
          ({ group, turns }) => `${group}>${turns.map(({ exit }) => compass(exit.out)).join('')}`,
        ),
        ...arm.crossings,
      ].join(' '),
    ]),
  );

test('each movement starts on its approach and ends on its exit', () => {
  expect(describeArms(buildMapScene(arterial).layouts[0]!)).toEqual({
    W: 'W-l>N W-s>E W-r>S',
    E: 'E-l>S E-s>W E-r>N',
    N: 'N-srl>SWE N-ped',
    S: 'S-srl>NEW S-ped',
  });
});

test.each([
  ['right', 'S', 'W-l>N W-s>E W-r>S'],
  ['left', 'N', 'W-r>S W-s>E W-l>N'],
] as const)('traffic that drives on the %s enters on that side', (drivingSide, half, lanes) => {
  const intersections = [{ ...arterial.intersections[0]!, drivingSide }];
  const streets = extractStreets(withDefaults({ name: 'town', intersections }));
  const site = buildMapScene(streets).layouts[0]!;
  const west = site.arms.find(({ out }) => compass(out) === 'W')!;
  expect(compass({ x: 0, y: locateHead(west, listSignals(west)[0]!).y })).toBe(half);
  expect(describeArms(site)['W']).toBe(lanes);
});

test.each([
  ['the side street of a T-junction', ['N', 'W', 'E'], { N: ['EW-ped'] }],
  ['no arm of a street without a side street', ['W', 'E'], {}],
])('a crossing that walks with the main road lies on %s', (_, approaches, expected) => {
  const exits: Record<string, [string, string]> = { N: ['E', 'l'], W: ['E', 's'], E: ['W', 's'] };
  const vehicles = approaches.map((arm, link) => {
    const [exit, direction] = exits[arm]!;
    const movement = { link, from: `t.${arm}-${link}_0`, to: `t.${exit}-9`, direction };
    return { ...createSignalGroup(arm), movements: [movement] };
  });
  const intersection: Intersection = {
    ...arterial.intersections[0]!,
    groups: [...vehicles, createSignalGroup('EW-ped', 'pedestrian')],
    conflicts: approaches.includes('N') ? ['W', 'E', 'EW-ped'].map((other) => ['N', other]) : [],
  };
  const { arms } = buildMapScene({ intersections: [intersection], links: [] }).layouts[0]!;
  const crossed = arms.filter(({ crossings }) => crossings.length > 0);
  expect(Object.fromEntries(crossed.map((arm) => [compass(arm.out), arm.crossings]))).toEqual(
    expected,
  );
});

test('a controller with only phase numbers is drawn in the NEMA layout', () => {
  const groups = [
    ...[1, 2, 3, 4, 5, 6, 7, 8].map((number) => createSignalGroup(`phase${number}`)),
    ...[2, 4, 6, 8].map((number) => createSignalGroup(`ped${number}`, 'pedestrian')),
    createSignalGroup('overlapA'),
  ];
  const intersections = [{ ...arterial.intersections[0]!, groups, conflicts: [] }];
  expect(describeArms(buildMapScene({ intersections, links: [] }).layouts[0]!)).toEqual({
    W: 'phase5>N phase2>E ped4',
    E: 'phase1>S phase6>W ped8',
    N: 'phase7>E phase4>S ped6',
    S: 'phase3>W phase8>N ped2',
  });
});

test('without any geometry, conflicting groups cross and intersections are spread out', () => {
  const create = (id: string): Intersection => ({
    id,
    node: id,
    position: [0, 0],
    groups: [
      ...['up', 'down', 'side'].map((one) => createSignalGroup(one)),
      createSignalGroup('foot', 'pedestrian'),
    ],
    conflicts: [
      ['up', 'side'],
      ['down', 'side'],
      ['foot', 'side'],
    ],
    yields: [],
    stages: [],
  });
  const [a, b] = buildMapScene({ intersections: [create('a'), create('b')], links: [] }).layouts;
  expect(describeArms(a!)).toEqual({ W: 'up>E', E: 'down>W', N: 'side>S foot', S: '' });
  expect(distance(a!.at, b!.at)).toBeGreaterThan(200);
});

test.each(['arterial', 'shared', 'town9'] as const)(
  'in %s every signal group has a head, and no head or label can cover another head',
  (name) => {
    const box = { x: 0, y: 0, width: 600, height: 600 };
    for (const site of buildMapScene(createDemoDistrict(name)).layouts) {
      const placed = projectCloseUp(site, box).sites.get(site)!;
      const spots = listSignalSpots(placed);
      const groups = site.intersection.groups.map(({ id }) => id);
      expect(new Set(spots.map(({ group }) => group))).toEqual(new Set(groups));
      const space = new LabelSpace(box, [placed]);
      expect(space.isFree({ x: 5, y: 5, width: 20, height: 10 })).toBe(true);
      for (const { at } of spots) {
        expect(space.isFree(centreBox(at, { width: 1, height: 1 }))).toBe(false);
        expect(spots.filter((other) => distance(at, other.at) < placed.lanePx * 0.89)).toHaveLength(
          1,
        );
      }
    }
  },
);

test('streets take their names from the names of their intersections', () => {
  const names = { x1: 'Mill Avenue / 5th Street', x2: '5th Street & Rural Road' };
  const scene = buildMapScene({ ...createDistrict(2, { shape: 'line' }), names });
  const { arms } = scene.layouts[0]!;
  expect(
    Object.fromEntries(arms.map((arm) => [compass(arm.out), scene.armNames.get(arm)])),
  ).toEqual({
    W: '5th Street',
    E: '5th Street',
    N: 'Mill Avenue',
    S: 'Mill Avenue',
  });
});

test('close-ups fill the pane beside an arterial, but not beside a grid that shows its lanes', () => {
  const [size, insets] = [
    { width: 1150, height: 730 },
    { top: 72, bottom: 40, corner: 330 },
  ];
  const { closeUps } = layOutFirstView(buildMapScene(arterial), size, insets);
  expect(closeUps.map(({ site }) => site.id)).toEqual(['a1', 'a2', 'a3', 'a4', 'a5', 'a6']);
  const area = closeUps.reduce((sum, { box }) => sum + box.width * box.height, 0);
  expect(area).toBeGreaterThan((size.width * size.height) / 2);
  expect(layOutFirstView(buildMapScene(createDistrict(9)), size, insets).closeUps).toEqual([]);
});

test('the map’s buttons cover no close-up, also without a traffic panel', () => {
  const size = { width: 1075, height: 597 };
  const { closeUps } = layOutFirstView(buildMapScene(arterial), size, {
    top: 0,
    bottom: 0,
    corner: 0,
  });
  expect(closeUps).toHaveLength(6);
  // Four buttons of 34 px, 4 px apart and 8 px from the top.
  expect(Math.min(...closeUps.map(({ box }) => box.y))).toBeGreaterThan(156);
});

test('the first view keeps enlarged intersections and their outer streets clear of the panels', () => {
  const size = { width: 1150, height: 730 };
  const insets = { top: 72, bottom: 40, corner: 330 };
  const scene = buildMapScene(createDistrict(4));
  const { camera } = layOutFirstView(scene, size, insets);
  for (const { centre, radius, isDetailed } of projectMap(scene, camera, size).sites.values()) {
    const reachPx = radius + 0.9 * STUB_LENGTH_M * camera.scale;
    expect(isDetailed).toBe(true);
    expect(centre.y - reachPx).toBeGreaterThanOrEqual(insets.top);
    expect(centre.y + reachPx).toBeLessThanOrEqual(size.height - insets.bottom);
  }
});

test('vehicles on an approach beside a link stay on the arm of that approach', () => {
  const createGroup = (id: string, from: string) => ({
    ...createSignalGroup(id),
    movements: [{ link: 0, from, to: `${from}-exit`, direction: 's' }],
  });
  const [a, b] = createDistrict(2).intersections;
  const district = {
    ...arterial,
    intersections: [
      { ...a!, groups: [createGroup('N-s', '1_0'), createGroup('NE-s', '2_0')] },
      { ...b!, position: [200, 300] as [number, number] },
    ],
    links: [{ from: 'x2', to: 'x1', lengthM: 400, speedMps: 14, toGroups: ['NE-s'] }],
  };
  const lanes = trafficLanesOf(buildMapScene(district), new SumoPositions(district).roads);
  const origins = lanes.flatMap(({ from, to }) =>
    to?.site.id === 'x1' ? [[listSignals(to.arm)[0]?.group, from?.site.id]] : [],
  );
  expect(origins.sort()).toEqual([
    ['N-s', undefined],
    ['NE-s', 'x2'],
  ]);
});

test('a SUMO vehicle is drawn in the lane of its signal group, at its distance from the stop line', () => {
  const positions = new SumoPositions(arterial);
  const car = { vehicle: 'car', intersection: 'a1', group: 'E-l', distanceM: 20, speedMps: 0 };
  const [id, lane, dm, ...others] = positions.encode([
    car,
    { ...car, vehicle: 'far', distanceM: 900 },
  ]);
  expect([dm, others]).toEqual([3000, []]);
  const { from, to, across } = trafficLanesOf(buildMapScene(arterial), positions.roads)[lane!]!;
  expect([from?.site.id, to?.site.id, compass(to!.arm.out)]).toEqual(['a2', 'a1', 'E']);
  expect(across).toBeLessThan(1 / 3);
  expect(positions.encode([{ ...car, distanceM: 5 }])).toEqual([id, lane, 3150]);
});
