/**
 * Simulates traffic on the roads of any district without SUMO. Vehicles drive at the speed of their
 * road, obey the lamps that are actually shown, discharge from stop lines at the saturation flow,
 * and stop if there is no space ahead (spillback). The model is a pure function of the seed, the
 * demand and the lamp states. One step is one second.
 *
 * Vehicles follow Newell's simplified car-following theory (2002): a vehicle advances at most to
 * the previous position of the vehicle ahead, minus the jam spacing. Free-flow travel times,
 * horizontal queues, spillback and the speed at which a queue dissolves all follow from this rule;
 * stop lines add the saturation flow. Lamp states are sampled at the start of each step. No vehicle
 * crosses later than the time at which a green ending at that point would have turned red.
 *
 * The model is meant for illustration, not for traffic studies. All vehicles have the same length,
 * change speed instantly, do not overtake or change lanes between stop lines, and cross an
 * intersection at the speed of the next road. Turn pockets are as long as their road, and
 * pedestrians are assumed to be present during every walk interval. Use SUMO for quantitative
 * results.
 *
 * Rejected alternatives: vertical queues, which cannot be drawn on a map and cannot spill back; and
 * a car-following model with acceleration, which would be an inferior copy of SUMO.
 */

import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { Delays, type TrafficFigures } from './delays.ts';
import { type Chance, Drivers } from './drivers.ts';
import { Entrances } from './entrances.ts';
import { type Choice, type Lane, type Road, type Roads, roadsOf } from './roads.ts';
import { StopLine } from './stop-line.ts';
import { JAM_M, type Passing, type Queue, STANDING_MPS, STEP_MS, type Vehicle } from './vehicle.ts';

export interface QueueModelOptions {
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  readonly plans: readonly Plan[];
  readonly chance: Chance;
  /** Start time of the simulation. */
  readonly startMs: number;
  /**
   * Number of vehicles per hour that enter the district. Defaults to the estimated baseline demand.
   */
  readonly perHour?: number | undefined;
}

/** A lane, and the turn that a vehicle will take at its end. */
interface Way {
  readonly lane: Lane;
  readonly turn: Vehicle['turn'];
}

export class QueueModel {
  readonly roads: Roads;
  readonly #drivers: Drivers;
  readonly #queues: readonly Queue[];
  readonly #stopLines: ReadonlyMap<string, StopLine>;
  readonly #entrances = new Entrances();
  readonly #delays = new Delays();
  /**
   * The turn that each waiting vehicle will take on its next road. The turn is sampled only once,
   * however long the vehicle waits for space.
   */
  readonly #wishes = new Map<Vehicle, Choice | undefined>();
  #nowMs: number;
  #steps = 0;
  #came = 0;

