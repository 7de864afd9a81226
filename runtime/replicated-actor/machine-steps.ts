/**
 * Runs an application's machine without running its effects. The machine gets the scope of the
 * replicated actor, as in any higher-order actor logic, so `self`, the parent and the children work
 * as usual. The scope's `actionExecutor` is replaced, to collect the actions for after the commit.
 * XState's function `transition` would bind them to an inert actor instead.
 */
import {
  type AnyActorLogic,
  type AnyActorRef,
  type AnyActorScope,
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type AnyStateNode,
  type ExecutableActionObject,
  enqueueActions,
  StateMachine,
  setup,
} from 'xstate';
import { messageOf } from '../../protocol/error-message.ts';
import { checkState } from '../cluster-member/json-value.ts';
import {
  type Activities,
  listActiveNodes,
  listNodes,
  type MachineState,
  type Timer,
  toStored,
} from './stored-machine.ts';

export interface Step {
  readonly state: MachineState;
  readonly effects: readonly ExecutableActionObject[];
}

/** The parameters of the built-in actions, each of which has some of them. */
interface ActionParams {
  readonly id: string;
  readonly event: AnyEventObject;
  readonly delay?: number;
  readonly sendId: string;
  readonly to: AnyActorRef;
  readonly src: unknown;
  readonly input: unknown;
}

const SPAWN_REFUSAL = 'a replicated machine cannot spawn an actor; use `invoke`';
const NO_ACTIVITIES: Activities = { timers: [], invoke: {} };

const isAfter = ({ id }: Timer): boolean => id?.startsWith('xstate.after.') === true;

/** Returns the logic of each actor that a state invokes, if the machine has it. */
const listLogic = ({ config, machine }: AnyStateNode) =>
  [config.invoke ?? []]
    .flat()
    .map(({ src }) => (typeof src === 'string' ? machine.implementations.actors[src] : src));

/** Returns the first `systemId` in a machine, or in those that it invokes. */
const findSystemId = (root: AnyStateMachine): string | undefined => {
  const machines = new Set([root]);
  for (const machine of machines)
    for (const node of listNodes(machine.root)) {
      const named = node.invoke.find(({ systemId }) => systemId !== undefined);
      if (named) return named.systemId;
      for (const logic of listLogic(node)) if (logic instanceof StateMachine) machines.add(logic);
    }
  return undefined;
};

/** Returns the state after a timer has fired, before the machine receives its event. */
export const withoutDeadline = (state: MachineState, fired: Timer): MachineState => ({
  ...state,
  timers: state.timers.flatMap((timer) => {
    if (timer !== fired) return timer;
    return isAfter(timer) ? { ...timer, dueMs: undefined } : [];
  }),
});

/** Records that a new leader must not restart an invoked actor. */
export const withEnded = <T extends Activities>(state: T, id: string): T => ({
  ...state,
  invoke: { ...state.invoke, [id]: { hasEnded: true } },
});

export class MachineSteps {
  readonly #machine: AnyStateMachine;
  readonly #scope: AnyActorScope;
  readonly #wall: () => number;
  readonly #invokeIds: ReadonlySet<string>;

  /** @throws An error for the user if an invoked actor has a `systemId`. */
  constructor(machine: AnyStateMachine, scope: AnyActorScope, wall: () => number) {
    const invoked = listNodes(machine.root).flatMap((node) => node.invoke);
    const systemId = findSystemId(machine);
    if (systemId !== undefined)
      throw new Error(
        `a replicated machine cannot invoke an actor with the systemId ${systemId}, ` +
          'because it exists only on the leader; remove `systemId`, and send to its `id`',
      );
    this.#machine = machine;
    this.#scope = scope;
    this.#wall = wall;
    this.#invokeIds = new Set(invoked.map(({ id }) => id));
  }

  get hasChildren(): boolean {
    return this.#invokeIds.size > 0;
  }

  start(input: unknown): Step {
    return this.#run(NO_ACTIVITIES, (scope) => this.#machine.getInitialSnapshot(scope, input));
  }

  /** @throws If the machine throws, or its next state cannot be replicated. */
  apply(state: MachineState, event: AnyEventObject): Step {
    if (state.snapshot.status !== 'active')
      throw new Error('the machine has reached its final state');
    return this.#run(state, (scope) => this.#machine.transition(state.snapshot, event, scope));
  }

