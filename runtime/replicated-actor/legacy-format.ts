/**
 * Writes the format of 0.11.0, which a cluster keeps until all its members can read the present one.
 * It has only the root, with the inputs of its invoked actors. Until then, a failover therefore
 * restarts a child machine, as it did in 0.11.0, and an event is rejected if it needs more.
 */
import { type Extension, encodeState } from '../cluster-member/json-value.ts';
import { type ActorNode, describeMachine, isMachineState, listInvokeIds } from './actor-node.ts';
import { describeError } from './stored-value.ts';

const refuse = (what: string): never => {
  throw new Error(
    `${what} cannot be stored while a member runs Greenwave 0.11.0; finish the upgrade first`,
  );
};

const PLAIN: Extension = {
  cache: new WeakMap(),
  escapeKey: (key) => key,
  replace: (value) => {
    if (value instanceof Error) return describeError(value);
    return 'sessionId' in value ? refuse('an actor reference') : undefined;
  },
};

/** @throws An error for the user if the format cannot hold the state. */
export const toLegacyState = (root: ActorNode): unknown => {
  const { snapshot } = root.state;
  const timers = root.state.timers.map(({ serial: _, ...timer }) => timer);
  if (!isMachineState(snapshot)) return undefined;
  const invoke: Record<string, object> = {};
  for (const id of listInvokeIds(root)) invoke[id] = { hasEnded: true };
  for (const { ref, input, state } of root.children) {
    if (!Object.hasOwn(invoke, ref.id)) refuse('a spawned actor');
    if (state.phase !== 'ended') invoke[ref.id] = { input };
  }
  if (timers.some(({ to }) => to !== undefined)) refuse('a delayed event for another actor');
  const { history = {}, ...machine } = describeMachine(root, snapshot);
  return encodeState({ ...machine, history, timers, invoke }, PLAIN).json;
};
