/**
 * The second search, for the statechart elements that the sampling search did not cover, such as a
 * state behind a counter. It expands every distinct state, breadth-first, and keeps only the steps
 * that cover something new. `xstate/graph` is unsuitable here: it retains every step, and throws
 * away its result when it reaches its limit.
 */
import { visitedElements } from './coverage.ts';
import { outcomeName } from './instrumented-machine.ts';
import type { Move, RunState } from './machine-run.ts';
import type { ExploredStep, SearchContext, SearchRoot } from './search-context.ts';

/** The moves from a root, as a linked list, so that a step costs the same at any depth. */
type Path = { readonly move: Move; readonly previous: Path } | undefined;

interface Node {
  readonly root: SearchRoot;
  readonly runState: RunState;
  readonly path: Path;
}

const listMoves = ({ root, path }: Node): Move[] => {
  const moves: Move[] = [];
  for (let link = path; link; link = link.previous) moves.push(link.move);
  return [...root.given, ...moves.reverse()];
};

export interface ExhaustiveResult {
  readonly steps: readonly ExploredStep[];
  readonly expandedCount: number;
  readonly depth: number;
  readonly isAtLimit: boolean;
}

/** Searches for the `missing` elements, and removes from that set each one that it covers. */
export const searchExhaustively = (
  search: SearchContext,
  roots: readonly SearchRoot[],
  missing: Set<string>,
  movesIn: (runState: RunState) => readonly Move[],
): ExhaustiveResult => {
  const { run, stepsMax } = search;
  const seen = new Set(roots.map(({ runState }) => run.serialise(runState)));
  const result = { steps: [] as ExploredStep[], expandedCount: 0, depth: 0, isAtLimit: false };
  let level = roots.map((root): Node => ({ root, runState: root.runState, path: undefined }));
  let cost = 0;
  /** Applies a move, and adds the guards that it discovers in `enqueueActions` to the goals. */
  const apply = (before: RunState, when: Move): RunState => {
    const knownCount = run.machine.guards.length;
    const after = search.apply(before, when);
    for (const guard of run.machine.guards.slice(knownCount))
      missing.add(outcomeName(guard, true)).add(outcomeName(guard, false));
    return after;
  };
  for (let depth = 0; level.length > 0; depth += 1) {
    const nextLevel: Node[] = [];
    result.depth = depth;
    for (const node of level) {
      const { root, runState: before, path } = node;
      result.expandedCount += 1;
      for (const when of movesIn(before)) {
        if (cost >= stepsMax) return { ...result, isAtLimit: true };
        const after = apply(before, when);
        if (visitedElements(after).filter((name) => missing.delete(name)).length > 0)
          result.steps.push({ start: root.start, given: listMoves(node), before, when, after });
        if (missing.size === 0) return result;
        const key = search.keyOf(after);
        cost += search.weigh(before, after);
        if (seen.has(key)) continue;
        seen.add(key);
        nextLevel.push({ root, runState: after, path: { move: when, previous: path } });
      }
    }
    level = nextLevel;
  }
  return result;
};
