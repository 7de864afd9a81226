/**
 * Adds test cases on both sides of the point at which a guard changes its outcome. One true and one
 * false case do not detect a changed threshold, such as `count >= 2` for `count >= 3`.
 */
import type { Exploration } from './explore.ts';
import { oppositeOutcome } from './instrumented-machine.ts';
import type { Move, RunState } from './machine-run.ts';
import type { ExploredStep } from './search-context.ts';

/**
 * Repeats the move of a step in neighbouring states, and returns the repetitions in which the
 * guard outcome is reversed: the last such state on the step's path, and the state after one
 * more of the path's last move.
 */
const findNeighbours = (
  { run, initialStates }: Exploration,
  { start, given, before, when }: ExploredStep,
  outcome: string,
): ExploredStep[] => {
  const first = initialStates.find((root) => root.start === start)?.runState;
  const lastMove = given.at(-1);
  if (!first || !lastMove) return [];
  const repeatIn = (runState: RunState, listMoves: () => readonly Move[]): ExploredStep[] => {
    if (when.type === 'wait' && runState.timers.length === 0) return [];
    const after = run.apply(runState, when);
    const isReversed = after.visited.includes(oppositeOutcome(outcome));
    return isReversed ? [{ start, given: listMoves(), before: runState, when, after }] : [];
  };
  const path = [first];
  for (const move of given.slice(0, -1)) path.push(run.apply(path.at(-1) ?? first, move));
  const next = run.apply(before, lastMove);
  const later = next.visited.length > 0 ? repeatIn(next, () => [...given, lastMove]) : [];
  for (const [length, runState] of [...path.entries()].reverse()) {
    const earlier = repeatIn(runState, () => given.slice(0, length));
    if (earlier.length > 0) return [...earlier, ...later];
  }
  return later;
};

/** Returns the boundary cases around the first of the `selected` steps for each guard outcome. */
export const findBoundaryCases = (
  exploration: Exploration,
  selected: readonly ExploredStep[],
): ExploredStep[] => {
  const { transitionNames } = exploration.run.machine;
  const seen = new Set<string>();
  return selected.flatMap((step) => {
    const outcomes = step.after.visited.filter(
      (name) => !transitionNames.has(name) && !seen.has(name),
    );
    for (const name of outcomes) seen.add(name);
    return [...new Set(outcomes)].flatMap((name) => findNeighbours(exploration, step, name));
  });
};
