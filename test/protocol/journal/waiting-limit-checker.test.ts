/** Tests that an exceeded waiting limit is reported, unless something has suspended the limit. */
import { expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import { createWaitingLimitChecker } from '../../../protocol/district/journal/waiting-limit-checker.ts';
import { junction } from '../district/junction.ts';

const stage = (mode: string): Fact => ({ type: 'phases.changed', stage: 'A', mode, greenS: 5 });
const limited = junction({ maxWaitS: 60 });

/** An event, or the lamp state of `side`, at a second. */
type Step = readonly [number, Fact | Lamp];

/** Returns the violations if `side` is red from second 0 and the other groups are green. */
const findViolations = (steps: readonly Step[], intersection: Intersection = limited) => {
  const checker = createWaitingLimitChecker([intersection]);
  const all: Step[] = [[0, 'red'], [0, stage('actuated')], ...steps];
  return all
    .flatMap(([second, step]) => {
      const t = second * 1000;
      if (typeof step !== 'string') return checker.seeEvent('n1', step, t);
      const lamps = { main: 'green', left: 'greenPermissive', walk: 'red', side: step } as const;
      return checker.seeLamps({ t, intersection: 'x', lamps });
    })
    .map(({ message }) => message);
};

test('reports a vehicle group that is red for longer than the waiting limit', () => {
  expect(findViolations([[60, 'green']])).toEqual([]);
  expect(findViolations([[62, 'green']])).toEqual([
    'side: red for 62 s, more than the waiting limit of 60 s',
  ]);
});

test('reports a group that is never served, although no lamp changes', () => {
  expect(findViolations([[62, stage('actuated')]])).toHaveLength(1);
});

test.each<[string, Intersection]>([
  ['the limit is not stated', junction()],
  ['the group may be skipped', junction({ maxWaitS: 60 }, { side: { skipWhenEmpty: true } })],
  ['the group runs on call', junction({ maxWaitS: 60 }, { side: { onCall: true } })],
])('reports nothing if %s', (_, intersection) => {
  expect(findViolations([[500, 'green']], intersection)).toEqual([]);
});

test.each<[string, Fact | Lamp]>([
  ['a preemption', stage('preempted')],
  ['a preemption contact', { type: 'lamps.input', input: 'preempt', group: 'main', active: true }],
  ['a restart', { type: 'wire.opened', host: '127.0.0.1', port: 6000 }],
  ['flashing', 'flashingRed'],
])('counts again from the first normal stage after %s', (_, suspension) => {
  const resumed: Step[] = [
    [50, suspension],
    [51, 'red'],
    [200, stage('actuated')],
  ];
  expect(findViolations([...resumed, [260, 'green']])).toEqual([]);
  expect(findViolations([...resumed, [262, 'green']])).toHaveLength(1);
});

test('is suspended for as long as an override is active', () => {
  const order = { intersection: 'x', order: 'stage', of: 'A' } as const;
  const overridden: Step[] = [
    [10, { type: 'orders.changed', orders: [order] }],
    [11, stage('free')],
    [200, { type: 'orders.changed', orders: [] }],
    [210, stage('actuated')],
  ];
  expect(findViolations([...overridden, [270, 'green']])).toEqual([]);
  expect(findViolations([...overridden, [272, 'green']])).toHaveLength(1);
});

const skipped = junction({ maxWaitS: 60 }, { side: { skipWithoutCall: true } });

/** A frame with one loop of `side` for each count. */
const frame = (...counts: number[]): Fact => ({
  type: 'sensors.read',
  sensing: 'loops',
  stepS: 1,
  readings: counts.map((passed, k) => {
    const place = { kind: 'loop', loop: `loop${k}`, place: 'stopLine', distanceM: 0 } as const;
    return { ...place, lanes: [`side_${k}`], groups: ['side'], passed, occupancy: 0, gapS: 0 };
  }),
});
const working: Step = [0, frame(1, 1)];
const failure: Fact = {
  type: 'sensors.failed',
  sensor: 'a',
  fault: 'noActivity',
  groups: ['side'],
};

test.each<[string, Step[], number]>([
  ['it has no detector', [], 0],
  ['one of its detectors has seen nothing yet', [[0, frame(1, 0)]], 0],
  ['one of its detectors has been silent for half an hour', [working, [900, frame(1, 0)]], 1800],
  ['a detector has failed', [working, [500, failure]], 500],
  ['the readings have stopped', [working, [500, { type: 'arrivals.lost', reason: '' }]], 500],
  [
    'a recovered detector has fallen silent',
    [working, [10, failure], [20, { type: 'sensors.restored', sensor: 'a' }], [20, frame(1, 1)]],
    1820,
  ],
])('a group with skipWithoutCall waits once %s', (_, steps, fromS) => {
  expect(findViolations([...steps, [fromS + 60, 'green']], skipped)).toEqual([]);
  expect(findViolations([...steps, [fromS + 62, 'green']], skipped)).toHaveLength(1);
});

test('a journal proves the silence of a detector only if it has activity lines', () => {
  const countViolations = (second: number, { hasActivity }: { hasActivity: boolean }) => {
    const checker = createWaitingLimitChecker([skipped], { seesFrames: false });
    checker.seeLamps({ t: 0, intersection: 'x', lamps: { side: 'red' } });
    checker.seeEvent('n1', stage('actuated'), 0);
    if (hasActivity) {
      const detectors = [{ id: 'a', kind: 'stopLine' as const, groups: ['side'] }];
      checker.seeActivity({ t: 0, intersection: 'x', detectors, occupied: ['a'] });
      checker.seeActivity({ t: 100_000, intersection: 'x', occupied: [] });
    }
    return checker.seeEvent('n1', stage('actuated'), second * 1000).length;
  };
  expect(countViolations(1960, { hasActivity: true })).toBe(0);
  expect(countViolations(1962, { hasActivity: true })).toBe(1);
  expect(countViolations(5000, { hasActivity: false })).toBe(0);
});
