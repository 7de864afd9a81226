/** Records when and why intersections fell back from an external controller to adaptive control. */
import { roundToHundredths } from '../../protocol/arithmetic.ts';
import type { ControllerFailure, FallbackReason } from './controller-protocol.ts';

/** The number of fallback periods that are listed and announced. Later ones are only counted. */
const PERIODS_LISTED_MAX = 10;

/** A period in which at least one intersection had no valid request, with its first cause. */
interface FallbackPeriod extends ControllerFailure {
  readonly atS: number;
  readonly durationS: number;
}

/** How much of a run an external controller was in control of. */
export interface ControllerSummary {
  /** The time in which at least one intersection had no valid request. */
  readonly fallbackS: number;
  readonly fallbackSByReason: Readonly<Record<FallbackReason, number>>;
  /** The share of the time without a valid request, averaged over the intersections. */
  readonly fallbackPercent: number;
  readonly fallbackCount: number;
  /** The first ten periods of fallback. */
  readonly fallbacks: readonly FallbackPeriod[];
  /** The number of stages that started although the controller had requested another one. */
  readonly overruledCount: number;
}

export class FallbackLog {
  readonly #onNotice: ((message: string) => void) | undefined;
  readonly #periods: FallbackPeriod[] = [];
  readonly #secondsByReason = { late: 0, invalid: 0, omitted: 0, exited: 0 };
  #count = 0;
  #timeS = 0;
  #weightedS = 0;
  #lastReason: FallbackReason | undefined;

  constructor(onNotice: ((message: string) => void) | undefined) {
    this.#onNotice = onNotice;
  }

  /** Records a step. `share` is the fraction of the intersections that `failure` affects. */
  record(timeS: number, failure: ControllerFailure | undefined, share: number): void {
    const stepS = timeS - this.#timeS;
    const hasChanged = failure?.reason !== this.#lastReason;
    this.#timeS = timeS;
    this.#lastReason = failure?.reason;
    if (hasChanged && failure) this.#count += 1;
    const isListed = this.#count <= PERIODS_LISTED_MAX;
    if (hasChanged && isListed) {
      const change = failure
        ? `${failure.message} (adaptive control takes over)`
        : 'is in control again';
      this.#onNotice?.(`at ${timeS} s, the controller ${change}`);
    }
    if (!failure) return;
    this.#secondsByReason[failure.reason] += stepS;
    this.#weightedS += stepS * share;
    if (!isListed) return;
    const period = (!hasChanged && this.#periods.pop()) || { ...failure, atS: timeS, durationS: 0 };
    this.#periods.push({ ...period, durationS: roundToHundredths(period.durationS + stepS) });
  }

  summarise(): Omit<ControllerSummary, 'overruledCount'> {
    const { late, invalid, omitted, exited } = this.#secondsByReason;
    return {
      fallbackS: roundToHundredths(late + invalid + omitted + exited),
      fallbackSByReason: {
        late: roundToHundredths(late),
        invalid: roundToHundredths(invalid),
        omitted: roundToHundredths(omitted),
        exited: roundToHundredths(exited),
      },
      fallbackPercent:
        this.#timeS > 0 ? roundToHundredths((100 * this.#weightedS) / this.#timeS) : 0,
      fallbackCount: this.#count,
      fallbacks: this.#periods,
    };
  }
}
