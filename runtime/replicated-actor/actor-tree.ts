/**
 * Holds the actors that a leader runs, and changes them in transactions. An event either leaves all
 * the actors that it has touched in a state that can be stored, or it is undone. Both take time in
 * proportion to those actors only.
 */

import { ACTORS_MAX, SYSTEM_BYTES_MAX } from '../../protocol/cluster/replicated-actor.ts';
import type { Extension } from '../cluster-member/json-value.ts';
import { type ActorNode, encodeActor, isListed, type NodeState } from './actor-node.ts';
import { runTask, type Steps, type Task } from './task-queue.ts';

export class ActorTree {
  /** The next key of an actor or a timer. */
  serial: number;
  readonly #extension: Extension;
  readonly #nodes = new Map<number, ActorNode>();
  readonly #systemIds = new Map<string, ActorNode>();
  #bytes = 0;
  /** The states from before the open transaction. */
  #undo: Map<ActorNode, NodeState> | undefined;
  /** The stored forms that have changed since `takeChanges`. */
  #changes = new Map<ActorNode, unknown>();

  constructor(serial: number, extension: Extension) {
    this.serial = serial;
    this.#extension = extension;
  }

  get isInTransaction(): boolean {
    return this.#undo !== undefined;
  }

  /** The number of actors that the open transaction has touched. */
  get touchedCount(): number {
    return this.#undo?.size ?? 0;
  }

  get(key: number): ActorNode | undefined {
    return this.#nodes.get(key);
  }

  find(systemId: string): ActorNode | undefined {
    return this.#systemIds.get(systemId);
  }

  list(): ActorNode[] {
    return [...this.#nodes.values()];
  }

  /** Outside a transaction, it loads a state that is already committed. */
  update(node: ActorNode, changes: Partial<NodeState> = {}): void {
    if (this.#undo && !this.#undo.has(node)) this.#undo.set(node, node.state);
    this.#setState(node, { ...node.state, ...changes });
  }

  /**
   * Whatever runs during a pause is outside the transaction.
   *
   * @throws The error of `run`, or one for the user if the result cannot be stored.
   */
  *transact(run: Task): Steps {
    const undo = new Map<ActorNode, NodeState>();
    const [serial, bytes, count] = [this.serial, this.#bytes, this.#nodes.size];
    this.#undo = undo;
    try {
      for (const _ of runTask(run)) yield* this.#pause();
      const encoded: [ActorNode, unknown][] = [];
      for (const node of undo.keys()) {
        encoded.push([node, this.#encode(node)]);
        yield* this.#pause();
      }
      if (this.#bytes > Math.max(bytes, SYSTEM_BYTES_MAX))
        throw new Error(describeExcess(`${this.#bytes} bytes as JSON`, SYSTEM_BYTES_MAX));
      if (this.#nodes.size > Math.max(count, ACTORS_MAX))
        throw new Error(describeExcess(`${this.#nodes.size} actors`, ACTORS_MAX));
      for (const [node, json] of encoded) this.#changes.set(node, json);
    } catch (error) {
      for (const [node, state] of undo) {
        this.#setState(node, state);
        node.mailbox.length = 0;
        node.deferred.length = 0;
      }
      this.serial = serial;
      throw error;
    } finally {
      this.#undo = undefined;
    }
  }

  /** Returns the actors that may have changed. A removed one has its last state, if that is JSON. */
  takeChanges(): ReadonlyMap<ActorNode, unknown> {
    const changes = this.#changes;
    this.#changes = new Map();
    return changes;
  }

  *#pause(): Steps {
    const undo = this.#undo;
    this.#undo = undefined;
    yield;
    this.#undo = undo;
  }

  #encode(node: ActorNode): unknown {
    // No `stopChild` by id could remove it later.
    if (node.state.phase === 'ended' && !isListed(node)) this.update(node, { isStored: false });
    try {
      const { json, bytes } = encodeActor(node, this.#extension);
      if (bytes !== node.state.bytes) this.update(node, { bytes });
      return json;
    } catch (error) {
      if (node.state.isStored) throw error;
      return undefined;
    }
  }

  #setState(node: ActorNode, state: NodeState): void {
    const { key, parent, origin, state: before } = node;
    node.state = state;
    this.#bytes += (state.isStored ? state.bytes : 0) - (before.isStored ? before.bytes : 0);
    if (state.isStored && !before.isStored) {
      this.#nodes.set(key, node);
      parent?.children.add(node);
    } else if (before.isStored && !state.isStored) {
      this.#nodes.delete(key);
      parent?.children.delete(node);
    }
    if (origin.systemId === undefined) return;
    if (state.isRegistered) this.#systemIds.set(origin.systemId, node);
    else if (this.#systemIds.get(origin.systemId) === node) this.#systemIds.delete(origin.systemId);
  }
}

const describeExcess = (size: string, limit: number): string =>
  `the actor system would have ${size}, but the limit is ${limit}; remove finished children with \`stopChild\``;
