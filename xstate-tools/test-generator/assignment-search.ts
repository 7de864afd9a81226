/**
 * Finds the test cases that detect a changed `assign`. Coverage needs each transition only once,
 * usually on the initial context, where adding equals replacing and a reset does nothing. So after
 * a transition first changes a field, this search tours the statechart with the changed context,
 * and repeats the transition to find a limit such as `Math.min(volume + 1, 10)`.
 */
import { canonicalText } from '../../protocol/canonical-text.ts';
import type { Move, RunState } from './machine-run.ts';
import type { ExploredStep, SearchContext } from './search-context.ts';

/** For each transition and field, this many old values and this many new values get a case. */
const VALUES_MAX = 3;
const STEPS_PER_TOUR_MAX = 1000;
const REPETITIONS_MAX = 128;
/** Ends the repetition of a transition whose context keeps growing. */
const CONTEXT_CHARS_MAX = 10_000;

const readField = ({ context }: RunState, field: string): string =>
  canonicalText(Object(context)[field]);

const listChangedFields = ({ before, after }: ExploredStep): string[] =>
  before.context === after.context
    ? []
    : Object.keys(Object(after.context)).filter(
        (field) => readField(before, field) !== readField(after, field),
      );

class AssignmentSearch {
  readonly cases: ExploredStep[] = [];
  /** The steps in which a transition changed a field for the first time. */
  readonly firstChanges: ExploredStep[] = [];
  /** The weight of the steps so far. */
  cost = 0;
  readonly #search: SearchContext;
  readonly #values = new Map<string, Set<string>>();

  constructor(search: SearchContext) {
    this.#search = search;
  }

  /** Keeps the step if its transitions change a field from or to a value that has no case yet. */
  consider(step: ExploredStep): void {
    const { transitionNames } = this.#search.run.machine;
    const transitions = step.after.visited.filter((name) => transitionNames.has(name)).join();
    const fields = listChangedFields(step);
    if (fields.some((field) => !this.#values.has(`${transitions} ${field} from`)))
      this.firstChanges.push(step);
    const additions = fields.flatMap((field) => [
      this.#add(`${transitions} ${field} from`, readField(step.before, field)),
      this.#add(`${transitions} ${field} to`, readField(step.after, field)),
    ]);
    if (additions.includes(true)) this.cases.push(step);
  }

  /** Tries every move once in each state that can follow `first`. */
  tour(first: ExploredStep): void {
    const arrivals = new Map([[canonicalText(first.after.snapshot.value), first]]);
    const stepLimit = this.#search.stepCount + STEPS_PER_TOUR_MAX;
    for (const previous of arrivals.values()) {
      if (this.#search.stepCount >= stepLimit || this.cost >= this.#search.stepsMax) return;
      for (const move of this.#search.listMoves(previous.after)) {
        const step = this.#follow(previous, move);
        this.consider(step);
        const state = canonicalText(step.after.snapshot.value);
        if (!arrivals.has(state)) arrivals.set(state, step);
      }
    }
  }

  /** Repeats a move, and keeps the two steps around the point where a field stops changing. */
  repeat(first: ExploredStep): void {
    let previous = first;
    for (let count = 0; count < REPETITIONS_MAX; count += 1) {
      const step = this.#follow(previous, first.when);
      if (step.after.visited.join() !== first.after.visited.join()) return;
      if (canonicalText(step.after.context).length > CONTEXT_CHARS_MAX) return;
      const { length } = listChangedFields(step);
      if (length < listChangedFields(previous).length) this.cases.push(previous, step);
      if (length === 0) return;
      previous = step;
    }
  }

  #follow({ start, given, when, after }: ExploredStep, move: Move): ExploredStep {
    const outcome = this.#search.applyWithPayload(after, move);
    this.cost += this.#search.weigh(after, outcome.after);
    return { start, given: [...given, when], before: after, ...outcome };
  }

  #add(key: string, value: string): boolean {
    const values = this.#values.get(key) ?? new Set();
    if (values.has(value) || values.size === VALUES_MAX) return false;
    this.#values.set(key, values.add(value));
    return true;
  }
}

/** Returns the additional test cases for the assignments of the `explored` steps. */
export const searchAssignments = (
  search: SearchContext,
  explored: readonly ExploredStep[],
): ExploredStep[] => {
  const assignments = new AssignmentSearch(search);
  const seen = new Set<string>();
  for (const step of explored) {
    const { before, when, after } = step;
    if (after.visited.length === 0 && after.throws === undefined) continue;
    const event = when.type === 'receive' && [when.event.type, Object.keys(when.event)];
    const key = `${event} ${after.throws ?? after.visited} ${listChangedFields(step)}`;
    if (!seen.has(key)) assignments.consider({ ...step, ...search.applyWithPayload(before, when) });
    seen.add(key);
  }
  for (const step of assignments.firstChanges) {
    if (assignments.cost >= search.stepsMax) break;
    assignments.tour(step);
    assignments.repeat(step);
  }
  return assignments.cases.map((step) => ({ ...step, isRequired: true }));
};
