/**
 * Adds to a SUMO run what nodes receive besides plain sensor readings: the stages that an external
 * controller requests, the calls of transit and emergency vehicles, and the occupants of vehicles.
 */

import { placeIntersections } from '../../formats/sumo/match/place-intersections.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { SimulatedNode } from '../../simulation/district/simulated-node.ts';
import { ControllerBridge } from '../external-controller/controller-bridge.ts';
import type { Districts } from './districts.ts';
import { VehicleCalls } from './priority/vehicle-calls.ts';
import { type DetailedVehicle, VehicleDetails } from './priority/vehicle-details.ts';
import type { RequestOutcome, RequestSetup } from './request-types.ts';
import type { RunningScenario, ScenarioStep } from './simulator/running-scenario.ts';

type Frames = ReadonlyMap<string, SensorFrame>;

interface RunningStep {
  readonly districts: Districts;
  readonly traffic: RunningScenario;
  readonly step: ScenarioStep;
  /** The end of the step, in seconds since the start of the scenario and in the nodes' time. */
  readonly timeS: number;
  readonly endMs: number;
}

export class DriveRequests {
  readonly #bridge: ControllerBridge | undefined;
  readonly #calls: VehicleCalls | undefined;
  readonly #details: VehicleDetails | undefined;
  /** The intersections that weigh people. */
  readonly #weighing: ReadonlySet<string>;
  #nodes: ReadonlyMap<string, SimulatedNode> | undefined;

  /** Starts the controller, if there is one. The caller must call `close`. */
  constructor({
    controller,
    calls,
    district,
    scenario,
    seed,
  }: RequestSetup & {
    readonly district: District;
    readonly scenario: Pick<SumoScenario, 'roads'>;
    readonly seed: number;
  }) {
    const { intersections } = district;
    this.#weighing = new Set(
      intersections.flatMap(({ id, weigh }) => (weigh === 'people' ? id : [])),
    );
    this.#calls = calls && new VehicleCalls(intersections, calls);
    this.#details =
      calls || this.#weighing.size > 0
        ? new VehicleDetails(placeIntersections(intersections, scenario.roads))
        : undefined;
    this.#bridge = controller && new ControllerBridge(controller, district, seed);
  }

  /** Schedules the calls that follow from a step, and returns the frames for the nodes. */
  async apply(
    frames: Frames,
    { districts, traffic, step, timeS, endMs }: RunningStep,
  ): Promise<Frames> {
    this.#nodes ??= indexNodes(districts);
    const nodes = this.#nodes;
    const vehicles = (await this.#details?.observe(traffic.sumo.client, step)) ?? [];
    this.#calls?.update(vehicles, timeS, (intersection, command, done) => {
      const simulation = districts.all.find(({ district }) =>
        district.intersections.some(({ id }) => id === intersection),
      );
      simulation?.at(endMs, () => nodes.get(intersection)?.submit(command, done));
    });
    const weighed = this.#weighing.size > 0 ? this.#addOccupants(frames, vehicles) : frames;
    return this.#bridge?.addRequests(weighed, { nodes, timeS }) ?? weighed;
  }

  summarise(): RequestOutcome {
    return {
      ...(this.#bridge && { controller: this.#bridge.summarise() }),
      ...(this.#calls && { calls: this.#calls.summarise() }),
    };
  }

  async close(): Promise<void> {
    await this.#bridge?.close();
  }

  /** The occupants of a vehicle that stops before the signal gain nothing from a green yet. */
  #addOccupants(frames: Frames, vehicles: readonly DetailedVehicle[]): Frames {
    const counts = new Map(
      vehicles
        .filter(({ occupants, stopsFirst }) => occupants > 1 && !stopsFirst)
        .map(({ vehicle, occupants }) => [vehicle, occupants]),
    );
    const weigh = (frame: SensorFrame): SensorFrame => ({
      ...frame,
      readings: frame.readings.map((reading) => {
        if (reading.kind !== 'vehicle') return reading;
        const occupants = counts.get(reading.vehicle);
        return occupants === undefined ? reading : { ...reading, occupants };
      }),
    });
    return new Map(
      [...frames].map(([id, frame]) => [id, this.#weighing.has(id) ? weigh(frame) : frame]),
    );
  }
}

/** Returns the first node of each intersection. */
const indexNodes = ({ all }: Districts): Map<string, SimulatedNode> =>
  new Map(
    all.flatMap((simulation) =>
      simulation.district.intersections.flatMap((intersection) =>
        nodesOf(intersection)
          .slice(0, 1)
          .map((node) => [intersection.id, simulation.node(node)] as const),
      ),
    ),
  );
