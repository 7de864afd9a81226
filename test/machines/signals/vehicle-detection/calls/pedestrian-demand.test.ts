/**
 * Tests how detected pedestrians place a call for a crossing, and how crossings without a sensor
 * are served.
 */
import { describe, expect, test } from 'vitest';
import { chooseActuatedStage } from '../../../../../machines/signals/signal-control/actuated/actuation.ts';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { Lamp } from '../../../../../protocol/cabinet/lamp.ts';
import type { PedestrianReading } from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { Group, Intersection, Stage } from '../../../../../protocol/district/district.ts';
import type { FactOf } from '../../../../../protocol/district/events/event.ts';
import { MachineRunner } from '../../../machine-runner.ts';
import { junction, traffic } from '../../signal-control/traffic-estimates.ts';

/** Returns the test intersection with signal group `b` as a pedestrian crossing. */
const withCrossing = (more: Partial<Group> = {}): Intersection => ({
  ...junction,
  groups: junction.groups.map((group) =>
    group.id === 'b' ? { ...group, kind: 'pedestrian', ...more } : group,
  ),
});

class Crossing {
  readonly #runner;

  constructor(more?: Partial<Group>, settings?: Partial<Intersection>) {
    const intersection = { ...withCrossing(more), ...settings };
    this.#runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
    this.show('red');
  }

  show(b: Lamp): void {
    this.#runner.send({ type: 'lamps.shown', lamps: { a: 'red', b } });
  }

  /**
   * Reports `waiting` pedestrians for `seconds`. Undefined means that the crossing has no sensor.
   */
  detect(waiting: number | undefined, seconds: number): void {
    const people: PedestrianReading[] = waiting === undefined ? [] : [{ group: 'b', waiting }];
    for (let second = 0; second < seconds; second += 1) {
      this.#runner.pass(1000);
      const read = { sensing: 'loops', stepS: 1, readings: [], people } as const;
      this.#runner.send({ type: 'sensors.read', ...read, readings: [], people: [...people] });
    }
  }

  get #events() {
    return this.#runner.emitted.map(({ event }) => event);
  }

  get expected(): FactOf<'arrivals.expected'> {
    const last = this.#events.findLast(({ type }) => type === 'arrivals.expected');
    return last as FactOf<'arrivals.expected'>;
  }

  get calls() {
    return this.#events.filter(({ type }) => type === 'lamps.input');
  }

  get faults() {
    return this.#events.flatMap((event) => (event.type === 'sensors.failed' ? [event.fault] : []));
  }
}

describe('pedestrians detected at a crossing', () => {
  test('count as one vehicle with the waiting time of the first pedestrian', () => {
    const crossing = new Crossing();
    crossing.detect(1, 20);
    crossing.detect(3, 10);
    const vehicles = [{ groups: ['b'], etaS: 0, waitedS: 30, occupants: 3 }];
    expect(crossing.expected.lanes).toEqual([{ lane: 'people b', vehicles }]);
    crossing.detect(0, 1);
    expect(crossing.expected.lanes).toEqual([]);
  });

  test('place no demand while the crossing is green', () => {
    const crossing = new Crossing();
    crossing.detect(2, 30);
    crossing.show('green');
    crossing.detect(1, 20);
    expect(crossing.expected).toMatchObject({ lanes: [], stuck: [] });
  });

  test('make the crossing overdue after waiting 90 s, whereas an empty crossing is never overdue', () => {
    const crossing = new Crossing();
    crossing.detect(0, 200);
    expect(crossing.expected.overdue).toEqual([]);
    crossing.detect(1, 90);
    expect(crossing.expected.overdue).toEqual([]);
    crossing.detect(1, 1);
    expect(crossing.expected.overdue).toEqual(['b']);
  });

  test.each([
    { pedestrianPriority: true, restInWalk: false, waitS: 30 },
    { pedestrianPriority: true, restInWalk: true, waitS: 90 },
    { pedestrianPriority: false, restInWalk: false, waitS: 90 },
  ])(
    'make it overdue sooner if they have priority, but no resting walk: %o',
    ({ pedestrianPriority, restInWalk, waitS }) => {
      const crossing = new Crossing({ restInWalk }, { pedestrianPriority });
      crossing.detect(1, waitS);
      expect(crossing.expected.overdue).toEqual([]);
      crossing.detect(1, 1);
      expect(crossing.expected.overdue).toEqual(['b']);
    },
  );

  test('call an on-call crossing once per red', () => {
    const crossing = new Crossing({ onCall: true });
    const call = { type: 'lamps.input', input: 'call', group: 'b', active: true };
    crossing.detect(0, 5);
    expect(crossing.calls).toEqual([]);
    crossing.detect(1, 20);
    expect(crossing.calls).toMatchObject([call]);
    crossing.show('green');
    crossing.detect(1, 5);
    crossing.show('red');
    crossing.detect(1, 5);
    expect(crossing.calls).toMatchObject([call, call]);
    const served = new Crossing();
    served.detect(1, 20);
    expect(served.calls).toEqual([]);
  });
});

test('actuated control serves an overdue signal group next, even while vehicles keep arriving', () => {
  const [stage, other] = junction.stages as [Stage, Stage];
  const expected = traffic([0, 2, 4], [0]);
  const view = { intersection: junction, stage, walks: [], expected };
  expect(chooseActuatedStage(view, () => 10_000).stage).toBe(null);
  expect(
    chooseActuatedStage({ ...view, expected: { ...expected, overdue: ['b'] } }, () => 10_000).stage,
  ).toBe(other);
});

describe('a crossing', () => {
  test('without a sensor is overdue after 90 s, because pedestrians may be waiting', () => {
    const crossing = new Crossing();
    crossing.detect(undefined, 90);
    expect(crossing.expected.overdue).toEqual([]);
    crossing.detect(undefined, 1);
    expect(crossing.expected.overdue).toEqual(['b']);
  });

  test('with a stuck push button is put on recall', () => {
    const crossing = new Crossing();
    crossing.show('green');
    crossing.detect(1, 299);
    expect(crossing.faults).toEqual([]);
    crossing.detect(1, 1);
    expect(crossing.faults).toEqual(['maxPresence']);
    crossing.show('red');
    crossing.detect(1, 10);
    expect(crossing.expected.lanes.map(({ lane }) => lane)).toEqual(['recall b']);
  });
});
