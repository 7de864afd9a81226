/**
 * Simulates queue discharge lane by lane over a sequence of stages. Vehicles depart in FIFO order
 * at the lane's saturation headway, and no vehicle departs before it can reach the stop line. Pure
 * helper class for `adaptive-planner.ts`.
 */
import { START_UP_LOSS_S } from '../intersection-model/lane-groups.ts';
import { NOT_SERVED, PERMISSIVE, type QueueSnapshot } from './planner-input.ts';

/** Discharge headway during a permissive green, in seconds. */
const PERMISSIVE_HEADWAY_S = 2.5;
/** Part of the amber interval in which vehicles still cross the stop line, in seconds. */
const AMBER_USED_S = 1;
/** Gap between vehicles that marks the end of a queue, in seconds. */
const GAP_S = 3;
/** Additional wait assumed for a vehicle that is still queued at the end of a plan, in seconds. */
const RESIDUAL_WAIT_S = 30;
/** Maximum time for which a simulated stage may discharge its queues, in seconds. */
const MAX_DISCHARGE_S = 40;
/** The time of the last departure on a lane that has had none. */
const LONG_AGO_S = -Number.MAX_VALUE;

/** The state of one queue discharge simulation. */
export class Discharge {
  readonly #snapshot: QueueSnapshot;
  /**
   * Per lane, the index of the first queued vehicle and the time of the last departure. They are
   * copied for every candidate plan, which is much slower with typed arrays.
   */
  readonly #first: number[];
  readonly #lastDepartureS: number[];
  /** Total delay of all departed vehicles, in weighted vehicle-seconds. */
  delay = 0;
  /** End time of the last stage of the simulated plan, in seconds from now. */
  busyS = 0;

  constructor(snapshot: QueueSnapshot, from?: Discharge) {
    this.#snapshot = snapshot;
    const { lanes, starts } = snapshot.queues;
    this.#first = from ? from.#first.slice() : starts.slice(0, lanes);
    this.#lastDepartureS = from ? from.#lastDepartureS.slice() : this.#first.map(() => LONG_AGO_S);
    if (from) this.delay = from.delay;
  }

  /** Returns an independent copy of the simulation. */
  fork(): Discharge {
    return new Discharge(this.#snapshot, this);
  }

  /**
   * Simulates a green interval of `stage` that starts at `fromS`. Signal groups that were also
   * green in the previous stage are treated as staying green during the stage change.
   */
  simulateGreen(
    stage: number,
    span: { fromS: number; untilS: number; previousStage: number; previousEndS: number },
  ): void {
    const { fromS, untilS, previousStage, previousEndS } = span;
    const { queues, serves, stays } = this.#snapshot;
    const { etaS, weight, group, starts, headwayS } = queues;
    const row = serves[stage] as Uint8Array;
    const staying = stays[previousStage]?.[stage];
    const previousRow = previousStage < 0 ? undefined : serves[previousStage];
    for (let lane = 0; lane < queues.lanes; lane += 1) {
      const end = starts[lane + 1] as number;
      const headway = headwayS[lane] as number;
      let k = this.#first[lane] as number;
      let lastDepartureS = this.#lastDepartureS[lane] as number;
      for (; k < end; k += 1) {
        const served = row[group[k] as number] as number;
        if (served === NOT_SERVED) break;
        const previousLevel = previousRow?.[group[k] as number] ?? NOT_SERVED;
        const staysGreen = previousLevel !== NOT_SERVED && staying?.[group[k] as number] !== 0;
        const sinceS = staysGreen ? previousEndS : fromS;
        const eta = etaS[k] as number;
        const gap = served === PERMISSIVE ? Math.max(headway, PERMISSIVE_HEADWAY_S) : headway;
        const startS =
          !staysGreen && sinceS > 0 && eta <= sinceS + 0.5 ? sinceS + START_UP_LOSS_S : sinceS;
        const departureS = Math.max(eta, lastDepartureS + gap, startS);
        if (departureS > untilS + AMBER_USED_S) break;
        this.delay += (departureS - eta) * (weight[k] as number);
        lastDepartureS = departureS;
      }
      this.#first[lane] = k;
      this.#lastDepartureS[lane] = lastDepartureS;
    }
  }

  /**
   * Returns the time at which a green of `stage` starting at `fromS` would clear its queues, and
   * the weighted number of vehicles that it would discharge.
   */
  estimateDischarge(stage: number, fromS: number): { untilS: number; count: number } {
    const { queues, serves } = this.#snapshot;
    const { etaS, weight, group, starts, headwayS } = queues;
    const row = serves[stage] as Uint8Array;
    let untilS = fromS;
    for (let lane = 0; lane < queues.lanes; lane += 1) {
      let lastDepartureS = this.#lastDepartureS[lane] as number;
      const end = starts[lane + 1] as number;
      for (let k = this.#first[lane] as number; k < end; k += 1) {
        if (row[group[k] as number] === NOT_SERVED) break;
        const departureS = Math.max(
          etaS[k] as number,
          lastDepartureS + (headwayS[lane] as number),
          fromS + START_UP_LOSS_S,
        );
        if (departureS > untilS + GAP_S || departureS > fromS + MAX_DISCHARGE_S) break;
        lastDepartureS = departureS;
        if (departureS > untilS) untilS = departureS;
      }
    }
    let count = 0;
    for (let lane = 0; lane < queues.lanes; lane += 1) {
      let lastDepartureS = this.#lastDepartureS[lane] as number;
      const end = starts[lane + 1] as number;
      for (let k = this.#first[lane] as number; k < end; k += 1) {
        if (row[group[k] as number] === NOT_SERVED) break;
        const departureS = Math.max(
          etaS[k] as number,
          lastDepartureS + (headwayS[lane] as number),
          fromS + START_UP_LOSS_S,
        );
        if (departureS > untilS) break;
        lastDepartureS = departureS;
        count += weight[k] as number;
      }
    }
    return { untilS, count };
  }

  /** Number of vehicles that have not departed. */
  get waiting(): number {
    const { lanes, starts } = this.#snapshot.queues;
    let count = 0;
    for (let lane = 0; lane < lanes; lane += 1) {
      count += (starts[lane + 1] as number) - (this.#first[lane] as number);
    }
    return count;
  }

  /** Returns the total delay of all vehicles, including those still queued at `horizonS`. */
  costAt(horizonS: number): number {
    const { lanes, starts, etaS, weight } = this.#snapshot.queues;
    let cost = this.delay;
    for (let lane = 0; lane < lanes; lane += 1) {
      const end = starts[lane + 1] as number;
      for (let k = this.#first[lane] as number; k < end; k += 1) {
        const waitedS = horizonS - (etaS[k] as number);
        if (waitedS > 0) cost += (waitedS + RESIDUAL_WAIT_S) * (weight[k] as number);
      }
    }
    return cost;
  }
}
