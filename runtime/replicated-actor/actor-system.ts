/**
 * Steps an application's machine and its descendants without running their effects. It delivers events
 * in the order of XState's `Actor`: a step's built-in actions follow its transition, an idle receiver
 * processes an event at once, and a busy one queues it. An error ends its actor and goes to the
 * parent. If it reaches the root, the whole event is undone.
 *
 * XState creates an `Actor` for each child, which could be neither undone nor held back until the
 * commit. The machines therefore run in a system of their own, whose inspector sees each new actor
 * before its logic runs. It replaces that logic, and keeps the `Actor` only as the child's reference.
 */

import {
  type AnyActor,
  type AnyActorLogic,
  type AnyActorRef,
  type AnyActorScope,
  type AnyEventObject,
  type AnyStateMachine,
  createActor,
  type ExecutableActionObject,
  type InspectionEvent,
} from 'xstate';
import { messageOf } from '../../protocol/error-message.ts';
import type { ActorKeys } from './actor-keys.ts';
import {
  type ActorNode,
  type ActorSnapshot,
  childOf,
  isMachineState,
  type NodeState,
} from './actor-node.ts';
import { ActorTree } from './actor-tree.ts';
import { isAfter, isMachine, kindOf, type Origin, ROOT_KEY, type Timer } from './stored-machine.ts';
import { createExtension, type StoredRef } from './stored-value.ts';
import { runTask, runWithoutPause, type Steps, type Task } from './task-queue.ts';

/** Limits the `always` transitions and raised events of one step. */
const MICROSTEPS_MAX = 10_000;
/** Limits the events that the actors exchange because of one event. Each actor adds a few. */
const DELIVERIES_MAX = 10_000;
const DELIVERIES_PER_ACTOR = 10;

/** What has to happen once the step is committed. */
export type Effect =
  | { readonly type: 'action'; readonly node: ActorNode; readonly action: ExecutableActionObject }
  | { readonly type: 'start' | 'stop'; readonly node: ActorNode }
  | { readonly type: 'send' | 'emit'; readonly node: ActorNode; readonly event: AnyEventObject }
  | { readonly type: 'sendOut'; readonly to: AnyActorRef; readonly event: AnyEventObject };

export interface SystemOptions {
  /** The scope of the replicated actor. */
  readonly scope: AnyActorScope;
  readonly keys: ActorKeys;
  readonly serial: number;
  readonly wall: () => number;
  /** Returns the committed actor, which stands in for a reference outside a step. */
  readonly findCommitted: (key: number) => AnyActorRef | undefined;
  /** Returns a promise, callback or observable that is running. */
  readonly findEffect: (key: number) => AnyActorRef | undefined;
  /** Receives an event that is sent to a reference outside a step. */
  readonly submit: (key: number, event: AnyEventObject) => void;
  /** Throws to reject an event for a further reason. */
  readonly validate: (root: ActorNode) => void;
}

/** The parameters of the built-in actions, each of which has some of them. */
interface ActionParams {
  readonly id?: string;
  readonly event: AnyEventObject;
  readonly delay?: number;
  readonly sendId: string;
  readonly to: AnyActorRef | undefined;
}

const STOPPED = { status: 'stopped', output: undefined, error: undefined } as const;
/** XState releases the `systemId` of an actor that is not active, so `ActorTree` alone holds them. */
const INERT: AnyActorLogic = {
  getInitialSnapshot: () => STOPPED,
  transition: () => STOPPED,
  getPersistedSnapshot: () => STOPPED,
};
const NO_SUBSCRIPTION = { unsubscribe: () => {} };
const STOP = { type: 'xstate.stop' };
const ABSENT: NodeState = {
  snapshot: STOPPED,
  phase: 'ended',
  isStored: false,
  isRegistered: false,
  timers: [],
  bytes: 0,
};

const toErrorEvent = (actorId: string, error: unknown) => ({
  type: `xstate.error.actor.${actorId}`,
  error,
  actorId,
});

const nameLogic = ({ src }: AnyActorRef, parent: AnyActorLogic): string | undefined => {
  if (typeof src === 'string') return src;
  const named = Object.entries(isMachine(parent) ? parent.implementations.actors : {});
  return named.find(([, logic]) => logic === src)?.[0];
};

