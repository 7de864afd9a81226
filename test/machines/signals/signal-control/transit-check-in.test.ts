/** Transit priority for vehicles that check in and out, and a planner that weighs people. */
import { describe, expect, test } from 'vitest';
import { planNextStage } from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import type { Stage, Weighing } from '../../../../protocol/district/district.ts';
import { callTarget, committed, priority } from './preemption-events.ts';
import { findViolations, SensedIntersection } from './sensed-intersection.ts';
import { junction, traffic } from './traffic-estimates.ts';

const checkIn = (group: string, etaS: number, forS = 30) =>
  committed({ kind: 'priority.call' as const, ...callTarget(group), forS, etaS });
const checkOut = (group: string) =>
  committed({ kind: 'priority.call' as const, ...callTarget(group), forS: 1, checksOut: true });
const lampOf = (site: SensedIntersection, group: string) => site.shown.at(-1)?.lamps[group];

/** A stream of vehicles that keeps the green of a signal group busy. */
const STREAM = [0, 2, 4, 6, 8, 10];
const startWithA = () => new SensedIntersection().drive(20, () => traffic(STREAM, []));

describe('under adaptive control', () => {
  test('a bus that no sensor detects has green on arrival, and not much earlier', () => {
    const site = startWithA();
    site.runner.send(checkIn('b', 20));
    site.drive(8, () => traffic(STREAM, []));
    expect(lampOf(site, 'a')).toBe('green');
    site.drive(12, () => traffic(STREAM, []));
    expect(lampOf(site, 'b')).toBe('green');
    expect(site.modes.at(-1)).toBe('adaptive');
    expect(findViolations(site)).toEqual([]);
  });

  test.each([
    ['checks out', 30, [checkOut('a')]],
    ['lets its call expire', 13, []],
  ])('a green is held for a late bus until it %s', (_, forS, events) => {
    const site = startWithA();
    site.runner.send(checkIn('a', 5, forS));
    site.drive(12, () => traffic([], [0, 0, 0]));
    expect(lampOf(site, 'a')).toBe('green');
    for (const event of events) site.runner.send(event);
    site.drive(3, () => traffic([], [0, 0, 0]));
    expect(lampOf(site, 'a')).not.toBe('green');
  });

  test('a call without an arrival time ends a busy green at once', () => {
    const site = startWithA();
    site.runner.send(priority('b'));
    site.drive(5, () => traffic(STREAM, []));
    expect(lampOf(site, 'b')).toBe('green');
  });

  test('a bus that never checks out cannot exceed the waiting limit', () => {
    const site = new SensedIntersection('adaptive', { ...junction, maxWaitS: 40 });
    site.runner.send(checkIn('a', 0, 600));
    expect(site.drive(50, () => traffic([], [0])).stages).toContain('B');
  });

  test('a bus takes precedence over an external controller', () => {
    const site = startWithA();
    site.runner.send(checkIn('b', 3));
    site.drive(6, () => traffic(STREAM, [], { requestedStage: 'A' }));
    expect(lampOf(site, 'b')).toBe('green');
  });
});

test('under fixed control, a bus that keeps updating its call extends a green only once', () => {
  const measureGreenS = (updates: number) => {
    const site = new SensedIntersection('fixed');
    site.drive(60, (second) => {
      if (second >= 20 && second < 20 + updates) site.runner.send(checkIn('a', 5));
      return undefined;
    });
    const [start, end] = ['green', 'amber'].map(
      (lamp) => site.shown.find(({ lamps }) => lamps['a'] === lamp)?.t ?? 0,
    );
    return ((end ?? 0) - (start ?? 0)) / 1000;
  };
  expect(measureGreenS(1)).toBeGreaterThan(measureGreenS(0));
  expect(measureGreenS(20)).toBe(measureGreenS(1));
});

test.each<[Weighing, string | undefined]>([
  ['vehicles', undefined],
  ['people', 'B'],
])('a planner that weighs %s changes from a stream of cars to a full bus: %s', (weigh, next) => {
  const cars = traffic(STREAM, []);
  const bus = { lane: 'B_0', vehicles: [{ groups: ['b'], etaS: 0, waitedS: 0, occupants: 40 }] };
  const stage = planNextStage({
    intersection: { ...junction, weigh },
    stage: junction.stages[0] as Stage,
    expected: { ...cars, lanes: [...cars.lanes, bus] },
    walks: [],
  });
  expect(stage?.id).toBe(next);
});
