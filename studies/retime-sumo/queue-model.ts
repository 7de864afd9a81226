/**
 * Estimates the delay of a timing several hundred times faster than SUMO, so that the search needs
 * SUMO only to calibrate this model and to confirm its proposals.
 *
 * It is a mesoscopic, event-driven model of the measured trips. A vehicle crosses a lane at free
 * speed and then waits in a first-in, first-out queue for a saturation headway, a green, a gap in
 * traffic with priority, and room on the next lane. Room travels upstream as a backward wave
 * (Newell, "A simplified theory of kinematic waves in highway traffic", 1993). The model therefore
 * shows platoons, blocked shared lanes and spillback. It has no lane changes within an edge, no bus
 * stops and no pedestrians; `calibration.ts` compensates for them.
 */
import type { Exit, Leg, QueueNetwork } from './queue-network.ts';
import { type ModelLight, SignalTable } from './signal-table.ts';
import type { Timing } from './timing.ts';

export interface ModelDelay {
  /** The delay of all vehicles together. */
  readonly totalS: number;
  /** For each light, the delay on the way to it and on the way from it to the next light. */
  readonly byLightS: Float64Array;
  /** For each movement, the delay of the vehicles that entered the network, and their number. */
  readonly byMovementS: Float64Array;
  readonly vehicles: Float64Array;
}

export interface ModelPeriod {
  readonly beginS: number;
  readonly endS: number;
}

/** The part of a saturation headway that does not depend on the vehicle's length and speed. */
const REACTION_S = 1.2;
/** The additional headway behind the first vehicle of a queue at a signal (start-up lost time). */
const START_UP_S = 1.5;
/** The time that a stop costs in addition to the wait, mostly for accelerating. */
const STOP_LOSS_S = 3;
/** A yielding vehicle needs this much time before the next foe, and after the last one. */
const GAP_BEFORE_S = 4.5;
const GAP_AFTER_S = 1;
/** The time that a backward wave takes to pass one queued vehicle. */
const WAVE_S = 1.1;
/** A vehicle that has been blocked for this long moves on, as SUMO would teleport it. */
const BLOCKED_S_MAX = 300;
/** Events are sorted into buckets of this length, and run in any order within a bucket. */
const BUCKET_S = 0.5;
/** Each sample varies speeds and headways by up to this fraction, and delays departures by up to this time. */
const SPEED_SPREAD = 0.12;
const DEPARTURE_SPREAD_S = 3;

export const computeHeadwayS = (spacingM: number, { speedMps }: Exit): number =>
  REACTION_S + spacingM / speedMps;

class Vehicle {
  leg: Leg;
  exit: Exit;
  /** The time at which it could leave its queue if nothing were in its way. */
  readyS = 0;
  pace = 1;
  departS = 0;
  /** The next vehicle in the same queue. */
  follower: Vehicle | undefined = undefined;
  readonly entry: Leg;
  readonly dueS: number;
  readonly spacingM: number;

  constructor({ entry, departS, spacingM }: QueueNetwork['trips'][number]) {
    this.entry = entry;
    this.leg = entry;
    this.exit = entry.exits[0] as Exit;
    this.dueS = departS;
    this.spacingM = spacingM;
  }
}

class Lane {
  head: Vehicle | undefined = undefined;
  tail: Vehicle | undefined = undefined;
  entered = 0;
  left = 0;
  /** The time of the next attempt of the first vehicle to leave. */
  dueS = 0.5;
  /** The end of the headway after the last vehicle that left. */
  freeS = 0.5;
  isBlocked = false;
  nextInBucket: Lane | undefined = undefined;
  /** The time at which each vehicle left. */
  readonly leftS: Float64Array;
  readonly capacity: number;
  readonly travelS: number;
  readonly isEntry: boolean;
  readonly isPocket: boolean;

  constructor({ capacity, travelS, vehicles }: QueueNetwork['queues'][number], isPocket: boolean) {
    this.isEntry = !Number.isFinite(capacity);
    this.isPocket = isPocket;
    this.capacity = Math.min(capacity, vehicles + 1);
    this.travelS = travelS;
    this.leftS = new Float64Array(vehicles);
  }
}

export class QueueModel {
  readonly network: QueueNetwork;
  /** The factor on the saturation headway of each movement. The calibration sets it. */
  readonly headwayFactors: Float64Array;
  /** The weight of each movement's delay in `totalS` and `byLightS`. The calibration sets it. */
  readonly delayWeights: Float64Array;
  readonly period: ModelPeriod;
  readonly #signals: SignalTable;
  readonly #lanes: readonly Lane[];
  readonly #vehicles: readonly Vehicle[];
  readonly #buckets: (Lane | undefined)[];
  /** The time at which the last vehicle passed each exit. */
  readonly #passedS: Float64Array;
  #bucket = 0;
  #delay = { totalS: 0.5, ...createSums(0, 0) };

