/**
 * Simulates traffic on the roads of any district without SUMO. Vehicles drive at the speed limit,
 * obey the lamps that are actually shown, discharge from stop lines at the saturation flow, and
 * stop if there is no space ahead (spillback). The model is a pure function of the seed, the demand
 * and the lamp states. One step is one second.
 * Vehicles follow Newell's simplified car-following theory (2002): a vehicle advances at most to
 * the previous position of the vehicle ahead, minus the jam spacing. Free-flow travel times,
 * horizontal queues, spillback and the queue discharge wave all follow from this rule; stop lines
 * add the saturation flow. Lamp states are sampled at the start of each step. A green may end right
 * after it is sampled, so no vehicle crosses later than one amber interval after the start of the
 * step.
 * The model is meant for illustration, not for traffic studies. All vehicles have the same length,
 * change speed instantly, do not overtake or change lanes between stop lines, and cross an
 * intersection at the speed of the next road. Turn pockets are as long as their road, and
 * pedestrians are assumed to be present during every walk interval. Use SUMO for quantitative
 * results.
 * Rejected alternatives: vertical queues, which cannot be drawn on a map and cannot spill back; and
 * a car-following model with acceleration, which would be an inferior copy of SUMO.
 */

import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { DelayTracker, type TrafficStatistics } from './delays.ts';
import { DemandGenerator, type RandomStreams } from './demand-generator.ts';
import { Entrances } from './entrances.ts';
import type { Lane, Road, RoadNetwork, TurnChoice } from './road-network.ts';
import { buildRoadNetwork } from './roads.ts';
import { StopLine } from './stop-line.ts';
import {
  JAM_SPACING_M,
  type Queue,
  STEP_MS,
  STOPPED_SPEED_MPS,
  type StopLineCrossing,
  type Vehicle,
} from './vehicle.ts';

export interface QueueModelOptions {
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  readonly plans: readonly Plan[];
  readonly random: RandomStreams;
  /** Start time of the simulation. */
  readonly startMs: number;
  /**
   * Number of vehicles per hour that enter the district. Defaults to the estimated baseline demand.
   */
  readonly perHour?: number | undefined;
}

/** A lane, and the turn that a vehicle will take at its end. */
interface LaneChoice {
  readonly lane: Lane;
  readonly turn: Vehicle['turn'];
}

export class QueueModel {
  readonly roads: RoadNetwork;
  readonly #demand: DemandGenerator;
  readonly #queues: readonly Queue[];
  readonly #stopLines: ReadonlyMap<string, StopLine>;
  readonly #entrances = new Entrances();
  readonly #delays = new DelayTracker();
  /**
   * The turn that each waiting vehicle will take at the end of its next road. The turn is chosen
   * only once, regardless of how long the vehicle waits to enter that road.
   */
  readonly #plannedTurns = new Map<Vehicle, TurnChoice | undefined>();
  #nowMs: number;
  #steps = 0;
  #arrivalCount = 0;

