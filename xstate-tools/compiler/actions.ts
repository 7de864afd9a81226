/**
 * Compiles actions into functions with XState's semantics: side effects are passed to the actor's
 * action executor, and each action sees the context that the previous one produced. The most
 * frequent built-in actions are implemented here: `assign`, for which XState rebuilds the whole
 * snapshot, and `emit` and `enqueueActions`, for which XState allocates a dozen closures per call.
 * All other built-in actions are delegated to XState.
 */
import { type AnyActorScope, assign, type EventObject, emit, enqueueActions } from 'xstate';
import {
  type ActiveStates,
  type Chart,
  createNextSnapshot,
  type Reference,
  type Snapshot,
} from './chart.ts';
import { Assignment, collectActions, Emission } from './enqueued-actions.ts';
import { compileGuard } from './guard.ts';

/** A built-in XState action, with its internal `resolve` and `execute` functions. */
interface BuiltinAction {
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
  readonly collect?: ActionCallback;
}

const resolverOf = (action: unknown) => (action as BuiltinAction).resolve;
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
  active: ActiveStates;
}

/**
 * A compiled action. It updates the snapshot of the current macrostep without changing the active
 * states.
 */
export type Action = (step: Step, params?: unknown) => void;

type ActionCallback = (actionArgs: object, params: unknown) => unknown;
type Fields = Record<string, unknown>;

/** Compiles an inline or named action. */
export const compileAction = (chart: Chart, action: Reference): Action => {
  if (typeof action === 'function')
    return compileImplementation(chart, action.name || '(anonymous)', action);
  const { type, params } = typeof action === 'string' ? { type: action } : action;
  const run = compileImplementation(chart, type, chart.implementations.actions[type]);
  if (params === undefined) return run;
  if (typeof params !== 'function') return (step) => run(step, params);
  return (step) => run(step, params({ context: step.snapshot.context, event: step.event }));
};

const compileImplementation = (chart: Chart, type: string, exec: unknown): Action => {
  const builtin = exec as BuiltinAction | undefined;
  if (!builtin?.resolve) {
    return (step, params) =>
      step.scope.actionExecutor({ type, info: createActionArgs(step), params, exec } as never);
  }
  const { resolve, assignment, event, collect } = builtin;
  if (resolve === resolveAssign) return (step, params) => applyAssign(step, assignment, params);
  if (resolve === resolveEmit) return (step, params) => applyEmit(step, event, params);
  return resolve === resolveEnqueued && collect
    ? compileEnqueueActions(chart, collect)
    : delegateToXState(chart, builtin);
};

const createActionArgs = ({ snapshot, event, scope }: Step) => ({
  context: snapshot.context,
  event,
  self: scope.self,
  system: scope.system,
});

/** Spawns an actor through XState's own `assign`, which adds the child to the snapshot. */
const spawnActor = (step: Step, args: readonly unknown[]): unknown => {
  let child: unknown;
  const spawnAction = assign(({ spawn }) => {
    child = Reflect.apply(spawn, undefined, args);
    return {};
  });
  resolveBuiltin(step, spawnAction as unknown as BuiltinAction, undefined);
  return child;
};

/**
 * Applies an `assign`. Reuses the context object if no value changes, which is the case for most
 * events.
 */
const applyAssign = (step: Step, assignment: unknown, params: unknown): void => {
  const { event, scope } = step;
  const { context } = step.snapshot;
  const spawn = (...args: unknown[]) => spawnActor(step, args);
  const actionArgs = { context, event, spawn, self: scope.self, system: scope.system };
  const changes: Fields | undefined =
    typeof assignment === 'function'
      ? assignment(actionArgs, params)
      : evaluateFields(assignment as Fields, actionArgs, params);
  const isSame = !changes || isContainedIn(context as Fields, changes);
  const next = isSame ? context : Object.assign({}, context, changes);
  step.snapshot = createNextSnapshot(step.snapshot, next, step.active);
};

/** Evaluates the object form of `assign`. Like XState, it ignores symbol keys. */
const evaluateFields = (fields: Fields, actionArgs: object, params: unknown): Fields => {
  const values: Fields = {};
  for (const key of Object.keys(fields)) {
    const field = fields[key];
    values[key] = typeof field === 'function' ? field(actionArgs, params) : field;
  }
  return values;
};

/**
 * Returns true if an update would leave the context unchanged. The check is conservative: it may
 * return false for such an update.
 */
const isContainedIn = (context: Fields, changes: Fields): boolean => {
  for (const key in changes) {
    const value = changes[key];
    if (value === undefined || !Object.is(value, context[key])) return false;
  }
  return Object.getOwnPropertySymbols(changes).length === 0;
};

/** Emits an event through the actor's action executor, as XState does. */
const applyEmit = (step: Step, emission: unknown, params: unknown): void => {
  const { scope } = step;
  const info = createActionArgs(step);
  const event = typeof emission === 'function' ? emission(info, params) : emission;
  const exec = () => scope.defer(() => scope.emit(event as never));
  scope.actionExecutor({ type: 'xstate.emit', info, params: { event }, exec } as never);
};

const compileEnqueueActions =
  (chart: Chart, collect: ActionCallback): Action =>
  (step, params) => {
    const { snapshot, event, scope } = step;
    const { context } = snapshot;
    const check = (guard: Reference) => compileGuard(chart, guard)({ context, event }, snapshot);
    const requests = collectActions((enqueue) =>
      collect({ context, event, enqueue, check, self: scope.self, system: scope.system }, params),
    );
    for (const request of requests) {
      if (request instanceof Assignment) applyAssign(step, request.assignment, undefined);
      else if (request instanceof Emission) applyEmit(step, request.event, undefined);
      else compileAction(chart, request)(step);
    }
  };

const delegateToXState =
  (chart: Chart, builtin: BuiltinAction): Action =>
  (step, params) => {
    for (const action of resolveBuiltin(step, builtin, params) ?? [])
      compileAction(chart, action)(step);
  };

/** Delegates a built-in action to XState. Returns any further actions that it produces. */
const resolveBuiltin = (
  step: Step,
  builtin: BuiltinAction,
  params: unknown,
): readonly Reference[] | undefined => {
  const { scope, snapshot, raised } = step;
  const { type, execute } = builtin;
  const info = createActionArgs(step);
  const extra = { internalQueue: raised, deferredActorIds: undefined };
  const [next, resolved, furtherActions] = builtin.resolve(
    scope,
    snapshot,
    info,
    params,
    builtin,
    extra,
  );
  step.snapshot = next;
  if (execute) {
    const exec = () => execute(scope, resolved);
    scope.actionExecutor({ type, info, params: resolved, exec } as never);
  }
  return furtherActions;
};
