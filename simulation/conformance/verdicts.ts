/** The verdict on each requirement: how often it was checked, and how it failed the first time. */
import { placeText, type Requirement, type RequirementId, requirements } from './requirements.ts';

/**
 * `not reached`: the run ended before it could be checked. `not asked`: it was skipped, because the
 * operator did not ask for it or started the run too late to see it.
 */
export type Result = 'passed' | 'failed' | 'not reached' | 'not asked';

export interface Verdict {
  readonly id: RequirementId;
  readonly place: string;
  readonly sentence: string;
  readonly verdict: Result;
  /** How often it was checked. */
  readonly times: number;
  /** What was wrong the first time, or why it was skipped. */
  readonly detail?: string;
}

interface Found {
  times: number;
  failed?: string;
  skipped?: string;
}

/** Longer details, such as a snapshot or a hundred entries, are cut. In characters. */
const DETAIL_CHARS_MAX = 600;

export class Verdicts {
  readonly #found = new Map<RequirementId, Found>();

  /** Records whether the requirement was kept this time. */
  check(id: RequirementId, held: boolean, detail: () => string): void {
    const found = this.#of(id);
    found.times += 1;
    if (!held) found.failed ??= detail().slice(0, DETAIL_CHARS_MAX);
  }

  /** Records why the requirement is not checked. */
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
