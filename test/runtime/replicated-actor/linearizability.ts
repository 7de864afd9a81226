/**
 * Checks that a history is linearizable (Herlihy and Wing 1990), by the search of Wing and Gong (1993)
 * with Lowe's cache of visited configurations (2017).
 */

export interface Operation<Input> {
  readonly input: Input;
  /** Positions in one sequence of all calls and returns. */
  readonly calledAt: number;
  /** Infinite while the outcome is unknown. The operation then takes effect at any time, or never. */
  returnedAt: number;
  output?: unknown;
}

/** The sequential specification. States and outputs are JSON. */
export interface Model<State, Input> {
  readonly initial: State;
  readonly step: (state: State, input: Input) => readonly [next: State, output: unknown];
}

const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
const hasReturned = ({ returnedAt }: Operation<unknown>) => Number.isFinite(returnedAt);

/** @param history The operations in the order of their calls. */
export const isLinearizable = <State, Input>(
  { initial, step }: Model<State, Input>,
  history: readonly Operation<Input>[],
): boolean => {
  const visited = new Set<string>();
  // `open` has the operations before `next` that are not linearized yet.
  const stack = [{ state: initial, next: 0, open: [] as Operation<Input>[] }];
  for (let top = stack.pop(); top; top = stack.pop()) {
    let { next } = top;
    const open = [...top.open];
    // An operation can come next only if it was called before every other one has returned.
    const findDeadline = () => Math.min(...open.map(({ returnedAt }) => returnedAt));
    for (let one = history[next]; one && one.calledAt < findDeadline(); one = history[++next])
      open.push(one);
    if (!open.some(hasReturned)) return true;
    const key = JSON.stringify([top.state, next, open.map(({ calledAt }) => calledAt)]);
    if (visited.has(key)) continue;
    visited.add(key);
    // Equal operations with an unknown outcome are interchangeable. They are tried last.
    const unknown = open.filter((one) => !hasReturned(one));
    const distinct = unknown.filter(
      (one) => one === unknown.find(({ input }) => isEqual(input, one.input)),
    );
    for (const one of [...distinct, ...open.filter(hasReturned)]) {
      const [state, output] = step(top.state, one.input);
      if (hasReturned(one) ? isEqual(output, one.output) : !isEqual(state, top.state))
        stack.push({ state, next, open: open.filter((other) => other !== one) });
    }
  }
  return false;
};
