/**
 * Simulates queue discharge lane by lane over a sequence of stages. Vehicles depart in FIFO order
 * at the lane's saturation headway, and no vehicle departs before it can reach the stop line. Pure
 * helper class for `adaptive-planner.ts`.
 */
import { START_UP_LOSS_S } from '../intersection-model/lane-groups.ts';
import { NONE, PROTECTED, type QueueSnapshot, YIELDING } from './planner-input.ts';

/** Discharge headway during a permissive green, in seconds. */
const YIELDING_HEADWAY_S = 2.5;
/** Part of the amber interval in which vehicles still cross the stop line, in seconds. */
const AMBER_USED_S = 1;
/** Gap between vehicles that marks the end of a queue, in seconds. */
const GAP_S = 3;
/** Additional wait assumed for a vehicle that is still queued at the end of a plan, in seconds. */
const LEFT_OVER_S = 30;
/** Maximum time for which a rollout lets one stage discharge its queues, in seconds. */
const CLEAR_S_MAX = 40;

/** The state of one queue discharge simulation. */
export class Discharge {
  readonly #board: QueueSnapshot;
  /** Per lane, the index of the first queued vehicle and the time of the last departure. */
  readonly #first: Int32Array;
  readonly #left: Float64Array;
  /** Total delay of all departed vehicles, in weighted vehicle-seconds. */
  lost = 0;
  /** End time of the last stage of the simulated plan, in seconds from now. */
  busyS = 0;

  constructor(board: QueueSnapshot, from?: Discharge) {
    this.#board = board;
    const { lanes, starts } = board.queues;
    this.#first = from ? from.#first.slice() : starts.slice(0, lanes);
    this.#left = from ? from.#left.slice() : new Float64Array(lanes).fill(-1e9);
    if (from) this.lost = from.lost;
  }

  /** Returns an independent copy of the simulation. */
  fork(): Discharge {
    return new Discharge(this.#board, this);
  }

  /**
   * Simulates a green of `stage` that starts at `fromS`. Signal groups that continue from
   * `previousStage` are treated as green from `previousEndS`.
   */
  green(stage: number, span: { fromS: number; untilS: number; kept: number; keptS: number }): void {
    const { fromS, untilS, kept, keptS } = span;
    const { queues, serves, cuts } = this.#board;
    const { etaS, weight, group, starts, headwayS } = queues;
    const row = serves[stage] as Uint8Array;
    const isCut = cuts[kept]?.[stage] === true;
    const before = kept < 0 ? undefined : serves[kept];
    for (let lane = 0; lane < queues.lanes; lane += 1) {
      const end = starts[lane + 1] as number;
      const headway = headwayS[lane] as number;
      let k = this.#first[lane] as number;
      let left = this.#left[lane] as number;
      for (; k < end; k += 1) {
        const served = row[group[k] as number] as number;
        if (served === NONE) break;
        const had = before?.[group[k] as number] ?? NONE;
        const goesOn = had !== NONE && !(isCut && had === PROTECTED && served === YIELDING);
        const sinceS = goesOn ? keptS : fromS;
        const eta = etaS[k] as number;
        const gap = served === YIELDING ? Math.max(headway, YIELDING_HEADWAY_S) : headway;
        const startS =
          !goesOn && sinceS > 0 && eta <= sinceS + 0.5 ? sinceS + START_UP_LOSS_S : sinceS;
        const goS = Math.max(eta, left + gap, startS);
        if (goS > untilS + AMBER_USED_S) break;
        this.lost += (goS - eta) * (weight[k] as number);
        left = goS;
      }
      this.#first[lane] = k;
      this.#left[lane] = left;
    }
  }

  /**
   * Returns the time at which a green of `stage` starting at `fromS` would clear its queues, and
   * the weighted number of vehicles that it would discharge.
   */
  clearing(stage: number, fromS: number): { untilS: number; count: number } {
    const { queues, serves } = this.#board;
    const { etaS, weight, group, starts, headwayS } = queues;
    const row = serves[stage] as Uint8Array;
    let untilS = fromS;
    for (let lane = 0; lane < queues.lanes; lane += 1) {
      let left = this.#left[lane] as number;
      const end = starts[lane + 1] as number;
      for (let k = this.#first[lane] as number; k < end; k += 1) {
        if (row[group[k] as number] === NONE) break;
        const goS = Math.max(
          etaS[k] as number,
          left + (headwayS[lane] as number),
          fromS + START_UP_LOSS_S,
        );
        if (goS > untilS + GAP_S || goS > fromS + CLEAR_S_MAX) break;
        left = goS;
        if (goS > untilS) untilS = goS;
      }
    }
    let count = 0;
    for (let lane = 0; lane < queues.lanes; lane += 1) {
      let left = this.#left[lane] as number;
      const end = starts[lane + 1] as number;
      for (let k = this.#first[lane] as number; k < end; k += 1) {
        if (row[group[k] as number] === NONE) break;
        const goS = Math.max(
          etaS[k] as number,
          left + (headwayS[lane] as number),
          fromS + START_UP_LOSS_S,
        );
        if (goS > untilS) break;
        left = goS;
        count += weight[k] as number;
      }
    }
    return { untilS, count };
  }

  /** Number of vehicles that have not departed. */
  get waiting(): number {
    const { lanes, starts } = this.#board.queues;
    let count = 0;
    for (let lane = 0; lane < lanes; lane += 1) {
      count += (starts[lane + 1] as number) - (this.#first[lane] as number);
    }
    return count;
  }

  /** Returns the total delay of all vehicles, including those still queued at `horizonS`. */
  costAt(horizonS: number): number {
    const { lanes, starts, etaS, weight } = this.#board.queues;
    let cost = this.lost;
    for (let lane = 0; lane < lanes; lane += 1) {
      const end = starts[lane + 1] as number;
      for (let k = this.#first[lane] as number; k < end; k += 1) {
        const waitedS = horizonS - (etaS[k] as number);
        if (waitedS > 0) cost += (waitedS + LEFT_OVER_S) * (weight[k] as number);
      }
    }
    return cost;
  }
}