export class ActorSystem {
  readonly tree: ActorTree;
  /** The root of the machines' own XState system. */
  readonly host: AnyActor;
  readonly #options: SystemOptions;
  /** Includes the actors that have been removed, for as long as something refers to them. */
  readonly #nodes = new WeakMap<object, ActorNode>();
  #effects: Effect[] = [];
  /** An error that rejects the event, even if XState or an `onError` catches it. */
  #refusal: Error | undefined;
  #microsteps = 0;
  #deliveries = 0;

  constructor(options: SystemOptions) {
    const { scope, keys, serial } = options;
    // Effects inherit the clock of the replicated actor, like any child.
    const { clock } = scope.self as AnyActor;
    this.#options = options;
    this.tree = new ActorTree(serial, createExtension(keys));
    this.host = createActor(INERT, {
      clock,
      logger: scope.logger,
      inspect: (event) => this.#inspect(event),
    });
    this.host.system.get = (systemId) => this.#findBySystemId(String(systemId));
    // The oldest supported XState lacks this method.
    const { getAll = () => ({}) } = scope.system;
    this.host.system.getAll = () => {
      const ids = this.tree.list().flatMap(({ origin }) => origin.systemId ?? []);
      const all = [...Object.keys(getAll()), ...ids];
      const entries = all.map((id) => [id, this.#findBySystemId(id)]);
      return Object.fromEntries(entries.filter(([, ref]) => ref));
    };
  }

  get root(): ActorNode {
    const root = this.tree.get(ROOT_KEY);
    if (!root) throw new Error('the actor system has no root');
    return root;
  }

  takeEffects(): Effect[] {
    return this.#effects.splice(0);
  }

  /** Runs one event, with all that follows from it. If this throws, the event has had no effect. */
  *transact(run: Task): Steps {
    const effectCount = this.#effects.length;
    this.#refusal = undefined;
    this.#deliveries = 0;
    try {
      yield* this.tree.transact(() => this.#runAndValidate(run));
    } catch (error) {
      this.#effects.length = effectCount;
      throw this.#refusal ?? error;
    }
  }

  /** Runs the first step of a new system. */
  begin(machine: AnyStateMachine, input: unknown): Steps {
    return this.transact(() => {
      createActor(machine, { parent: this.host, input });
      return this.start(this.root);
    });
  }

  /** Adds a committed actor, whose state the caller sets. */
  load(key: number, logic: AnyActorLogic, origin: Origin, input: unknown): ActorNode {
    const parent = origin.parent === undefined ? undefined : this.tree.get(origin.parent);
    const ref = createActor(INERT, { parent: parent?.ref ?? this.host, src: origin.src ?? logic });
    const node = this.#addNode({ key, ref, logic, parent, origin, input });
    this.tree.update(node, { isStored: true });
    return node;
  }

  /** Returns the reference to an actor. That of a removed one has only its id. */
  resolve = ({ key, id }: StoredRef): AnyActorRef => {
    const known = this.tree.get(key);
    if (known) return known.ref;
    // An actor without a parent is not reported to this system's inspector.
    const ref = createActor(INERT, { id });
    this.#options.keys.set(ref, key);
    return ref;
  };

  nodeOf(ref: object): ActorNode | undefined {
    const key = this.#options.keys.get(ref);
    return this.#nodes.get(ref) ?? (key === undefined ? undefined : this.tree.get(key));
  }

  *start(node: ActorNode): Steps {
    if (node.state.phase !== 'created') return;
    this.tree.update(node, { phase: 'running' });
    if (kindOf(node.logic) === 'effect') {
      this.#effects.push({ type: 'start', node });
      for (const event of node.mailbox.splice(0)) yield* this.deliver(node, event);
      return;
    }
    // Events that arrive during the start wait for its end.
    node.mailbox.unshift({ type: 'xstate.init' });
    const { snapshot } = node.state;
    if (snapshot.status === 'error') node.deferred.length = 0;
    if (snapshot.status === 'active' && isMachineState(snapshot))
      for (const ref of Object.values<AnyActorRef | undefined>(snapshot.children))
        if (ref?.getSnapshot().status === 'active') ref.start();
    yield* this.#finishStep(node);
    node.mailbox.shift();
    yield* this.#drain(node);
  }

  /** Restarts an effect that was running under the previous leader. */
  restart(node: ActorNode): void {
    this.#effects.push({ type: 'start', node });
  }

  *deliver(node: ActorNode, event: AnyEventObject): Steps {
    if (node.state.phase === 'ended') return;
    if (kindOf(node.logic) === 'effect') {
      if (node.state.phase === 'created') node.mailbox.push(event);
      else this.#effects.push({ type: 'send', node, event });
      return;
    }
    this.tree.update(node, { cause: event });
    if (node.mailbox.push(event) === 1 && node.state.phase === 'running') yield* this.#drain(node);
  }

  /** Stops and removes a child. One that is processing an event finishes that first. */
  stop(node: ActorNode): void {
    if (node.state.phase !== 'running' || node.mailbox.length === 0) this.#remove(node);
    else node.mailbox.splice(1, Number.POSITIVE_INFINITY, STOP);
  }

  /** Records the last snapshot of an actor, and stops all that it has started. */
  end(node: ActorNode, snapshot: ActorSnapshot): void {
    const wasRunning = node.state.phase === 'running';
    this.tree.update(node, { snapshot, phase: 'ended', isRegistered: false, timers: [] });
    node.mailbox.length = Math.min(node.mailbox.length, wasRunning ? 1 : 0);
    node.deferred.length = 0;
    if (wasRunning && kindOf(node.logic) === 'effect') this.#effects.push({ type: 'stop', node });
    this.stopChildren(node);
  }

  stopChildren(node: ActorNode): void {
    for (const child of [...node.children]) this.stop(child);
  }

  schedule(node: ActorNode, timer: Omit<Timer, 'dueMs' | 'serial'>): void {
    const dueMs = Math.floor(this.#options.wall()) + timer.delayMs;
    // As in XState, `cancel` then reaches only the later of two timers with one id.
    const others = node.state.timers.map((one) =>
      timer.id !== undefined && one.id === timer.id ? { ...one, id: undefined } : one,
    );
    this.tree.update(node, {
      timers: [...others, { ...timer, dueMs, serial: this.tree.serial++ }],
    });
  }

  *fire(node: ActorNode, fired: Timer): Steps {
    const timers = node.state.timers.flatMap((timer) => {
      if (timer !== fired) return timer;
      return isAfter(timer) ? { ...timer, dueMs: undefined } : [];
    });
    this.tree.update(node, { timers });
    const receiver = fired.to === undefined ? node : this.tree.get(fired.to);
    if (receiver) yield* this.deliver(receiver, fired.event);
  }

  *#runAndValidate(run: Task): Steps {
    yield* runTask(run);
    if (this.#refusal) throw this.#refusal;
    const { status, error } = this.root.state.snapshot;
    if (status === 'error') throw error instanceof Error ? error : new Error(messageOf(error));
    this.#options.validate(this.root);
  }

  #findBySystemId(systemId: string): AnyActorRef | undefined {
    const own = this.tree.find(systemId)?.ref;
    const outer: AnyActorRef | undefined = this.#options.scope.system.get(systemId);
    const key = outer && this.#options.keys.get(outer);
    // A committed child may have been stopped by an event that is not committed yet.
    return own ?? (key === undefined ? outer : key === ROOT_KEY ? this.root.ref : undefined);
  }

  #refuse(reason: string): never {
    this.#refusal ??= new Error(reason);
    throw this.#refusal;
  }

  #inspect(event: InspectionEvent): void {
    if (!this.tree.isInTransaction) return;
    // The event has a narrower type, but it is sent by the constructor of an `Actor`.
    if (event.type === '@xstate.actor') this.#create(event.actorRef as AnyActor);
    else if (event.type === '@xstate.microstep' && ++this.#microsteps > MICROSTEPS_MAX)
      this.#refuse(
        `the machine has not settled after ${MICROSTEPS_MAX} microsteps; check its \`always\` transitions and raised events for an endless loop`,
      );
  }

  #create(ref: AnyActor): void {
    const { logic, options } = ref;
    const { input, systemId } = options;
    ref.logic = INERT;
    const parent = options.parent && this.#nodes.get(options.parent);
    const src = parent && nameLogic(ref, parent.logic);
    if (parent && src === undefined)
      this.#refuse(
        'spawned logic without a name cannot be restored; add it to `setup({ actors })`, and spawn it by that name',
      );
    if (systemId !== undefined && this.#findBySystemId(systemId))
      throw new Error(`Actor with system ID '${systemId}' already exists.`);
    const key = parent ? this.tree.serial++ : ROOT_KEY;
    // XState's generated ids are unique only within a process.
    const id = options.id ?? `x:r${key}`;
    const syncSnapshot = 'syncSnapshot' in options && options.syncSnapshot ? true : undefined;
    const origin: Origin = parent ? { parent: parent.key, id, src, systemId, syncSnapshot } : {};
    if (parent) this.#touchChild(parent, id);
    const node = this.#addNode({ key, ref, logic, parent, origin, input });
    this.tree.update(node, { phase: 'created', isStored: true, isRegistered: true });
    this.#compute(node, (scope) =>
      kindOf(logic) === 'effect'
        ? { ...STOPPED, status: 'active', input }
        : logic.getInitialSnapshot(scope, input),
    );
    if (node.state.snapshot.status !== 'active') this.tree.update(node, { isRegistered: false });
  }

  /** A child that loses its place in the list of children is stored differently. */
  #touchChild(parent: ActorNode, id: string): void {
    const holder = childOf(parent, id);
    const node = holder && this.#nodes.get(holder);
    if (node) this.tree.update(node);
  }

  #addNode(parts: Omit<ActorNode, 'children' | 'state' | 'mailbox' | 'deferred'>): ActorNode {
    const node: ActorNode = {
      ...parts,
      children: new Set(),
      state: ABSENT,
      mailbox: [],
      deferred: [],
    };
    const { key, ref, parent, origin } = node;
    const { scope, keys, findCommitted, submit } = this.#options;
    ref.id = origin.id ?? scope.id;
    // `sendParent` of the root reaches the parent of the replicated actor.
    if (!parent) Object.assign(ref, { _parent: scope.self._parent });
    ref.getSnapshot = () => this.#readSnapshot(node);
    ref.start = () => runWithoutPause(this.start(node));
    ref.send = (event) =>
      this.tree.isInTransaction ? runWithoutPause(this.deliver(node, event)) : submit(key, event);
    ref.subscribe = (...observers: unknown[]) => {
      const committed = findCommitted(key);
      return committed ? Reflect.apply(committed.subscribe, committed, observers) : NO_SUBSCRIPTION;
    };
    ref.on = (type, handler) => findCommitted(key)?.on(type, handler) ?? NO_SUBSCRIPTION;
    this.#nodes.set(ref, node);
    keys.set(ref, key);
    return node;
  }

  #readSnapshot({ key, parent, state: { snapshot, phase } }: ActorNode): unknown {
    const { findCommitted, findEffect } = this.#options;
    const effect = phase === 'running' ? findEffect(key)?.getSnapshot() : undefined;
    if (effect) return { ...snapshot, context: effect.context };
    const committed = findCommitted(key)?.getSnapshot();
    if (!this.tree.isInTransaction) return committed ?? snapshot;
    return parent ? snapshot : { ...committed, ...snapshot };
  }

  *#drain(node: ActorNode): Steps {
    const { mailbox, logic } = node;
    for (let event = mailbox[0]; event; mailbox.shift(), event = mailbox[0]) {
      const limit = DELIVERIES_MAX + DELIVERIES_PER_ACTOR * this.tree.touchedCount;
      if (++this.#deliveries > limit)
        this.#refuse(
          `the actors have exchanged ${limit} events without settling; check the handlers of ${event.type} for an endless loop`,
        );
      if (event === STOP) this.#remove(node);
      else {
        const current = event;
        this.#compute(node, (scope) => logic.transition(node.state.snapshot, current, scope));
        yield* this.#finishStep(node);
      }
      yield;
    }
  }

  #compute(node: ActorNode, compute: (scope: AnyActorScope) => ActorSnapshot): void {
    const [outerMicrosteps, firstKey] = [this.#microsteps, this.tree.serial];
    this.#microsteps = 0;
    try {
      const snapshot = compute(this.#createScope(node));
      this.tree.update(node, { snapshot: this.#listUnnamed(node, snapshot, firstKey) });
    } catch (error) {
      this.#fail(node, error);
    }
    this.#microsteps = outerMicrosteps;
    if (this.#refusal) throw this.#refusal;
  }

  /** XState lists each child of a `spawnChild` without an id as `undefined`, which loses all but one. */
  #listUnnamed(node: ActorNode, snapshot: ActorSnapshot, firstKey: number): ActorSnapshot {
    if (firstKey === this.tree.serial || !isMachineState(snapshot)) return snapshot;
    if ((snapshot.children.undefined?.id ?? 'undefined') === 'undefined') return snapshot;
    const { undefined: _, ...children } = snapshot.children;
    for (let key = firstKey; key < this.tree.serial; key += 1) {
      const child = this.tree.get(key);
      if (child?.parent === node && child.ref.id === `x:r${key}`)
        children[child.ref.id] = child.ref;
    }
    return { ...snapshot, children };
  }

  #fail(node: ActorNode, error: unknown): void {
    node.deferred.length = 0;
    const snapshot = { ...node.state.snapshot, status: 'error', output: undefined, error } as const;
    this.tree.update(node, { snapshot });
  }

  /** Runs the built-in actions of a step, and then tells the parent. */
  *#finishStep(node: ActorNode): Steps {
    try {
      // An action can append further ones.
      for (const run of node.deferred) yield* runTask(run);
    } catch (error) {
      if (this.#refusal) throw this.#refusal;
      this.#fail(node, error);
    }
    node.deferred.length = 0;
    const { parent, ref, origin } = node;
    const { snapshot } = node.state;
    const { status, output, error } = snapshot;
    if (status !== 'active') this.end(node, snapshot);
    if (!parent) return;
    if (status === 'error') yield* this.deliver(parent, toErrorEvent(ref.id, error));
    else if (status === 'done')
      yield* this.deliver(parent, { type: `xstate.done.actor.${ref.id}`, output, actorId: ref.id });
    else if (origin.syncSnapshot)
      yield* this.deliver(parent, { type: `xstate.snapshot.${ref.id}`, snapshot });
  }

  #remove(node: ActorNode): void {
    const { snapshot, phase } = node.state;
    if (phase !== 'ended') this.end(node, { ...snapshot, ...STOPPED });
    this.tree.update(node, { isStored: false });
  }

  #createScope(node: ActorNode): AnyActorScope {
    const { ref } = node;
    return {
      self: ref,
      id: ref.id,
      sessionId: ref.sessionId,
      system: ref.system,
      logger: this.#options.scope.logger,
      defer: (run) => void node.deferred.push(run),
      emit: (event) => void this.#effects.push({ type: 'emit', node, event }),
      stopChild: (child) => this.#stopChild(node, child),
      actionExecutor: (action) => {
        if (node.state.phase === 'running') this.#execute(node, action);
        else node.deferred.push(() => this.#execute(node, action));
      },
    };
  }

  #execute(node: ActorNode, action: ExecutableActionObject): void {
    // XState completes the parameters of `sendTo` later in the step, so they are read when deferred.
    const params = action.params as ActionParams;
    switch (action.type) {
      case 'xstate.spawnChild':
      case 'xstate.emit':
        action.exec?.(action.info, action.params);
        return;
      case 'xstate.stopChild':
        if (action.params) this.#stopChild(node, action.params as AnyActorRef);
        return;
      case 'xstate.cancel':
        node.deferred.push(() => {
          const timers = node.state.timers.filter(({ id }) => id !== params.sendId);
          this.tree.update(node, { timers });
        });
        return;
      case 'xstate.raise':
        if (params.delay !== undefined)
          node.deferred.push(() => this.#send(node, { ...params, to: node.ref }));
        return;
      case 'xstate.sendTo':
        node.deferred.push(() => this.#send(node, params));
        return;
      default:
        this.#effects.push({ type: 'action', node, action });
    }
  }

  *#send(node: ActorNode, { to, event, delay: delayMs, id }: ActionParams): Steps {
    if (!to) throw new Error(`the receiver of ${event.type} does not exist`);
    const key = this.#options.keys.get(to);
    if (delayMs !== undefined) {
      if (key === undefined)
        this.#refuse(
          `a replicated machine cannot send ${event.type} out of its system with a delay; use \`after\`, or \`raise\` with the delay`,
        );
      this.schedule(node, { id, event, delayMs, to: key === node.key ? undefined : key });
      return;
    }
    const sent = event.type === 'xstate.error' ? toErrorEvent(node.ref.id, event['data']) : event;
    const receiver = this.nodeOf(to);
    if (receiver) yield* this.deliver(receiver, sent);
    else if (key === undefined) this.#effects.push({ type: 'sendOut', to, event: sent });
  }

  #stopChild(parent: ActorNode, ref: AnyActorRef): void {
    this.#touchChild(parent, ref.id);
    const child = this.nodeOf(ref);
    if (!child && this.#options.keys.has(ref)) return;
    if (child?.parent !== parent)
      throw new Error(
        `Cannot stop child actor ${ref.id} of ${parent.ref.id} because it is not a child`,
      );
    // The same step may start another actor with one of these `systemId`s.
    this.#unregister(child);
    if (child.state.phase === 'running') parent.deferred.push(() => this.stop(child));
    else this.stop(child);
  }

  #unregister(node: ActorNode): void {
    this.tree.update(node, { isRegistered: false });
    for (const child of node.children) this.#unregister(child);
  }
}
