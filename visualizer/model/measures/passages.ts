/**
 * Computes when vehicles arrived at and crossed the stop lines of an intersection. The arrival time
 * is when a vehicle would reach the stop line in free flow, as estimated from an advance detector
 * and the speed limit (Day et al. 2014). The journal is read incrementally.
 */
import { VEHICLE_NUMBERS } from '../../../protocol/journal/traffic-lines.ts';
import type { Span } from '../../../simulation/traffic/lamp-strip.ts';
import { FurtherLines } from '../further-lines.ts';
import type { History } from '../history.ts';
import type { Approach } from './approaches.ts';

/**
 * Distance upstream of the stop line at which vehicles are detected, in metres. A vehicle that
 * enters closer than this is detected where it enters.
 */
const SETBACK_M = 120;

export interface Passage {
  readonly arrivalMs: number;
  /**
   * Time at which the vehicle crossed the stop line. Undefined while it is still on the approach.
   */
  readonly leftMs: number | undefined;
}

interface Open {
  readonly approach: number;
  passage: { readonly arrivalMs: number; leftMs: number | undefined } | undefined;
  lastMs: number;
}

export class Passages {
  readonly #further = new FurtherLines();
  #approaches: readonly Approach[] = [];
  #approachOf: number[] = [];
  #all: Passage[][] = [];
  #open = new Map<number, Open>();

  /** Returns, for each approach, the passages of the vehicles that arrived within `span`. */
  read(history: History, approaches: readonly Approach[], span: Span): Passage[][] {
    const { isAnew, lines } = this.#further.read(history, [approaches], span);
    if (isAnew) {
      this.#approaches = approaches;
      this.#approachOf = [];
      approaches.forEach(({ lanes }, k) => {
        for (const lane of lanes) this.#approachOf[lane] = k;
      });
      this.#all = approaches.map(() => []);
      this.#open.clear();
    }
    for (const line of lines) {
      if (line.kind === 'traffic' && line.vehicles) this.#add(line.t, line.vehicles);
    }
    this.#all = this.#all.map((all) => all.filter(({ arrivalMs }) => arrivalMs >= span.fromMs));
    return this.#all;
  }

  #add(ms: number, vehicles: readonly number[]): void {
    for (let k = 0; k < vehicles.length; k += VEHICLE_NUMBERS) {
      const approach = this.#approachOf[vehicles[k + 1] as number];
      if (approach === undefined) continue;
      const { lengthM, speedMps } = this.#approaches[approach] as Approach;
      const id = vehicles[k] as number;
      const known = this.#open.get(id);
      // A vehicle that reappears on a different approach must have left the previous one between
      // two reports.
      if (known && known.approach !== approach) this.#end(id, known, ms);
      const one = known?.approach === approach ? known : this.#begin(id, approach);
      one.lastMs = ms;
      const leftM = Math.max(0, lengthM - (vehicles[k + 2] as number) / 10);
      if (one.passage || leftM > SETBACK_M) continue;
      one.passage = { arrivalMs: ms + (leftM / speedMps) * 1000, leftMs: undefined };
      this.#all[approach]?.push(one.passage);
    }
    for (const [id, one] of this.#open) {
      if (one.lastMs !== ms) this.#end(id, one, ms);
    }
  }

  /** Records a vehicle's departure at the midpoint between its last report and the current one. */
  #end(id: number, { passage, lastMs }: Open, ms: number): void {
    if (passage) passage.leftMs = (lastMs + ms) / 2;
    this.#open.delete(id);
  }

  #begin(id: number, approach: number): Open {
    const fresh: Open = { approach, passage: undefined, lastMs: 0 };
    this.#open.set(id, fresh);
    return fresh;
  }
}
