/**
 * Steps a copy of a machine as a pure function, and records the transitions taken and the guard
 * outcomes in each step. The copy has the same statechart, guards and actions as the original, plus
 * a marker action on every state and transition, and a recording wrapper around every guard.
 */
import {
  type AnyActorScope,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type AnyStateNode,
  and,
  type EventObject,
  type ExecutableActionObject,
} from 'xstate';
import { compiled, isCompiled } from '../compiler/compiled-machine.ts';
import {
  formatGuard,
  listStateNodes,
  listTransitions,
  pathOf,
  type TransitionElement,
} from './chart-elements.ts';
import type { Action } from './effects.ts';
import { observeEnqueuedGuards } from './enqueued-guards.ts';
import { TestSystem } from './test-system.ts';

/** A step that visits more transitions and guards than this is taken to be an infinite loop. */
const VISITS_PER_STEP_MAX = 20_000;

export interface StepResult {
  readonly snapshot: AnyMachineSnapshot;
  readonly actions: readonly Action[];
  /** The paths of the states entered in the step. */
  readonly entered: readonly string[];
  /** The names of the transitions taken and the guard outcomes observed in the step. */
  readonly visited: readonly string[];
}

/** Returns the name under which the coverage report lists the true or false outcome of a guard. */
export const outcomeName = (guard: string, isTrue: boolean): string => `${guard} is ${isTrue}`;

export const oppositeOutcome = (outcome: string): string =>
  outcome.replace(/(true|false)$/, (value) => String(value === 'false'));

/** Creates an action that calls `onReached` when it is recorded. It is never executed. */
const createMarker = (onReached: () => void) => Object.assign(() => {}, { onReached });

type Guard = NonNullable<TransitionElement['definition']['guard']>;
/**
 * XState's internal form of an `and`, `or` or `not` guard: a function whose `check` method
 * evaluates the guard.
 */
interface CheckableGuard {
  readonly guards?: readonly Guard[];
  readonly check: (snapshot: unknown, args: unknown, self: unknown) => boolean;
}

/** Copies a machine. The copy is compiled only if the original is compiled. */
const copyMachine = (machine: AnyStateMachine): AnyStateMachine => {
  const copy = machine.provide({});
  return isCompiled(machine) ? compiled(copy) : copy;
};

/** A history state is never entered, so it counts as covered when it is the target. */
const listHistoryPaths = (targets: readonly AnyStateNode[]): string[] =>
  targets.filter(({ type }) => type === 'history').map(pathOf);

export class InstrumentedMachine {
  readonly machine: AnyStateMachine;
  readonly transitions: readonly TransitionElement[];
  /**
   * The name of every guard, which consists of its transition's name and its expression. Full
   * coverage requires both outcomes of each guard. Guards in `enqueueActions` are appended when
   * their action first runs.
   */
  readonly guards: readonly string[];
  /** The names of all transitions. */
  readonly transitionNames: ReadonlySet<string>;
  readonly #guardNames: string[] = [];
  readonly #system: TestSystem;
  readonly #scope: AnyActorScope;
  #actions: Action[] = [];
  #visited: string[] = [];
  #entered: string[] = [];

