/**
 * A faster implementation of `transition` for XState machines, called the stepper, with the same
 * results. On every event, XState computes the candidate transitions and their exit and entry sets.
 * The stepper computes them once per set of active states. Guards, actions, actors, delays and
 * inspection are unchanged.
 * History states, final states, invoked actors and routes are not supported.
 */
import type { AnyActorScope, EventObject } from 'xstate';
import type { Step } from './actions.ts';
import {
  type Chart,
  type ChartState,
  createNextSnapshot,
  type Snapshot,
  type StepArgs,
  type Transition,
} from './chart.ts';
import { findIncompatibility } from './compatibility.ts';
import {
  type Candidate,
  type CandidateTree,
  CompiledChart,
  type Configuration,
} from './configuration.ts';
import { warnDeveloper } from './console-warning.ts';

type TransitionFunction = (
  snapshot: Snapshot,
  event: EventObject,
  scope: AnyActorScope,
) => Snapshot;

/**
 * Returns true if XState's own `transition` must handle the event: init, stop and actor error
 * events, and any event for an actor that is not active.
 */
const needsInterpreter = ({ status }: Snapshot, { type }: EventObject) =>
  status !== 'active' ||
  // Most events can be ruled out by the first character of their type, which avoids three string
  // comparisons.
  (type[0] === 'x' &&
    (type === 'xstate.stop' || type === 'xstate.init' || type.startsWith('xstate.error.actor')));

/** An XState machine. The type is structural, so that it accepts any copy of XState. */
export interface MachineLike {
  readonly id: string;
  readonly transition: unknown;
}

/** The original `transition` function of each compiled machine. */
const originals = new WeakMap<MachineLike, TransitionFunction>();
let hasWarned = false;

/**
 * Returns true if the machine uses the compiled transition function instead of XState's
 * interpreter.
 */
export const isCompiled = (machine: MachineLike): boolean => originals.has(machine);

/**
 * Replaces a machine's `transition` with a faster one that gives the same results.
 *
 * The machine is left unchanged if it comes from another copy of XState, or if the installed XState
 * version is untested. The first such call logs a warning.
 *
 * @param machine The machine, which is modified in place.
 * @returns The same machine.
 * @throws If the machine has a history state, a final state, an invoked actor or a route.
 * @example
 * const actor = createActor(compiled(machine)).start();
 */
export const compiled = <Machine extends MachineLike>(machine: Machine): Machine => {
  if (isCompiled(machine)) return machine;
  const incompatibility = findIncompatibility(machine);
  if (incompatibility !== undefined) {
    if (!hasWarned) warnDeveloper(`${incompatibility}; using XState's own interpreter`);
    hasWarned = true;
    return machine;
  }
  const chart = machine as unknown as Chart;
  const unsupported = findUnsupportedFeatures(chart);
  if (unsupported.length > 0) {
    throw new Error(`${machine.id} cannot be compiled: it has ${unsupported.join(', ')}`);
  }
  const originalTransition = machine.transition as TransitionFunction;
  const stepper = new Stepper(chart);
  const transition: TransitionFunction = (snapshot, event, scope) =>
    needsInterpreter(snapshot, event)
      ? originalTransition(snapshot, event, scope)
      : stepper.step(snapshot, event, scope);
  originals.set(machine, originalTransition);
  return Object.assign(machine, { transition });
};

/**
 * Undoes `compiled`: restores XState's own `transition`.
 *
 * @param machine The machine, which is modified in place.
 * @returns The same machine.
 */
export const interpreted = <Machine extends MachineLike>(machine: Machine): Machine => {
  const transition = originals.get(machine);
  originals.delete(machine);
  return transition ? Object.assign(machine, { transition }) : machine;
};

/** Lists the features of a machine that prevent it from being compiled. */
const findUnsupportedFeatures = ({ idMap }: Chart): string[] => {
  const states = [...idMap.values()];
  const findFeature = (feature: string, predicate: (state: ChartState) => boolean) => {
    const state = states.find(predicate);
    return state ? [`${feature} (${state.id})`] : [];
  };
  return [
    ...findFeature('a history state', ({ type }) => type === 'history'),
    ...findFeature('a final state', ({ type }) => type === 'final'),
    ...findFeature('an invoked actor', ({ invoke }) => invoke.length > 0),
    ...findFeature('a route', ({ transitions }) => transitions.has('xstate.route')),
  ];
};

/** `_sendInspectionEvent` is internal XState API, which reports each microstep to inspectors. */
interface InspectableSystem {
  readonly _sendInspectionEvent: (event: object) => void;
}

const NO_TRANSITIONS: readonly Transition[] = [];

