/**
 * Two districts that share their traffic: intersections a3 and a4 of the arterial, each with a
 * network and a log of its own, and beside it a gateway that observes it as a real one does. The
 * gateways meet on a simulated message bus, and the queue model drives on all streets at once.
 * Everything is in virtual time.
 */
import { readFileSync } from 'node:fs';
import { createNode, type GreenwaveNode } from '../../../actors/node.ts';
import { volatileStore } from '../../../actors/storage.ts';
import { BorderForecasts } from '../../../integrations/nats/border-forecasts.ts';
import { bytesOf } from '../../../integrations/nats/messages.ts';
import { splitCity } from '../../../integrations/nats/split/split-city.ts';
import { assert } from '../../../protocol/assert.ts';
import type { BusEvent } from '../../../protocol/cluster/event.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { type District, withDefaults } from '../../../protocol/district/whole-district.ts';
import { shippedDistrict } from '../../../runtime/files/district-file.ts';
import { type City, createCity } from '../../../simulation/district/city.ts';
import type { CityNode } from '../../../simulation/district/city-node.ts';
import { random } from '../../../simulation/district/random.ts';
import { QueueModel } from '../../../simulation/traffic/queue-model.ts';
import { QueueSensors } from '../../../simulation/traffic/queue-sensors.ts';

/** When the time of day of both gateways begins. */
const BEGIN_MS = Date.UTC(2026, 0, 5, 8);
const STEP_MS = 1_000;
/** Messages between the districts take at most this long. In milliseconds. */
const TURN_MS = 250;

/** Both intersections as one district, before it is cut. */
const bothIntersections = (): DistrictFile => {
  const text = readFileSync(shippedDistrict, 'utf8');
  const { plans: _, ...arterial } = JSON.parse(text) as DistrictFile;
  const isChosen = (id: string) => id === 'a3' || id === 'a4';
  return {
    ...arterial,
    intersections: arterial.intersections
      .filter(({ id }) => isChosen(id))
      .map((one) => ({ ...one, control: 'adaptive' })),
    links: arterial.links?.filter(({ from, to }) => isChosen(from) && isChosen(to)) ?? [],
  };
};

interface JoinedOptions {
  readonly seed: number;
  /** Vehicles an hour that enter from outside. */
  readonly perHour: number;
  /** Whether the districts have gateways. */
  readonly isTold: boolean;
}

interface Member {
  readonly district: District;
  readonly city: City;
  readonly forecasts: BorderForecasts;
  readonly gateway: GreenwaveNode | undefined;
}

interface Message {
  readonly from: string;
  readonly to: string;
  readonly bytes: Uint8Array;
}

export class JoinedDistricts {
  readonly members: readonly Member[];
  readonly #model: QueueModel;
  readonly #sensors: QueueSensors;
  #messages: Message[] = [];
  /** The delay of each vehicle when it last passed a stop line. In seconds. */
  readonly #delays = new Map<number, number>();
  #nowMs = 0;

  constructor({ seed, perHour, isTold }: JoinedOptions) {
    const file = bothIntersections();
    const { districts } = splitCity(file, 1);
    const { intersections, links, plans } = withDefaults(file);
    this.#model = new QueueModel({
      intersections,
      links,
      plans,
      perHour,
      startMs: 0,
      chance: (name) => random(seed, `traffic ${name}`).next,
    });
    this.#sensors = new QueueSensors(this.#model, 'loops');
    this.members = districts.map((one, k) => this.#join(withDefaults(one), { seed, k, isTold }));
  }

  /** The node at an intersection. */
  nodeAt(intersection: string): CityNode {
    const { city, district } = this.#memberAt(intersection);
    return city.place(district.intersections.find(({ id }) => id === intersection)?.node ?? '');
  }

  /**
   * Lets time pass. Returns the delay of each vehicle at each intersection that it has passed
   * meanwhile. In seconds.
   */
  async run(seconds: number): Promise<number[]> {
    const delays: number[] = [];
    const untilMs = this.#nowMs + seconds * 1_000;
    while (this.#nowMs < untilMs) {
      this.#nowMs += TURN_MS;
      for (const { city } of this.members) await city.run(this.#nowMs);
      this.#deliver();
      if (this.#nowMs % STEP_MS === 0) delays.push(...this.#drive());
    }
    return delays;
  }

  #join(district: District, { seed, k, isTold }: { seed: number; k: number; isTold: boolean }) {
    const city = createCity({
      seed: seed * 10 + k,
      district,
      shown: ({ t, intersection, lamps }) => this.#model.show(intersection, lamps, t),
    });
    city.start();
    const forecasts = new BorderForecasts(district);
    const gateway = isTold ? this.#observe(district, city, forecasts) : undefined;
    return { district, city, forecasts, gateway };
  }

  #observe(district: District, city: City, forecasts: BorderForecasts): GreenwaveNode {
    const node = createNode({
      id: 'gateway',
      isObserver: true,
      district: { ...district, intersections: [], links: [], plans: [] },
      store: volatileStore({ id: 'gateway', incarnation: 1 }),
      transport: city.network.transport('gateway'),
      clock: city.place(city.ids[0] ?? '').clock,
      lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
    });
    node.watch((emitted) => {
      const event = emitted as BusEvent;
      if (event.type !== 'arrivals.forecast') return;
      for (const { district: to, message } of forecasts.tell(event, BEGIN_MS + this.#nowMs)) {
        this.#messages.push({ from: district.name, to, bytes: bytesOf(message) });
      }
    });
    node.start();
    return node;
  }

  #memberAt(intersection: string): Member {
    const found = this.members.find(({ district }) =>
      district.intersections.some(({ id }) => id === intersection),
    );
    assert(found, `no intersection ${intersection}`);
    return found;
  }

  #deliver(): void {
    const messages = this.#messages;
    this.#messages = [];
    for (const { from, to, bytes } of messages) {
      const member = this.members.find(({ district }) => district.name === to);
      const forecast = member?.forecasts.hear(bytes, from, BEGIN_MS + this.#nowMs);
      if (forecast) member?.gateway?.tell(forecast);
    }
  }

  /** One second of traffic. */
  #drive(): number[] {
    const passings = this.#model.step();
    for (const [intersection, read] of this.#sensors.read(passings)) {
      this.#memberAt(intersection).city.sense(intersection, read);
    }
    return passings.map(({ vehicle: { id, delayS } }) => {
      const before = this.#delays.get(id) ?? 0;
      this.#delays.set(id, delayS);
      return delayS - before;
    });
  }
}

/** The city is founded, and learns how many vehicles come. In seconds. */
const BEFORE_S = 300;
const MEASURED_S = 3_600;

/**
 * The mean delay of a vehicle at an intersection in an hour of the same demand, without and with
 * gateways. In seconds.
 */
export const borderDelays = async (
  options: Omit<JoinedOptions, 'isTold'>,
): Promise<{ readonly untold: number; readonly told: number }> => {
  const mean = async (isTold: boolean) => {
    const districts = new JoinedDistricts({ ...options, isTold });
    await districts.run(BEFORE_S);
    const delays = await districts.run(MEASURED_S);
    return delays.reduce((sum, one) => sum + one, 0) / delays.length;
  };
  return { untold: await mean(false), told: await mean(true) };
};
