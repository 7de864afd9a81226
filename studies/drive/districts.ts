/** Runs one simulation for each district of a scenario and keeps them at the same virtual time. */
import { readRetimingExclusions } from '../../actors/district/observability/retiming-view.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { RetimingExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import { Simulation, type SimulationOptions } from '../../simulation/district/simulation.ts';

export class Districts {
  readonly all: readonly Simulation[];
  /** The time of a run without any district. */
  #idleMs = 0;

  constructor(districts: readonly District[], options: Omit<SimulationOptions, 'district'>) {
    const { seed } = options;
    this.all = districts.map(
      (district, k) => new Simulation({ ...options, district, seed: seed + k }),
    );
  }

  now = (): number => this.all[0]?.now() ?? this.#idleMs;

  get violations() {
    return this.all.flatMap(({ violations }) => violations);
  }

  /** Lists the `coordinated` intersections that the leaders leave alone. Others ignore the plan. */
  listNotRetimed(): RetimingExclusion[] {
    return this.all.flatMap((simulation) => {
      const { intersections } = simulation.district;
      const coordinated = intersections.filter(({ control }) => control === 'coordinated');
      const [reported = []] = intersections
        .flatMap(nodesOf)
        .map((node) => readRetimingExclusions(simulation.node(node).getSnapshot))
        .filter((exclusions) => exclusions !== undefined);
      return reported.flatMap(({ reason, intersections: ids }) => {
        const own = ids.filter((id) => coordinated.some((one) => one.id === id));
        return own.length > 0 ? { reason, intersections: own } : [];
      });
    });
  }

  start(): void {
    for (const simulation of this.all) simulation.start();
  }

  /** Advances virtual time to `untilMs`, or until the first invariant violation. */
  async run(untilMs: number): Promise<void> {
    this.#idleMs = untilMs;
    for (const simulation of this.all) {
      if (this.violations.length > 0) return;
      await simulation.run(untilMs);
    }
  }

  /** Schedules the delivery of each intersection's sensor frame at virtual time `atMs`. */
  sense(frames: ReadonlyMap<string, SensorFrame>, atMs: number): void {
    for (const simulation of this.all) {
      const intersectionIds = new Set(simulation.district.intersections.map(({ id }) => id));
      simulation.at(atMs, () => {
        for (const [id, frame] of frames) if (intersectionIds.has(id)) simulation.sense(id, frame);
      });
    }
  }
}
