/**
 * Determines which in-flight messages are still relevant. A message can be removed from the bag if
 * it has no effect in any state that its receiver can still reach, and if all replies to it are
 * irrelevant too. Global states that differ only in such messages have the same future behaviour.
 *
 * This is a dead-data reduction. It is computed from the machines themselves, so it is as sound for
 * a machine with an injected bug as for a correct one.
 *
 * Fewer states are reachable once the budget for crashes or timeouts is used up, so there is one
 * table for each combination of the two.
 */

import type { NodeTransitions } from './node-transitions.ts';
import type { NodeGraph, Reachability } from './reachable-node-states.ts';

/** A bit set of envelope ids. The tables hold one for each local state. */
type Bits = Uint32Array;
/** A boolean if a message's relevance is known, or the ids of the replies on which it depends. */
type Verdict = readonly number[] | boolean;
interface Table {
  /** For each local state, the messages that can still change the node's state. */
  readonly changes: ReadonlyMap<number, Bits>;
  /**
   * For each local state, the messages that can still change the node's state or trigger a reply.
   */
  readonly reacts: ReadonlyMap<number, Bits>;
  /** Cached relevance, indexed by local state and envelope id. */
  readonly verdicts: Verdict[][];
}

const has = (bits: Bits | undefined, envelope: number): boolean =>
  bits === undefined || ((bits[envelope >>> 5] as number) & (1 << (envelope & 31))) !== 0;
const put = (bits: Bits, envelope: number): void => {
  bits[envelope >>> 5] = (bits[envelope >>> 5] as number) | (1 << (envelope & 31));
};

export class MessageRelevance {
  readonly #reachability: Reachability;
  readonly #transitions: NodeTransitions;
  readonly #tables: readonly Table[];

  constructor(reachability: Reachability, transitions: NodeTransitions) {
    this.#reachability = reachability;
    this.#transitions = transitions;
    this.#tables = [0, 1, 2, 3].map((left) => this.#tableOf(left));
  }

  /** Returns true if an in-flight message is still relevant in a global state. */
  matters(state: Int32Array, envelope: number, faultsLeft: number): boolean {
    const table = this.#tables[faultsLeft] as Table;
    const local = state[this.#transitions.receivers[envelope] as number] as number;
    const verdict =
      table.verdicts[local]?.[envelope] ?? this.#judge(table, { local, envelope, faultsLeft });
    if (typeof verdict === 'boolean') return verdict;
    for (const answer of verdict) {
      const receiver = state[this.#transitions.receivers[answer] as number] as number;
      if (has(table.reacts.get(receiver), answer)) return true;
    }
    return false;
  }

  #judge(
    table: Table,
    { local, envelope, faultsLeft }: { local: number; envelope: number; faultsLeft: number },
  ): Verdict {
    let verdict: Verdict = has(table.reacts.get(local), envelope);
    if (verdict && !has(table.changes.get(local), envelope)) {
      verdict = this.#answersTo(envelope, local, faultsLeft);
    }
    const verdicts = table.verdicts[local] ?? [];
    verdicts[envelope] = verdict;
    table.verdicts[local] = verdicts;
    return verdict;
  }

  /** Returns all possible replies to a message that does not change its receiver's state. */
  #answersTo(envelope: number, local: number, faultsLeft: number): number[] {
    const { edges } = this.#graphOf(envelope);
    const answers = new Set<number>();
    const seen = new Set([local]);
    // Iterating over a `Set` also visits the elements that are added during the loop.
    for (const state of seen) {
      for (const answer of this.#reachability.effectOf(state, envelope)?.envelopes ?? []) {
        answers.add(answer);
      }
      for (const { to, needs } of edges.get(state) ?? []) {
        if ((needs & ~faultsLeft) === 0) seen.add(to);
      }
    }
    return [...answers];
  }

  #graphOf(envelope: number): NodeGraph {
    return this.#reachability.graphs[this.#transitions.receivers[envelope] as number] as NodeGraph;
  }

  #tableOf(faultsLeft: number): Table {
    const size = (Math.max(0, ...this.#reachability.envelopes) >>> 5) + 1;
    const changes = new Map<number, Bits>();
    const reacts = new Map<number, Bits>();
    this.#reachability.graphs.forEach(({ edges }, node) => {
      const envelopes = this.#reachability.envelopes.filter(
        (envelope) => this.#transitions.receivers[envelope] === node,
      );
      for (const local of edges.keys()) {
        const [changed, reacting] = [new Uint32Array(size), new Uint32Array(size)];
        for (const envelope of envelopes) {
          const effect = this.#reachability.effectOf(local, envelope);
          if (!effect) continue;
          put(reacting, envelope);
          const isChange = effect.next !== local || effect.isHistoric || effect.wrong !== undefined;
          if (isChange) put(changed, envelope);
        }
        changes.set(local, changed);
        reacts.set(local, reacting);
      }
      const incoming = incomingOf(edges, faultsLeft);
      spread(changes, incoming, edges.keys());
      spread(reacts, incoming, edges.keys());
    });
    return { changes, reacts, verdicts: [] };
  }
}

type Incoming = ReadonlyMap<number, readonly number[]>;

const incomingOf = (edges: NodeGraph['edges'], faultsLeft: number): Incoming => {
  const incoming = new Map<number, number[]>();
  for (const [from, outgoing] of edges) {
    for (const { to, needs } of outgoing) {
      if ((needs & ~faultsLeft) !== 0 || to === from) continue;
      const known = incoming.get(to);
      if (known) known.push(from);
      else incoming.set(to, [from]);
    }
  }
  return incoming;
};

/**
 * Propagates bit sets backwards along the edges, until each state has the bits of all states
 * reachable from it.
 */
const spread = (bits: Map<number, Bits>, incoming: Incoming, all: Iterable<number>): void => {
  const waiting = [...all];
  for (let local = waiting.pop(); local !== undefined; local = waiting.pop()) {
    const known = bits.get(local) as Bits;
    for (const former of incoming.get(local) ?? []) {
      if (join(bits.get(former) as Bits, known)) waiting.push(former);
    }
  }
};

const join = (into: Bits, from: Bits): boolean => {
  let hasGrown = false;
  for (let word = 0; word < into.length; word += 1) {
    const joined = (into[word] as number) | (from[word] as number);
    if (joined >>> 0 === into[word]) continue;
    into[word] = joined;
    hasGrown = true;
  }
  return hasGrown;
};
