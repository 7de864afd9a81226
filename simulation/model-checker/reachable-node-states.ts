/**
 * Computes every local state that each node could reach if any message could arrive at any time,
 * and every message that could ever be sent. This over-approximates what the search can reach. The
 * result is still small, because its size is the sum of the nodes' state counts, whereas the global
 * state space grows with their product.
 */
import { faultKinds } from './fault-budget.ts';
import type { NodeTransitions, TransitionResult } from './node-transitions.ts';

/** The kind of fault that a transition involves, as a bit mask: none, a crash or a timeout. */
export const [ALWAYS, BY_CRASH, BY_TIMEOUT] = [0, 1, 2];

export interface Edge {
  readonly to: number;
  readonly needs: number;
}

/** The state graph of one node: its local state ids and the transitions between them. */
export interface NodeGraph {
  readonly edges: ReadonlyMap<number, readonly Edge[]>;
}

export interface Reachability {
  readonly graphs: readonly NodeGraph[];
  /** Ids of all messages that could be sent. */
  readonly envelopes: readonly number[];
  /**
   * Returns the effect of a message on a local state of its receiver, or undefined if it has no
   * effect.
   */
  readonly effectOf: (local: number, envelope: number) => TransitionResult | undefined;
}

const toFaultMask = (fault: number): number => {
  if (fault === faultKinds.indexOf('crashes')) return BY_CRASH;
  return fault === faultKinds.indexOf('timeouts') ? BY_TIMEOUT : ALWAYS;
};

/** The initial state of a search: the local state of each node and the in-flight messages. */
export interface SearchStart {
  readonly locals: readonly number[];
  readonly envelopes: readonly number[];
}

export interface ReachabilityLimits {
  readonly stepsMax: number;
  /** Counts the local states of all nodes. */
  readonly statesMax: number;
}

/**
 * A faulty machine may request a write for each copy of a message. Its states are then endless, and
 * each takes longer than the last, so the limit on steps would be reached only after hours.
 */
const PENDING_WRITES_MAX = 16;

/** Runs the reachability analysis. Returns undefined if it exceeds a limit. */
export const findReachable = (
  transitions: NodeTransitions,
  start: SearchStart,
  limits: ReachabilityLimits,
): Reachability | undefined => {
  const search = new ReachabilitySearch(transitions, start);
  return search.run(limits) ? search : undefined;
};

class ReachabilitySearch implements Reachability {
  readonly graphs: readonly { readonly edges: Map<number, Edge[]> }[];
  readonly envelopes: number[] = [];
  readonly #transitions: NodeTransitions;
  readonly #seenEnvelopes = new Set<number>();
  readonly #envelopesTo: readonly number[][];
  /**
   * The work list. Each item is a node, a local state and a message id. The id -1 stands for the
   * transitions that the node can take without receiving a message.
   */
  readonly #worklist: [number, number, number][] = [];
  #stateCount = 0;
  #isEndless = false;

  constructor(transitions: NodeTransitions, { locals, envelopes }: SearchStart) {
    this.#transitions = transitions;
    this.graphs = locals.map(() => ({ edges: new Map() }));
    this.#envelopesTo = locals.map(() => []);
    locals.forEach((local, node) => {
      this.#addState(node, local);
    });
    for (const envelope of envelopes) this.#addEnvelope(envelope);
  }

  run({ stepsMax, statesMax }: ReachabilityLimits): boolean {
    let count = 0;
    for (let next = this.#worklist.pop(); next; next = this.#worklist.pop()) {
      const [node, local, envelope] = next;
      count += 1;
      if (count > stepsMax || this.#stateCount > statesMax || this.#isEndless) return false;
      if (envelope >= 0) this.#deliver(node, local, envelope);
      else {
        for (const { stimulus, fault } of this.#transitions.enabledSteps(local)) {
          this.#addEdge(node, local, this.#transitions.apply(local, stimulus), toFaultMask(fault));
        }
        for (const { stimulus } of this.#transitions.ticksOf(local)) {
          this.#addEdge(node, local, this.#transitions.apply(local, stimulus), ALWAYS);
        }
      }
    }
    return true;
  }

  effectOf = (local: number, envelope: number): TransitionResult | undefined => {
    if (!this.#transitions.isUp(local)) return undefined;
    const result = this.#transitions.apply(local, this.#transitions.deliveries[envelope] as number);
    return result.isStuttering && result.violation === undefined ? undefined : result;
  };

  #deliver(node: number, local: number, envelope: number): void {
    const result = this.effectOf(local, envelope);
    if (result) this.#addEdge(node, local, result, ALWAYS);
  }

  #addEdge(node: number, local: number, result: TransitionResult, needs: number): void {
    if (!result.isWithinBounds) return;
    this.graphs[node]?.edges.get(local)?.push({ to: result.next, needs });
    this.#addState(node, result.next);
    for (const envelope of result.envelopes) this.#addEnvelope(envelope);
  }

  #addState(node: number, local: number): void {
    const edges = this.graphs[node]?.edges;
    if (!edges || edges.has(local)) return;
    edges.set(local, []);
    this.#stateCount += 1;
    this.#isEndless ||= this.#transitions.view(local).local.writes.length > PENDING_WRITES_MAX;
    this.#worklist.push([node, local, -1]);
    for (const envelope of this.#envelopesTo[node] ?? [])
      this.#worklist.push([node, local, envelope]);
  }

  #addEnvelope(envelope: number): void {
    if (this.#seenEnvelopes.has(envelope)) return;
    this.#seenEnvelopes.add(envelope);
    this.envelopes.push(envelope);
    const node = this.#transitions.receivers[envelope] as number;
    this.#envelopesTo[node]?.push(envelope);
    for (const local of this.graphs[node]?.edges.keys() ?? []) {
      this.#worklist.push([node, local, envelope]);
    }
  }
}
