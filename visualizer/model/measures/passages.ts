/**
 * Computes when vehicles arrived at and crossed the stop lines of an intersection. The arrival time
 * is when a vehicle would reach the stop line in free flow, as estimated from an advance detector
 * and the speed limit (Day et al. 2014). The journal is read incrementally.
 */
import { VALUES_PER_VEHICLE } from '../../../protocol/district/journal/traffic-lines.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { History } from '../history.ts';
import { IncrementalReader } from '../incremental-reader.ts';
import type { Approach } from './approaches.ts';

/**
 * Distance upstream of the stop line at which vehicles are detected, in metres. A vehicle that
 * enters the road closer to the stop line is detected at its entry point.
 */
const SETBACK_M = 120;

export interface Passage {
  readonly arrivalMs: number;
  /**
   * Time at which the vehicle crossed the stop line. Undefined while it is still on the approach.
   */
  readonly leftMs: number | undefined;
}

interface Detection {
  /** The time of the last report before the vehicle was detected. */
  readonly afterMs: number;
  readonly passage: Passage;
}

interface TrackedVehicle {
  readonly approach: number;
  passage: { readonly arrivalMs: number; leftMs: number | undefined } | undefined;
  lastMs: number;
}

export class PassageReader {
  readonly #reader = new IncrementalReader();
  #approaches: readonly Approach[] = [];
  #approachByLane: number[] = [];
  #detections: Detection[][] = [];
  #reportedMs = Number.NEGATIVE_INFINITY;
  #tracked = new Map<number, TrackedVehicle>();

  /**
   * Returns, for each approach, the arrival and stop line crossing times of the vehicles that
   * were detected within `span`. Those that its first report already shows near the stop line are
   * left out, because they may have queued there for any time.
   */
  read(history: History, approaches: readonly Approach[], span: TimeRange): Passage[][] {
    const { isReset, lines } = this.#reader.read(history, [approaches], span);
    if (isReset) {
      this.#approaches = approaches;
      this.#approachByLane = [];
      approaches.forEach(({ lanes }, k) => {
        for (const lane of lanes) this.#approachByLane[lane] = k;
      });
      this.#detections = approaches.map(() => []);
      this.#reportedMs = Number.NEGATIVE_INFINITY;
      this.#tracked.clear();
    }
    for (const line of lines) {
      if (line.kind === 'traffic' && line.vehicles) this.#add(line.t, line.vehicles);
    }
    this.#detections = this.#detections.map((all) =>
      all.filter(({ afterMs }) => afterMs > span.fromMs),
    );
    return this.#detections.map((all) => all.map(({ passage }) => passage));
  }

  #add(ms: number, vehicles: readonly number[]): void {
    for (let k = 0; k < vehicles.length; k += VALUES_PER_VEHICLE) {
      const approach = this.#approachByLane[vehicles[k + 1] as number];
      if (approach === undefined) continue;
      const { lengthM, speedMps } = this.#approaches[approach] as Approach;
      const id = vehicles[k] as number;
      const previous = this.#tracked.get(id);
      // If a vehicle has moved to a different approach, it must have crossed the stop line of its
      // previous approach since the last traffic report.
      if (previous && previous.approach !== approach) this.#recordDeparture(id, previous, ms);
      const vehicle =
        previous?.approach === approach ? previous : this.#startTracking(id, approach);
      vehicle.lastMs = ms;
      const remainingM = Math.max(0, lengthM - (vehicles[k + 2] as number) / 10);
      if (vehicle.passage || remainingM > SETBACK_M) continue;
      vehicle.passage = { arrivalMs: ms + (remainingM / speedMps) * 1000, leftMs: undefined };
      this.#detections[approach]?.push({ afterMs: this.#reportedMs, passage: vehicle.passage });
    }
    for (const [id, vehicle] of this.#tracked) {
      if (vehicle.lastMs !== ms) this.#recordDeparture(id, vehicle, ms);
    }
    this.#reportedMs = ms;
  }

  /**
   * Estimates when a vehicle crossed the stop line, as the midpoint between the last traffic report
   * that included the vehicle and the current report.
   */
  #recordDeparture(id: number, { passage, lastMs }: TrackedVehicle, ms: number): void {
    if (passage) passage.leftMs = (lastMs + ms) / 2;
    this.#tracked.delete(id);
  }

  #startTracking(id: number, approach: number): TrackedVehicle {
    const vehicle: TrackedVehicle = { approach, passage: undefined, lastMs: 0 };
    this.#tracked.set(id, vehicle);
    return vehicle;
  }
}
