/**
 * Tests what the `arrivals` machine makes of poor sensors: few connected vehicles, a blind camera,
 * and a vehicle that is parked before the stop line.
 */

import { describe, expect, test } from 'vitest';
import { findEstimateDefect } from '../../../../../machines/signals/signal-control/adaptive/estimate-quality.ts';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { Lamp } from '../../../../../protocol/cabinet/lamp.ts';
import type { Reading, SensorFrame } from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Link } from '../../../../../protocol/district/district.ts';
import { MachineRunner, only, receivedFrom } from '../../../machine-runner.ts';
import { crossroads } from '../../signal-control/two-stage-intersection.ts';

/** Each approach has one lane and one signal group of the same name. */
const createJunction = (...stages: string[][]): Intersection => ({
  ...crossroads,
  groups: stages.flat().map((id) => ({
    id,
    kind: 'vehicle',
    minGreenS: 5,
    maxGreenS: 50,
    amberS: 3,
    redClearanceS: 0,
    movements: [{ link: 0, from: id, to: 'exit' }],
  })),
  conflicts: [],
  lanes: stages.flat().map((id) => ({ id, speedMps: 13.9, approach: id })),
  stages: stages.map((green) => ({ id: green.join(''), green })),
  programs: [
    {
      id: 'day',
      offsetS: 0,
      steps: stages.map((green) => ({ stage: green.join(''), greenS: 27, splitS: 30 })),
    },
  ],
});
const tee = createJunction(['W', 'E'], ['N']);
const cross = createJunction(['W', 'E'], ['N', 'S']);

const car = (lane: string, vehicle: string, distanceM: number, speedMps = 0): Reading => ({
  kind: 'vehicle',
  vehicle,
  place: 'approach',
  lane,
  group: lane,
  distanceM,
  speedMps,
});
const zone = (lane: string, vehicles: number, queue: number): Reading => ({
  kind: 'lane',
  nearM: 0,
  farM: 100,
  lanes: [lane],
  groups: [lane],
  vehicles,
  queue,
});

class Site {
  readonly #runner;
  readonly #source;
  readonly #intersection;
  #second = 0;

  constructor(intersection: Intersection, source: Partial<SensorFrame> = {}, links: Link[] = []) {
    this.#runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links });
    this.#intersection = intersection;
    this.#source = { sensing: 'vehicles' as const, ...source };
  }

  show(lamps: Record<string, Lamp>): this {
    this.#runner.send({ type: 'lamps.shown', lamps });
    return this;
  }

  /** Receives a forecast in which a neighbour announces these departures towards this site. */
  announce(from: string, departS: number[]): this {
    const streets = departS.length > 0 ? [{ to: crossroads.id, departS }] : [];
    const forecast = { type: 'arrivals.forecast' as const, intersection: from, streets, full: [] };
    this.#runner.send(receivedFrom('n2', forecast));
    return this;
  }

