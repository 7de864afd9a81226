/** Tests the estimate of a queue beyond its advance loop, and its limits when a loop fails. */
import { describe, expect, test } from 'vitest';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import {
  MAX_WAIT_AT_RED_S,
  type TrafficEstimate,
} from '../../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Lamp, Lamps } from '../../../../../protocol/cabinet/lamp.ts';
import type { LoopReading } from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Link } from '../../../../../protocol/district/district.ts';
import { MachineRunner } from '../../../machine-runner.ts';
import { findViolations, SensedIntersection } from '../../signal-control/sensed-intersection.ts';
import { junction, traffic } from '../../signal-control/traffic-estimates.ts';

type Values = Pick<LoopReading, 'passed' | 'occupancy' | 'gapS'>;
type Source = (second: number) => Values;

const free: Source = (second) => ({ passed: 0, occupancy: 0, gapS: second + 1 });
const covered: Source = () => ({ passed: 0, occupancy: 1, gapS: 0 });
const every =
  (headwayS: number): Source =>
  (second) => {
    const passed = second % headwayS === 0 ? 1 : 0;
    return { passed, occupancy: passed / 2, gapS: 0.2 + (second % headwayS) };
  };

/** Ten vehicles fit between the two loops. */
const readLane = (lane: string, stopLine: Values, advance: Values): LoopReading[] => {
  const common = { kind: 'loop' as const, lanes: [lane], groups: [lane] };
  return [
    { ...common, loop: `line ${lane}`, place: 'stopLine', distanceM: 2, ...stopLine },
    { ...common, loop: `advance ${lane}`, place: 'advance', distanceM: 75, ...advance },
  ];
};

/** Returns a function that gives the estimate after one more second. */
const startDetection = (intersection = junction, links: Link[] = []) => {
  const runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links });
  let shown: Lamps = {};
  return (lamps: Lamps, readings: LoopReading[]): TrafficEstimate => {
    runner.pass(1000);
    if (lamps !== shown) runner.send({ type: 'lamps.shown', lamps });
    shown = lamps;
    runner.send({ type: 'sensors.read', sensing: 'loops', stepS: 1, readings });
    const last = runner.emitted.findLast(({ event }) => event.type === 'arrivals.expected')?.event;
    return last?.type === 'arrivals.expected' ? last : traffic([], []);
  };
};

/** A lane that has had 900 vehicles an hour. The result runs it on, and returns its waits. */
const startLane = (intersection = junction, links: Link[] = []) => {
  const detect = startDetection(intersection, links);
  const run = (seconds: number, a: Lamp, stopLine: Source, advance: Source): number[] => {
    const lamps: Lamps = { a, b: 'red' };
    const estimates = Array.from({ length: seconds }, (_, second) =>
      detect(lamps, readLane('a', stopLine(second), advance(second))),
    );
    return estimates.at(-1)?.lanes[0]?.vehicles.map(({ waitedS }) => waitedS) ?? [];
  };
  run(120, 'green', every(4), every(4));
  return run;
};

describe('a queue that reaches the advance loop', () => {
  const startQueue = (intersection = junction, links: Link[] = []) => {
    const run = startLane(intersection, links);
    run(40, 'red', covered, every(4));
    return run;
  };

  test('grows at about the flow of its lane, and each vehicle has waited less than the one ahead', () => {
    const waitsS = startQueue()(40, 'red', covered, covered);
    expect(waitsS.length).toBeGreaterThanOrEqual(18);
    expect(waitsS.length).toBeLessThanOrEqual(22);
    expect(waitsS).toEqual(waitsS.toSorted((a, b) => b - a));
    expect(waitsS[0]).toBeCloseTo(80, -1);
    expect(waitsS.at(-1)).toBeLessThan(5);
  });

  test('is longer after each green that is too short for it', () => {
    const run = startQueue();
    const lengths = [1, 2, 3].map(() => {
      run(40, 'red', covered, covered);
      return run(12, 'green', every(2), every(2)).length;
    });
    expect(new Set(lengths).size).toBe(3);
    expect(lengths).toEqual(lengths.toSorted((a, b) => a - b));
    expect(lengths[0]).toBeGreaterThan(10);
  });

  test('does not shrink during a surge that the mean flow of its lane has not reached yet', () => {
    const run = startLane();
    run(1200, 'green', every(20), every(20));
    run(20, 'red', covered, every(2));
    const lengths = Array.from({ length: 6 }, () => {
      run(20, 'green', every(2), every(2));
      return run(20, 'red', covered, covered).length;
    });
    // Five vehicles arrive during each red.
    expect(lengths.at(-1)).toBeGreaterThanOrEqual(15);
  });

  test('has at most 20 vehicles beyond the counted ones', () => {
    expect(startQueue()(250, 'red', covered, covered)).toHaveLength(30);
  });

  test.each([
    ['is no longer than the link from the signal upstream', 140, 'a', 16],
    ['keeps its counted vehicles if that link seems too short for them', 40, 'a', 10],
    ['is not limited by the link of another approach', 140, 'b', 30],
  ])('%s', (_, lengthM, group, count) => {
    const link = { from: 'upstream', to: junction.id, lengthM, speedMps: 14, toGroups: [group] };
    expect(startQueue(junction, [link])(250, 'red', covered, covered)).toHaveLength(count);
  });

  test.each([
    ['a gap at the stop line', 6, free, covered, 10],
    ['a gap at the advance loop, once the counted vehicles have left', 18, every(2), free, 2],
  ])('ends with %s', (_, seconds, stopLine, advance, countedMax) => {
    const run = startQueue();
    run(60, 'red', covered, covered);
    expect(run(seconds, 'green', stopLine, advance).length).toBeLessThanOrEqual(countedMax);
  });

  test('is only counted under actuated control', () => {
    const run = startQueue({ ...junction, control: 'actuated' });
    expect(run(40, 'red', covered, covered)).toHaveLength(10);
  });
});

