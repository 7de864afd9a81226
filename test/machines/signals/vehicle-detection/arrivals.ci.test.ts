/**
 * Tests how the `arrivals` machine estimates traffic from sensor readings, which messages it sends
 * to the leader and to neighbours, and that it reports sensor loss.
 */

import { describe, expect, test } from 'vitest';
import { listBlockedGroups } from '../../../../machines/signals/signal-control/planner/congestion-policy.ts';
import { arrivalsMachine } from '../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { VehicleReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { FactOf } from '../../../../protocol/district/events/event.ts';
import { MachineRunner, only, receivedFrom, sent } from '../../machine-runner.ts';
import { crossroads } from '../signal-control/two-stage-intersection.ts';

const car = (vehicle: string, distanceM: number, rest: Partial<VehicleReading> = {}) => ({
  kind: 'vehicle' as const,
  vehicle,
  place: 'approach' as const,
  lane: 'W_0',
  group: 'a',
  distanceM,
  speedMps: 0,
  ...rest,
});
const read = (...readings: VehicleReading[]) =>
  ({ type: 'sensors.read', sensing: 'vehicles', stepS: 1, readings }) as const;
const lamps = (a: 'red' | 'green' | 'greenPermissive') =>
  ({ type: 'lamps.shown', lamps: { a, b: 'red' } }) as const;

const startNode = () =>
  new MachineRunner(arrivalsMachine, { id: 'n1', intersection: crossroads, links: [] });
type Runner = ReturnType<typeof startNode>;
const expected = (runner: Runner) =>
  runner.emitted
    .map(({ event }) => event)
    .findLast((event) => event.type === 'arrivals.expected') as
    | FactOf<'arrivals.expected'>
    | undefined;
/** Sends the same sensor readings once per second for `count` seconds. */
const steps = (runner: Runner, count: number, ...readings: VehicleReading[]) => {
  for (let k = 0; k < count; k += 1) {
    runner.pass(1000);
    runner.send(read(...readings));
  }
};

describe('the traffic estimate', () => {
  test('lists vehicles by lane, from the stop line upstream', () => {
    const runner = startNode();
    runner.send(
      read(car('far', 150, { speedMps: 13 }), car('near', 8), car('other', 5, { lane: 'E' })),
    );
    const lanes = expected(runner)?.lanes.map(({ lane, vehicles }) => [lane, vehicles.length]);
    expect(lanes).toEqual([
      ['E', 1],
      ['W_0', 2],
    ]);
    const [near, far] = expected(runner)?.lanes[1]?.vehicles ?? [];
    expect(near?.etaS).toBe(0);
    expect(far?.etaS).toBeCloseTo(150 / (13.9 * 0.95), 0);
  });

  test('expects a vehicle above the speed limit at its own speed', () => {
    const runner = startNode();
    steps(runner, 1, car('fast', 100, { speedMps: 20 }));
    expect(expected(runner)?.lanes[0]?.vehicles[0]?.etaS).toBe(5);
  });

  test('includes the total stopped time of each waiting vehicle', () => {
    const runner = startNode();
    steps(runner, 7, car('x', 5));
    expect(expected(runner)?.lanes[0]?.vehicles[0]?.waitedS).toBe(7);
    steps(runner, 2, car('x', 5, { speedMps: 3 }));
    expect(expected(runner)?.lanes[0]?.vehicles[0]?.waitedS).toBe(7);
  });

  test('does not list vehicles inside the junction, but counts those that are stopped there', () => {
    const runner = startNode();
    runner.send(
      read(car('in', 0, { place: 'inside' }), car('out', 0, { place: 'inside', speedMps: 9 })),
    );
    expect(expected(runner)).toMatchObject({ inside: 1, insideGroups: ['a'], lanes: [] });
  });

  test('counts a vehicle that was held up inside the junction until it has accelerated', () => {
    const runner = startNode();
    const inside = (speedMps: number) => car('in', 0, { place: 'inside', speedMps });
    const counted = (stoppedS: number, speedMps: number) => {
      steps(runner, 1);
      steps(runner, stoppedS, inside(0));
      steps(runner, 1, inside(speedMps));
      return expected(runner)?.inside;
    };
    expect(counted(3, 3)).toBe(0);
    expect(counted(10, 3)).toBe(1);
    expect(counted(10, 5)).toBe(0);
  });
});

describe('a vehicle that is stopped at the head of the queue', () => {
  test.each([
    ['green', 'stuck'],
    ['greenPermissive', 'barred'],
  ] as const)('at %s for several seconds marks only its own signal group as %s', (lamp, field) => {
    const runner = startNode();
    runner.send(lamps(lamp));
    steps(runner, 5, car('x', 5));
    expect(expected(runner)?.[field]).toEqual([]);
    steps(runner, 1, car('x', 5));
    expect(expected(runner)).toMatchObject({ stuck: [], barred: [], [field]: ['a'] });
  });

  test('at red for two minutes marks its signal group as overdue', () => {
    const runner = startNode();
    runner.send(lamps('red'));
    steps(runner, 120, car('x', 5));
    expect(expected(runner)?.overdue).toEqual([]);
    steps(runner, 1, car('x', 5));
    expect(expected(runner)?.overdue).toEqual(['a']);
  });
});