  constructor({ intersections, links, plans, chance, startMs, perHour }: QueueModelOptions) {
    this.roads = roadsOf({ intersections, links });
    this.#drivers = new Drivers(this.roads, plans[0], chance);
    this.#nowMs = startMs;
    this.#queues = this.roads.lanes.map((lane) => ({
      lane,
      vehicles: [],
      isBlocked: false,
      passedM: undefined,
      passedMs: Number.NEGATIVE_INFINITY,
    }));
    this.#stopLines = new Map(
      intersections.map((one) => [
        one.id,
        new StopLine(one, this.roads.approaching.get(one.id) ?? [], this.queueOf),
      ]),
    );
    this.demand(perHour ?? this.#drivers.ordinaryPerHour);
  }

  /** Simulation time at the end of the last step. */
  get nowMs(): number {
    return this.#nowMs;
  }

  get perHour(): number {
    return this.#drivers.perHour;
  }

  get ordinaryPerHour(): number {
    return this.#drivers.ordinaryPerHour;
  }

  /** Sets the demand from the current time onwards, in vehicles per hour. */
  demand(perHour: number): void {
    this.#drivers.demand(perHour, this.#nowMs);
  }

  /** Sets the lamp states of an intersection from `atMs` onwards. */
  show(intersection: string, lamps: Lamps, atMs: number): void {
    this.#stopLines.get(intersection)?.show(lamps, atMs);
  }

  queueOf = (lane: Lane): Queue => this.#queues[lane.index] as Queue;

  /** Yields all vehicles on the roads. */
  *vehicles(): Generator<Vehicle> {
    for (const { vehicles } of this.#queues) yield* vehicles;
  }

  figures(): TrafficFigures {
    const everybody = [...this.vehicles()];
    return {
      inside: everybody.length,
      queue: everybody.filter(({ speedMps }) => speedMps < STANDING_MPS).length,
      outside: this.#entrances.count,
      came: this.#came,
      ...this.#delays.figures(this.#nowMs),
    };
  }

  /** Simulates one second and returns the stop line crossings in that second. */
  step(): readonly Passing[] {
    this.#steps += 1;
    const passings = this.#pass();
    for (const queue of this.#queues) this.#move(queue);
    const untilMs = this.#nowMs + STEP_MS;
    for (const { road, atMs } of this.#drivers.until(untilMs)) this.#arrive(road, atMs);
    this.#entrances.letIn(untilMs, (vehicle, road, choice) => {
      const way = this.#emptiest(road, choice, (lane) => this.#endM(lane));
      if (way) this.#join(vehicle, way, 0);
      return way !== undefined;
    });
    this.#nowMs = untilMs;
    return passings;
  }

  /**
   * Lets the first vehicle of each lane cross its stop line if the signal and the space ahead allow
   * it. Each step starts with a different lane, so that no lane always wins where two lanes merge.
   */
  #pass(): Passing[] {
    const passings: Passing[] = [];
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
      const atMs = stopLine.passes(queue, this.#nowMs);
      if (atMs === undefined) continue;
      const next = this.#room(vehicle, turn.to);
      if (!next) {
        queue.isBlocked = true;
        continue;
      }
      queue.vehicles.shift();
      queue.passedM = vehicle.m;
      queue.passedMs = atMs;
      stopLine.passed(turn, atMs);
      this.#enter(vehicle, next, atMs);
      passings.push({ vehicle, turn, atMs });
    }
    return passings;
  }

  /**
   * Chooses the vehicle's lane on the next road, with the turn at its end. Returns undefined if no
   * lane has space.
   */
  #room(vehicle: Vehicle, road: Road): Way | undefined {
    if (!this.#wishes.has(vehicle)) this.#wishes.set(vehicle, this.#drivers.choice(road));
    return this.#emptiest(road, this.#wishes.get(vehicle), (lane) => this.#endBeforeM(lane));
  }

  #emptiest(road: Road, choice: Choice | undefined, endM: (lane: Lane) => number) {
    const ways: readonly Way[] =
      choice?.turns.map((turn) => ({ lane: turn.lane, turn })) ??
      road.lanes.map((lane) => ({ lane, turn: undefined }));
    let best: Way | undefined;
    let fewest = Number.POSITIVE_INFINITY;
    for (const way of ways) {
      const { length } = this.queueOf(way.lane).vehicles;
      if (length >= fewest || endM(way.lane) < JAM_M) continue;
      [best, fewest] = [way, length];
    }
    return best;
  }

  /** Returns the position of the last vehicle in a lane. */
  #endM(lane: Lane): number {
    const { vehicles, passedM = Number.POSITIVE_INFINITY } = this.queueOf(lane);
    return vehicles.at(-1)?.m ?? passedM;
  }

  /**
   * Returns the position of the last vehicle in a lane, or 0 if that vehicle entered the lane
   * during the current step.
   */
  #endBeforeM(lane: Lane): number {
    return this.queueOf(lane).vehicles.at(-1)?.step === this.#steps ? 0 : this.#endM(lane);
  }

  #enter(vehicle: Vehicle, way: Way, atMs: number): void {
    const { speedMps, lengthM } = way.lane.road;
    const beforeM = vehicle.m - vehicle.lane.road.lengthM;
    const leftS = (this.#nowMs + STEP_MS - atMs) / 1000;
    const m = Math.min(speedMps * leftS, this.#endBeforeM(way.lane) - JAM_M, lengthM);
    this.#wishes.delete(vehicle);
    this.#join(vehicle, way, m);
    this.#drive(vehicle, m, m - beforeM);
  }

  #join(vehicle: Vehicle, { lane, turn }: Way, m: number): void {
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
    const isEnd = lane.turns.length === 0;
    for (const vehicle of vehicles) {
      if (vehicle.step === this.#steps) continue;
      const { m } = vehicle;
      const free = m + speedMps * (STEP_MS / 1000);
      const next = Math.max(m, Math.min(free, aheadM - JAM_M, isEnd ? free : lengthM));
      aheadM = m;
      this.#drive(vehicle, next, next - m);
    }
    while (isEnd && (vehicles[0]?.m ?? 0) >= lengthM) this.#leave(vehicles.shift() as Vehicle);
  }

  #drive(vehicle: Vehicle, m: number, byM: number): void {
    vehicle.m = m;
    vehicle.step = this.#steps;
    vehicle.speedMps = byM / (STEP_MS / 1000);
    const { speedMps } = vehicle.lane.road;
    vehicle.delayS += (STEP_MS / 1000) * Math.max(0, 1 - vehicle.speedMps / speedMps);
  }

  #leave({ delayS }: Vehicle): void {
    this.#delays.left(this.#nowMs + STEP_MS, delayS);
  }

  #arrive(road: Road, atMs: number): void {
    const [lane] = road.lanes;
    if (!lane) return;
    this.#came += 1;
    const { speedMps } = road;
    const vehicle = { id: this.#came, lane, turn: undefined, m: 0, speedMps, delayS: 0, step: 0 };
    this.#entrances.arrive(road, { atMs, vehicle, choice: this.#drivers.choice(road) });
  }
}