test('a queue that ends before the advance loop is only counted', () => {
  const run = startLane();
  run(6, 'green', free, free);
  run(12, 'red', covered, every(4));
  expect(run(60, 'red', covered, free)).toHaveLength(4);
});

test.each([
  ['outlasts a gap while a parallel lane still discharges', 'a', true],
  ['ends with a gap, although the lane of another signal group still discharges', 'b', false],
])('the balance of a lane %s', (_, group, isKept) => {
  const lanes = ['a', 'beside'].map((id) => ({ id, speedMps: 14, approach: 'north' }));
  const detect = startDetection({ ...junction, lanes });
  const run = (seconds: number, lamp: Lamp, own: Source, beside = own) => {
    const lamps: Lamps = { a: lamp, b: lamp };
    return Array.from({ length: seconds }, (_, k) =>
      detect(lamps, [
        ...readLane('a', own(k), own(k)),
        ...readLane('beside', beside(k), beside(k)).map((one) => ({ ...one, groups: [group] })),
      ]),
    ).at(-1);
  };
  run(60, 'green', every(4));
  run(60, 'red', covered);
  run(6, 'green', free, every(2));
  const queue = run(5, 'red', covered)?.lanes[0]?.vehicles ?? [];
  expect(queue.length > 20).toBe(isKept);
});

const LOOPS = { working: undefined, stuck: covered, dead: free, chattering: every(1) };
type LoopState = keyof typeof LOOPS;
const FAULT_AT_S = 60;
/** No maximum green protects the side street. */
const unlimited: Intersection = {
  ...junction,
  groups: junction.groups.map((group) => ({ ...group, assumedMaxGreenS: group.maxGreenS })),
};

/**
 * Controls a saturated lane `a`, whose loops fail, and a side street `b` with a vehicle every 10 s.
 * Returns the longest wait on the side street.
 */
const measureSideWaitS = (stopLine: LoopState, advance: LoopState): number => {
  const signal = new SensedIntersection('adaptive', unlimited);
  const detect = startDetection(unlimited);
  const arrivalsS: number[] = [];
  let [longestS, departedS] = [0, 0];
  signal.drive(450, (second) => {
    const lamps = signal.shown.at(-1)?.lamps ?? {};
    if (second % 10 === 0) arrivalsS.push(second + 5);
    const waitS = second - (arrivalsS[0] ?? Number.POSITIVE_INFINITY);
    longestS = Math.max(longestS, waitS);
    if (waitS >= 0 && lamps['b'] === 'green' && second - departedS >= 2) {
      arrivalsS.shift();
      departedS = second;
    }
    const isWaiting = waitS >= 0 && lamps['b'] !== 'green';
    const side = isWaiting ? covered(0) : every(Number.POSITIVE_INFINITY)(second - departedS);
    const saturated = (lamps['a'] === 'green' ? every(2) : covered)(second);
    const read = (state: LoopState) =>
      second < FAULT_AT_S ? saturated : (LOOPS[state]?.(second - FAULT_AT_S) ?? saturated);
    return detect(lamps, [
      ...readLane('a', read(stopLine), read(advance)),
      ...readLane('b', side, every(10)(second)),
    ]);
  });
  expect(findViolations(signal)).toEqual([]);
  return longestS;
};

test.each<[LoopState, LoopState]>([
  ['stuck', 'working'],
  ['dead', 'working'],
  ['chattering', 'working'],
  ['working', 'stuck'],
  ['working', 'dead'],
  ['working', 'chattering'],
  ['chattering', 'stuck'],
])(
  'a saturated lane with a %s stop-line loop and a %s advance loop does not starve a side street',
  (stopLine, advance) => {
    expect(measureSideWaitS(stopLine, advance)).toBeLessThan(MAX_WAIT_AT_RED_S);
  },
);
