/**
 * Determines which in-flight messages are still relevant. A message can be discarded if it has no
 * effect in any state that its receiver can still reach, and if all replies to it are irrelevant
 * too. Global states that differ only in such messages have the same future behaviour.
 * This reduction is analogous to dead-variable elimination. It is computed from the machines
 * themselves, so it is as sound for a machine with an injected bug as for a correct one.
 * Fewer states are reachable once the fault budget allows no more crashes or no more timeouts, so
 * there is one table for each combination of these two conditions.
 */

import type { NodeTransitions } from './node-transitions.ts';
import type { NodeGraph, Reachability } from './reachable-node-states.ts';

/**
 * A bit set of message ids. The relevance tables hold one bit set for each local state of a node.
 */
type BitSet = Uint32Array;
/**
 * Whether a message can still have an effect. The value is a boolean if this is known. Otherwise it
 * lists the ids of the replies that the message triggers, and the message matters only if one of
 * them does.
 */
type Relevance = readonly number[] | boolean;
interface Table {
  /** For each local state, the messages that can still change the node's state. */
  readonly changes: ReadonlyMap<number, BitSet>;
  /**
   * For each local state, the messages that can still change the node's state or trigger a reply.
   */
  readonly reacts: ReadonlyMap<number, BitSet>;
  /** Caches whether a message can still have an effect, indexed by local state and message id. */
  readonly cache: Relevance[][];
}

const hasBit = (bits: BitSet | undefined, envelope: number): boolean =>
  bits === undefined || ((bits[envelope >>> 5] as number) & (1 << (envelope & 31))) !== 0;
const setBit = (bits: BitSet, envelope: number): void => {
  bits[envelope >>> 5] = (bits[envelope >>> 5] as number) | (1 << (envelope & 31));
};

export class MessageRelevance {
  readonly #reachability: Reachability;
  readonly #transitions: NodeTransitions;
  readonly #tables: readonly Table[];

  constructor(reachability: Reachability, transitions: NodeTransitions) {
    this.#reachability = reachability;
    this.#transitions = transitions;
    this.#tables = [0, 1, 2, 3].map((left) => this.#buildTable(left));
  }

  /** Returns true if an in-flight message can still have an effect in a global state. */
  isRelevant(state: Int32Array, envelope: number, faultsLeft: number): boolean {
    const table = this.#tables[faultsLeft] as Table;
    const local = state[this.#transitions.receivers[envelope] as number] as number;
    const relevance =
      table.cache[local]?.[envelope] ??
      this.#computeRelevance(table, { local, envelope, faultsLeft });
    if (typeof relevance === 'boolean') return relevance;
    for (const reply of relevance) {
      const receiver = state[this.#transitions.receivers[reply] as number] as number;
      if (hasBit(table.reacts.get(receiver), reply)) return true;
    }
    return false;
  }

  #computeRelevance(
    table: Table,
    { local, envelope, faultsLeft }: { local: number; envelope: number; faultsLeft: number },
  ): Relevance {
    let relevance: Relevance = hasBit(table.reacts.get(local), envelope);
    if (relevance && !hasBit(table.changes.get(local), envelope)) {
      relevance = this.#findReplies(envelope, local, faultsLeft);
    }
    const cacheRow = table.cache[local] ?? [];
    cacheRow[envelope] = relevance;
    table.cache[local] = cacheRow;
    return relevance;
  }

  /** Returns all replies that a message can trigger without changing the receiver's state. */
  #findReplies(envelope: number, local: number, faultsLeft: number): number[] {
    const { edges } = this.#graphOf(envelope);
    const replies = new Set<number>();
    const seen = new Set([local]);
    // This loop also visits elements that are added to the `Set` during iteration.
    for (const state of seen) {
      for (const reply of this.#reachability.effectOf(state, envelope)?.envelopes ?? []) {
        replies.add(reply);
      }
      for (const { to, needs } of edges.get(state) ?? []) {
        if ((needs & ~faultsLeft) === 0) seen.add(to);
      }
    }
    return [...replies];
  }

  #graphOf(envelope: number): NodeGraph {
    return this.#reachability.graphs[this.#transitions.receivers[envelope] as number] as NodeGraph;
  }

  #buildTable(faultsLeft: number): Table {
    const size = (Math.max(0, ...this.#reachability.envelopes) >>> 5) + 1;
    const changes = new Map<number, BitSet>();
    const reacts = new Map<number, BitSet>();
    this.#reachability.graphs.forEach(({ edges }, node) => {
      const envelopes = this.#reachability.envelopes.filter(
        (envelope) => this.#transitions.receivers[envelope] === node,
      );
      for (const local of edges.keys()) {
        const [changed, reacting] = [new Uint32Array(size), new Uint32Array(size)];
        for (const envelope of envelopes) {
          const effect = this.#reachability.effectOf(local, envelope);
          if (!effect) continue;
          setBit(reacting, envelope);
          const isChange =
            effect.next !== local || effect.affectsHistory || effect.violation !== undefined;
          if (isChange) setBit(changed, envelope);
        }
        changes.set(local, changed);
        reacts.set(local, reacting);
      }
      const predecessors = findPredecessors(edges, faultsLeft);
      propagateBackwards(changes, predecessors, edges.keys());
      propagateBackwards(reacts, predecessors, edges.keys());
    });
    return { changes, reacts, cache: [] };
  }
}

type Predecessors = ReadonlyMap<number, readonly number[]>;

const findPredecessors = (edges: NodeGraph['edges'], faultsLeft: number): Predecessors => {
  const predecessors = new Map<number, number[]>();
  for (const [from, outgoing] of edges) {
    for (const { to, needs } of outgoing) {
      if ((needs & ~faultsLeft) !== 0 || to === from) continue;
      predecessors.getOrInsert(to, []).push(from);
    }
  }
  return predecessors;
};

/**
 * Propagates bit sets backwards through the state graph, until each state's set includes the sets
 * of all states that are reachable from it.
 */
const propagateBackwards = (
  bits: Map<number, BitSet>,
  predecessors: Predecessors,
  all: Iterable<number>,
): void => {
  const worklist = [...all];
  for (let local = worklist.pop(); local !== undefined; local = worklist.pop()) {
    const localBits = bits.get(local) as BitSet;
    for (const predecessor of predecessors.get(local) ?? []) {
      if (unionInto(bits.get(predecessor) as BitSet, localBits)) worklist.push(predecessor);
    }
  }
};

const unionInto = (into: BitSet, from: BitSet): boolean => {
  let hasGrown = false;
  for (let word = 0; word < into.length; word += 1) {
    const joined = (into[word] as number) | (from[word] as number);
    if (joined >>> 0 === into[word]) continue;
    into[word] = joined;
    hasGrown = true;
  }
  return hasGrown;
};
