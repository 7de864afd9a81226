/**
 * The stepper: a faster `transition` for XState machines, with the same results. On every event,
 * XState computes the candidate transitions and their exit and entry sets. The stepper computes them
 * once per set of active states. Guards, actions, actors, delays and inspection are unchanged.
 *
 * History states, final states, invoked actors and routes are not supported.
 */
import type { AnyActorScope, EventObject } from 'xstate';
import type { Step } from './actions.ts';
import {
  type Chart,
  type ChartState,
  type Given,
  type Snapshot,
  snapshotAfter,
  type Transition,
} from './chart.ts';
import { findIncompatibility } from './compatibility.ts';
import { type Candidate, type Choice, CompiledChart, type Configuration } from './configuration.ts';

type Transit = (snapshot: Snapshot, event: EventObject, scope: AnyActorScope) => Snapshot;

/**
 * Returns true if XState's own `transition` must handle the event: init, stop and actor error
 * events, and any event for an actor that is not active.
 */
const isForXState = ({ status }: Snapshot, { type }: EventObject) =>
  status !== 'active' ||
  // Checking the first character avoids three string comparisons for almost all events.
  (type[0] === 'x' &&
    (type === 'xstate.stop' || type === 'xstate.init' || type.startsWith('xstate.error.actor')));

/** An XState machine. The type is structural, so that it accepts any copy of XState. */
export interface MachineLike {
  readonly id: string;
  readonly transition: unknown;
}

/** The original `transition` function of each compiled machine. */
const originals = new WeakMap<MachineLike, Transit>();
let hasWarned = false;

/** Returns true if the machine runs on the stepper instead of XState's interpreter. */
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
    if (!hasWarned) console.warn(`greenwave: ${incompatibility}; using XState's own interpreter`);
    hasWarned = true;
    return machine;
  }
  const chart = machine as unknown as Chart;
  const uncovered = uncoveredIn(chart);
  if (uncovered.length > 0) {
    throw new Error(`${machine.id} cannot be compiled: it has ${uncovered.join(', ')}`);
  }
  const byXState = machine.transition as Transit;
  const stepper = new Stepper(chart);
  const transition: Transit = (snapshot, event, scope) =>
    isForXState(snapshot, event)
      ? byXState(snapshot, event, scope)
      : stepper.step(snapshot, event, scope);
  originals.set(machine, byXState);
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

/** Lists the features of a machine that the stepper does not support. */
const uncoveredIn = ({ idMap }: Chart): string[] => {
  const states = [...idMap.values()];
  const has = (what: string, is: (state: ChartState) => boolean) => {
    const state = states.find(is);
    return state ? [`${what} (${state.id})`] : [];
  };
  return [
    ...has('a history state', ({ type }) => type === 'history'),
    ...has('a final state', ({ type }) => type === 'final'),
    ...has('an invoked actor', ({ invoke }) => invoke.length > 0),
    ...has('a route', ({ transitions }) => transitions.has('xstate.route')),
  ];
};

/** `_sendInspectionEvent` is internal XState API, which reports each microstep to inspectors. */
interface Inspected {
  readonly _sendInspectionEvent: (event: object) => void;
}

const none: readonly Transition[] = [];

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
    const active = this.#chart.of(snapshot);
    const step: Moving = { scope, raised: [], event, snapshot, active };
    take(answersIn(step), step);
    let isEventlessDue = true;
    for (let count = 1; ; count += 1) {
      if (count > this.#iterationsMax) throw tooMany(this.#iterationsMax);
      let chosen: readonly Transition[] = isEventlessDue ? eventlessIn(step) : none;
      const last: Snapshot | undefined = chosen === none ? undefined : step.snapshot;
      if (chosen === none) {
        const next = step.raised.shift();
        if (!next) return step.snapshot;
        step.event = next;
        chosen = answersIn(step);
      }
      take(chosen, step);
      // Skip eventless transitions after one that changed nothing; otherwise the loop would never
      // end.
      isEventlessDue = step.snapshot !== last;
    }
  }
}

interface Moving extends Step {
  active: Configuration;
}

const answersIn = ({ active, snapshot, event }: Moving): readonly Transition[] => {
  const choice = active.choiceFor(event.type);
  return choice ? choose(choice, { context: snapshot.context, event }, snapshot) : none;
};

const eventlessIn = ({ active, snapshot, event }: Moving): readonly Transition[] => {
  if (active.eventless.length === 0) return none;
  const given = { context: snapshot.context, event };
  let chosen = none;
  for (const candidates of active.eventless) {
    const first = candidates.find(({ guard }) => !guard || guard(given, snapshot));
    if (first && !chosen.includes(first.transition)) chosen = [...chosen, first.transition];
  }
  return chosen;
};

const take = (chosen: readonly Transition[], step: Moving): void => {
  if (chosen !== none) {
    const { actions, next } = step.active.moveFor(chosen);
    for (const action of actions) action(step);
    if (next !== step.active) {
      step.snapshot = snapshotAfter(step.snapshot, step.snapshot.context, next);
      step.active = next;
    }
  }
  const { system } = step.scope as unknown as { readonly system: Inspected };
  system._sendInspectionEvent({
    type: '@xstate.microstep',
    actorRef: step.scope.self,
    event: step.event,
    snapshot: step.snapshot,
    _transitions: chosen,
  });
};

/** Selects the enabled transitions for an event. */
const choose = (
  { inner, own }: Choice,
  given: Given,
  snapshot: Snapshot,
): readonly Transition[] => {
  let chosen = none;
  for (const region of inner) {
    const more = choose(region, given, snapshot);
    if (more !== none) chosen = chosen === none ? more : [...chosen, ...more];
  }
  if (chosen !== none) return chosen;
  for (const candidate of own) if (isOpen(candidate, given, snapshot)) return candidate.alone;
  return none;
};

const isOpen = ({ guard, transition }: Candidate, given: Given, snapshot: Snapshot): boolean => {
  if (!guard) return true;
  try {
    return guard(given, snapshot);
  } catch (error) {
    const { guard: reference, source } = transition;
    const name = typeof reference === 'object' ? reference.type : reference;
    const quoted = typeof name === 'string' ? `'${name}' ` : '';
    // This error message must match XState's exactly.
    throw new Error(
      `Unable to evaluate guard ${quoted}in transition for event '${given.event.type}' in state node '${source.id}':\n${(error as Error).message}`,
    );
  }
};

/** Creates the same error that XState throws when a machine exceeds `maxIterations`. */
const tooMany = (count: number) =>
  new Error(
    `Infinite loop detected: the machine has processed more than ${count} microsteps without reaching a stable state. This usually happens when there's a cycle of transitions (e.g., eventless transitions or raised events causing state A -> B -> C -> A).`,
  );
