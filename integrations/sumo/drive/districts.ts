/** Runs one simulation for each district of a scenario and keeps them at the same virtual time. */
import type { Read } from '../../../protocol/cabinet/sensor-readings.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { City, type CityOptions } from '../../../simulation/district/city.ts';

export class Districts {
  readonly all: readonly City[];

  constructor(districts: readonly District[], options: Omit<CityOptions, 'district'>) {
    const { seed } = options;
    this.all = districts.map((district, k) => new City({ ...options, district, seed: seed + k }));
  }

  now = (): number => this.all[0]?.now() ?? 0;

  get violations() {
    return this.all.flatMap(({ violations }) => violations);
  }

  start(): void {
    for (const city of this.all) city.start();
  }

  /** Advances virtual time to `untilMs`, or until the first invariant violation. */
  async run(untilMs: number): Promise<void> {
    for (const city of this.all) {
      if (this.violations.length > 0) return;
      await city.run(untilMs);
    }
  }

  /** Schedules the delivery of each intersection's sensor frame at virtual time `atMs`. */
  sense(reads: ReadonlyMap<string, Read>, atMs: number): void {
    for (const city of this.all) {
      const served = new Set(city.district.intersections.map(({ id }) => id));
      city.at(atMs, () => {
        for (const [id, read] of reads) if (served.has(id)) city.sense(id, read);
      });
    }
  }
}
