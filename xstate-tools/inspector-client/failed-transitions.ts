/**
 * Finds the transitions in which a guard or an action has thrown. XState reports a microstep only
 * when it is complete, so the transitions of the failed one are selected again, from the snapshot
 * before it. That evaluates guards once more, as `snapshot.can` does, and executes no action.
 */
import type { AnyEventObject, AnyMachineSnapshot, AnyStateNode } from 'xstate';
import { addressOf, listTakenTransitions, type TransitionAddress } from './microstep.ts';

interface Progress {
  /** The event that the machine was processing. */
  readonly event: AnyEventObject;
  /** The snapshot after the last complete microstep of that event, if there was one. */
  readonly reached: AnyMachineSnapshot | undefined;
  /** The raised events that have had no microstep. */
  readonly raised: readonly AnyEventObject[];
}

/** Returns the event of a `raise` action without a delay. */
export const readRaisedEvent = (action: {
  readonly type: string;
  readonly params: unknown;
}): AnyEventObject | undefined => {
  if (action.type !== 'xstate.raise') return undefined;
  const { event, delay } = action.params as { event: AnyEventObject; delay?: number };
  return delay === undefined ? event : undefined;
};

const selectTransitions = (
  snapshot: AnyMachineSnapshot,
  event: AnyEventObject,
): TransitionAddress[] => {
  try {
    const selected = snapshot.machine.getTransitionData(snapshot, event);
    return listTakenTransitions(selected, snapshot.historyValue);
  } catch {
    // One of the guards has thrown again.
    const states: AnyStateNode[] = snapshot._nodes;
    const candidates = states.flatMap(({ transitions }) => transitions.get(event.type) ?? []);
    return candidates.filter(({ guard }) => guard !== undefined).map(addressOf);
  }
};

/** Returns several transitions if the failure can have been in any of them. */
export const listFailedTransitions = (
  failed: AnyMachineSnapshot,
  { event, reached, raised }: Progress,
): TransitionAddress[] => {
  // A failed machine keeps the state and the context that it had before the event.
  if (!reached) return selectTransitions(failed, event);
  const states: AnyStateNode[] = reached._nodes;
  const completed = states.filter(
    (state) =>
      state.type === 'parallel' ||
      states.some(({ type, parent }) => type === 'final' && parent === state),
  );
  const queued = [
    ...raised.slice(0, 1),
    ...completed.map(({ id }) => ({ type: `xstate.done.state.${id}` })),
  ];
  return [
    ...states.flatMap(({ always = [] }) => always.map(addressOf)),
    ...queued.flatMap((one) => selectTransitions(reached, one)),
  ];
};