class Stepper {
  readonly #chart: CompiledChart;
  readonly #iterationsMax: number;

  constructor(chart: Chart) {
    this.#chart = new CompiledChart(chart);
    this.#iterationsMax = chart.options?.maxIterations ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Runs a macrostep: processes an event, and then all resulting eventless transitions and raised
   * events.
   */
  step(snapshot: Snapshot, event: EventObject, scope: AnyActorScope): Snapshot {
    const active = this.#chart.configurationOfSnapshot(snapshot);
    const step: Macrostep = { scope, raised: [], event, snapshot, active };
    runMicrostep(selectTransitions(step), step);
    let shouldSelectEventless = true;
    for (let count = 1; ; count += 1) {
      if (count > this.#iterationsMax) throw createInfiniteLoopError(this.#iterationsMax);
      let selected: readonly Transition[] = shouldSelectEventless
        ? selectEventlessTransitions(step)
        : NO_TRANSITIONS;
      const last: Snapshot | undefined = selected === NO_TRANSITIONS ? undefined : step.snapshot;
      if (selected === NO_TRANSITIONS) {
        const next = step.raised.shift();
        if (!next) return step.snapshot;
        step.event = next;
        selected = selectTransitions(step);
      }
      runMicrostep(selected, step);
      // Stop evaluating eventless transitions once one of them has changed nothing; otherwise the
      // loop would never end.
      shouldSelectEventless = step.snapshot !== last;
    }
  }
}

interface Macrostep extends Step {
  active: Configuration;
}

const selectTransitions = ({ active, snapshot, event }: Macrostep): readonly Transition[] => {
  const tree = active.getCandidates(event.type);
  return tree
    ? selectEnabled(tree, { context: snapshot.context, event }, snapshot)
    : NO_TRANSITIONS;
};

const selectEventlessTransitions = ({
  active,
  snapshot,
  event,
}: Macrostep): readonly Transition[] => {
  if (active.eventless.length === 0) return NO_TRANSITIONS;
  const args = { context: snapshot.context, event };
  let selected = NO_TRANSITIONS;
  for (const candidates of active.eventless) {
    const first = candidates.find(({ guard }) => !guard || guard(args, snapshot));
    if (first && !selected.includes(first.transition)) selected = [...selected, first.transition];
  }
  return selected;
};

const runMicrostep = (selected: readonly Transition[], step: Macrostep): void => {
  if (selected !== NO_TRANSITIONS) {
    const { actions, next } = step.active.getMicrostep(selected);
    for (const action of actions) action(step);
    if (next !== step.active) {
      step.snapshot = createNextSnapshot(step.snapshot, step.snapshot.context, next);
      step.active = next;
    }
  }
  const { system } = step.scope as unknown as { readonly system: InspectableSystem };
  system._sendInspectionEvent({
    type: '@xstate.microstep',
    actorRef: step.scope.self,
    event: step.event,
    snapshot: step.snapshot,
    _transitions: selected,
  });
};

/** Selects the enabled transitions for an event. */
const selectEnabled = (
  { inner, own }: CandidateTree,
  args: StepArgs,
  snapshot: Snapshot,
): readonly Transition[] => {
  let selected = NO_TRANSITIONS;
  for (const region of inner) {
    const regionTransitions = selectEnabled(region, args, snapshot);
    if (regionTransitions !== NO_TRANSITIONS)
      selected =
        selected === NO_TRANSITIONS ? regionTransitions : [...selected, ...regionTransitions];
  }
  if (selected !== NO_TRANSITIONS) return selected;
  for (const candidate of own) if (isEnabled(candidate, args, snapshot)) return candidate.singleton;
  return NO_TRANSITIONS;
};

const isEnabled = (
  { guard, transition }: Candidate,
  args: StepArgs,
  snapshot: Snapshot,
): boolean => {
  if (!guard) return true;
  try {
    return guard(args, snapshot);
  } catch (error) {
    const { guard: reference, source } = transition;
    const name = typeof reference === 'object' ? reference.type : reference;
    const quoted = typeof name === 'string' ? `'${name}' ` : '';
    // This error message must match XState's exactly.
    throw new Error(
      `Unable to evaluate guard ${quoted}in transition for event '${args.event.type}' in state node '${source.id}':\n${(error as Error).message}`,
    );
  }
};

/** Creates the same error that XState throws when a machine exceeds `maxIterations`. */
const createInfiniteLoopError = (count: number) =>
  new Error(
    `Infinite loop detected: the machine has processed more than ${count} microsteps without reaching a stable state. This usually happens when there's a cycle of transitions (e.g., eventless transitions or raised events causing state A -> B -> C -> A).`,
  );