  /**
   * Creates the invoked actors of a restored state. After a change of the machine, it also starts
   * the timers that its states have gained, and drops those that they have lost.
   */
  resume(state: MachineState): Step {
    const { snapshot, invoke } = state;
    const nodes =
      snapshot.status === 'active' ? listActiveNodes(this.#machine.root, snapshot.value) : [];
    const delays = new Map(
      nodes.flatMap((node) => node.after).map(({ eventType, delay }) => [eventType, delay]),
    );
    const timers = state.timers.filter((timer) => !isAfter(timer) || delays.has(timer.event.type));
    const missing = [...delays].filter(([id]) => !timers.some((timer) => timer.id === id));
    const invoked = nodes.flatMap((node) => this.#listInvoked(node, state));
    const restarter = setup({
      actors: Object.fromEntries(invoked.map(({ id, logic }) => [id, logic])),
      delays: this.#machine.implementations.delays,
    }).createMachine({
      context: snapshot.context,
      entry: enqueueActions(({ enqueue }) => {
        for (const { id, input, syncSnapshot } of invoked)
          enqueue.spawnChild(id, { id, input, syncSnapshot });
        for (const [id, delay] of missing) enqueue.raise({ type: id }, { id, delay });
      }),
    });
    const step = this.#run({ timers, invoke }, (scope) => {
      const { children, status, error } = restarter.getInitialSnapshot(scope, undefined);
      if (status === 'error') throw error;
      return { ...snapshot, children };
    });
    // An actor that has ended exists only as a target of `sendTo`, as it did on the last leader.
    const ended = Object.keys(invoke).filter((id) => invoke[id]?.hasEnded);
    for (const id of ended) {
      const child: AnyActorRef | undefined = step.state.snapshot.children[id];
      if (child) this.#scope.stopChild(child);
    }
    return { ...step, state: ended.reduce(withEnded, step.state) };
  }

  #listInvoked(node: AnyStateNode, { invoke }: Activities) {
    const logic = listLogic(node);
    return node.invoke.map(({ id, input, onSnapshot }, k) => {
      const stored = invoke[id];
      return {
        logic: logic[k] as AnyActorLogic,
        id,
        input: stored ? () => stored.input : input,
        syncSnapshot: onSnapshot !== undefined,
      };
    });
  }

  #run(before: Activities, compute: (scope: AnyActorScope) => AnyMachineSnapshot): Step {
    const actions: ExecutableActionObject[] = [];
    let isComputing = true;
    const snapshot = compute({
      ...this.#scope,
      actionExecutor: (action) => void actions.push(action),
      // Only `spawn` defers something during a transition. An effect does so after the commit.
      defer: (run) => {
        if (isComputing) throw new Error(SPAWN_REFUSAL);
        run();
      },
    });
    isComputing = false;
    if (snapshot.status === 'error')
      throw snapshot.error instanceof Error ? snapshot.error : new Error(messageOf(snapshot.error));
    let activities = before;
    const effects = actions.filter((action) => {
      const scheduled = this.#schedule(activities, action);
      activities = scheduled ?? this.#trackChild(activities, action);
      return scheduled === undefined;
    });
    const timers = snapshot.status === 'active' ? activities.timers : [];
    const state = { snapshot, timers, invoke: activities.invoke };
    checkState(toStored(state));
    return { state, effects };
  }

  /** Returns undefined unless the action starts or cancels a timer. */
  #schedule(before: Activities, { type, params }: ExecutableActionObject): Activities | undefined {
    if (type !== 'xstate.cancel' && type !== 'xstate.raise' && type !== 'xstate.sendTo')
      return undefined;
    const { id, event, delay, sendId, to } = params as ActionParams;
    if (type === 'xstate.cancel')
      return { ...before, timers: before.timers.filter((timer) => timer.id !== sendId) };
    if (delay === undefined) return undefined;
    if (type === 'xstate.sendTo' && to !== this.#scope.self)
      throw new Error(
        `a replicated machine cannot send ${event.type} to another actor with a delay; use \`after\`, or \`raise\` with the delay`,
      );
    const timer = { id, event, delayMs: delay, dueMs: this.#wall() + delay };
    return { ...before, timers: [...before.timers, timer] };
  }

  #trackChild(before: Activities, { type, params }: ExecutableActionObject): Activities {
    if (type === 'xstate.stopChild' && params) return withEnded(before, (params as AnyActorRef).id);
    if (type !== 'xstate.spawnChild') return before;
    const { id, input } = params as ActionParams;
    if (!this.#invokeIds.has(id)) throw new Error(SPAWN_REFUSAL);
    return { ...before, invoke: { ...before.invoke, [id]: { input } } };
  }
}
