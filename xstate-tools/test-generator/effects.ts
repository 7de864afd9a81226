/**
 * Interprets the actions that a step requested: which timers they start and cancel, and what a test
 * row states about them.
 */
import type { AnyActorRef, AnyMachineSnapshot, EventObject } from 'xstate';
import { idOfActor } from './plain-value.ts';

export type MachineEvent = EventObject & Readonly<Record<string, unknown>>;

/** An action with a side effect, recorded instead of executed. */
export interface Action {
  readonly type: string;
  readonly params: unknown;
  /** The system id of the receiver of an event, if that actor is outside the test. */
  readonly missingId?: string | undefined;
}

/** The parameters that XState resolves for its built-in actions. Each action has a subset. */
interface BuiltInParams {
  readonly event: MachineEvent;
  readonly id?: string;
  readonly delay?: number;
  readonly sendId: string;
  readonly to?: AnyActorRef;
  readonly actorRef?: AnyActorRef;
  readonly src?: unknown;
  readonly input?: unknown;
  readonly value?: unknown;
  readonly label?: string;
}

/** The parameters of a custom action are not read, because they may be a probe of an event. */
const paramsOf = ({ type, params }: Action) =>
  ((type.startsWith('xstate.') && params) || {}) as BuiltInParams;

/**
 * A fact in a test row, as pairs of a keyword and a plain value. For example,
 * `[['sends', event], ['to', 'printer']]`.
 */
export type Statement = readonly (readonly [keyword: string, value: unknown])[];

/** Builds a statement from the keys of an object. Later keys without a value are omitted. */
const state = (clauses: Readonly<Record<string, unknown>>): Statement =>
  Object.entries(clauses).flatMap(([keyword, value], k) =>
    k > 0 && value === undefined ? [] : [[keyword, value] as const],
  );

const isAfterTimer = (id: string | undefined): boolean => id?.startsWith('xstate.after.') ?? false;

const describeSpawn = (id: unknown, src: unknown, input: unknown): Statement => {
  const isNamed = typeof src === 'string' && !src.startsWith('xstate.invoke.');
  return state({ spawns: id, from: isNamed ? src : undefined, with: input });
};

const receiverOf = (action: Action): string | undefined => {
  const { to } = paramsOf(action);
  const id = to && idOfActor(to);
  return id === 'self' ? (action.missingId ?? id) : id;
};

const describeAction = (action: Action): Statement | undefined => {
  const { event, id, delay, sendId, actorRef, src, input, value, label } = paramsOf(action);
  const after = delay === undefined ? undefined : `${delay} ms`;
  switch (action.type) {
    case 'xstate.emit':
      return state({ says: event });
    case 'xstate.sendTo':
      return state({ sends: event, to: receiverOf(action), after, as: id });
    case 'xstate.raise':
      // The step has already processed an undelayed event, and rows list `after` timers separately.
      return after && !isAfterTimer(id) ? state({ raises: event, after, as: id }) : undefined;
    case 'xstate.cancel':
      return isAfterTimer(sendId) ? undefined : state({ cancels: sendId });
    case 'xstate.spawnChild':
      return describeSpawn(actorRef?.id ?? id, src, input);
    case 'xstate.stopChild':
      return action.params ? state({ stops: idOfActor(action.params as AnyActorRef) }) : undefined;
    case 'xstate.log':
      return state({ logs: value, as: label });
    default:
      return state({ calls: action.type, with: action.params });
  }
};

/** The public fields of XState's `Actor` class that say how it was created. */
type SpawnedActor = AnyActorRef & { readonly options?: { readonly input?: unknown } };

/** Describes the children that `spawn` created inside `assign`, for which XState has no action. */
const describeAssignedChildren = (
  actions: readonly Action[],
  before: AnyMachineSnapshot | undefined,
  after: AnyMachineSnapshot,
): Statement[] =>
  Object.entries<SpawnedActor | undefined>(after.children).flatMap(([id, child]) => {
    const isNew = child !== undefined && child !== before?.children[id];
    if (!isNew || actions.some((action) => paramsOf(action).actorRef === child)) return [];
    return [describeSpawn(id, child.src, child.options?.input)];
  });

const listTags = (snapshot: AnyMachineSnapshot | undefined): string[] =>
  [...(snapshot?.tags ?? [])].sort();

/**
 * Describes everything that a step makes observable, apart from states, context and delays. The
 * caller must convert the values to plain data.
 */
export const describeStep = (
  actions: readonly Action[],
  before: AnyMachineSnapshot | undefined,
  after: AnyMachineSnapshot,
): Statement[] => [
  ...actions.map(describeAction).filter((statement) => statement !== undefined),
  ...describeAssignedChildren(actions, before, after),
  ...(listTags(before).join() === listTags(after).join() ? [] : [state({ tags: listTags(after) })]),
  ...(after.status === 'done' ? [state({ is: 'done', 'with output': after.output })] : []),
];

export interface Timer {
  readonly id: string | undefined;
  readonly atMs: number;
  readonly event: MachineEvent;
}

export interface TimerOptions {
  readonly nowMs: number;
  /** If true, an emitted `clock.wake` starts a timer, as it does on a node's event bus. */
  readonly hasBus: boolean;
}

const toTimer = (action: Action, { nowMs, hasBus }: TimerOptions): Timer | undefined => {
  const { event, id, delay } = paramsOf(action);
  if (action.type === 'xstate.emit' && hasBus && event.type === 'clock.wake') {
    const wake = { id: event['id'], atMs: event['atMs'] as number };
    return { id: `wake ${wake.id}`, atMs: wake.atMs, event: { type: 'clock.due', ...wake } };
  }
  const isDelayedRaise = action.type === 'xstate.raise' && delay !== undefined;
  const isSentToSelf = action.type === 'xstate.sendTo' && receiverOf(action) === 'self';
  return isDelayedRaise || isSentToSelf ? { id, atMs: nowMs + (delay ?? 0), event } : undefined;
};

/** Returns the timers that are pending after the actions, in the order in which they started. */
export const updateTimers = (
  pending: readonly Timer[],
  actions: readonly Action[],
  options: TimerOptions,
): readonly Timer[] =>
  actions.reduce((timers, action) => {
    if (action.type === 'xstate.cancel')
      return timers.filter(({ id }) => id !== paramsOf(action).sendId);
    const timer = toTimer(action, options);
    if (!timer) return timers;
    // Timers without an id are independent.
    const isIndependent = timer.id === undefined;
    return [...timers.filter(({ id }) => isIndependent || id !== timer.id), timer];
  }, pending);