describe('the leader', () => {
  /** Simulates one arriving car every two seconds. */
  const drive = (runner: Runner, seconds: number) => {
    for (let k = 0; k < seconds / 2; k += 1) steps(runner, 2, car(`car ${runner.nowMs}`, 5));
  };
  const outgoing = (runner: Runner) => sent(runner.emitted.map(({ event }) => event));
  const elected = (leader: string) => ({ type: 'election.elected', leader, term: 1 }) as const;
  const flows = [
    {
      group: 'a',
      perHour: expect.toSatisfy((rate: number) => Math.abs(rate - 1800) < 100),
      used: 0,
    },
    { group: 'b', perHour: 0, used: 0 },
  ];

  test('receives the flow of each signal group once a minute', () => {
    const runner = startNode();
    runner.send(elected('n2'));
    drive(runner, 58);
    expect(outgoing(runner)).toEqual([]);
    drive(runner, 130);
    const message = { type: 'arrivals.tell', intersection: 'x', flows, waiting: 1 };
    expect(outgoing(runner)).toEqual([1, 2, 3].map(() => ({ to: 'n2', message })));
  });

  test('learns that an intersection has a link into another district', () => {
    const border = { from: 'x', to: 'y', lengthM: 300, speedMps: 14, district: 'other' };
    const input = { id: 'n1', intersection: crossroads, links: [border] };
    const runner = new MachineRunner(arrivalsMachine, input);
    runner.send(elected('n2'));
    drive(runner, 64);
    const message = expect.objectContaining({ type: 'arrivals.tell', hasBorder: true });
    expect(outgoing(runner)).toContainEqual({ to: 'n2', message });
  });

  test('receives no flows before it is elected, or without sensor readings', () => {
    const runner = startNode();
    runner.send(elected('n2'));
    runner.send({ type: 'election.lost', term: 1, reason: 'silence' });
    drive(runner, 200);
    runner.send(elected('n3'));
    runner.pass(200_000);
    expect(outgoing(runner)).toEqual([]);
  });

  test('receives the flows from its own sensors as a local event', () => {
    const runner = startNode();
    runner.send(elected('n1'));
    drive(runner, 70);
    expect(outgoing(runner)).toEqual([]);
    const events = runner.emitted.map(({ event }) => event);
    expect(only(events, 'arrivals.counted')).toMatchObject([{ intersection: 'x', flows }]);
  });
});

describe('neighbours', () => {
  const links = [
    { from: 'x', to: 'y', lengthM: 300, speedMps: 14, fromGroups: ['a'] },
    { from: 'y', to: 'x', lengthM: 300, speedMps: 14, toGroups: ['a'] },
  ];
  const between = (forecasts?: boolean) =>
    new MachineRunner(arrivalsMachine, {
      id: 'n1',
      intersection: { ...crossroads, ...(forecasts !== undefined && { forecasts }) },
      links,
    });
  const forecasts = (runner: Runner) =>
    sent(runner.emitted.map(({ event }) => event)).filter(
      ({ message }) => message.type === 'arrivals.forecast',
    );

  test('receive a forecast every two seconds, and one empty forecast when departures stop', () => {
    const runner = between();
    runner.send(lamps('green'));
    steps(runner, 5, car('x', 5), car('y', 12));
    const header = { type: 'arrivals.forecast', intersection: 'x', full: [] };
    const streets = [{ to: 'y', departS: [0, 2] }];
    const outgoing = { to: '*', message: { ...header, streets } };
    expect(forecasts(runner)).toEqual([outgoing, outgoing, outgoing]);
    runner.send(lamps('red'));
    steps(runner, 6, car('x', 5));
    expect(forecasts(runner).slice(3)).toEqual([{ to: '*', message: { ...header, streets: [] } }]);
  });

  test('receive an empty forecast once a minute while nobody departs', () => {
    const runner = between();
    steps(runner, 130);
    expect(forecasts(runner)).toMatchObject(Array(3).fill({ message: { streets: [], full: [] } }));
  });

  test.each([
    [undefined, true],
    [false, false],
  ] as const)(
    'have their forecasts used unless the district file disables forecasts (forecasts: %s)',
    (isEnabled, isUsed) => {
      const runner = between(isEnabled);
      const departS = [0, 1, 2, 3];
      const message = {
        type: 'arrivals.forecast' as const,
        intersection: 'y',
        streets: [{ to: 'x', departS }],
        full: [],
      };
      let announced = 0;
      for (let k = 0; k < 200; k += 1) {
        if (k % 4 === 0) runner.send(receivedFrom('n2', message));
        steps(runner, 1, car(`car ${k}`, 150, { speedMps: 13 }));
        announced += expected(runner)?.coming?.length ?? 0;
      }
      expect(announced > 0).toBe(isUsed);
    },
  );
});

describe('a full street reported by a neighbour', () => {
  const links = [{ from: 'x', to: 'y', lengthM: 300, speedMps: 14, fromGroups: ['a'] }];
  const full = { type: 'arrivals.forecast' as const, intersection: 'y', streets: [], full: ['x'] };

  test.each([
    [undefined, ['a']],
    [false, []],
  ] as const)(
    'marks the signal groups that lead into it as blocked, unless disabled (forecasts: %s)',
    (forecasts, stuck) => {
      const runner = new MachineRunner(arrivalsMachine, {
        id: 'n1',
        intersection: { ...crossroads, ...(forecasts !== undefined && { forecasts }) },
        links,
      });
      runner.send(receivedFrom('n2', full));
      steps(runner, 1, car('x', 5));
      const estimate = expected(runner);
      expect(estimate && listBlockedGroups(estimate)).toEqual(stuck);
      steps(runner, 6, car('x', 5));
      expect(expected(runner)).not.toHaveProperty('spillback');
    },
  );
});

describe('sensors that stop reporting', () => {
  test('are reported as lost once', () => {
    const runner = startNode();
    steps(runner, 2, car('x', 5));
    expect(runner.value).toBe('sighted');
    expect(runner.pass(10_000)).toEqual([
      { type: 'arrivals.lost', reason: 'the sensors have stopped reporting' },
    ]);
    expect(runner.value).toBe('blind');
  });
});
