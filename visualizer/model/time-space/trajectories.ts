/**
 * Builds the trajectories of vehicles along a corridor, for a time-space diagram. The journal is
 * read incrementally: each call resumes where the previous one stopped.
 */
import { VALUES_PER_VEHICLE } from '../../../protocol/district/journal/traffic-lines.ts';
import type { Corridor } from '../../../simulation/time-space/corridor.ts';
import {
  appendPoint,
  type Point,
  type Polylines,
  TRAJECTORY_TIMEOUT_MS,
} from '../../../simulation/time-space/vehicle-line.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { History } from '../history.ts';
import { IncrementalReader } from '../incremental-reader.ts';
import type { TrafficView } from '../traffic-view.ts';

/** Position of a lane in the time-space diagram. */
interface LanePosition {
  readonly way: number;
  /**
   * Distance along the corridor to the start of the road that contains this lane. `sign` is 1 if
   * traffic moves up the time-space diagram, and -1 if it moves down.
   */
  readonly fromM: number;
  readonly sign: 1 | -1;
}

export class TrajectoryReader {
  readonly #reader = new IncrementalReader();
  #lanes: (LanePosition | undefined)[] = [];
  /**
   * Stores, for each direction of travel, the list of all trajectories and a map from each vehicle
   * to its current trajectory.
   */
  #lines: { readonly all: Point[][]; readonly open: Map<number, Point[]> }[] = [];

  /** Returns the trajectories within `span` for each direction of the corridor. */
  read(history: History, corridor: Corridor, traffic: TrafficView, span: TimeRange): Polylines[] {
    const { isReset, lines } = this.#reader.read(history, [corridor, traffic.roads], span);
    if (isReset) {
      this.#lanes = locateLanes(corridor, traffic.roads);
      this.#lines = corridor.ways.map(() => ({ all: [], open: new Map() }));
    }
    for (const line of lines) {
      if (line.kind === 'traffic' && line.vehicles) this.#add(line.t, line.vehicles);
    }
    for (const { all, open } of this.#lines) {
      const isPast = (line: Point[]) => (line.at(-1)?.ms ?? 0) < span.fromMs;
      for (const [id, line] of open) if (isPast(line)) open.delete(id);
      all.splice(0, all.length, ...all.filter((line) => !isPast(line)));
    }
    return this.#lines.map(({ all }) => all);
  }

  #add(ms: number, vehicles: readonly number[]): void {
    for (let k = 0; k < vehicles.length; k += VALUES_PER_VEHICLE) {
      const position = this.#lanes[vehicles[k + 1] as number];
      const lines = position && this.#lines[position.way];
      if (!lines) continue;
      const id = vehicles[k] as number;
      const point = { ms, m: position.fromM + (position.sign * (vehicles[k + 2] as number)) / 10 };
      const line = lines.open.get(id);
      if (line && ms - (line.at(-1)?.ms ?? 0) < TRAJECTORY_TIMEOUT_MS) appendPoint(line, point);
      else {
        const newLine = [point];
        lines.open.set(id, newLine);
        lines.all.push(newLine);
      }
    }
  }
}

const locateLanes = ({ ways }: Corridor, roads: TrafficView['roads']): LanePosition[] => {
  const found: LanePosition[] = [];
  ways.forEach(({ stops }, way) => {
    stops.slice(1).forEach((stop, k) => {
      const previous = stops[k];
      if (!previous) return;
      const road = roads.find(
        ({ from, to }) => from === previous.intersection.id && to === stop.intersection.id,
      );
      const sign = stop.distanceM >= previous.distanceM ? 1 : -1;
      for (const lane of road?.lanes ?? []) found[lane] = { way, fromM: previous.distanceM, sign };
    });
  });
  return found;
};