  constructor(network: QueueNetwork, lights: readonly ModelLight[], period: ModelPeriod) {
    this.network = network;
    this.headwayFactors = new Float64Array(network.movements.length).fill(1);
    this.delayWeights = new Float64Array(network.movements.length).fill(1);
    this.period = period;
    this.#signals = new SignalTable(lights);
    const pockets = new Set(network.exits.map(({ pocket }) => pocket));
    this.#lanes = network.queues.map((queue) => new Lane(queue, pockets.has(queue)));
    this.#vehicles = network.trips.map((trip) => new Vehicle(trip));
    const length = Math.ceil((period.endS - period.beginS) / BUCKET_S);
    this.#buckets = Array.from({ length }, () => undefined);
    this.#passedS = new Float64Array(network.exits.length);
    this.drawSample(() => 0.5);
  }

  /** Draws new speeds and departure times, so that the search cannot fit those of one sample. */
  drawSample(random: () => number): void {
    for (const vehicle of this.#vehicles) {
      vehicle.pace = 1 + SPEED_SPREAD * (2 * random() - 1);
      vehicle.departS = Math.max(this.period.beginS, vehicle.dueS + DEPARTURE_SPREAD_S * random());
    }
  }

  estimate(timing: Timing): ModelDelay {
    this.#reset(timing);
    const buckets = this.#buckets;
    for (; this.#bucket < buckets.length; this.#bucket += 1) {
      for (let lane = buckets[this.#bucket]; lane; lane = buckets[this.#bucket]) {
        buckets[this.#bucket] = lane.nextInBucket;
        this.#advance(lane, lane.head as Vehicle);
      }
    }
    const { vehicles } = this.#delay;
    for (const lane of this.#lanes) {
      for (let vehicle = lane.head; vehicle; vehicle = vehicle.follower) {
        const { leg, readyS } = vehicle;
        this.#addDelay(leg, Math.max(0, this.period.endS - readyS), !lane.isEntry);
        if (leg.movement && !lane.isEntry) add(vehicles, leg.movement.index, 1);
      }
    }
    return this.#delay;
  }

  #reset(timing: Timing): void {
    this.#signals.load(timing);
    this.#delay = { totalS: 0, ...createSums(timing.length, this.network.movements.length) };
    this.#bucket = 0;
    this.#passedS.fill(Number.NEGATIVE_INFINITY);
    for (const lane of this.#lanes) {
      lane.head = undefined;
      lane.entered = 0;
      lane.left = 0;
      lane.freeS = this.period.beginS;
      lane.isBlocked = false;
    }
    for (const vehicle of this.#vehicles) {
      vehicle.leg = vehicle.entry;
      vehicle.exit = vehicle.entry.exits[0] as Exit;
      this.#enter(this.#laneOf(vehicle.exit.queue), vehicle, vehicle.departS);
    }
  }

  #laneOf({ index }: { readonly index: number }): Lane {
    return this.#lanes[index] as Lane;
  }

