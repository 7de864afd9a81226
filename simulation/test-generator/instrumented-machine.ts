/**
 * Steps a copy of a machine as a pure function, and records the transitions taken and the guard
 * outcomes in each step. The copy has the same statechart, guards and actions as the original, plus
 * a marker action on every transition and a recording wrapper around every guard.
 */
import {
  type ActionFunction,
  type AnyActorScope,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  and,
  createEmptyActor,
  type EventObject,
  type ExecutableActionObject,
} from 'xstate';
import { compiled, isCompiled } from '../stepper/compiled-machine.ts';
import { formatGuard, listTransitions, type TransitionElement } from './chart-elements.ts';

/** A side effect that a step requests. */
export type Effect =
  | { readonly kind: 'emit'; readonly event: EventObject }
  | {
      readonly kind: 'arm';
      readonly id: string;
      readonly delayMs: number;
      readonly event: EventObject;
    }
  | { readonly kind: 'disarm'; readonly id: string }
  /** Any other custom or built-in action with a side effect. */
  | { readonly kind: 'act'; readonly name: string };

export interface StepResult {
  readonly snapshot: AnyMachineSnapshot;
  readonly effects: readonly Effect[];
  /** The names of the transitions taken and the guard outcomes observed in the step. */
  readonly visited: readonly string[];
}

/** Returns the name under which the coverage report lists the true or false outcome of a guard. */
export const outcomeName = (guard: string, isTrue: boolean): string => `${guard} is ${isTrue}`;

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

export class InstrumentedMachine {
  readonly machine: AnyStateMachine;
  readonly transitions: readonly TransitionElement[];
  /**
   * The name of every guard, which consists of its transition's name and its expression. Full
   * coverage requires both outcomes of each guard.
   */
  readonly guards: readonly string[];
  /** The names of all transitions. */
  readonly transitionNames: ReadonlySet<string>;
  /**
   * The target state path of each transition, by transition name. Targetless transitions are
   * omitted.
   */
  readonly targets: ReadonlyMap<string, string>;
  readonly #guardNames: string[] = [];
  #scope = this.#createScope();
  #effects: Effect[] = [];
  #visited: string[] = [];

  /** If `isInstrumented` is false, the machine is used unmodified and no coverage is recorded. */
  constructor(machine: AnyStateMachine, { isInstrumented = true } = {}) {
    this.machine = isInstrumented ? copyMachine(machine) : machine;
    this.transitions = listTransitions(this.machine);
    this.transitionNames = new Set(this.transitions.map(({ name }) => name));
    this.targets = new Map(this.transitions.flatMap(({ name, to }) => (to ? [[name, to]] : [])));
    if (isInstrumented) for (const transition of this.transitions) this.#instrument(transition);
    this.guards = this.#guardNames;
  }

  start(input: unknown): StepResult {
    const scope = this.#createScope();
    this.#scope = scope;
    return this.#perform(() => this.machine.getInitialSnapshot(scope, input));
  }

  /** Applies an event to a snapshot. Rethrows any error from the machine. */
  step(snapshot: AnyMachineSnapshot, event: EventObject): StepResult {
    return this.#perform(() => this.machine.transition(snapshot, event, this.#scope));
  }

  #perform(run: () => unknown): StepResult {
    this.#effects = [];
    this.#visited = [];
    const snapshot = run() as AnyMachineSnapshot;
    if (snapshot.status === 'error') throw snapshot.error;
    return { snapshot, effects: this.#effects, visited: this.#visited };
  }

  #instrument({ name, definition }: TransitionElement): void {
    const marker: ActionFunction<
      never,
      never,
      never,
      never,
      never,
      never,
      never,
      never,
      never
    > = () => {
      throw new Error('a coverage marker must not be executed as an action');
    };
    const marked = definition as unknown as { actions: unknown[]; guard?: Guard };
    marked.actions = [Object.assign(marker, { marks: name }), ...definition.actions];
    if (definition.guard) marked.guard = this.#wrapGuard(definition.guard, name);
  }

  /** Wraps a guard, and recursively each of its operands, so that every outcome is recorded. */
  #wrapGuard(guard: Guard, transition: string): Guard {
    const name = `${transition} [${formatGuard(guard)}]`;
    const composite = guard as unknown as Partial<CheckableGuard>;
    const innerGuard =
      typeof guard === 'function' && composite.guards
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
    const self = createEmptyActor();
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
    const marker = (exec as { marks?: string } | undefined)?.marks;
    if (marker !== undefined) {
      this.#visited.push(marker);
      return;
    }
    const actionParams = (params ?? {}) as {
      event: EventObject;
      id: string;
      delay?: number;
      sendId?: string;
    };
    if (type === 'xstate.emit') this.#effects.push({ kind: 'emit', event: actionParams.event });
    else if (type === 'xstate.cancel') {
      this.#effects.push({ kind: 'disarm', id: actionParams.sendId ?? String(params) });
    } else if (type === 'xstate.raise') {
      const { id, delay, event } = actionParams;
      // Ignore an event that was raised without a delay, because the machine has already processed
      // it in this step.
      if (delay !== undefined) this.#effects.push({ kind: 'arm', id, delayMs: delay, event });
    } else this.#effects.push({ kind: 'act', name: type });
  }
}
