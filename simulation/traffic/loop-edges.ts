/**
 * Computes when vehicles of the queue model enter and leave a loop detector. A vehicle's speed is
 * constant within a step, so the times are exact for the model.
 */
import type { DetectorEdge } from '../../protocol/cabinet/sensor-readings.ts';
import { STEP_MS, type StopLineCrossing, type Vehicle } from './vehicle.ts';

const STEP_S = STEP_MS / 1000;

interface Loop {
  readonly loop: string;
  /** The start and end positions of the loop detector, measured from the start of the road. */
  readonly fromM: number;
  readonly toM: number;
}

/**
 * The vehicles in the loop detector's lane after a simulation step, and the vehicles that crossed
 * the stop line during that step.
 */
interface LaneStep {
  readonly vehicles: readonly Vehicle[];
  readonly crossings: readonly StopLineCrossing[];
  /** Time at the end of the step. */
  readonly nowMs: number;
  readonly vehicleM: number;
}

export class LoopEdges {
  /**
   * The vehicles on each loop detector, with the time at which each vehicle will leave the
   * detector, if known.
   */
  readonly #occupants = new Map<string, Map<number, number | undefined>>();

  /** Returns the detector's on and off edges during one step, in chronological order. */
  read({ loop, fromM, toM }: Loop, { vehicles, crossings, nowMs, vehicleM }: LaneStep) {
    const occupants = this.#occupants.getOrInsertComputed(loop, () => new Map());
    const edges: DetectorEdge[] = [];
    const addEdge = (isOn: boolean, agoS: number) => {
      edges.push({ loop, isOn, agoS: Math.min(STEP_S, Math.max(0, agoS)) });
    };
    const enterLoop = (id: number, agoS: number) => {
      if (occupants.has(id)) return;
      occupants.set(id, undefined);
      addEdge(true, agoS);
    };
    for (const { id, m, speedMps } of vehicles) {
      const agoS = (positionM: number) => (speedMps > 0 ? (m - positionM) / speedMps : 0);
      if (m < fromM || m - speedMps * STEP_S >= toM + vehicleM) continue;
      enterLoop(id, agoS(fromM));
      if (m < toM + vehicleM) continue;
      occupants.delete(id);
      addEdge(false, agoS(toM + vehicleM));
    }
    for (const { vehicle, turn, atMs } of crossings) {
      const { speedMps, lengthM } = turn.lane.road;
      const sinceS = (nowMs - atMs) / 1000;
      if (toM < lengthM) continue;
      enterLoop(vehicle.id, sinceS + (lengthM - fromM) / speedMps);
      occupants.set(vehicle.id, atMs + (vehicleM / speedMps) * 1000);
    }
    for (const [id, clearsAtMs = Number.POSITIVE_INFINITY] of occupants) {
      if (clearsAtMs > nowMs) continue;
      occupants.delete(id);
      addEdge(false, (nowMs - clearsAtMs) / 1000);
    }
    return edges.sort((one, other) => other.agoS - one.agoS);
  }
}
