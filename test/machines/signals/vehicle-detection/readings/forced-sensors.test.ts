/**
 * Tests that an operator override replaces the readings of any kind of sensor, and that fault
 * diagnostics still use the real readings.
 */
import { describe, expect, test } from 'vitest';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import type {
  LoopReading,
  PedestrianReading,
  Reading,
  SensorFrame,
} from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { Order } from '../../../../../protocol/district/log/operator-orders.ts';
import { MachineRunner, only } from '../../../machine-runner.ts';
import { junction } from '../../signal-control/traffic-estimates.ts';

const loop = (rest: Partial<LoopReading> = {}): LoopReading => ({
  kind: 'loop',
  loop: 'w',
  place: 'stopLine',
  distanceM: 2,
  lanes: ['W_0'],
  groups: ['a'],
  passed: 0,
  occupancy: 0,
  gapS: 100,
  ...rest,
});
const covered = loop({ occupancy: 1, gapS: 0 });
const upstream = loop({ loop: 'w far', place: 'advance', distanceM: 60, passed: 1 });
const stretch: Reading = {
  kind: 'lane',
  nearM: 0,
  farM: 139,
  lanes: ['W_0'],
  groups: ['a'],
  vehicles: 3,
  queue: 3,
};
const car: Reading = {
  kind: 'vehicle',
  vehicle: 'v',
  place: 'approach',
  lane: 'W_0',
  group: 'a',
  distanceM: 1,
  speedMps: 0,
};

class Street {
  readonly #runner = new MachineRunner(arrivalsMachine, {
    id: 'n1',
    intersection: junction,
    links: [],
  });

  constructor() {
    this.#runner.send({ type: 'lamps.shown', lamps: { a: 'red', b: 'red' } });
  }

  order(...forced: readonly (readonly [of: string, on: boolean])[]): void {
    const orders = forced.map(
      ([of, on]): Order => ({ intersection: junction.id, order: 'sensor', of, on, untilMs: 1 }),
    );
    this.#runner.send({ type: 'orders.changed', orders });
  }

  /**
   * Repeats the sensor readings for `seconds`, and returns the signal groups that have demand
   * afterwards.
   */
  read(seconds: number, readings: Reading[], more: Partial<SensorFrame> = {}): string[] {
    for (let second = 0; second < seconds; second += 1) {
      this.#runner.pass(1000);
      const sensing = readings[0]?.kind === 'vehicle' ? 'vehicles' : 'loops';
      this.#runner.send({ type: 'sensors.read', sensing, stepS: 1, readings, ...more });
    }
    const emitted = this.#runner.emitted.map(({ event }) => event);
    const last = only(emitted, 'arrivals.expected').at(-1);
    const called = last?.lanes.flatMap(({ vehicles }) => vehicles.flatMap(({ groups }) => groups));
    return [...new Set(called)].sort();
  }

  get faults(): string[] {
    return this.#runner.emitted.flatMap(({ event }) =>
      event.type === 'sensors.failed' ? [event.sensor] : [],
    );
  }

  get calls(): string[] {
    const emitted = this.#runner.emitted.map(({ event }) => event);
    return only(emitted, 'lamps.input').map(({ group }) => group);
  }
}

describe.each([
  ['a loop', 'w', [covered]],
  ['a loop, addressed by its lane', 'W_0', [covered, upstream]],
  ['a loop, addressed by its approach', 'W', [covered, upstream]],
  ['a camera', 'W_0 0', [stretch]],
  ['connected vehicles, addressed by their lane', 'W_0', [car]],
] as const)('%s', (_, name, occupied) => {
  test('places no call while it is forced empty, and resumes calling afterwards', () => {
    const street = new Street();
    expect(street.read(5, [...occupied])).toEqual(['a']);
    street.order([name, false]);
    expect(street.read(5, [...occupied])).toEqual([]);
    street.order();
    expect(street.read(5, [...occupied])).toEqual(['a']);
  });

  test('calls its signal groups while it is forced occupied, even without vehicles', () => {
    const street = new Street();
    street.read(5, [...occupied]);
    const empty = occupied.flatMap((one): Reading[] =>
      one.kind === 'loop' ? [{ ...one, passed: 0, occupancy: 0, gapS: 100 }] : [],
    );
    const sensing = { sensing: empty.length > 0 ? ('loops' as const) : ('lanes' as const) };
    const departing = empty.map((one) =>
      one.kind === 'loop' && one.place === 'stopLine' ? { ...one, passed: 1, gapS: 0 } : one,
    );
    street.read(6, departing, sensing);
    expect(street.read(20, empty, sensing)).toEqual([]);
    street.order([name, true]);
    expect(street.read(5, empty)).toEqual(['a']);
    street.order();
    expect(street.read(5, empty)).toEqual([]);
  });
});