  #enter(lane: Lane, vehicle: Vehicle, readyS: number): void {
    vehicle.readyS = readyS;
    vehicle.follower = undefined;
    lane.entered += 1;
    if (lane.head && lane.tail) lane.tail.follower = vehicle;
    else {
      lane.head = vehicle;
      this.#schedule(lane, Math.max(readyS, lane.freeS));
    }
    lane.tail = vehicle;
  }

  /** Schedules the next attempt of a lane's first vehicle for its first green from `fromS`. */
  #schedule(lane: Lane, fromS: number): void {
    const { signal } = (lane.head as Vehicle).exit;
    lane.dueS = signal && !lane.isPocket ? this.#signals.findGreenS(signal, fromS) : fromS;
    if (lane.dueS >= this.period.endS) return;
    const due = Math.floor((lane.dueS - this.period.beginS) / BUCKET_S);
    const bucket = Math.max(this.#bucket, due);
    lane.nextInBucket = this.#buckets[bucket];
    this.#buckets[bucket] = lane;
  }

  /** Moves the first vehicle of a lane to its next queue, or schedules another attempt. */
  #advance(lane: Lane, vehicle: Vehicle): void {
    const { exit, leg } = vehicle;
    const nowS = lane.dueS;
    const isAtSignal = exit.signal !== undefined && !lane.isPocket;
    const state = exit.signal && isAtSignal ? this.#signals.stateAt(exit.signal, nowS) : undefined;
    const mustYield = lane.isPocket || exit.isMinor || (isAtSignal && state !== 'protected');
    const pocket = exit.pocket && isAtSignal ? this.#laneOf(exit.pocket) : undefined;
    const usesPocket = pocket !== undefined && (mustYield || pocket.head !== undefined);
    const nextExit = usesPocket ? exit : leg.next && this.#chooseExit(leg.next);
    const target = usesPocket ? pocket : nextExit && this.#laneOf(nextExit.queue);
    let possibleS = target ? findRoomS(target, nowS) : nowS;
    if (exit.departure)
      possibleS = Math.max(possibleS, findRoomS(this.#laneOf(exit.departure), nowS));
    if (mustYield && !usesPocket && possibleS <= nowS) possibleS = this.#findGapS(exit, nowS);
    const isStuck = !lane.isEntry && nowS - Math.max(vehicle.readyS, lane.freeS) > BLOCKED_S_MAX;
    lane.isBlocked = possibleS > nowS && !isStuck;
    if (lane.isBlocked) {
      this.#schedule(lane, Math.max(possibleS, nowS + BUCKET_S));
      return;
    }
    const waitS = nowS - vehicle.readyS;
    const stopsAnyway = state === 'stopThenTurn';
    const lossS =
      stopsAnyway || lane.isEntry ? STOP_LOSS_S : isAtSignal ? Math.min(waitS, STOP_LOSS_S) : 0;
    this.#addDelay(leg, waitS + lossS, true);
    const movement = exit.signal && leg.movement;
    const factor = movement ? (this.headwayFactors[movement.index] ?? 1) : 1;
    if (movement && !usesPocket) add(this.#delay.vehicles, movement.index, 1);
    const startsQueue = isAtSignal && nowS - Math.max(vehicle.readyS, lane.freeS) > START_UP_S;
    const headwayS = computeHeadwayS(vehicle.spacingM, exit) * vehicle.pace * factor;
    const extraS = stopsAnyway || startsQueue ? START_UP_S : 0;
    lane.freeS = target ? nowS + headwayS + extraS : nowS;
    lane.leftS[lane.left] = nowS;
    lane.left += 1;
    lane.head = vehicle.follower;
    if (lane.head) this.#schedule(lane, Math.max(lane.head.readyS, lane.freeS));
    if (!target || !nextExit) return;
    if (usesPocket) {
      this.#enter(target, vehicle, nowS);
      return;
    }
    this.#passedS[exit.index] = nowS;
    vehicle.leg = leg.next as Leg;
    vehicle.exit = nextExit;
    const travelS = (exit.crossingS + target.travelS) * vehicle.pace;
    this.#enter(target, vehicle, nowS + travelS + Math.min(lossS, travelS / 2));
  }

  /** Returns the exit whose lane holds the fewest vehicles. */
  #chooseExit({ exits }: Leg): Exit | undefined {
    let best = exits[0];
    for (let k = 1; best && k < exits.length; k += 1) {
      const exit = exits[k] as Exit;
      if (this.#countVehicles(exit) < this.#countVehicles(best)) best = exit;
    }
    return best;
  }

  #countVehicles({ queue }: Exit): number {
    const { entered, left } = this.#laneOf(queue);
    return entered - left;
  }

  /** Returns `nowS` if no foe is near, and otherwise a time at which there may be a gap. */
  #findGapS({ foes }: Exit, nowS: number): number {
    const limitS = nowS + GAP_BEFORE_S;
    let gapS = nowS;
    for (const foe of foes) {
      const { head, dueS, isBlocked } = this.#laneOf(foe.queue);
      const follower = head?.follower;
      const isNext = head?.exit === foe || (follower?.exit === foe && follower.readyS < limitS);
      const isComing = isNext && !isBlocked && dueS < limitS;
      gapS = Math.max(gapS, (isComing ? dueS : (this.#passedS[foe.index] ?? 0)) + GAP_AFTER_S);
    }
    return gapS;
  }

  #addDelay({ movement, previousLight }: Leg, delayS: number, hasEntered: boolean): void {
    if (delayS === 0) return;
    const delay = this.#delay;
    const weightedS = movement ? delayS * (this.delayWeights[movement.index] ?? 1) : delayS;
    delay.totalS += weightedS;
    if (previousLight >= 0 && previousLight !== movement?.light)
      add(delay.byLightS, previousLight, weightedS);
    if (!movement) return;
    add(delay.byLightS, movement.light, weightedS);
    if (hasEntered) add(delay.byMovementS, movement.index, delayS);
  }
}

/** Returns the time at which a lane has room for another vehicle, or may have if it is full. */
const findRoomS = (lane: Lane, nowS: number): number => {
  const { entered, left, capacity } = lane;
  const predecessor = entered - capacity;
  if (predecessor < 0) return nowS;
  const waveS = WAVE_S * Math.max(0, capacity - 2);
  if (predecessor < left) return (lane.leftS[predecessor] ?? 0) + waveS;
  return Math.max(nowS + BUCKET_S, Math.min(lane.dueS + waveS, nowS + BLOCKED_S_MAX));
};

const createSums = (lights: number, movements: number) => ({
  byLightS: new Float64Array(lights),
  byMovementS: new Float64Array(movements),
  vehicles: new Float64Array(movements),
});

const add = (sums: Float64Array, index: number, value: number): void => {
  sums[index] = (sums[index] ?? 0) + value;
};
