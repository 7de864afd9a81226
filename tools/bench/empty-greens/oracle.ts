/**
 * Finds empty greens: periods in which somebody waits at red with a free exit, while no vehicle
 * crosses on a conflicting green or is within 5 s of one. It reads SUMO's true road users, and
 * nothing of the node's traffic estimate.
 *
 * Only the time in which the planner holds a green counts. Intergreens, walks and the rules above the
 * planner interrupt the count, but do not end the period, so a tour of empty stages is one period. A
 * recall claims only a minimum green, which is such a rule.
 */
import { timingTableOf } from '../../../machines/signals/intersection-model/timing-table.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { VehicleObservation } from '../../../simulation/traffic/vehicle-observation.ts';

/** A longer empty green is a fault. */
export const EMPTY_GREEN_S_MAX = 15;
const APPROACH_S = 5;
const STOPPED_MPS = 0.5;
/** A vehicle that stops farther from the stop line waits for something else than the signal. */
const STOP_LINE_M = 15;

export interface EmptyGreen {
  readonly intersection: string;
  /** The signal group that waits. */
  readonly group: string;
  readonly fromS: number;
  /** The time that is not excused. */
  durationS: number;
  /** The sum of that time over all who waited, in vehicle-seconds. A pedestrian counts as a vehicle. */
  lostS: number;
}

/** One intersection at the end of a step. */
export interface Observation {
  readonly timeS: number;
  readonly stepS: number;
  readonly lamps: Lamps;
  readonly isHeldByPlanner: boolean;
  readonly vehicles: readonly VehicleObservation[];
  /** The crossing of each waiting pedestrian. */
  readonly pedestrians: readonly string[];
  readonly hasRoom: (lane: string) => Promise<boolean>;
}

export class EmptyGreenOracle {
  readonly periods: EmptyGreen[] = [];
  readonly #intersection: Intersection;
  readonly #movements: ReadonlyMap<number | undefined, { from: string; to: string }>;
  readonly #open = new Map<string, EmptyGreen>();
  readonly #greensS = new Map<string, number>();
  #previous: readonly VehicleObservation[] = [];

  constructor(intersection: Intersection) {
    this.#intersection = intersection;
    const movements = intersection.groups.flatMap(({ movements = [] }) => movements);
    this.#movements = new Map(movements.map((movement) => [movement.link, movement]));
  }

  async observe(observation: Observation): Promise<void> {
    const { timeS, stepS, lamps, vehicles, isHeldByPlanner } = observation;
    const { id: intersection, groups } = this.#intersection;
    for (const { id } of groups)
      this.#greensS.set(id, isGreen(lamps[id]) ? (this.#greensS.get(id) ?? 0) + stepS : 0);
    const used = this.#listUsedGreens(observation);
    const walks = this.#listWalks(lamps);
    this.#previous = vehicles;
    for (const { id: group } of groups) {
      const conflicts = (other: string) =>
        timingTableOf(this.#intersection).groups.get(other)?.intergreensMs.has(group);
      const isEmpty = lamps[group] === 'red' && !used.some(conflicts);
      const waiting = isEmpty ? await this.#countWaiting(group, observation) : 0;
      if (waiting === 0) this.#open.delete(group);
      if (waiting === 0 || !isHeldByPlanner || walks.some(conflicts)) continue;
      const fromS = timeS - stepS;
      const period = this.#open.get(group) ?? {
        intersection,
        group,
        fromS,
        durationS: 0,
        lostS: 0,
      };
      if (!this.#open.has(group)) this.periods.push(period);
      this.#open.set(group, period);
      period.durationS += stepS;
      period.lostS += waiting * stepS;
    }
  }

  #listUsedGreens({ vehicles, lamps }: Observation): string[] {
    const distancesM = new Map(vehicles.map(({ vehicle, distanceM }) => [vehicle, distanceM]));
    // Behind a stop line, a vehicle has no further signal here, or a more distant one.
    const crossing = this.#previous.filter(
      ({ vehicle, distanceM }) =>
        distanceM < STOP_LINE_M && (distancesM.get(vehicle) ?? Infinity) > distanceM,
    );
    const near = vehicles.filter(
      ({ distanceM, speedMps }) => speedMps >= STOPPED_MPS && distanceM <= APPROACH_S * speedMps,
    );
    return [...crossing, ...near].flatMap(({ group }) => (isGreen(lamps[group]) ? group : []));
  }

  /** A walk that rests beyond its minimum is no excuse. */
  #listWalks(lamps: Lamps): string[] {
    return this.#intersection.groups.flatMap(({ id, kind, minGreenS }) => {
      const isTiming = lamps[id] !== 'red' && (this.#greensS.get(id) ?? 0) <= minGreenS;
      return kind === 'pedestrian' && isTiming ? id : [];
    });
  }

  /** Counts the pedestrians, and the queues whose first vehicle waits only for this signal group. */
  async #countWaiting(group: string, { vehicles, pedestrians, hasRoom }: Observation) {
    let count = pedestrians.filter((crossing) => crossing === group).length;
    const stopped = vehicles
      .filter(({ speedMps }) => speedMps < STOPPED_MPS)
      .sort((a, b) => a.distanceM - b.distanceM);
    for (const queue of Map.groupBy(
      stopped,
      ({ link }) => this.#movements.get(link)?.from,
    ).values()) {
      const [first] = queue;
      if (first?.group !== group || first.distanceM > STOP_LINE_M) continue;
      const exit = this.#movements.get(first.link)?.to;
      if (exit !== undefined && (await hasRoom(exit))) count += queue.length;
    }
    return count;
  }
}
