/** What loops tell about a left turn that waits for oncoming traffic, on an invented junction. */
import { describe, expect, test } from 'vitest';
import {
  estimateTraffic,
  initialEstimatorState,
  type TrafficEstimate,
} from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import { findFullStreets } from '../../../../machines/signals/vehicle-detection/links/spillback.ts';
import type { Lamp } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { fromStages, vehicles } from '../signal-control/dual-ring.ts';

const GROUPS = { W_0: 'through', W_1: 'through', W_2: 'left', E_0: 'oncoming' } as const;
type Lane = keyof typeof GROUPS;
const LANES = Object.keys(GROUPS) as Lane[];

const createJunction = (stages: readonly string[], direction = 'l'): Intersection =>
  fromStages(
    ['through', 'left', 'oncoming'].map((id) =>
      vehicles(id, {
        movements: LANES.filter((lane) => GROUPS[lane] === id).map((from) => ({
          ...{ link: LANES.indexOf(from), from, to: 'out_0' },
          direction: id === 'left' ? direction : 's',
        })),
      }),
    ),
    { stages },
    {
      yields: [['left', 'oncoming']],
      lanes: LANES.map((id) => ({ id, speedMps: 15, approach: id.charAt(0) })),
    },
  );
const PERMISSIVE = 'through+oncoming+(left)';
const withArrow = createJunction([PERMISSIVE, 'through+left']);

/** One second. Vehicles `come` over the advance loops and `leave` over the stop-line loops. */
interface Second {
  readonly left?: Lamp;
  readonly come?: readonly Lane[];
  readonly leave?: readonly Lane[];
  readonly stand?: readonly Lane[];
  /** True if a vehicle stands on the advance loop of `W_2`. */
  readonly isFull?: boolean;
}

const repeat = (count: number, second: Second): Second[] => Array(count).fill(second);

/** With `isShared`, `W_1` and `W_2` branch from one lane, and share its advance loop. */
const estimate = (intersection: Intersection, seconds: readonly Second[], isShared = false) => {
  let estimator = initialEstimatorState(intersection);
  let expected: TrafficEstimate | undefined;
  const gapsS = new Map<Lane, number>();
  for (const { left = 'red', come = [], leave = [], stand = [], isFull = false } of seconds) {
    const readings = LANES.flatMap((lane): LoopReading[] => {
      const gapS = leave.includes(lane) || stand.includes(lane) ? 0 : (gapsS.get(lane) ?? 99) + 1;
      gapsS.set(lane, gapS);
      const loop = { kind: 'loop' as const, groups: [GROUPS[lane]] };
      const stopLine: LoopReading = {
        ...{ ...loop, loop: `line ${lane}`, place: 'stopLine', lanes: [lane], distanceM: 2 },
        ...{ passed: Number(leave.includes(lane)), occupancy: Number(stand.includes(lane)), gapS },
      };
      const advance: LoopReading = {
        ...{ ...loop, loop: `advance ${lane}`, place: 'advance', distanceM: 90, gapS: 0 },
        lanes: isShared && lane === 'W_2' ? ['W_1', 'W_2'] : [lane],
        passed: Number(come.includes(lane)),
        occupancy: Number(isFull && lane === 'W_2'),
      };
      return isShared && lane === 'W_1' ? [stopLine] : [stopLine, advance];
    });
    const through = left === 'greenPermissive' ? 'green' : left;
    ({ estimator, expected } = estimateTraffic(intersection, estimator, {
      read: { sensing: 'loops', stepS: 1, readings },
      lamps: { left, through, oncoming: left === 'green' ? 'red' : through },
    }));
  }
  if (!expected) throw new Error('no second was given');
  return expected;
};

const countOn = ({ lanes }: TrafficEstimate, lane: Lane): number =>
  lanes.find((one) => one.lane === lane)?.vehicles.length ?? 0;

const left = 'greenPermissive';
/** Six turns queue at red for about a minute, and the first then enters the junction. */
const QUEUE: Second[] = [
  ...repeat(6, { come: ['W_2'] }),
  ...repeat(2, {}),
  ...repeat(60, { stand: ['W_2'] }),
  { left, leave: ['W_2'] },
];
/** Oncoming vehicles at these headways, while the turn's stop-line loop stays free. */
const oncoming = (count: number, headwayS: number): Second[] =>
  Array.from({ length: count }, () => [
    ...repeat(headwayS - 1, { left }),
    { left, leave: ['E_0'] } as const,
  ]).flat();

