/**
 * Runs the promises, callbacks and observables of the committed state. Each gets a parent of its own,
 * which stands for the machine that has started it, because XState does not name an event's sender.
 */
import {
  type AnyActor,
  type AnyActorLogic,
  type AnyActorRef,
  type AnyActorScope,
  type AnyEventObject,
  createActor,
} from 'xstate';
import type { ActorKeys } from './actor-keys.ts';
import type { ActorNode } from './actor-node.ts';
import { type FencingToken, fencingTokens } from './fencing-token.ts';

interface Options {
  /** The root of the system in which `system.get` finds the machines. */
  readonly host: AnyActor;
  readonly keys: ActorKeys;
  readonly token: FencingToken;
  readonly onEvent: (node: ActorNode, event: AnyEventObject) => void;
  readonly onEmitted: (node: ActorNode, event: AnyEventObject) => void;
}

const ACTIVE = { status: 'active', output: undefined, error: undefined };

/** Creates an actor that passes on its events. Only a parent's scope can stop a child. */
const createParent = (
  parent: AnyActorRef,
  id: string,
  onEvent: (event: AnyEventObject) => void,
) => {
  let stopChild: AnyActorScope['stopChild'] = () => {};
  const logic: AnyActorLogic = {
    getInitialSnapshot: (scope) => {
      stopChild = scope.stopChild;
      return ACTIVE;
    },
    transition: (snapshot, event) => {
      if (event.type !== 'xstate.stop') onEvent(event);
      return snapshot;
    },
    getPersistedSnapshot: (snapshot) => snapshot,
  };
  return { actor: createActor(logic, { parent, id }), stopChild };
};

export class EffectActors {
  readonly #options: Options;
  readonly #top: ReturnType<typeof createParent>;
  readonly #running = new Map<number, { readonly actor: AnyActorRef; readonly stop: () => void }>();

  constructor(options: Options) {
    const { host } = options;
    this.#options = options;
    this.#top = createParent(host, 'effects', () => {});
    // The descendants of an effect inherit its token.
    host.system.inspect((inspected) => {
      if (inspected.type !== '@xstate.event' || inspected.event.type !== 'xstate.init') return;
      const token = inspected.sourceRef && fencingTokens.get(inspected.sourceRef);
      if (token) fencingTokens.set(inspected.actorRef, token);
    });
  }

  find(key: number): AnyActorRef | undefined {
    return this.#running.get(key)?.actor;
  }

  start(node: ActorNode): void {
    const { key, ref, logic, input, origin, parent: owner = node } = node;
    const { keys, token, onEvent, onEmitted } = this.#options;
    const parent = createParent(this.#top.actor, owner.ref.id, (event) => onEvent(node, event));
    parent.actor.getSnapshot = owner.ref.getSnapshot;
    parent.actor.start();
    const actor = createActor(logic, { parent: parent.actor, id: ref.id, src: ref.src, input });
    keys.set(actor, key).set(parent.actor, owner.key);
    fencingTokens.set(actor, token);
    actor.on('*', (event) => onEmitted(node, event));
    if (origin.syncSnapshot)
      actor.subscribe({
        next: (snapshot) =>
          snapshot.status === 'active' &&
          onEvent(node, { type: `xstate.snapshot.${ref.id}`, snapshot }),
        error: () => {},
      });
    const stop = () => {
      parent.stopChild(actor);
      this.#top.stopChild(parent.actor);
    };
    this.#running.set(key, { actor, stop });
    actor.start();
  }

  stop(key: number): void {
    const running = this.#running.get(key);
    this.#running.delete(key);
    running?.stop();
  }

  stopAll(): void {
    for (const key of [...this.#running.keys()]) this.stop(key);
  }
}