  run(seconds: number, readings: (second: number) => Reading[]): this {
    for (let k = 0; k < seconds; k += 1, this.#second += 1) {
      this.#runner.pass(1000);
      const frame = { ...this.#source, stepS: 1, readings: readings(this.#second) };
      this.#runner.send({ type: 'sensors.read', ...frame });
    }
    return this;
  }

  /** Shows one queue after another on `W`, each with its vehicles at the given distances. */
  queue(count: number, distancesM: number[]): this {
    for (let k = 0; k < count; k += 1) {
      const cars = distancesM.map((atM) => car('W', `${this.#second} ${atM}`, atM));
      this.run(3, () => cars);
    }
    return this;
  }

  /** True if signal control rejects the estimate, otherwise undefined. */
  get fallsBack() {
    return this.expected && findEstimateDefect(this.#intersection, this.expected) && true;
  }

  get events() {
    return this.#runner.emitted.map(({ event }) => event);
  }

  get expected() {
    return only(this.events, 'arrivals.expected').at(-1);
  }

  /** Returns the number of vehicles that the estimate has waiting on a lane. */
  waiting(id: string): number {
    const vehicles = this.expected?.lanes.find(({ lane }) => lane === id)?.vehicles ?? [];
    return vehicles.filter(({ waitedS }) => waitedS > 0).length;
  }
}

/** A vehicle every four seconds, which passes without stopping. */
const stream = (lane: string, second: number): Reading[] => [
  car(lane, `${lane} ${Math.floor(second / 4)}`, 52 - 13 * (second % 4), 13),
];
const MAIN_GREEN = { W: 'green', E: 'green' } as const;
const mainStreet = (second: number) => [...stream('W', second), ...stream('E', second)];

describe('a vehicle tracker', () => {
  test('that sees whole queues gets no estimated vehicles', () => {
    const site = new Site(tee).queue(2, [1, 8.5, 16]).run(30, () => []);
    expect(site.expected?.lanes).toEqual([]);
    expect(site.fallsBack).toBeUndefined();
  });

  test('that has reported nothing for a minute gets estimated vehicles until its first one', () => {
    const site = new Site(tee).run(59, () => []);
    expect(site.waiting('N')).toBe(0);
    site.run(30, () => []);
    expect(site.waiting('N')).toBeGreaterThan(0);
    site.run(1, () => [car('W', 'x', 150, 13)]);
    expect(site.expected?.lanes.map(({ lane }) => lane)).toEqual(['W']);
  });

  test('is unreliable if vehicles stop far back alone, and trusted again after whole queues', () => {
    const site = new Site(tee).queue(1, [1]).queue(6, [61]);
    expect(site.fallsBack).toBe(true);
    expect(site.queue(3, [1, 8.5, 16, 23.5]).fallsBack).toBeUndefined();
  });

  test.each([1, 2, 5])('is not doubted for %i lone stops far back, even at its start', (count) => {
    const site = new Site(tee).queue(1, [1]).queue(count, [61]);
    expect(site.fallsBack).toBeUndefined();
    expect(site.run(30, () => []).expected?.lanes).toEqual([]);
  });

  test('that sees little controls the signals while the program is overloaded', () => {
    const site = new Site(tee).queue(1, [1]).queue(6, [61]);
    expect(site.queue(1, [195]).fallsBack).toBeUndefined();
  });

  test('that sees little still controls the signals if the program is actuated', () => {
    const programs = (tee.programs ?? []).map((program) => ({ ...program, actuated: true }));
    const site = new Site({ ...tee, programs }).queue(1, [1]).queue(6, [61]);
    expect(site.fallsBack).toBeUndefined();
    expect(site.waiting('W')).toBeGreaterThanOrEqual(9);
  });

  test('that sees part of each queue gets the vehicles in the gaps', () => {
    const site = new Site(tee).queue(5, [1, 8.5, 46]).queue(1, [61]);
    expect(site.fallsBack).toBeUndefined();
    expect(site.waiting('W')).toBeGreaterThanOrEqual(9);
  });

  test.each([
    ['a stop line that is set back', [15]],
    ['a bus at the head of the queue', [1, 19]],
    ['a side road far upstream', [150]],
  ])('is not doubted because of %s', (_, distancesM) => {
    const site = new Site(tee).run(1, mainStreet).queue(6, distancesM);
    expect(site.fallsBack).toBeUndefined();
  });

  test.each(['vehicles', 'lanes'] as const)(
    'or camera (%s) that never reports anything is unreliable after a minute',
    (sensing) => {
      const site = new Site(tee, { sensing }).run(59, () => []);
      expect(site.fallsBack).toBeUndefined();
      expect(site.run(1, () => []).fallsBack).toBe(true);
    },
  );
});

describe('a source of connected vehicles', () => {
  const CONNECTED = { connectedOnly: true };
  /** Each queue gives one sample with a detected vehicle ahead, and one without. */
  const PART_OF_A_QUEUE = [1, 8.5, 46];

  test('leaves the signals to the program from its first frame', () => {
    expect(new Site(tee, CONNECTED).run(1, mainStreet).fallsBack).toBe(true);
  });

  test('is not trusted for a few lucky samples, but for many', () => {
    const site = new Site(tee, CONNECTED).queue(2, [1, 8.5, 16]);
    expect(site.fallsBack).toBe(true);
    expect(site.queue(3, [1, 8.5, 16]).fallsBack).toBeUndefined();
  });

  test('does not take over from the program because of a long queue', () => {
    expect(new Site(tee, CONNECTED).queue(1, [195]).fallsBack).toBe(true);
  });

  test('that sees part of each queue takes over, even in heavy traffic', () => {
    const site = new Site(tee, CONNECTED).run(300, mainStreet).queue(10, PART_OF_A_QUEUE);
    expect(site.fallsBack).toBeUndefined();
  });
});

describe('an approach that has never reported a vehicle', () => {
  test('is not suspect in the first five minutes, because a quiet street is as silent', () => {
    expect(new Site(tee).show(MAIN_GREEN).run(299, mainStreet).waiting('N')).toBe(0);
  });

  test('is presumed to have a queue, which its green discharges', () => {
    const site = new Site(tee).show(MAIN_GREEN).run(330, mainStreet);
    expect(site.waiting('N')).toBeGreaterThan(3);
    expect(site.show({ N: 'green' }).run(40, mainStreet).waiting('N')).toBe(0);
  });

  test('is presumed empty if the whole street is quiet', () => {
    const site = new Site(cross).show(MAIN_GREEN).run(330, mainStreet);
    expect([site.waiting('N'), site.waiting('S')]).toEqual([0, 0]);
  });

  test('is presumed half as busy if a second approach is silent too', () => {
    const waiting = (readings: typeof mainStreet) =>
      new Site(tee).show(MAIN_GREEN).run(360, readings).waiting('N');
    expect(waiting((second) => stream('W', second)) / waiting(mainStreet)).toBeCloseTo(0.5, 1);
  });

  describe('and comes from a neighbour', () => {
    const link = { from: 'up', to: tee.id, lengthM: 300, speedMps: 14, toGroups: ['N'] };
    const known = { ...link, fromGroups: ['a'] };
    const linked = (...links: Link[]) => new Site(tee, {}, links).show(MAIN_GREEN);

    test('gets no green and raises no alarm while the neighbour sends nobody', () => {
      const site = linked(known).announce('up', []).run(910, mainStreet);
      expect([site.waiting('N'), only(site.events, 'sensors.failed')]).toEqual([0, []]);
    });

    test.each([
      ['has sent a vehicle', () => linked(known).announce('up', [1]).announce('up', [])],
      ['sends no forecasts', () => linked(known)],
      ['cannot tell who enters the link', () => linked(link).announce('up', [])],
      ['is one of two', () => linked(known, { ...known, from: 'other' }).announce('up', [])],
    ])('is suspect if the neighbour %s', (_, createSite) => {
      expect(createSite().run(330, mainStreet).waiting('N')).toBeGreaterThan(3);
    });
  });

  test('raises an alarm after a quarter of an hour, which its first vehicle ends', () => {
    const site = new Site(tee).show(MAIN_GREEN).run(899, mainStreet);
    expect(only(site.events, 'sensors.failed')).toEqual([]);
    site.run(5, mainStreet);
    expect(only(site.events, 'sensors.failed')).toMatchObject([{ sensor: 'N', groups: ['N'] }]);
    site.run(1, (second) => [...mainStreet(second), car('N', 'x', 100, 13)]);
    expect(only(site.events, 'sensors.restored')).toMatchObject([{ sensor: 'N' }]);
    expect(site.waiting('N')).toBe(0);
  });

  test('delays the next green after its permissive turn', () => {
    const site = new Site({ ...tee, opposing: [['E', 'W']] })
      .show({ W: 'green', E: 'greenPermissive' })
      .run(330, (second) => stream('W', second));
    const insideAt = (E: Lamp, seconds: number) =>
      site.show({ E }).run(seconds, () => []).expected?.inside;
    expect(site.expected?.inside).toBe(0);
    expect([insideAt('amber', 3), insideAt('red', 2), insideAt('red', 1)]).toEqual([1, 1, 0]);
  });
});

describe('a stopped vehicle', () => {
  const actuated: Intersection = { ...tee, control: 'actuated' };
  const van = () => [car('N', 'van', 15)];

  test('stops calling after several unused greens, and calls again after a long red', () => {
    const site = new Site(actuated);
    const runCycle = () => site.show({ N: 'green' }).run(6, van).show({}).run(20, van).waiting('N');
    expect([runCycle(), runCycle(), runCycle()]).toEqual([1, 1, 0]);
    expect(site.run(102, van).waiting('N')).toBe(1);
  });

  test('calls again as soon as it has moved', () => {
    const site = new Site(actuated).show({ N: 'green' }).run(30, van).show({});
    site.run(1, () => [car('N', 'van', 14, 2)]).run(3, () => [car('N', 'van', 1)]);
    expect(site.waiting('N')).toBe(1);
  });

  test('does not hide a vehicle that arrives after it has parked', () => {
    const site = new Site(actuated).show({ N: 'green' }).run(30, van).show({});
    expect(site.run(3, () => [...van(), car('N', 'x', 1)]).waiting('N')).toBe(1);
  });

  test.each([
    ['at red', 'red', [15]],
    ['for a gap in oncoming traffic', 'greenPermissive', [1]],
    ['in a queue before a blocked exit', 'green', [1, 8.5, 16]],
  ] as const)('that waits %s is not parked', (_, N, distancesM) => {
    const cars = distancesM.map((atM) => car('N', `${atM}`, atM));
    const site = new Site(actuated).show({ N }).run(100, () => cars);
    expect(site.waiting('N')).toBe(cars.length);
  });

  test('in the zone of a camera stops calling too', () => {
    const site = new Site(actuated, { sensing: 'lanes' }).show({ N: 'green' });
    expect(site.run(40, () => [zone('N', 1, 1)]).waiting('N')).toBe(1);
    expect(site.run(10, () => [zone('N', 1, 1)]).waiting('N')).toBe(0);
  });
});
