/** Tests the estimate of the vehicles that loop detectors do not see. */
import { describe, expect, test } from 'vitest';
import { planNextStage } from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { receivedFrom } from '../../machine-runner.ts';
import { junction } from '../signal-control/traffic-estimates.ts';
import { A, B, EMPTY, loop, OCCUPIED, Street, stream, type Values } from './loop-street.ts';

describe('with only a stop-line loop', () => {
  const queued = (intersection?: Intersection) =>
    new Street(intersection)
      .run(120, A, (second) => [loop('a', stream(second, 4))])
      .run(30, B, () => [loop('a', OCCUPIED)]);

  test('the queue grows at the measured flow during red', () => {
    expect(queued().queueOn('a')).toBeGreaterThanOrEqual(6);
    expect(queued().queueOn('a')).toBeLessThanOrEqual(9);
  });

  test('the green continues until there is a gap, although another vehicle waits', () => {
    const street = new Street().run(10, A, (second) => [
      loop('a', stream(second, 2)),
      loop('b', OCCUPIED),
    ]);
    const [stage = { id: 'A', green: ['a'] }] = junction.stages;
    const plan = () =>
      planNextStage({ intersection: junction, stage, expected: street.expected, walks: [] });
    expect(plan()).toBeNull();
    street.run(1, A, () => [loop('a', { ...EMPTY, gapS: 2.2 }), loop('b', OCCUPIED)]);
    expect(plan()?.id).toBe('B');
  });

  test('a queue that discharges without a gap keeps its wait, and a gap ends it', () => {
    const waitOf = ({ expected }: Street) => expected.lanes[0]?.vehicles[0]?.waitedS;
    const street = queued().run(30, A, (second) => [loop('a', stream(second, 2))]);
    expect(waitOf(street)).toBeGreaterThan(15);
    street.run(5, A, (second) => [loop('a', { ...EMPTY, gapS: second + 2 })]);
    expect(waitOf(street.run(2, B, () => [loop('a', OCCUPIED)]))).toBeLessThanOrEqual(2);
  });

  test('actuated control gets no estimated vehicles', () => {
    expect(queued({ ...junction, control: 'actuated' }).queueOn('a')).toBe(1);
  });
});

test('a lane whose advance loop is silent is treated as if it had none', () => {
  const silent = loop('a', EMPTY, 'advance');
  const street = new Street()
    .run(120, A, (second) => [loop('a', stream(second, 4)), silent])
    .run(30, B, () => [loop('a', OCCUPIED), silent]);
  expect(street.queueOn('a')).toBeGreaterThanOrEqual(6);
});

describe('a stop-line loop that never reports', () => {
  const busy = (second: number) => [loop('a', stream(second, 5)), loop('b', EMPTY)];

  test('is assumed to have a queue like that of the busiest lane, which green discharges', () => {
    const street = new Street().run(60, A, busy);
    expect(street.queueOn('b')).toBeGreaterThanOrEqual(5);
    expect(street.run(40, B, busy).queueOn('b')).toBe(0);
  });

  test('is not suspect while the other loops count nothing either', () => {
    const street = new Street().run(120, A, () => [loop('a', EMPTY), loop('b', EMPTY)]);
    expect(street.expected.lanes).toEqual([]);
  });

  test('is not suspect until the neighbour upstream has sent a vehicle', () => {
    const link = { from: 'up', to: junction.id, lengthM: 300, speedMps: 14 };
    const street = new Street(junction, [{ ...link, fromGroups: ['a'], toGroups: ['b'] }]);
    const queueAfter = (streets: { to: string; departS: number[] }[]) => {
      const forecast = { type: 'arrivals.forecast' as const, intersection: 'up', full: [] };
      street.runner.send(receivedFrom('n2', { ...forecast, streets }));
      return street.run(60, A, busy).queueOn('b');
    };
    expect(queueAfter([])).toBe(0);
    expect(queueAfter([{ to: junction.id, departS: [1] }])).toBeGreaterThanOrEqual(5);
  });

  test('gets the flow that its advance loop counts', () => {
    const street = new Street().run(99, A, (second) => [
      loop('b', EMPTY),
      loop('b', stream(second, 10), 'advance'),
    ]);
    expect(street.queueOn('b')).toBeGreaterThanOrEqual(7);
  });

  test('gets no estimate while an operator forces it empty', () => {
    const street = new Street();
    const order = { intersection: 'x', order: 'sensor', of: 'b', on: false, untilMs: 1 } as const;
    street.runner.send({ type: 'orders.changed', orders: [order] });
    expect(street.run(60, A, busy).queueOn('b')).toBe(0);
  });

  test('raises an alarm after 255 minutes', () => {
    const street = new Street();
    const hasAlarm = () =>
      street.runner.emitted.some(({ event }) => event.type === 'sensors.failed');
    street.run(255, A, () => [loop('b', EMPTY)], { stepS: 60 });
    expect(hasAlarm()).toBe(false);
    street.run(1, A, () => [loop('b', EMPTY)], { stepS: 60 });
    expect(hasAlarm()).toBe(true);
  });
});

