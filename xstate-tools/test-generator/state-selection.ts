/**
 * Selects the states that the test generator expands. The number of possible contexts is unbounded,
 * so contexts are classified by shape: their structure, ignoring the magnitudes of values. Each
 * statechart state is expanded only for a limited number of distinct shapes. A few more contexts of
 * known shapes are also expanded, because a guard may depend on a counter. The set of pending
 * timers counts as part of the shape.
 */
import { canonicalText } from '../../protocol/canonical-text.ts';
import { toStatePaths } from './chart-elements.ts';
import { listHistory, type MachineRun, type RunState } from './machine-run.ts';

/**
 * Default limit on the number of structurally distinct contexts to expand in each state. The
 * `contextsMax` option overrides it.
 */
const NEW_SHAPES_MAX = 8;
/**
 * The search explores one context of each distinct structure per state. This is the maximum number
 * of additional contexts that it explores per state.
 */
const SAME_SHAPE_MAX = 4;

export class StateSelection {
  /** True as long as the search is exhaustive: it has skipped only duplicate states. */
  isComplete = true;
  readonly #run: MachineRun;
  readonly #contextsMax: number;
  readonly #seen = new Set<string>();
  readonly #counts = new Map<string, number>();

  constructor(run: MachineRun, contextsMax: number | undefined) {
    this.#run = run;
    this.#contextsMax = contextsMax ?? NEW_SHAPES_MAX;
  }

  /**
   * Returns true if the search should expand this state. Must be called only once for each state.
   */
  accepts(runState: RunState): boolean {
    const key = this.#run.serialise(runState);
    if (this.#seen.has(key)) return false;
    this.#seen.add(key);
    const { snapshot } = runState;
    const state = [...toStatePaths(snapshot.value), ...listHistory(snapshot)].join(' ');
    const shape = `${state} ${computeRunStateShape(runState)}`;
    const isNew = !this.#seen.has(shape);
    this.#seen.add(shape);
    const [kind, limit] = isNew ? ['new', this.#contextsMax] : ['alike', SAME_SHAPE_MAX];
    const count = (this.#counts.get(`${kind} ${state}`) ?? 0) + 1;
    this.#counts.set(`${kind} ${state}`, count);
    if (count > (limit as number)) this.isComplete = false;
    return count <= (limit as number);
  }
}

const computeRunStateShape = ({ context, nowMs, timers, throws }: RunState): string => {
  const ids = timers.map(({ id }) => id).sort();
  return canonicalText([computeShape(context, nowMs), ids, throws ?? '']);
};

const DEPTH_MAX = 3;
const ARRAY_LENGTH_MAX = 3;
const NAME_CHARS_MAX = 24;

/** Matches the names of context fields that hold a timestamp. */
const TIMESTAMP_FIELD_PATTERN = /(At|Ms)$/;

/**
 * Reduces a value to its structure, so that similar contexts compare equal. A number is reduced to
 * its sign, and an array to its first elements. A timestamp is reduced to whether it is before, at
 * or after the current time. Short strings are kept, because they are usually identifiers.
 */
export const computeShape = (value: unknown, nowMs: number, depth = 0): string => {
  if (value === null || value === undefined) return '-';
  if (typeof value === 'number') return String(Math.sign(value));
  if (typeof value === 'string') return value.length <= NAME_CHARS_MAX ? value : 'text';
  if (typeof value !== 'object') return String(value);
  if (depth === DEPTH_MAX) return '…';
  if (Array.isArray(value)) {
    const itemShapes = value
      .slice(0, ARRAY_LENGTH_MAX)
      .map((child) => computeShape(child, nowMs, depth + 1));
    return `[${itemShapes}]${value.length > ARRAY_LENGTH_MAX ? '+' : ''}`;
  }
  const fields = Object.entries(value).filter(([key]) => depth > 0 || key !== 'timing');
  const shapes = fields.map(([key, child]) => {
    const relative =
      typeof child === 'number' && TIMESTAMP_FIELD_PATTERN.test(key) ? child - nowMs : child;
    return `${key}:${computeShape(relative, nowMs, depth + 1)}`;
  });
  return `{${shapes}}`;
};