  /** If `isInstrumented` is false, the machine is used unmodified and no coverage is recorded. */
  constructor(machine: AnyStateMachine, { isInstrumented = true } = {}) {
    this.machine = isInstrumented ? copyMachine(machine) : machine;
    this.#system = new TestSystem();
    this.#scope = this.#createScope();
    this.transitions = listTransitions(this.machine);
    this.transitionNames = new Set(this.transitions.map(({ name }) => name));
    this.guards = this.#guardNames;
    if (!isInstrumented) return;
    observeEnqueuedGuards(this.machine, (guard, isTrue) => {
      if (!this.#guardNames.includes(guard)) this.#guardNames.push(guard);
      if (isTrue !== undefined) this.#visited.push(outcomeName(guard, isTrue));
    });
    for (const transition of this.transitions) this.#instrument(transition);
    for (const node of listStateNodes(this.machine.root)) {
      const initial = node.type === 'compound' ? node.initial.target : [];
      const paths = [pathOf(node), ...listHistoryPaths(initial)].filter((path) => path !== '');
      node.entry = [createMarker(() => this.#entered.push(...paths)), ...node.entry];
    }
  }

  /** The transitions and guard outcomes of the last step, even if that step threw an error. */
  get visited(): readonly string[] {
    return this.#visited;
  }

  start(input: unknown): StepResult {
    this.#system.reset(undefined);
    return this.#perform(() => this.machine.getInitialSnapshot(this.#scope, input));
  }

  /** Applies an event to a snapshot. Rethrows any error from the machine. */
  step(snapshot: AnyMachineSnapshot, event: EventObject): StepResult {
    this.#system.reset(snapshot);
    return this.#perform(() => this.machine.transition(snapshot, event, this.#scope));
  }

  #perform(run: () => unknown): StepResult {
    this.#actions = [];
    this.#visited = [];
    this.#entered = [];
    const snapshot = run() as AnyMachineSnapshot;
    if (snapshot.status === 'error') throw snapshot.error;
    return { snapshot, actions: this.#actions, visited: this.#visited, entered: this.#entered };
  }

  #instrument({ name, definition }: TransitionElement): void {
    const historyPaths = listHistoryPaths(definition.target ?? []);
    const marker = createMarker(() => {
      this.#entered.push(...historyPaths);
      if (this.#visited.push(name) > VISITS_PER_STEP_MAX)
        throw new Error(`infinite loop through the transition ${name}`);
    });
    const marked = definition as unknown as { actions: unknown[]; guard?: Guard };
    marked.actions = [marker, ...definition.actions];
    if (definition.guard) marked.guard = this.#wrapGuard(definition.guard, name);
  }

  /** Names a guard. The inline operands of one composite guard are numbered. */
  #nameGuard(guard: Guard, transition: string): string {
    const text = formatGuard(guard);
    let name = `${transition} [${text}]`;
    for (let k = 2; text === 'inline' && this.#guardNames.includes(name); k += 1)
      name = `${transition} [${text} #${k}]`;
    return name;
  }

  /** Wraps a guard, and recursively each of its operands, so that every outcome is recorded. */
  #wrapGuard(guard: Guard, transition: string): Guard {
    const name = this.#nameGuard(guard, transition);
    // The operands of a composite guard need coverage even if `setup` gives it a name.
    const resolved = typeof guard === 'string' ? this.machine.implementations.guards[guard] : guard;
    const composite = resolved as unknown as Partial<CheckableGuard>;
    const innerGuard =
      typeof resolved === 'function' && composite.guards
        ? (Object.assign(() => false, composite, {
            guards: composite.guards.map((part) => this.#wrapGuard(part, transition)),
          }) as unknown as Guard)
        : guard;
    const { check } = and([innerGuard as never]) as unknown as CheckableGuard;
    this.#guardNames.push(name);
    const recorder: CheckableGuard = {
      check: (snapshot, args) => {
        const isTrue = check(snapshot, args, { guards: [innerGuard] });
        this.#visited.push(outcomeName(name, isTrue));
        return isTrue;
      },
    };
    return Object.assign(() => false, recorder) as unknown as Guard;
  }

  /** Creates an actor scope that records actions as data instead of executing them. */
  #createScope(): AnyActorScope {
    const { self } = this.#system;
    return {
      self,
      system: self.system,
      id: '',
      sessionId: '',
      logger: () => {},
      defer: () => {},
      emit: () => {},
      stopChild: () => {},
      actionExecutor: (action) => this.#recordAction(action),
    };
  }

  #recordAction({ type, params, exec }: ExecutableActionObject): void {
    const onReached = (exec as { onReached?: () => void } | undefined)?.onReached;
    const missingId = this.#system.takeMissingId();
    if (onReached) onReached();
    else this.#actions.push({ type, params, missingId });
  }
}
