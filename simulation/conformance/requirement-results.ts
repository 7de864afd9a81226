/**
 * Collects the result for each requirement: how often it was checked, and the details of its first
 * failure.
 */
import {
  formatSpecLocation,
  type Requirement,
  type RequirementId,
  requirements,
} from './requirements.ts';

/**
 * `not reached` means that the run ended before the requirement was checked. `not asked` means that
 * the check was skipped, because the operator did not request it or started the run too late to
 * observe it.
 */
export type ResultStatus = 'passed' | 'failed' | 'not reached' | 'not asked';

export interface RequirementResult {
  readonly id: RequirementId;
  readonly place: string;
  readonly sentence: string;
  readonly verdict: ResultStatus;
  /** Number of times that the requirement was checked. */
  readonly times: number;
  /** Details of the first failure, or the reason why the check was skipped. */
  readonly detail?: string;
}

interface Tally {
  times: number;
  failed?: string;
  skipped?: string;
}

/**
 * Maximum length of a failure's details. Longer texts, such as a snapshot or a hundred log entries,
 * are truncated.
 */
const DETAIL_CHARS_MAX = 600;

export class RequirementResults {
  #tallies = new Map<RequirementId, Tally>();
  #checkpoint = new Map<RequirementId, Tally>();

  /** Records the outcome of one check of a requirement. */
  check(id: RequirementId, isSatisfied: boolean, detail: () => string): void {
    const tally = this.#tallyOf(id);
    tally.times += 1;
    if (!isSatisfied) tally.failed ??= detail().slice(0, DETAIL_CHARS_MAX);
  }

  /** Records that a requirement was skipped, and why. */
  skip(id: RequirementId, reason: string): void {
    this.#tallyOf(id).skipped = reason;
  }

  /** Marks the results so far as those to which `rollBack` returns. */
  checkpoint(): void {
    this.#checkpoint = structuredClone(this.#tallies);
  }

  /** Discards the outcomes that were recorded after the last checkpoint. */
  rollBack(): void {
    this.#tallies = structuredClone(this.#checkpoint);
  }

  list(): RequirementResult[] {
    return (Object.keys(requirements) as RequirementId[]).map((id) => {
      const requirement: Requirement = requirements[id];
      const { times = 0, failed, skipped } = this.#tallies.get(id) ?? {};
      const detail = failed ?? (times === 0 ? skipped : undefined);
      const checkedStatus = failed === undefined ? 'passed' : 'failed';
      const uncheckedStatus = skipped === undefined ? 'not reached' : 'not asked';
      return {
        id,
        place: formatSpecLocation(requirement),
        sentence: requirement.text,
        verdict: times > 0 ? checkedStatus : uncheckedStatus,
        times,
        ...(detail !== undefined && { detail }),
      };
    });
  }

  #tallyOf(id: RequirementId): Tally {
    return this.#tallies.getOrInsert(id, { times: 0 });
  }
}
