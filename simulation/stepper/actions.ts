/**
 * Turns actions into functions, which work in XState's way: what acts on the world is handed to the
 * actor's executor, and the context is passed on from one to the next. The frequent ones are done
 * here: `assign`, for which XState works out the whole snapshot, and `emit` and `enqueueActions`, for
 * which it creates a dozen functions each time. All others are left to XState.
 */
import { type AnyActorScope, assign, type EventObject, emit, enqueueActions } from 'xstate';
import { type Active, type Chart, type Reference, type Snapshot, snapshotAfter } from './chart.ts';
import { Assignment, Emission, requestsOf } from './enqueued-actions.ts';
import { guardOf } from './guard.ts';

/** An action of XState's, which knows how to carry itself out. */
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

/** A step that is under way. */
export interface Step {
  readonly scope: AnyActorScope;
  /** Events that the machine raises, to be handled within the step. */
  readonly raised: EventObject[];
  event: EventObject;
  snapshot: Snapshot;
  active: Active;
}

/** Replaces the step's snapshot by the one after the action, in the same state. */
export type Action = (step: Step, params?: unknown) => void;

type Computed = (given: object, params: unknown) => unknown;
type Fields = Record<string, unknown>;

/** The function of an action, which a machine gives inline or by name. */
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

/** Spawns an actor through an `assign` of XState's, which adds the child to the snapshot. */
const spawnIn = (step: Step, args: readonly unknown[]): unknown => {
  let child: unknown;
  const spawning = assign(({ spawn }) => {
    child = Reflect.apply(spawn, undefined, args);
    return {};
  });
  resolveIn(step, spawning as unknown as Builtin, undefined);
  return child;
};

/** Keeps the context object if no value changes, which is the case for most events. */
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

/** Whether the context certainly has all these values already. */
const isContainedIn = (context: Fields, changes: Fields): boolean => {
  for (const key in changes) {
    const value = changes[key];
    if (value === undefined || !Object.is(value, context[key])) return false;
  }
  return Object.getOwnPropertySymbols(changes).length === 0;
};

/** Hands an event that the machine emits to the actor, as XState does. */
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

/** Lets XState run one of its built-in actions. Returns the actions that follow from it. */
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
