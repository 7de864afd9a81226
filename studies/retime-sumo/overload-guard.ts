/**
 * Keeps a retiming from overloading a movement that the existing timing serves. The mean delay does
 * not: a queue that grows slowly costs little before the run ends. A candidate must pass two tests.
 * Its volume-to-capacity ratios, which do not depend on the length of the run, must be within their
 * limits. And SUMO, which also has spillback, must not leave a queue that no longer clears.
 */
import { sumOf } from '../../protocol/arithmetic.ts';
import type { Period } from '../comparison/short-period.ts';
import { listPassages, type Passage } from './calibration.ts';
import type { ExistingLight } from './existing-lights.ts';
import type { MeasuredTrip } from './measured-trips.ts';
import { computeLoads, type MovementFlow } from './movement-load.ts';
import { computeHeadwayS, type QueueModel } from './queue-model.ts';
import type { Leg, Movement, QueueNetwork } from './queue-network.ts';
import type { LightTiming, Timing } from './timing.ts';

/** A ratio may rise to this value, which leaves a margin for the error of the estimate. */
const LOAD_MAX = 0.9;
/** A ratio that is already higher may rise by this much, because greens change in whole seconds. */
const LOAD_TOLERANCE = 0.01;
/** A movement that SUMO shows overloaded gets a target of this fraction of the ratio that it had. */
const TIGHTENING = 0.9;
/** The delay per vehicle with which the search is charged for a ratio of 1 above the target. */
const PENALTY_S = 3600;
/** Shorter demand is a burst, whose rate says nothing about capacity. */
const DEMAND_S_MIN = 60;
/** A queue does not clear if it has this many vehicles throughout the end of the period. */
const RESIDUAL_VEHICLES = 4;
const RESIDUAL_PERIOD_S = 600;
/** A vehicle is part of a residual queue once it has lost this much time. */
const QUEUED_AFTER_S = 20;

interface MovementLimits {
  /** The residual queue under the existing timing. */
  readonly queue: number;
  /** The highest ratio that a candidate may have. */
  readonly limit: number;
  /**
   * The highest ratio that the search aims at. It may fall below the existing ratio, because a
   * bottleneck upstream may have kept traffic away from the movement.
   */
  target: number;
}

export class OverloadGuard {
  readonly #network: QueueNetwork;
  readonly #lights: readonly ExistingLight[];
  readonly #period: Period;
  readonly #flows: readonly (readonly (MovementFlow & Movement)[])[];
  readonly #loads = new WeakMap<LightTiming['durationsS'], number[]>();
  readonly #limits: readonly MovementLimits[];

