/**
 * Simulates queue discharge lane by lane over a sequence of stages. Vehicles depart in FIFO order
 * at the lane's saturation headway, and no vehicle departs before it can reach the stop line. Pure
 * helper class for `adaptive-planner.ts`.
 */
import {
  FIRST_DEPARTURE_S,
  FORCED_CHANGE_S,
  HORIZON_S,
  QUEUE_GAP_S,
  STOP_DELAY,
} from '../../intersection-model/tuning.ts';
import type { AmberCost } from './amber-costs.ts';
import type { DueGroup, QueuedVehicle, QueueSnapshot } from './planner-input.ts';
import { LONG_AGO_S, NOT_SERVED } from './stage-table.ts';

/** An internal link, with the weight of the vehicles that the plan has stored on it. */
interface LinkState {
  room: number;
  weight: number;
  /** Weighted sum of the times at which they entered. */
  enteredS: number;
}

export interface GreenEstimate {
  readonly stage: number;
  /** The time at which its queues have cleared, or a waiting limit ends it. */
  readonly untilS: number;
  /** The weight that it discharges per second, including the time of the change. */
  readonly rate: number;
}

/** One simulated plan. Times are in seconds from now. */
export class Rollout {
  readonly #snapshot: QueueSnapshot;
  /** Per lane, the first queued vehicle and the time of the last departure. */
  readonly #firsts: (QueuedVehicle | undefined)[];
  readonly #departuresS: number[];
  readonly #links: LinkState[];
  /** Earliest start of each stage. */
  readonly #readyS: number[];
  /** Beginning of the last stage change, and the starts of the signal groups after it. */
  #changeS = 0;
  #startsS: readonly number[] | undefined;
  /** The costs of the greens that have yet to end. */
  #ambers: readonly AmberCost[];
  /** Delay and stops of the departed vehicles, and the ambers so far, in weighted vehicle-seconds. */
  #delay = 0;
  /** The stage that is green, and the time up to which it has been simulated. */
  stage: number;
  nowS = 0;
  /** The signal groups that still wait, most urgent first, and the worst overrun of their limits. */
  due: readonly DueGroup[];
  lateS = 0;

  constructor(snapshot: QueueSnapshot, stage: number) {
    this.#snapshot = snapshot;
    this.stage = stage;
    this.due = snapshot.due;
    this.#ambers = snapshot.ambers;
    this.#readyS = snapshot.readyS.slice();
    this.#firsts = snapshot.firsts.slice();
    this.#departuresS = snapshot.firsts.map(() => Number.NEGATIVE_INFINITY);
    this.#links = snapshot.storage.room.map((room) => ({ room, weight: 0, enteredS: 0 }));
  }

