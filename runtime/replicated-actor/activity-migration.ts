/**
 * Gives the timers and the invoked actors of a stored machine the ids that they have in this member's
 * machine. Every member does so, and one that would fail as the leader therefore finds out earlier.
 */
import {
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateNode,
  createEmptyActor,
  type StateValue,
} from 'xstate';
import { type Activity, matchActivities } from './activity-matching.ts';
import { type ActorSnapshot, isMachineState } from './actor-node.ts';
import { AFTER, isAfter, listActiveNodes, listNodes, type StoredActor } from './stored-machine.ts';

const INLINE = /^xstate\.invoke\.\d+\./;
const GENERATED_ID = /^\d+\./;

/** The id and the logic with which an invoked actor continues, by its stored id. */
export type InvokeChanges = ReadonlyMap<string, { readonly id: string; readonly src: string }>;

export interface MigratedActivities {
  readonly stored: StoredActor;
  /** Absent if no `invoke` has changed. An actor that it lacks is stopped. */
  readonly invokeChanges?: InvokeChanges;
}

/** The id of a timer is `xstate.after.DELAY.STATE`, and both parts can contain dots. */
const describeTimer = (id: string, stateIds: readonly string[]): Activity => {
  const rest = id.slice(AFTER.length);
  const [state] = stateIds
    .filter((one) => rest.endsWith(`.${one}`))
    .sort((a, b) => b.length - a.length);
  const label =
    state === undefined
      ? /^\d+\.\d+(?=\.)|^[^.]*/.exec(rest)?.[0]
      : rest.slice(0, -state.length - 1);
  return { id, isNamed: false, state, stateKey: id.split('.').at(-1), label };
};

const describeInvoke = (
  id: string,
  src: string | undefined,
  stateIds: readonly string[],
): Activity => {
  const isNamed = !GENERATED_ID.test(id);
  const owner = isNamed ? undefined : id.replace(GENERATED_ID, '');
  return {
    id,
    isNamed,
    state: stateIds.find((one) => one === owner),
    stateKey: owner?.split('.').at(-1),
    label: src?.replace(INLINE, '') === src ? src : '(inline)',
  };
};

/** The event that entered a state is not stored, so nothing that starts later can depend on it. */
const assertNeedsNoEvent = (
  compute: unknown,
  subject: string,
  { context }: AnyMachineSnapshot,
): void => {
  if (typeof compute !== 'function') return;
  let needsEvent = false;
  const event = new Proxy<AnyEventObject>(
    { type: 'xstate.init' },
    {
      get: ({ type }, key) => {
        needsEvent ||= key !== 'type';
        return key === 'type' ? type : undefined;
      },
    },
  );
  try {
    compute({ context, event, self: createEmptyActor() });
  } catch {
    // It may have needed a real actor, which only a leader has.
  }
  if (needsEvent)
    throw new Error(
      `${subject} is new, and reads an event that is no longer known; compute it from the context`,
    );
};

const fitsAlready = (
  { timers = [], invoke = {} }: StoredActor,
  states: readonly AnyStateNode[],
) => {
  const afters = new Set(states.flatMap(({ after }) => after.map(({ eventType }) => eventType)));
  const invokes = states.flatMap((state) => state.invoke);
  const stored = timers.filter(isAfter);
  return (
    stored.length === afters.size &&
    stored.every(({ id = '' }) => afters.has(id)) &&
    invokes.length === Object.keys(invoke).length &&
    invokes.every(({ id, src }) => invoke[id] && (invoke[id].src ?? src) === src)
  );
};

/**
 * @param snapshot The state after `migrate`.
 * @param storedValue The state value before it.
 * @throws An error for the user if a timer or an actor can neither continue nor start.
 */
export const migrateActivities = (
  stored: StoredActor,
  snapshot: AnyMachineSnapshot,
  storedValue: StateValue,
): MigratedActivities => {
  const { machine, value, status } = snapshot;
  const states = listActiveNodes(machine.root, value);
  if (status !== 'active' || fitsAlready(stored, states)) return { stored };
  const { timers = [], invoke = {} } = stored;
  const stateIds = listNodes(machine.root).map(({ id }) => id);
  const remaining = listActiveNodes(machine.root, storedValue);
  const place = (state: AnyStateNode) => ({
    state: state.id,
    stateKey: state.id.split('.').at(-1),
    isEntered: !remaining.includes(state),
  });
  const afters = states.flatMap((state) =>
    // A delay with several guarded transitions has one timer.
    [...new Map(state.after.map(({ eventType, delay }) => [eventType, delay]))].map(
      ([id, delay]) => ({
        ...describeTimer(id, [state.id]),
        ...place(state),
        delay,
      }),
    ),
  );
  const invokes = states.flatMap((state) =>
    state.invoke.map(({ id, src, input }) => ({
      ...describeInvoke(id, String(src), stateIds),
      ...place(state),
      src: String(src),
      input,
    })),
  );
  const timerPairs = matchActivities(
    timers.filter(isAfter).map(({ id = '' }) => describeTimer(id, stateIds)),
    afters,
    { mayRelabel: true },
  );
  const invokePairs = matchActivities(
    Object.entries(invoke).map(([id, { src }]) => describeInvoke(id, src, stateIds)),
    invokes,
    { mayRelabel: false },
  );
  for (const { id, delay } of new Set(afters).difference(new Set(timerPairs.values())))
    assertNeedsNoEvent(
      machine.implementations.delays[String(delay)],
      `the delay of ${id}`,
      snapshot,
    );
  for (const { id, input } of new Set(invokes).difference(new Set(invokePairs.values())))
    assertNeedsNoEvent(input, `the input of ${id}`, snapshot);
  const renamed = timers.flatMap((timer) => {
    if (!isAfter(timer)) return timer;
    const id = timerPairs.get(timer.id ?? '')?.id;
    return id === undefined ? [] : { ...timer, id, event: { type: id } };
  });
  const records = [...invokePairs].map(([old, { id }]) => [id, invoke[old] ?? {}]);
  return {
    stored: { ...stored, timers: renamed, invoke: Object.fromEntries(records) },
    invokeChanges: invokePairs,
  };
};

/** Returns a child as its parent's machine invokes it now, or undefined if that machine no longer does. */
export const migrateOrigin = (
  child: StoredActor,
  parent: (MigratedActivities & { readonly snapshot: ActorSnapshot }) | undefined,
): StoredActor | undefined => {
  if (!child.isInvoked || !parent || !isMachineState(parent.snapshot)) return child;
  const { invokeChanges, snapshot } = parent;
  const next = invokeChanges ? invokeChanges.get(child.id ?? '') : child;
  if (!next) return undefined;
  const definition = listActiveNodes(snapshot.machine.root, snapshot.value)
    .flatMap(({ invoke }) => invoke)
    .find(({ id }) => id === next.id);
  if (!definition) return child;
  const { systemId, onSnapshot } = definition;
  const syncSnapshot = onSnapshot === undefined ? undefined : true;
  const isSame =
    !invokeChanges && systemId === child.systemId && syncSnapshot === child.syncSnapshot;
  return isSame ? child : { ...child, id: next.id, src: next.src, systemId, syncSnapshot };
};
