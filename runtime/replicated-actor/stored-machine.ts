/**
 * What the log stores of each actor of a replicated system. XState's persisted snapshot does not suit:
 * it nests the children in their parent, has neither inputs nor deadlines, and in XState 5.19 its
 * history is not JSON.
 */
import type {
  AnyActorLogic,
  AnyEventObject,
  AnyStateMachine,
  AnyStateNode,
  MachineContext,
  Snapshot,
  StateValue,
} from 'xstate';

export const ROOT_KEY = 0;

/** A delayed event. A timer of `after` remains without `dueMs` from when it fires until its exit. */
export interface Timer {
  readonly id?: string | undefined;
  readonly event: AnyEventObject;
  readonly delayMs: number;
  /** Unix time. */
  readonly dueMs?: number | undefined;
  /** Identifies the timer, and orders equal deadlines. 0.11.0 did not store it. */
  readonly serial?: number | undefined;
  /** The key of the receiver, if that is another actor. */
  readonly to?: number | undefined;
}

export const AFTER = 'xstate.after.';

export const isAfter = ({ id }: Timer): boolean => id?.startsWith(AFTER) === true;

/** An `invoke` of an active state. */
export interface Invocation {
  /** The name of its logic, by which a changed machine recognises it. 0.11.0 did not store it. */
  readonly src?: string;
  /** True if `stopChild` has removed the actor. */
  readonly isStopped?: boolean;
  /** 0.11.0 stored these two instead of an actor. */
  readonly input?: unknown;
  readonly hasEnded?: boolean;
}

/** The ids of the states that each history state remembers, by its id. */
export type History = Readonly<Record<string, readonly string[]>>;

/** How an actor was created. The root has none of these. */
export interface Origin {
  /** The key of the parent, which is lower than that of the child. */
  readonly parent?: number | undefined;
  readonly id?: string | undefined;
  /** The name of the logic in the parent's machine. XState names that of an inline `invoke`. */
  readonly src?: string | undefined;
  readonly systemId?: string | undefined;
  readonly syncSnapshot?: true | undefined;
}

export interface StoredActor extends Origin {
  readonly isInvoked?: true | undefined;
  /** True if another actor has taken its id among the parent's children. It keeps running. */
  readonly isUnlisted?: true | undefined;
  /** Absent while the actor is active. */
  readonly status?: 'done' | 'error' | undefined;
  readonly output?: unknown;
  readonly error?: unknown;

  /** A machine has these. */
  readonly version?: string | undefined;
  readonly value?: StateValue;
  readonly context?: MachineContext;
  readonly history?: History | undefined;
  readonly timers?: readonly Timer[] | undefined;
  readonly invoke?: Readonly<Record<string, Invocation>> | undefined;

  /** A reducer has its persisted snapshot. */
  readonly snapshot?: Snapshot<unknown>;

  /** An active effect has its input. */
  readonly input?: unknown;
}

/** It does not use `instanceof`, because a machine may come from another copy of XState. */
export const isMachine = (logic: AnyActorLogic): logic is AnyStateMachine =>
  'resolveState' in logic;

/**
 * A machine and a reducer, such as `fromTransition`, are stepped in their parent's commit. Logic that
 * has to be started, such as a promise, is an effect, and runs after the commit.
 */
export const kindOf = (logic: AnyActorLogic): 'machine' | 'reducer' | 'effect' => {
  if (isMachine(logic)) return 'machine';
  return logic.start ? 'effect' : 'reducer';
};

export const listNodes = (node: AnyStateNode): AnyStateNode[] => [
  node,
  ...Object.values(node.states).flatMap(listNodes),
];

export const listActiveNodes = (node: AnyStateNode, value: StateValue = {}): AnyStateNode[] => {
  const nodes = [node];
  for (const [key, inner] of Object.entries(typeof value === 'string' ? { [value]: {} } : value)) {
    const child = node.states[key];
    if (child) nodes.push(...listActiveNodes(child, inner));
  }
  return nodes;
};

/** Returns the logic that a machine has under a name, or in the inline `invoke` of that name. */
export const findLogic = (parent: AnyActorLogic, src = ''): AnyActorLogic | undefined => {
  if (!isMachine(parent)) return undefined;
  const { actors } = parent.implementations;
  if (Object.hasOwn(actors, src)) return actors[src] as AnyActorLogic;
  return listInlineLogic(parent).get(src);
};

const inlineLogic = new WeakMap<AnyStateMachine, ReadonlyMap<string, AnyActorLogic>>();

const listInlineLogic = (machine: AnyStateMachine) =>
  inlineLogic.getOrInsertComputed(machine, () => {
    const found = new Map<string, AnyActorLogic>();
    for (const { config, invoke } of listNodes(machine.root))
      for (const [k, { src }] of [config.invoke ?? []].flat().entries())
        if (typeof src !== 'string') found.set(String(invoke[k]?.src), src);
    return found;
  });