  /** Returns the earliest time at which the change to a stage can begin without waiting in red. */
  findChangeS(to: number): number {
    const { durationS } = this.#snapshot.table.changeOf(this.stage, to);
    return Math.max(this.nowS, (this.#readyS[to] as number) - durationS);
  }

  /** Changes to a stage as soon as possible, and returns the time at which all of it is green. */
  changeTo(to: number): number {
    const { table, storage } = this.#snapshot;
    const { durationS, minimumEndS, startsS, endsS, readyS } = table.changeOf(this.stage, to);
    const changeS = this.findChangeS(to);
    this.extend(changeS, endsS);
    for (let k = 0; k < readyS.length; k += 1)
      this.#readyS[k] = Math.max(this.#readyS[k] as number, changeS + (readyS[k] as number));
    this.#links.forEach((link, k) => {
      if (!storage.drains[to]?.[k]) return;
      this.#delay += link.weight * (changeS + durationS) - link.enteredS;
      this.#links[k] = { room: storage.capacity[k] as number, weight: 0, enteredS: 0 };
    });
    const row = table.serves[to] as Uint8Array;
    for (const { group, costAt } of this.#ambers)
      if (row[group] === NOT_SERVED) this.#delay += costAt(changeS + (endsS[group] as number));
    this.#ambers = this.#ambers.filter(({ group }) => row[group] !== NOT_SERVED);
    const latestS = Math.max(0, this.due[0]?.inS ?? Number.POSITIVE_INFINITY) + FORCED_CHANGE_S;
    this.lateS = Math.max(this.lateS, changeS + durationS - latestS);
    this.due = this.due.filter((due) => !endsWait(row, due));
    this.stage = to;
    this.#changeS = changeS;
    this.#startsS = startsS;
    this.nowS = changeS + minimumEndS;
    return changeS + durationS;
  }

  /** Discharges the stage until `untilS`, and each signal group for its time in `endsS` longer. */
  extend(untilS: number, endsS?: readonly number[]): void {
    const drains = this.#snapshot.storage.drains[this.stage] as boolean[];
    this.nowS = Math.max(this.nowS, untilS);
    for (let lane = 0; lane < this.#firsts.length; lane += 1) {
      let vehicle = this.#firsts[lane];
      for (; vehicle?.isServed[this.stage]; vehicle = vehicle.follower) {
        const { etaS, weight, group, exit } = vehicle;
        const startS = computeStartS(vehicle, this.#changeS, this.#startsS);
        const departureS = Math.max(
          startS,
          (this.#departuresS[lane] as number) + (vehicle.headwaysS[this.stage] as number),
        );
        if (departureS > this.nowS + (endsS?.[group] ?? 0)) break;
        if (exit && !drains[exit.link]) {
          const link = this.#links[exit.link] as LinkState;
          if (link.room <= 0) break;
          link.room -= exit.share;
          link.weight += exit.share * weight;
          link.enteredS += exit.share * weight * departureS;
        }
        const lostS = departureS - etaS;
        this.#delay += lostS * weight + computeStopShare(lostS) * vehicle.stopCost;
        this.#departuresS[lane] = departureS;
      }
      this.#firsts[lane] = vehicle;
    }
  }

  /** Estimates the green of a stage if it came next. */
  estimateGreen(to: number): GreenEstimate {
    const { table, storage } = this.#snapshot;
    const { durationS, startsS, minimumEndS } = table.changeOf(this.stage, to);
    const drains = storage.drains[to] as boolean[];
    const changeS = this.findChangeS(to);
    const lit = table.serves[to] as Uint8Array;
    const due = this.due.find((one) => !endsWait(lit, one));
    const limitS = Math.max(due?.inS ?? HORIZON_S, changeS + minimumEndS);
    let untilS = changeS + durationS;
    let weight = 0;
    for (let k = 0; k < drains.length; k += 1)
      if (drains[k]) weight += (this.#links[k] as LinkState).weight;
    for (let lane = 0; lane < this.#firsts.length; lane += 1) {
      let departureS = this.#departuresS[lane] as number;
      let stored = 0;
      let vehicle = this.#firsts[lane];
      for (; vehicle?.isServed[to]; vehicle = vehicle.follower) {
        const { exit } = vehicle;
        departureS = Math.max(
          computeStartS(vehicle, changeS, startsS),
          departureS + (vehicle.headwaysS[to] as number),
        );
        const isAfterGap = departureS > untilS + QUEUE_GAP_S && !vehicle.holdsGreen;
        if (isAfterGap || departureS > limitS) break;
        if (exit && !drains[exit.link]) {
          if (stored >= (this.#links[exit.link] as LinkState).room) break;
          stored += exit.share;
        }
        untilS = Math.max(untilS, departureS);
        weight += vehicle.weight;
      }
    }
    return { stage: to, untilS, rate: weight / Math.max(QUEUE_GAP_S, untilS - this.nowS) };
  }

  /** True if the first vehicle of a lane has yet to reach the stop line, within the horizon. */
  get hasArrivals(): boolean {
    return this.#firsts.some((first) => first && first.etaS > this.nowS && first.etaS < HORIZON_S);
  }

  /** Number of vehicles that have not departed. */
  get waiting(): number {
    let count = 0;
    for (let vehicle of this.#firsts) for (; vehicle; vehicle = vehicle.follower) count += 1;
    return count;
  }

  /** Returns the cost of the greens that still run, if they outlast the plan. */
  get laterAmberCost(): number {
    return this.#ambers.reduce((sum, { costAt }) => sum + costAt(HORIZON_S), 0);
  }

  /** Returns the total delay if all remaining vehicles departed at `atS`. */
  computeDelay(atS: number): number {
    let delay = this.#delay;
    for (const first of this.#firsts)
      if (first) delay += Math.max(0, first.queueWeight * atS - first.queueEtaS);
    for (const { weight, enteredS } of this.#links) delay += weight * atS - enteredS;
    return delay;
  }
}

/** True if a stage with these types of green ends the wait of a signal group. */
export const endsWait = (serves: Uint8Array | undefined, { group, green }: DueGroup): boolean =>
  (serves?.[group] ?? NOT_SERVED) >= green;

/** Returns the earliest departure of a vehicle after a stage change that begins at `changeS`. */
const computeStartS = (
  { etaS, group }: QueuedVehicle,
  changeS: number,
  startsS: readonly number[] | undefined,
): number =>
  Math.max(etaS, changeS, changeS + (startsS?.[group] ?? LONG_AGO_S) + FIRST_DEPARTURE_S);

/** Returns how much of a stop a delay amounts to, from 0 to 1. */
const computeStopShare = (lostS: number): number =>
  Math.min(1, Math.max(0, lostS - STOP_DELAY.fromS) / (STOP_DELAY.fullS - STOP_DELAY.fromS));