test('a forced lane is matched by its signal groups if its sensors use different names', () => {
  const movements = [{ link: 0, from: 'x.W', to: 'x.E' }];
  const groups = junction.groups.map((one) => (one.id === 'a' ? { ...one, movements } : one));
  const intersection = { ...junction, groups };
  const runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
  const order: Order = { intersection: junction.id, order: 'sensor', of: 'x.W', on: false };
  runner.send({ type: 'orders.changed', orders: [order] });
  runner.pass(1000);
  const other: Reading = { ...car, vehicle: 'w', lane: 'E_0', group: 'b' };
  const readings = [car, other];
  const emitted = runner.send({ type: 'sensors.read', sensing: 'vehicles', stepS: 1, readings });
  expect(only(emitted, 'arrivals.expected')[0]?.lanes).toMatchObject([{ lane: 'E_0' }]);
});

test('a forced lane that has never reported calls the signal groups from the district file', () => {
  const [first] = junction.groups;
  const movements = [{ link: 0, from: 'N_1', to: 'S_0' }];
  const groups = junction.groups.map((one) => (one === first ? { ...one, movements } : one));
  const intersection = { ...junction, groups };
  const runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
  const order: Order = { intersection: junction.id, order: 'sensor', of: 'N_1', on: true };
  runner.send({ type: 'orders.changed', orders: [order] });
  runner.pass(1000);
  const emitted = runner.send({
    type: 'sensors.read',
    sensing: 'vehicles',
    stepS: 1,
    readings: [],
  });
  expect(only(emitted, 'arrivals.expected')[0]?.lanes).toMatchObject([
    { vehicles: [{ groups: [first?.id] }] },
  ]);
});

test('a push button calls its crossing when forced on, but not when forced off', () => {
  const people = (waiting: number): { people: PedestrianReading[] } => ({
    people: [{ group: 'b', waiting }],
  });
  const street = new Street();
  expect(street.read(3, [loop()], people(0))).toEqual([]);
  street.order(['people b', true]);
  expect(street.read(3, [loop()], people(0))).toEqual(['b']);
  street.order(['people b', false]);
  expect(street.read(3, [loop()], people(2))).toEqual([]);
});

describe('a sensor fault', () => {
  test('is detected while the sensor is forced, and is never caused by a forced value', () => {
    const street = new Street();
    street.order(['w', false], ['e', true]);
    const works = loop({ loop: 'e', lanes: ['E_0'], groups: ['b'] });
    for (let k = 0; k < 60; k += 1) {
      street.read(5, [covered, works]);
      street.read(5, [covered, { ...works, passed: 1, occupancy: 0.2 }]);
    }
    // The loop was occupied for ten minutes, but never during green. This indicates a queue, not a
    // stuck sensor.
    expect(street.faults).toEqual([]);
    for (let k = 0; k < 3; k += 1) street.read(1, [loop({ passed: 90 }), works]);
    expect(street.faults).toEqual(['w']);
  });

  test('places no recall while the sensor is forced empty', () => {
    const street = new Street();
    const broken = loop({ passed: 90 });
    street.read(5, [broken]);
    expect(street.faults).toEqual(['w']);
    expect(street.read(1, [broken])).toEqual(['a']);
    street.order(['w', false]);
    expect(street.read(1, [broken])).toEqual([]);
  });
});