describe('a queue behind a turn that waits inside the junction', () => {
  test.each([2, 7])('is kept at oncoming headways of %i s, and needs its arrow', (headwayS) => {
    const expected = estimate(withArrow, [...QUEUE, ...oncoming(6, headwayS)]);
    expect(countOn(expected, 'W_2')).toBe(5);
    expect(expected.barred).toEqual(['left']);
  });

  test('is discarded if no oncoming traffic explains why it does not move', () => {
    expect(countOn(estimate(withArrow, [...QUEUE, ...repeat(20, { left })]), 'W_2')).toBe(0);
  });
});

describe('the long wait of a turn', () => {
  const waitedS = (intersection: Intersection, after: readonly Second[]) => {
    const { due } = estimate(intersection, [...QUEUE, ...after]);
    return 120 - (due?.find(({ group }) => group === 'left')?.inS ?? 120);
  };
  const blocked = oncoming(10, 2);
  const emptied = repeat(5, { left, leave: ['W_2'] });

  test('runs on through a permissive green that leaves its queue behind', () => {
    expect(waitedS(withArrow, blocked)).toBeGreaterThan(75);
    expect(waitedS({ ...withArrow, keepsStageOrder: true }, blocked)).toBeGreaterThan(75);
  });

  test('runs on if the loops have counted too few vehicles into its lane', () => {
    const uncounted = [...emptied, ...blocked, ...repeat(3, {}), { stand: ['W_2'] } as const];
    expect(waitedS(withArrow, uncounted)).toBeGreaterThan(55);
  });

  test.each([
    ['with its arrow', withArrow, [...blocked, { left: 'green', stand: ['W_2'] }]],
    ['when the vehicles that waited have left', withArrow, [...emptied, ...repeat(10, { left })]],
    ['with a permissive green if it has no arrow', createJunction([PERMISSIVE]), blocked],
    ['with any green under actuated control', { ...withArrow, control: 'actuated' }, blocked],
  ] satisfies [string, Intersection, Second[]][])('ends %s', (_, intersection, after) => {
    expect(waitedS(intersection, after)).toBe(0);
  });
});

test.each([
  ['a turn lane', 'l', ['left']],
  ['a lane with through traffic', 's', undefined],
])('after rejected gaps of 7 s, the vehicle of %s that may be inside', (_, direction, inside) => {
  const junction = createJunction([PERMISSIVE], direction);
  const seconds = [...QUEUE, ...oncoming(3, 7), ...repeat(5, { left: 'amber' })];
  expect(estimate(junction, seconds).insideGroups).toEqual(inside);
});

describe('a turn that has met oncoming traffic', () => {
  const amber = repeat(4, { left: 'amber' });
  const isInside = (junction: Intersection, green: readonly Second[], redS: number) =>
    estimate(junction, [...green, ...amber, ...repeat(redS, {})]).insideGroups?.includes('left') ??
    false;

  test.each([
    ['after it has left the loop', [...QUEUE, ...oncoming(5, 2)]],
    ['behind a zone that stays occupied', repeat(30, { left, stand: ['W_2'], leave: ['E_0'] })],
  ] satisfies [string, Second[]][])('is inside until 4 s after its amber %s', (_, green) => {
    expect([4, 5].map((redS) => isInside(withArrow, green, redS))).toEqual([true, false]);
  });

  test('is inside until 6 s after its amber if it blocks a lane with through traffic', () => {
    const shared = createJunction([PERMISSIVE], 's');
    const green = [...QUEUE, ...repeat(6, { left, stand: ['W_2'], leave: ['E_0'] })];
    expect([6, 7].map((redS) => isInside(shared, green, redS))).toEqual([true, false]);
  });

  test('has left if the oncoming traffic ended before the green', () => {
    expect(isInside(withArrow, [...QUEUE, ...oncoming(5, 2), ...repeat(6, { left })], 1)).toBe(
      false,
    );
  });

  test('is inside too if it shares the signal group of its through traffic', () => {
    const movements = (lanes: readonly Lane[]) =>
      lanes.map((from) => ({
        link: LANES.indexOf(from),
        from,
        to: 'out_0',
        direction: from === 'W_2' ? 'l' : 's',
      }));
    const circular = fromStages(
      [
        vehicles('left', { movements: movements(['W_0', 'W_1', 'W_2']) }),
        vehicles('oncoming', { movements: movements(['E_0']) }),
      ],
      { stages: ['left+oncoming'] },
      { lanes: withArrow.lanes ?? [] },
    );
    const green = [...QUEUE, ...oncoming(5, 2)].map(
      (one): Second => (one.left ? { ...one, left: 'green' } : one),
    );
    expect([4, 5].map((redS) => isInside(circular, green, redS))).toEqual([true, false]);
  });
});

