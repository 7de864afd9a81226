/** Raises `hazardUnaccepted` while a node has real lamps and its file has an unaccepted hazard. */

import type { OpenLamps } from '../../../actors/district/io/lamps.ts';
import { REAL_LAMPS } from '../../../protocol/cabinet/driver-features.ts';
import type { AlarmKind } from '../../../protocol/district/alarm-table.ts';
import { findHazards, stopsSignals } from '../../../protocol/district/hazards.ts';
import { intersectionOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { NodeReporter } from '../../host/node-reporter.ts';

export class HazardAlarm {
  readonly #node: string;
  readonly #reporter: NodeReporter<AlarmKind>;
  #district: District;
  #hasRealLamps = false;
  #reason: string | undefined;

  constructor(node: string, district: District, reporter: NodeReporter<AlarmKind>) {
    this.#node = node;
    this.#district = district;
    this.#reporter = reporter;
  }

  /** Wraps the connection to the lamp driver, to learn whether its lamps are real. */
  observe(open: OpenLamps): OpenLamps {
    return (identity, handlers) =>
      open(identity, {
        ...handlers,
        ready: (driver) => {
          handlers.ready(driver);
          const isReal = driver.features?.includes(REAL_LAMPS) === true;
          if (isReal === this.#hasRealLamps) return;
          this.#hasRealLamps = isReal;
          this.#update();
        },
      });
  }

  updateFile(district: District): void {
    this.#district = district;
    this.#update();
  }

  #update(): void {
    const reason = this.#hasRealLamps ? this.#describe() : undefined;
    if (reason !== this.#reason) this.#reporter.setAlarm('hazardUnaccepted', reason);
    this.#reason = reason;
  }

  #describe(): string | undefined {
    const intersection = intersectionOf(this.#district, this.#node);
    const hazards = intersection ? findHazards(intersection, this.#district) : [];
    const first = hazards.find(stopsSignals) ?? hazards[0];
    const more = hazards.length > 1 ? ` (and ${hazards.length - 1} more)` : '';
    return first && `at ${intersection?.id}, ${first.message}${more}`;
  }
}
