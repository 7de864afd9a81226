/**
 * Collects the result for each requirement: how often it was checked, and the details of its first
 * failure.
 */
import { placeText, type Requirement, type RequirementId, requirements } from './requirements.ts';

/**
 * `not reached` means that the run ended before the requirement was checked. `not asked` means that
 * the check was skipped, because the operator did not request it or started the run too late to
 * observe it.
 */
export type Result = 'passed' | 'failed' | 'not reached' | 'not asked';

export interface Verdict {
  readonly id: RequirementId;
  readonly place: string;
  readonly sentence: string;
  readonly verdict: Result;
  /** Number of times that the requirement was checked. */
  readonly times: number;
  /** Details of the first failure, or the reason why the check was skipped. */
  readonly detail?: string;
}

interface Found {
  times: number;
  failed?: string;
  skipped?: string;
}

/**
 * Maximum length of a failure's details. Longer texts, such as a snapshot or a hundred log entries,
 * are truncated.
 */
const DETAIL_CHARS_MAX = 600;

export class Verdicts {
  readonly #found = new Map<RequirementId, Found>();

  /** Records the outcome of one check of a requirement. */
  check(id: RequirementId, held: boolean, detail: () => string): void {
    const found = this.#of(id);
    found.times += 1;
    if (!held) found.failed ??= detail().slice(0, DETAIL_CHARS_MAX);
  }

  /** Records that a requirement was skipped, and why. */
  skip(id: RequirementId, why: string): void {
    this.#of(id).skipped = why;
  }

  failed(id: RequirementId): boolean {
    return this.#found.get(id)?.failed !== undefined;
  }

  list(): Verdict[] {
    return (Object.keys(requirements) as RequirementId[]).map((id) => {
      const sentence: Requirement = requirements[id];
      const { times = 0, failed, skipped } = this.#found.get(id) ?? {};
      const detail = failed ?? (times === 0 ? skipped : undefined);
      const tried = failed === undefined ? 'passed' : 'failed';
      const untried = skipped === undefined ? 'not reached' : 'not asked';
      return {
        id,
        place: placeText(sentence),
        sentence: sentence.says,
        verdict: times > 0 ? tried : untried,
        times,
        ...(detail !== undefined && { detail }),
      };
    });
  }

  #of(id: RequirementId): Found {
    const known = this.#found.get(id) ?? { times: 0 };
    this.#found.set(id, known);
    return known;
  }
}
