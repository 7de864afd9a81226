/**
 * Continues a committed actor system on a new leader. After a change of a machine, it also starts the
 * timers and the invoked actors that its active states have gained, drops those that they have lost,
 * and takes the `always` transitions that the migration has enabled.
 */

import { type AnyActorRef, type AnyStateNode, createActor } from 'xstate';
import {
  type ActorNode,
  childOf,
  isMachineState,
  linkSnapshot,
  listActiveStates,
} from './actor-node.ts';
import type { ActorSystem } from './actor-system.ts';
import type { CommittedActor } from './committed-actors.ts';
import { findLogic, isAfter, isMachine, kindOf, type StoredActor } from './stored-machine.ts';
import { link } from './stored-value.ts';
import type { Steps } from './task-queue.ts';

/** A state that a migration has entered has no event of its own. XState takes only `always` on this one. */
const INIT = { type: 'xstate.init' };

type LoadedActor = CommittedActor & { readonly node: ActorNode };

function* loadActors(system: ActorSystem, actors: readonly CommittedActor[]): Steps<LoadedActor[]> {
  const loaded: LoadedActor[] = [];
  for (const actor of actors) {
    const { parent, id, src, systemId, syncSnapshot, input } = actor.stored;
    const origin = { parent, id, src, systemId, syncSnapshot };
    // An input can refer to an actor that is loaded later, so it is linked below.
    loaded.push({ ...actor, node: system.load(actor.key, actor.logic, origin, input) });
    yield;
  }
  const unlisted = new Set(loaded.flatMap(({ stored, node }) => (stored.isUnlisted ? node : [])));
  for (const { node, stored, snapshot: resolved, bytes } of loaded) {
    const children: Record<string, AnyActorRef> = {};
    for (const child of node.children) if (!unlisted.has(child)) children[child.ref.id] = child.ref;
    const snapshot = linkSnapshot(resolved, system.resolve, children);
    const isActive = snapshot.status === 'active';
    const timers = (isActive ? link(stored.timers ?? [], system.resolve) : []).map((timer) => ({
      ...timer,
      serial: timer.serial ?? system.tree.serial++,
    }));
    node.input = link(node.input, system.resolve);
    const phase = isActive ? 'running' : 'ended';
    system.tree.update(node, { snapshot, phase, isRegistered: isActive, timers, bytes });
    yield;
  }
  return loaded;
}

const resumeTimers = (system: ActorSystem, node: ActorNode, states: readonly AnyStateNode[]) => {
  const { snapshot, timers: stored } = node.state;
  if (!isMachineState(snapshot)) return;
  const delays = new Map(
    states.flatMap(({ after }) => after).map((one) => [one.eventType, one.delay]),
  );
  const timers = stored.filter((timer) => !isAfter(timer) || delays.has(timer.event.type));
  if (timers.length < stored.length) system.tree.update(node, { timers });
  for (const [id, delay] of delays) {
    if (timers.some((timer) => timer.id === id)) continue;
    const given =
      typeof delay === 'string' ? snapshot.machine.implementations.delays[delay] : delay;
    const args = {
      context: snapshot.context,
      event: INIT,
      self: node.ref,
      system: node.ref.system,
    };
    const delayMs: unknown = typeof given === 'function' ? given(args, undefined) : given;
    system.schedule(node, { id, event: { type: id }, delayMs: Number(delayMs ?? 0) });
  }
};

const setChild = (system: ActorSystem, node: ActorNode, id: string, ref?: AnyActorRef) => {
  const { snapshot } = node.state;
  if (!isMachineState(snapshot)) return;
  const { [id]: _, ...others } = snapshot.children;
  const children = ref ? { ...others, [id]: ref } : others;
  system.tree.update(node, { snapshot: { ...snapshot, children } });
};

/** Returns the actors that it has created, which are started once all others are resumed. */
const resumeInvokes = (
  system: ActorSystem,
  node: ActorNode,
  states: readonly AnyStateNode[],
  storedOf: (node: ActorNode) => StoredActor | undefined,
): ActorNode[] => {
  const invokes = states.flatMap(({ invoke }) => invoke);
  for (const child of [...node.children]) {
    const { id, src } = child.origin;
    if (!storedOf(child)?.isInvoked || invokes.some((one) => one.id === id && one.src === src))
      continue;
    system.stop(child);
    setChild(system, node, child.ref.id);
  }
  const { snapshot } = node.state;
  if (!isMachineState(snapshot)) return [];
  return invokes.flatMap(({ id, src, systemId, input: given, onSnapshot }) => {
    const record = storedOf(node)?.invoke?.[id];
    const logic = findLogic(node.logic, String(src));
    if (!logic || record?.isStopped || childOf(node, id)) return [];
    const args = { context: snapshot.context, event: INIT, self: node.ref };
    const isLegacy = record !== undefined && record.src === undefined;
    const input = isLegacy ? record.input : typeof given === 'function' ? given(args) : given;
    const options = { parent: node.ref, id, src, input, syncSnapshot: onSnapshot !== undefined };
    const ref = createActor(logic, { ...options, ...(systemId !== undefined && { systemId }) });
    setChild(system, node, id, ref);
    const child = system.nodeOf(ref);
    // An actor that has ended exists only as a target of `sendTo`, as it did on the last leader.
    if (child && record?.hasEnded)
      system.end(child, { status: 'done', output: undefined, error: undefined });
    return child ?? [];
  });
};

/** @throws If the machine cannot start what it has gained, or the result cannot be stored. */
export function* resumeSystem(system: ActorSystem, actors: readonly CommittedActor[]): Steps {
  const loaded = yield* loadActors(system, actors);
  const stored = new Map(loaded.map((one) => [one.node, one.stored]));
  yield* system.transact(function* () {
    const created: ActorNode[] = [];
    for (const { node, isMigrated } of loaded) {
      if (!node.state.isStored) continue;
      if (isMigrated) system.tree.update(node);
      if (node.state.phase === 'ended') system.stopChildren(node);
      else if (isMachine(node.logic)) {
        const states = listActiveStates(node);
        resumeTimers(system, node, states);
        created.push(...resumeInvokes(system, node, states, (one) => stored.get(one)));
      } else if (kindOf(node.logic) === 'effect') system.restart(node);
      yield;
    }
    for (const { node, migration } of loaded)
      if (migration && listActiveStates(node).some(({ always }) => always))
        yield* system.deliver(node, INIT);
    for (const node of created) yield* system.start(node);
  });
}
