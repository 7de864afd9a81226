/**
 * Tests how detected pedestrians call a crossing, and how crossings without a sensor are served.
 */
import { describe, expect, test } from 'vitest';
import { actuate } from '../../../machines/signal-control/actuation.ts';
import { arrivalsMachine } from '../../../machines/vehicle-detection/arrivals.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { PeopleReading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { FactAs } from '../../../protocol/cluster/event.ts';
import type { Group, Intersection, Stage } from '../../../protocol/district/district.ts';
import { Play } from '../play.ts';
import { junction, traffic } from '../signal-control/traffic-estimates.ts';

/** Returns the test intersection with signal group `b` as a pedestrian crossing. */
const withCrossing = (more: Partial<Group> = {}): Intersection => ({
  ...junction,
  groups: junction.groups.map((group) =>
    group.id === 'b' ? { ...group, kind: 'pedestrian', ...more } : group,
  ),
});

class Kerb {
  readonly #play;

  constructor(more?: Partial<Group>) {
    const intersection = withCrossing(more);
    this.#play = new Play(arrivalsMachine, { id: 'n1', intersection, links: [] });
    this.show('red');
  }

  show(b: Lamp): void {
    this.#play.hear({ type: 'lamps.shown', lamps: { a: 'red', b } });
  }

  /**
   * Reports `waiting` pedestrians for `seconds`. Undefined means that the crossing has no sensor.
   */
  stand(waiting: number | undefined, seconds: number): void {
    const people: PeopleReading[] = waiting === undefined ? [] : [{ group: 'b', waiting }];
    for (let second = 0; second < seconds; second += 1) {
      this.#play.pass(1000);
      const read = { sensing: 'loops', stepS: 1, readings: [], people } as const;
      this.#play.hear({ type: 'sensors.read', ...read, readings: [], people: [...people] });
    }
  }

  get #facts() {
    return this.#play.told.map(({ event }) => event);
  }

  get expected(): FactAs<'arrivals.expected'> {
    const last = this.#facts.findLast(({ type }) => type === 'arrivals.expected');
    return last as FactAs<'arrivals.expected'>;
  }

  get calls() {
    return this.#facts.filter(({ type }) => type === 'lamps.input');
  }

  get faults() {
    return this.#facts.flatMap((event) => (event.type === 'sensors.failed' ? [event.fault] : []));
  }
}

describe('pedestrians detected at a crossing', () => {
  test('count as one vehicle with the waiting time of the first pedestrian', () => {
    const kerb = new Kerb();
    kerb.stand(1, 20);
    kerb.stand(3, 10);
    const vehicles = [{ groups: ['b'], etaS: 0, waitedS: 30 }];
    expect(kerb.expected.lanes).toEqual([{ lane: 'people b', vehicles }]);
    kerb.stand(0, 1);
    expect(kerb.expected.lanes).toEqual([]);
  });

  test('place no demand while the crossing is green', () => {
    const kerb = new Kerb();
    kerb.stand(2, 30);
    kerb.show('green');
    kerb.stand(1, 20);
    expect(kerb.expected).toMatchObject({ lanes: [], stuck: [] });
  });

  test('make the crossing overdue after waiting 90 s, whereas an empty crossing is never overdue', () => {
    const kerb = new Kerb();
    kerb.stand(0, 200);
    expect(kerb.expected.overdue).toEqual([]);
    kerb.stand(1, 90);
    expect(kerb.expected.overdue).toEqual([]);
    kerb.stand(1, 1);
    expect(kerb.expected.overdue).toEqual(['b']);
  });

  test('call an on-call crossing once per red', () => {
    const kerb = new Kerb({ onCall: true });
    const call = { type: 'lamps.input', input: 'call', group: 'b', active: true };
    kerb.stand(0, 5);
    expect(kerb.calls).toEqual([]);
    kerb.stand(1, 20);
    expect(kerb.calls).toMatchObject([call]);
    kerb.show('green');
    kerb.stand(1, 5);
    kerb.show('red');
    kerb.stand(1, 5);
    expect(kerb.calls).toMatchObject([call, call]);
    const served = new Kerb();
    served.stand(1, 20);
    expect(served.calls).toEqual([]);
  });
});

test('actuated control serves an overdue signal group next, even while vehicles keep arriving', () => {
  const [stage, other] = junction.stages as [Stage, Stage];
  const expected = traffic([0, 2, 4], [0]);
  const view = { intersection: junction, stage, walks: [], expected };
  expect(actuate(view, 10_000)).toBe(null);
  expect(actuate({ ...view, expected: { ...expected, overdue: ['b'] } }, 10_000)).toBe(other);
});

describe('a crossing', () => {
  test('without a sensor is overdue after 90 s, because pedestrians may be waiting', () => {
    const kerb = new Kerb();
    kerb.stand(undefined, 90);
    expect(kerb.expected.overdue).toEqual([]);
    kerb.stand(undefined, 1);
    expect(kerb.expected.overdue).toEqual(['b']);
  });

  test('with a stuck push button is put on recall', () => {
    const kerb = new Kerb();
    kerb.show('green');
    kerb.stand(1, 299);
    expect(kerb.faults).toEqual([]);
    kerb.stand(1, 1);
    expect(kerb.faults).toEqual(['maxPresence']);
    kerb.show('red');
    kerb.stand(1, 10);
    expect(kerb.expected.lanes.map(({ lane }) => lane)).toEqual(['recall b']);
  });
});