test('a loop that its source reports as failed gets an estimate too', () => {
  const failed = [
    { sensor: 'stopLine b', fault: 'noActivity' as const, lanes: ['b'], groups: ['b'] },
  ];
  const street = new Street().run(60, A, (second) => [loop('a', stream(second, 5))], { failed });
  expect(street.queueOn('b')).toBeGreaterThanOrEqual(5);
});

test('a lane that most vehicles enter after its advance loop gets a queue from its own flow', () => {
  const lanes = ['a', 'b'].map((id) => ({ id, speedMps: 13.9, approach: 'west' }));
  const others = (second: number) => [
    loop('a', EMPTY, 'advance'),
    loop('b', stream(second, 2), 'advance'),
    loop('b', stream(second, 4)),
  ];
  const street = new Street({ ...junction, lanes })
    .run(120, A, (second) => [loop('a', stream(second, 4)), ...others(second)])
    .run(30, B, (second) => [loop('a', OCCUPIED), ...others(second)]);
  expect(street.queueOn('a')).toBeGreaterThanOrEqual(6);
});

describe('a vehicle that entered on a permissive green', () => {
  const lanes = ['a', 'b'].map((id) => ({ id, speedMps: 13.9, approach: id }));
  const insideAfter = (
    oncomingAt: (second: number) => Values,
    yields: [string, string][] = [['a', 'b']],
  ) => {
    const lamps: Lamps = { a: 'greenPermissive', b: 'green' };
    return new Street({ ...junction, lanes, yields })
      .run(1, lamps, () => [loop('a', stream(0, 2)), loop('b', EMPTY)])
      .run(12, lamps, (second) => [loop('a', EMPTY), loop('b', oncomingAt(second))])
      .run(2, { a: 'red', b: 'red' }, () => [loop('a', EMPTY), loop('b', EMPTY)]).expected.inside;
  };

  test('may still be inside after oncoming traffic without a gap', () => {
    expect(insideAfter((second) => stream(second, 2))).toBe(1);
  });

  test('has left if it does not yield to that traffic', () => {
    expect(insideAfter((second) => stream(second, 2), [])).toBe(0);
  });

  test('has left if there was a gap', () => {
    expect(insideAfter((second) => (second < 6 ? EMPTY : stream(second, 2)))).toBe(0);
  });
});

test.each([
  ['has waited on the loop at a permissive green', 'greenPermissive', OCCUPIED, 1],
  ['has waited on the loop at a protected green', 'green', OCCUPIED, 0],
  ['has not stopped', 'greenPermissive', EMPTY, 0],
] as const)(
  'only a turn from rest is inside 3 s after amber: the last vehicle %s',
  (_, a, before, inside) => {
    const street = new Street()
      .run(10, { a, b: 'red' }, () => [loop('a', before)])
      .run(2, { a: 'amber', b: 'red' }, () => [loop('a', before)])
      .run(1, { a: 'amber', b: 'red' }, () => [loop('a', stream(0, 2))])
      .run(3, { a: 'red', b: 'red' }, () => [loop('a', EMPTY)]);
    expect(street.expected.inside).toBe(inside);
  },
);
