/**
 * Compiles actions into functions with XState's semantics: side effects are passed to the actor's
 * action executor, and each action sees the context that the previous one produced. The most
 * frequent built-in actions are implemented here: `assign`, for which XState rebuilds the whole
 * snapshot, and `emit` and `enqueueActions`, for which XState allocates a dozen closures per call.
 * All other built-in actions are delegated to XState.
 */
import { type AnyActorScope, assign, type EventObject, emit, enqueueActions } from 'xstate';
import { type Active, type Chart, type Reference, type Snapshot, snapshotAfter } from './chart.ts';
import { Assignment, Emission, requestsOf } from './enqueued-actions.ts';
import { guardOf } from './guard.ts';

/** A built-in XState action, with its internal `resolve` and `execute` functions. */
interface Builtin {
  readonly type: string;
  readonly resolve: (
    scope: AnyActorScope,
    snapshot: Snapshot,
    args: unknown,
    params: unknown,
    action: unknown,
    extra: { internalQueue: EventObject[]; deferredActorIds: undefined },
  ) => [Snapshot, unknown, readonly Reference[] | undefined];
  readonly execute?: (scope: AnyActorScope, params: unknown) => void;
  readonly assignment?: unknown;
  readonly event?: unknown;
  readonly collect?: Computed;
}

const resolverOf = (action: unknown) => (action as Builtin).resolve;
const resolveAssign = resolverOf(assign({}));
const resolveEmit = resolverOf(emit({ type: '' }));
const resolveEnqueued = resolverOf(enqueueActions(() => {}));

/** The mutable state of a macrostep in progress. */
export interface Step {
  readonly scope: AnyActorScope;
  /** The internal queue of raised events, which are processed within the same macrostep. */
  readonly raised: EventObject[];
  event: EventObject;
  snapshot: Snapshot;
  active: Active;
}

/** A compiled action. It updates the step's snapshot without changing the active states. */
export type Action = (step: Step, params?: unknown) => void;

type Computed = (given: object, params: unknown) => unknown;
type Fields = Record<string, unknown>;

/** Compiles an inline or named action. */
export const actionOf = (chart: Chart, action: Reference): Action => {
  if (typeof action === 'function') return performerOf(chart, action.name || '(anonymous)', action);
  const { type, params } = typeof action === 'string' ? { type: action } : action;
  const perform = performerOf(chart, type, chart.implementations.actions[type]);
  if (params === undefined) return perform;
  if (typeof params !== 'function') return (step) => perform(step, params);
  return (step) => perform(step, params({ context: step.snapshot.context, event: step.event }));
};

const performerOf = (chart: Chart, type: string, exec: unknown): Action => {
  const builtin = exec as Builtin | undefined;
  if (!builtin?.resolve) {
    return (step, params) =>
      step.scope.actionExecutor({ type, info: infoOf(step), params, exec } as never);
  }
  const { resolve, assignment, event, collect } = builtin;
  if (resolve === resolveAssign) return (step, params) => assignIn(step, assignment, params);
  if (resolve === resolveEmit) return (step, params) => emitIn(step, event, params);
  return resolve === resolveEnqueued && collect
    ? enqueuing(chart, collect)
    : byXState(chart, builtin);
};

const infoOf = ({ snapshot, event, scope }: Step) => ({
  context: snapshot.context,
  event,
  self: scope.self,
  system: scope.system,
});

/** Spawns an actor through XState's own `assign`, which adds the child to the snapshot. */
const spawnIn = (step: Step, args: readonly unknown[]): unknown => {
  let child: unknown;
  const spawning = assign(({ spawn }) => {
    child = Reflect.apply(spawn, undefined, args);
    return {};
  });
  resolveIn(step, spawning as unknown as Builtin, undefined);
  return child;
};

/**
 * Applies an `assign`. Reuses the context object if no value changes, which is the case for most
 * events.
 */
const assignIn = (step: Step, assignment: unknown, params: unknown): void => {
  const { event, scope } = step;
  const { context } = step.snapshot;
  const spawn = (...args: unknown[]) => spawnIn(step, args);
  const given = { context, event, spawn, self: scope.self, system: scope.system };
  const changes: Fields | undefined =
    typeof assignment === 'function'
      ? assignment(given, params)
      : evaluateFields(assignment as Fields, given, params);
  const isSame = !changes || isContainedIn(context as Fields, changes);
  const next = isSame ? context : Object.assign({}, context, changes);
  step.snapshot = snapshotAfter(step.snapshot, next, step.active);
};

/** Evaluates the object form of `assign`. Like XState, it ignores symbol keys. */
const evaluateFields = (fields: Fields, given: object, params: unknown): Fields => {
  const values: Fields = {};
  for (const key of Object.keys(fields)) {
    const field = fields[key];
    values[key] = typeof field === 'function' ? field(given, params) : field;
  }
  return values;
};

/** Returns true if the context already contains all of these values. May return false negatives. */
const isContainedIn = (context: Fields, changes: Fields): boolean => {
  for (const key in changes) {
    const value = changes[key];
    if (value === undefined || !Object.is(value, context[key])) return false;
  }
  return Object.getOwnPropertySymbols(changes).length === 0;
};

/** Emits an event through the actor's action executor, as XState does. */
const emitIn = (step: Step, emission: unknown, params: unknown): void => {
  const { scope } = step;
  const info = infoOf(step);
  const event = typeof emission === 'function' ? emission(info, params) : emission;
  const exec = () => scope.defer(() => scope.emit(event as never));
  scope.actionExecutor({ type: 'xstate.emit', info, params: { event }, exec } as never);
};

const enqueuing =
  (chart: Chart, collect: Computed): Action =>
  (step, params) => {
    const { snapshot, event, scope } = step;
    const { context } = snapshot;
    const check = (guard: Reference) => guardOf(chart, guard)({ context, event }, snapshot);
    const requests = requestsOf((enqueue) =>
      collect({ context, event, enqueue, check, self: scope.self, system: scope.system }, params),
    );
    for (const request of requests) {
      if (request instanceof Assignment) assignIn(step, request.assignment, undefined);
      else if (request instanceof Emission) emitIn(step, request.event, undefined);
      else actionOf(chart, request)(step);
    }
  };

const byXState =
  (chart: Chart, builtin: Builtin): Action =>
  (step, params) => {
    for (const action of resolveIn(step, builtin, params) ?? []) actionOf(chart, action)(step);
  };

/** Delegates a built-in action to XState. Returns any further actions that it produces. */
const resolveIn = (
  step: Step,
  builtin: Builtin,
  params: unknown,
): readonly Reference[] | undefined => {
  const { scope, snapshot, raised } = step;
  const { type, execute } = builtin;
  const info = infoOf(step);
  const extra = { internalQueue: raised, deferredActorIds: undefined };
  const [next, resolved, more] = builtin.resolve(scope, snapshot, info, params, builtin, extra);
  step.snapshot = next;
  if (execute) {
    const exec = () => execute(scope, resolved);
    scope.actionExecutor({ type, info, params: resolved, exec } as never);
  }
  return more;
};
