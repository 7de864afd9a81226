/** Follows the journal for a limited time after a guided action, and describes the outcome. */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { planRouteLegs } from '../../../protocol/district/log/route.ts';
import type { DistrictView } from '../district-view.ts';
import type { History } from '../history.ts';
import { isEvidence } from './evidence.ts';
import type { GuidedAction } from './guided-actions.ts';
import { describeOutcome } from './outcome.ts';

/**
 * Events are attributed to an action until this long after its planned end. This also limits the
 * lines that are retained.
 */
const FOLLOW_MS = 180_000;

const computeDurationMs = (action: GuidedAction, { streets }: DistrictView): number => {
  const legs = action.kind === 'preempt' ? planRouteLegs(streets, action.route, action.forS) : [];
  return 1000 * Math.max(0, ...legs.map(({ afterS, forS }) => afterS + forS));
};

export class OutcomeTracker {
  readonly #action: GuidedAction;
  readonly #history: History;
  readonly #before: DistrictView;
  readonly #endMs: number;
  #lines: readonly JournalLine[] = [];
  #episodes: DistrictView['episodes'] = [];
  #readUntilMs: number;

  /** Create the tracker just before the action is performed. */
  constructor(action: GuidedAction, history: History) {
    this.#action = action;
    this.#history = history;
    this.#before = history.at(history.lastMs);
    this.#endMs = this.#before.t + computeDurationMs(action, this.#before) + FOLLOW_MS;
    // The action's first line may have the same timestamp as the last line so far.
    this.#readUntilMs = history.lastMs - 1;
  }

  /** Describes the outcome as it was known at `atMs`. */
  describe(atMs: number): string {
    const nowMs = Math.min(atMs, this.#endMs);
    // More lines may yet arrive with the last timestamp, so that millisecond is read later.
    const untilMs = Math.min(nowMs, this.#history.lastMs - 1);
    if (untilMs > this.#readUntilMs) {
      const added = this.#history.between(this.#readUntilMs, untilMs).filter(isEvidence);
      this.#lines = this.#lines.concat(added);
      this.#readUntilMs = untilMs;
      this.#episodes = this.#history.at(this.#history.lastMs).episodes;
    }
    const lines = this.#lines.filter(({ t }) => t <= nowMs);
    return describeOutcome(this.#action, {
      before: this.#before,
      lines,
      nowMs,
      episodes: this.#episodes,
    });
  }
}