test('the queues of parallel lanes even out, but a turn lane keeps its own', () => {
  const stand = ['W_0', 'W_1', 'W_2'] as const;
  const expected = estimate(withArrow, [
    ...repeat(2, { stand }),
    ...repeat(10, { stand, come: ['W_0'] }),
  ]);
  expect(stand.map((lane) => countOn(expected, lane))).toEqual([7, 5, 1]);
});

test('a queue on a shared advance loop is not added to a lane whose stop line is free', () => {
  const expected = estimate(withArrow, repeat(10, { stand: ['W_2'], isFull: true }), true);
  expect([countOn(expected, 'W_1'), countOn(expected, 'W_2')]).toEqual([0, 6]);
});

describe('a turn bay that shares its advance loop with a through lane', () => {
  /** In a green, `count` vehicles pass the shared loop, and then leave from these lanes in turn. */
  const pass = (count: number, lanes: readonly Lane[]): Second[] =>
    Array.from({ length: count }, (_, k): Second[] => [
      { left: 'green', come: ['W_2'] },
      ...repeat(5, { left: 'green' }),
      { left: 'green', leave: lanes.slice(k % lanes.length).slice(0, 1) },
    ]).flat();
  const stand = ['W_1', 'W_2'] as const;

  test('gets its share of the loop’s count, although through traffic changes lanes', () => {
    const learnt = pass(40, ['W_2', 'W_0', 'W_0', 'W_0']);
    const queued = [...repeat(1, { stand }), ...repeat(12, { stand, come: ['W_2'] })];
    expect(countOn(estimate(withArrow, [...learnt, ...queued], true), 'W_2')).toBe(1 + 3);
  });

  test('gets only its share of a queue that reaches the loop', () => {
    const learnt = pass(40, ['W_2', 'W_1', 'W_1', 'W_1', 'W_1']);
    const expected = estimate(withArrow, [...learnt, ...repeat(10, { stand, isFull: true })], true);
    expect(stand.map((lane) => countOn(expected, lane))).toEqual([9, 2]);
  });
});

test('a lane empties while it discharges, although a vehicle still stands on its advance loop', () => {
  const full: Second = { stand: ['W_2'], isFull: true };
  const departure: Second[] = [
    { left: 'green', leave: ['W_2'], isFull: true },
    { left: 'green', isFull: true },
  ];
  const seconds = [...repeat(10, full), ...departure, ...departure, ...departure];
  expect(countOn(estimate(withArrow, seconds), 'W_2')).toBe(12 - 3);
});

test('the first turn keeps its wait if a vehicle of its lane leaves from another', () => {
  const stand = ['W_2'] as const;
  const seconds: Second[] = [
    ...repeat(30, { stand }),
    { stand, come: ['W_2'] },
    ...repeat(7, { stand }),
    { stand, leave: ['W_1'] },
  ];
  const { vehicles = [] } = estimate(withArrow, seconds).lanes.at(-1) ?? {};
  expect(vehicles.map(({ waitedS }) => waitedS)).toEqual([39]);
});

test.each([
  [110, ['y']],
  [300, []],
])('loops at 90 m report a full link of %i m to %j', (lengthM, upstream) => {
  const links = [{ from: 'y', to: 'x', lengthM, speedMps: 15, toGroups: ['left'] }];
  const expected = estimate(withArrow, repeat(300, { stand: ['W_2'], isFull: true }));
  expect(findFullStreets({ intersection: withArrow, links }, expected)).toEqual(upstream);
});