  constructor({ intersections, links, plans, random, startMs, perHour }: QueueModelOptions) {
    this.roads = buildRoadNetwork({ intersections, links });
    this.#demand = new DemandGenerator(this.roads, plans[0], random);
    this.#nowMs = startMs;
    this.#queues = this.roads.lanes.map((lane) => ({
      lane,
      vehicles: [],
      isBlocked: false,
      passedM: undefined,
      passedMs: Number.NEGATIVE_INFINITY,
    }));
    this.#stopLines = new Map(
      intersections.map((intersection) => [
        intersection.id,
        new StopLine(intersection, this.roads.approaching.get(intersection.id) ?? [], this.queueOf),
      ]),
    );
    this.setDemand(perHour ?? this.#demand.ordinaryPerHour);
  }

  /** Simulation time at the end of the last step. */
  get nowMs(): number {
    return this.#nowMs;
  }

  get perHour(): number {
    return this.#demand.perHour;
  }

  get ordinaryPerHour(): number {
    return this.#demand.ordinaryPerHour;
  }

  /** Sets the demand from the current time onwards, in vehicles per hour. */
  setDemand(perHour: number): void {
    this.#demand.setDemand(perHour, this.#nowMs);
  }

  /** Sets the lamp states of an intersection from `atMs` onwards. */
  setLamps(intersection: string, lamps: Lamps, atMs: number): void {
    this.#stopLines.get(intersection)?.setLamps(lamps, atMs);
  }

  queueOf = (lane: Lane): Queue => this.#queues[lane.index] as Queue;

  /** Yields all vehicles on the roads. */
  *vehicles(): Generator<Vehicle> {
    for (const { vehicles } of this.#queues) yield* vehicles;
  }

  statistics(): TrafficStatistics {
    const vehicles = [...this.vehicles()];
    return {
      inside: vehicles.length,
      queue: vehicles.filter(({ speedMps }) => speedMps < STOPPED_SPEED_MPS).length,
      outside: this.#entrances.count,
      came: this.#arrivalCount,
      ...this.#delays.statistics(this.#nowMs),
    };
  }

  /** Simulates one second and returns the stop line crossings in that second. */
  step(): readonly StopLineCrossing[] {
    this.#steps += 1;
    const crossings = this.#crossStopLines();
    for (const queue of this.#queues) this.#move(queue);
    const untilMs = this.#nowMs + STEP_MS;
    for (const { road, atMs } of this.#demand.arrivalsUntil(untilMs)) this.#arrive(road, atMs);
    this.#entrances.admit(untilMs, (vehicle, road, choice) => {
      const laneChoice = this.#findEmptiestLane(road, choice, (lane) => this.#tailPositionM(lane));
      if (laneChoice) this.#join(vehicle, laneChoice, 0);
      return laneChoice !== undefined;
    });
    this.#nowMs = untilMs;
    return crossings;
  }

  /**
   * Lets the first vehicle of each lane cross its stop line if the signal and the space ahead allow
   * it. Each step starts with a different lane, so that no lane always wins where two lanes merge.
   */
  #crossStopLines(): StopLineCrossing[] {
    const crossings: StopLineCrossing[] = [];
    const count = this.#queues.length;
    for (let k = 0; k < count; k += 1) {
      const queue = this.#queues[(k + this.#steps) % count] as Queue;
      queue.isBlocked = false;
      queue.passedM = undefined;
      const { to } = queue.lane.road;
      const [vehicle] = queue.vehicles;
      const turn = vehicle?.turn;
      const stopLine = to === undefined ? undefined : this.#stopLines.get(to);
      if (!vehicle || !turn || !stopLine || vehicle.step === this.#steps) continue;
      const atMs = stopLine.findCrossingTime(queue, this.#nowMs);
      if (atMs === undefined) continue;
      const next = this.#chooseNextLane(vehicle, turn.to);
      if (!next) {
        queue.isBlocked = true;
        continue;
      }
      queue.vehicles.shift();
      queue.passedM = vehicle.m;
      queue.passedMs = atMs;
      stopLine.recordCrossing(turn, atMs);
      this.#enter(vehicle, next, atMs);
      crossings.push({ vehicle, turn, atMs });
    }
    return crossings;
  }

  /**
   * Chooses the vehicle's lane on the next road, and the turn that it will take at the end of that
   * lane. Returns undefined if no lane has space.
   */
  #chooseNextLane(vehicle: Vehicle, road: Road): LaneChoice | undefined {
    if (!this.#plannedTurns.has(vehicle))
      this.#plannedTurns.set(vehicle, this.#demand.sampleTurn(road));
    return this.#findEmptiestLane(road, this.#plannedTurns.get(vehicle), (lane) =>
      this.#tailPositionBeforeStepM(lane),
    );
  }

  #findEmptiestLane(
    road: Road,
    choice: TurnChoice | undefined,
    tailPositionM: (lane: Lane) => number,
  ) {
    const laneChoices: readonly LaneChoice[] =
      choice?.turns.map((turn) => ({ lane: turn.lane, turn })) ??
      road.lanes.map((lane) => ({ lane, turn: undefined }));
    let best: LaneChoice | undefined;
    let fewest = Number.POSITIVE_INFINITY;
    for (const laneChoice of laneChoices) {
      const { length } = this.queueOf(laneChoice.lane).vehicles;
      if (length >= fewest || tailPositionM(laneChoice.lane) < JAM_SPACING_M) continue;
      [best, fewest] = [laneChoice, length];
    }
    return best;
  }

  /** Returns the position of the last vehicle in a lane. */
  #tailPositionM(lane: Lane): number {
    const { vehicles, passedM = Number.POSITIVE_INFINITY } = this.queueOf(lane);
    return vehicles.at(-1)?.m ?? passedM;
  }

  /**
   * Returns the position of the last vehicle in a lane, or 0 if that vehicle entered the lane
   * during the current step.
   */
  #tailPositionBeforeStepM(lane: Lane): number {
    return this.queueOf(lane).vehicles.at(-1)?.step === this.#steps ? 0 : this.#tailPositionM(lane);
  }

  #enter(vehicle: Vehicle, laneChoice: LaneChoice, atMs: number): void {
    const { speedMps, lengthM } = laneChoice.lane.road;
    const beforeM = vehicle.m - vehicle.lane.road.lengthM;
    const remainingS = (this.#nowMs + STEP_MS - atMs) / 1000;
    const m = Math.min(
      speedMps * remainingS,
      this.#tailPositionBeforeStepM(laneChoice.lane) - JAM_SPACING_M,
      lengthM,
    );
    this.#plannedTurns.delete(vehicle);
    this.#join(vehicle, laneChoice, m);
    this.#drive(vehicle, m, m - beforeM);
  }

  #join(vehicle: Vehicle, { lane, turn }: LaneChoice, m: number): void {
    this.queueOf(lane).vehicles.push(vehicle);
    vehicle.lane = lane;
    vehicle.turn = turn;
    vehicle.m = m;
    vehicle.step = this.#steps;
  }

  /**
   * Moves the vehicles of a lane from front to back. Each vehicle is limited by the previous
   * position of the vehicle ahead.
   */
  #move({ lane, vehicles, passedM }: Queue): void {
    const { lengthM, speedMps } = lane.road;
    let aheadM = passedM ?? Number.POSITIVE_INFINITY;
    const isExitLane = lane.turns.length === 0;
    for (const vehicle of vehicles) {
      if (vehicle.step === this.#steps) continue;
      const { m } = vehicle;
      const freeFlowM = m + speedMps * (STEP_MS / 1000);
      const next = Math.max(
        m,
        Math.min(freeFlowM, aheadM - JAM_SPACING_M, isExitLane ? freeFlowM : lengthM),
      );
      aheadM = m;
      this.#drive(vehicle, next, next - m);
    }
    while (isExitLane && (vehicles[0]?.m ?? 0) >= lengthM) this.#leave(vehicles.shift() as Vehicle);
  }

  #drive(vehicle: Vehicle, m: number, distanceM: number): void {
    vehicle.m = m;
    vehicle.step = this.#steps;
    vehicle.speedMps = distanceM / (STEP_MS / 1000);
    const { speedMps } = vehicle.lane.road;
    vehicle.delayS += (STEP_MS / 1000) * Math.max(0, 1 - vehicle.speedMps / speedMps);
  }

  #leave({ delayS }: Vehicle): void {
    this.#delays.recordDeparture(this.#nowMs + STEP_MS, delayS);
  }

  #arrive(road: Road, atMs: number): void {
    const [lane] = road.lanes;
    if (!lane) return;
    this.#arrivalCount += 1;
    const { speedMps } = road;
    const vehicle = {
      id: this.#arrivalCount,
      lane,
      turn: undefined,
      m: 0,
      speedMps,
      delayS: 0,
      step: 0,
    };
    this.#entrances.arrive(road, { atMs, vehicle, choice: this.#demand.sampleTurn(road) });
  }
}