  /** `trips` are those of a run with the existing programs. */
  constructor(
    model: Pick<QueueModel, 'network' | 'period'>,
    lights: readonly ExistingLight[],
    demand: Period,
    trips: readonly MeasuredTrip[],
  ) {
    this.#network = model.network;
    this.#lights = lights;
    this.#period = demand.endS - demand.beginS < DEMAND_S_MIN ? model.period : demand;
    const flows = measureFlows(model.network, this.#period);
    this.#flows = lights.map((_, light) => flows.filter((flow) => flow.light === light));
    const queues = this.#measureQueues(trips);
    this.#limits = this.listLoads(lights.map(({ existing }) => existing)).map((load, k) => {
      const queue = queues[k] ?? 0;
      const isServed = load <= 1 || queue < RESIDUAL_VEHICLES;
      const toleratedLoad = Math.max(LOAD_MAX, load, Math.min(1, load + LOAD_TOLERANCE));
      const limit = isServed ? toleratedLoad : Number.POSITIVE_INFINITY;
      return { queue, limit, target: limit };
    });
  }

  /** Returns the volume-to-capacity ratio of every movement. */
  listLoads(timing: Timing): number[] {
    const all = this.#network.movements.map(() => 0);
    for (const [light, one] of timing.entries()) {
      const flows = this.#flows[light] ?? [];
      const loads =
        this.#loads.get(one.durationsS) ??
        computeLoads(flows, this.#lights[light]?.toFixedTime(one).phases ?? []);
      this.#loads.set(one.durationsS, loads);
      for (const [k, { index }] of flows.entries()) all[index] = loads[k] ?? 0;
    }
    return all;
  }

  /** Returns the highest ratio of each link index that has traffic, for each light. */
  listLinkLoads(timing: Timing): Map<number, number>[] {
    const loads = this.listLoads(timing);
    return this.#flows.map((flows) => {
      const entries = flows.flatMap(({ exits, index }) =>
        exits.map(({ signal }) => [signal?.link ?? -1, loads[index] ?? 0] as const),
      );
      return new Map(entries.sort((a, b) => a[1] - b[1]));
    });
  }

  /** Returns a delay for each light, which is 0 if its ratios are within their targets. */
  computePenaltiesS(timing: Timing): number[] {
    const loads = this.listLoads(timing);
    return this.#flows.map((flows) => {
      const excess = sumOf(
        flows.map(({ index }) =>
          Math.max(0, (loads[index] ?? 0) - (this.#limits[index]?.target ?? 0)),
        ),
      );
      return excess > 0
        ? (excess + LOAD_TOLERANCE) * PENALTY_S * sumOf(flows.map(({ vehicles }) => vehicles))
        : 0;
    });
  }

  /** Returns true if a run overloads a movement, and then lowers that movement's target. */
  checkRun(timing: Timing, trips: readonly MeasuredTrip[]): boolean {
    let isOverloaded = false;
    const [loads, queues] = [this.listLoads(timing), this.#measureQueues(trips)];
    for (const [k, movement] of this.#limits.entries()) {
      const { queue, limit, target } = movement;
      const load = loads[k] ?? 0;
      isOverloaded ||= load > limit;
      if (queue >= RESIDUAL_VEHICLES || (queues[k] ?? 0) < queue + RESIDUAL_VEHICLES) continue;
      movement.target = Math.min(target, TIGHTENING * load);
      isOverloaded = true;
    }
    return isOverloaded;
  }

  #measureQueues(trips: readonly MeasuredTrip[]): number[] {
    return listPassages(this.#network, trips).map((passages) =>
      measureResidualQueue(passages, this.#period),
    );
  }
}

/** Returns the shortest queue during the last part of a period. */
const measureResidualQueue = (passages: readonly Passage[], { beginS, endS }: Period): number => {
  const fromS = endS - Math.min(RESIDUAL_PERIOD_S, (endS - beginS) / 2);
  const late = passages.filter(({ exitS = endS }) => exitS > fromS);
  const countAt = (atS: number) =>
    late.filter(
      ({ dueS, exitS }) => dueS + QUEUED_AFTER_S <= atS && (exitS === undefined || exitS > atS),
    ).length;
  return late.reduce(
    (min, { exitS = endS }) => Math.min(min, countAt(Math.min(exitS, endS))),
    countAt(fromS),
  );
};

const measureFlows = ({ movements, trips }: QueueNetwork, { beginS, endS }: Period) => {
  const spacingsM = new Map<Movement | undefined, number>();
  for (const { entry, spacingM } of trips) {
    for (let leg: Leg | undefined = entry; leg; leg = leg.next) {
      if (leg.exits.some(({ signal }) => signal))
        spacingsM.set(leg.movement, (spacingsM.get(leg.movement) ?? 0) + spacingM);
    }
  }
  return movements.map((movement) => {
    const spacingM = (spacingsM.get(movement) ?? 0) / (movement.vehicles || 1);
    const lanes = movement.exits.map((exit) => ({
      exit,
      headwayS: computeHeadwayS(spacingM, exit),
    }));
    return { ...movement, perSecond: movement.vehicles / (endS - beginS), lanes };
  });
};
