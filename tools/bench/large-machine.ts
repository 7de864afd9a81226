/** A generated machine of any size, for the benchmark and the tests of the Actors view. */
import { type AnyStateMachine, assign, createMachine } from 'xstate';

const GROUP_SIZE = 10;

/**
 * Returns a machine with `stateCount` states, in compound states of ten or flat. `next` walks through
 * all of them. Each state also has a guarded transition back, and every fifth one to a distant state.
 */
export const createLargeMachine = (
  stateCount: number,
  { isFlat = false } = {},
): AnyStateMachine => {
  const leafCount = isFlat ? stateCount : stateCount - Math.ceil(stateCount / GROUP_SIZE);
  const toTarget = (index: number) => `#s${index % leafCount}`;
  const leaves = Array.from({ length: leafCount }, (_, index): [string, object] => [
    `step${index}`,
    {
      id: `s${index}`,
      on: {
        next: { target: toTarget(index + 1), actions: 'count' },
        back: { target: toTarget(index + leafCount - 1), guard: 'canGoBack' },
        ...(index % 5 === 0 && { jump: toTarget(index * 7 + 13) }),
      },
    },
  ]);
  const toCompound = (states: [string, object][]) => ({
    initial: states[0]?.[0] ?? '',
    states: Object.fromEntries(states),
  });
  const size = GROUP_SIZE - 1;
  const groups = Array.from({ length: Math.ceil(leafCount / size) }, (_, k): [string, object] => [
    `group${k}`,
    toCompound(leaves.slice(k * size, (k + 1) * size)),
  ]);
  return createMachine(
    { id: 'large', context: { count: 0 }, ...toCompound(isFlat ? leaves : groups) },
    {
      actions: { count: assign({ count: ({ context }) => context['count'] + 1 }) },
      guards: { canGoBack: () => true },
    },
  );
};
