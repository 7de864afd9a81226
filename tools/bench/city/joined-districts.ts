/**
 * Simulates two adjacent districts that exchange traffic, in virtual time. One district contains
 * intersection a3 of the bundled arterial, and the other contains a4. Each has its own network,
 * replicated log and gateway. Like a real gateway, each gateway is a non-voting observer. The
 * gateways communicate over a simulated message bus, and a single queue model moves the vehicles of
 * both districts.
 */
import { readFileSync } from 'node:fs';
import { createNode, type GreenwaveNode } from '../../../actors/district/node/node.ts';
import { volatileStore } from '../../../actors/io/storage.ts';
import { BorderForecasts } from '../../../gateways/city/border-forecasts.ts';
import { encodeJson } from '../../../gateways/city/messages.ts';
import { splitCity } from '../../../gateways/city/split/split-city.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { assert } from '../../../protocol/assert.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import { type District, withDefaults } from '../../../protocol/district/resolved-district.ts';
import { shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import type { SimulatedNode } from '../../../simulation/district/simulated-node.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { QueueModel } from '../../../simulation/traffic/queue-model.ts';
import { QueueSensors } from '../../../simulation/traffic/queue-sensors.ts';

/** Wall-clock time of both gateways at the start of the simulation. */
const START_TIME_MS = Date.UTC(2026, 0, 5, 8);
const STEP_MS = 1_000;
/**
 * Interval at which messages between the districts are delivered. This is also the maximum message
 * latency.
 */
const DELIVERY_INTERVAL_MS = 250;

/**
 * Returns a district that contains only intersections a3 and a4 of the bundled example district.
 * The benchmark later splits it into two districts.
 */
const loadCombinedDistrict = (): DistrictFile => {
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

interface JoinedDistrictsOptions {
  readonly seed: number;
  /** Number of vehicles per hour that enter the network from outside. */
  readonly perHour: number;
  /** True if the districts exchange arrival forecasts through gateways. */
  readonly hasGateways: boolean;
}

interface Member {
  readonly district: District;
  readonly simulation: Simulation;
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
  /**
   * Each vehicle's cumulative delay in seconds, recorded when the vehicle last crossed a stop line.
   */
  readonly #delays = new Map<number, number>();
  #nowMs = 0;

  constructor({ seed, perHour, hasGateways }: JoinedDistrictsOptions) {
    const file = loadCombinedDistrict();
    const { districts } = splitCity(file, 1);
    const { intersections, links, plans } = withDefaults(file);
    this.#model = new QueueModel({
      intersections,
      links,
      plans,
      perHour,
      startMs: 0,
      random: (name) => createRandom(seed, `traffic ${name}`).next,
    });
    this.#sensors = new QueueSensors(this.#model, 'loops');
    this.members = districts.map((one, k) =>
      this.#createMember(withDefaults(one), { seed, k, hasGateways }),
    );
  }

  /** Returns the simulated node that controls an intersection. */
  nodeAt(intersection: string): SimulatedNode {
    const { simulation, district } = this.#memberAt(intersection);
    return simulation.node(
      district.intersections.find(({ id }) => id === intersection)?.node ?? '',
    );
  }

  /**
   * Advances virtual time. Returns the delay, in seconds, of each vehicle at each intersection that
   * it crossed during that time.
   */
  async run(seconds: number): Promise<number[]> {
    const delays: number[] = [];
    const untilMs = this.#nowMs + seconds * 1_000;
    while (this.#nowMs < untilMs) {
      this.#nowMs += DELIVERY_INTERVAL_MS;
      for (const { simulation } of this.members) await simulation.run(this.#nowMs);
      this.#deliver();
      if (this.#nowMs % STEP_MS === 0) delays.push(...this.#stepTraffic());
    }
    return delays;
  }

  #createMember(
    district: District,
    { seed, k, hasGateways }: { seed: number; k: number; hasGateways: boolean },
  ): Member {
    const simulation = createSimulation({
      seed: seed * 10 + k,
      district,
      shown: ({ t, intersection, lamps }) => this.#model.setLamps(intersection, lamps, t),
    });
    simulation.start();
    const forecasts = new BorderForecasts(district);
    const gateway = hasGateways ? this.#startGateway(district, simulation, forecasts) : undefined;
    return { district, simulation, forecasts, gateway };
  }

  #startGateway(
    district: District,
    simulation: Simulation,
    forecasts: BorderForecasts,
  ): GreenwaveNode {
    const node = createNode({
      id: 'gateway',
      isObserver: true,
      district: { ...district, intersections: [], links: [], plans: [] },
      store: volatileStore({ id: 'gateway', incarnation: 1 }),
      transport: simulation.network.transport('gateway'),
      clock: simulation.node(simulation.ids[0] ?? '').clock,
      lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
    });
    node.watch((emitted) => {
      const event = emitted as BusEvent;
      if (event.type !== 'arrivals.forecast') return;
      for (const { district: to, message } of forecasts.exportForecast(
        event,
        START_TIME_MS + this.#nowMs,
      )) {
        this.#messages.push({ from: district.name, to, bytes: encodeJson(message) });
      }
    });
    node.start();
    return node;
  }

  #memberAt(intersection: string): Member {
    const found = this.members.find(({ district }) =>
      district.intersections.some(({ id }) => id === intersection),
    );
    assert(found, `unknown intersection ${intersection}`);
    return found;
  }

  #deliver(): void {
    const messages = this.#messages;
    this.#messages = [];
    for (const { from, to, bytes } of messages) {
      const member = this.members.find(({ district }) => district.name === to);
      const forecast = member?.forecasts.importForecast(bytes, from, START_TIME_MS + this.#nowMs);
      if (forecast) member?.gateway?.tell(forecast);
    }
  }

  /**
   * Advances the traffic model by one second. Returns the delays of the vehicles that crossed a
   * stop line.
   */
  #stepTraffic(): number[] {
    const passings = this.#model.step();
    for (const [intersection, frame] of this.#sensors.read(passings)) {
      this.#memberAt(intersection).simulation.sense(intersection, frame);
    }
    return passings.map(({ vehicle: { id, delayS } }) => {
      const before = this.#delays.get(id) ?? 0;
      this.#delays.set(id, delayS);
      return delayS - before;
    });
  }
}

/** Warm-up time for the clusters to bootstrap and to estimate the traffic demand. */
const WARM_UP_S = 300;
const MEASURED_S = 3_600;

/**
 * Measures the mean delay per vehicle and intersection, in seconds, with and without the exchange
 * of arrival forecasts between districts. Both runs simulate one hour of identical traffic demand.
 */
export const measureBorderDelays = async (
  options: Pick<JoinedDistrictsOptions, 'seed' | 'perHour'>,
): Promise<{ readonly withoutForecastsS: number; readonly withForecastsS: number }> => {
  const measureMeanDelay = async (hasGateways: boolean) => {
    const districts = new JoinedDistricts({ ...options, hasGateways });
    await districts.run(WARM_UP_S);
    const delays = await districts.run(MEASURED_S);
    return sumOf(delays) / delays.length;
  };
  return {
    withoutForecastsS: await measureMeanDelay(false),
    withForecastsS: await measureMeanDelay(true),
  };
};
