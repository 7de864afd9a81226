/**
 * Computes the initial state of a model by running its initialisation steps. No faults occur,
 * messages are delivered in the order in which they were sent, and writes complete immediately.
 * This lets a search start from a state that already has a leader.
 */
import type { AbstractLog } from './abstract-log.ts';
import type { Envelope } from './envelope.ts';
import { emptyHistory, extendHistory, type History } from './history-variables.ts';
import type { Model, OpeningStep } from './model.ts';
import { type NodeModel, type NodeState, NodeView, type Stimulus } from './node-model.ts';

export interface InitialState {
  readonly locals: readonly NodeState[];
  readonly envelopes: readonly Envelope[];
  readonly history: History;
  /** The abstract log, or undefined if the model has none. */
  readonly log: unknown;
}

export const playOpening = (nodes: NodeModel, model: Model): InitialState => {
  const opening = new Opening(nodes, model);
  for (const act of model.opening ?? []) opening.act(act);
  const { locals, inFlight: envelopes, history, log } = opening;
  return { locals, envelopes, history, log };
};

class Opening {
  readonly locals: NodeState[];
  readonly inFlight: Envelope[] = [];
  history = emptyHistory;
  log: unknown;
  readonly #nodes: NodeModel;
  readonly #names: readonly string[];
  readonly #abstractLog: AbstractLog | undefined;
  readonly #cutOff = new Set<string>();
  readonly #delayed = new Set<string>();
  #envelopes: Envelope[] = [];

  constructor(nodes: NodeModel, { setup, disks, abstractLog }: Model) {
    this.#nodes = nodes;
    this.#abstractLog = abstractLog;
    this.log = abstractLog?.initial;
    this.#names = setup.nodes;
    this.locals = setup.nodes.map((node) => nodes.down(node, disks?.(node) ?? {}));
    for (const node of setup.nodes) this.#take(node, { kind: 'start' });
    // Discard the messages that nodes send during start-up.
    this.#envelopes = [];
  }

  act(act: OpeningStep): void {
    if ('begins' in act) {
      this.#take(act.node, { kind: 'inject', event: act.begins });
      this.inFlight.push(...this.#envelopes.splice(0));
      return;
    }
    if ('cutsOff' in act) this.#cutOff.add(act.cutsOff);
    else if ('delays' in act) this.#delayed.add(`${act.delays} ${act.to}`);
    else if ('asks' in act) this.#take(act.node, { kind: 'inject', event: act.asks });
    else {
      const { timers } = this.#local(act.node);
      const timer = timers.find(({ id }) => id.includes(`.${act.fires}.`));
      if (!timer) throw new Error(`${act.node} has no timer ${act.fires}`);
      this.#take(act.node, { kind: 'fire', timer });
    }
    this.#deliverAll();
  }

  #deliverAll(): void {
    for (;;) {
      const writing = this.locals.find(({ writes }) => writes.length > 0);
      const envelope = writing ? undefined : this.#envelopes.shift();
      if (writing) this.#take(writing.node, { kind: 'write' });
      else if (!envelope && this.#offerNext()) continue;
      else if (!envelope) return;
      else if (this.#delayed.has(`${envelope.message.type} ${envelope.to}`))
        this.inFlight.push(envelope);
      else if (this.#isCut(envelope)) continue;
      else this.#take(envelope.to, { kind: 'receive', envelope });
    }
  }

  #isCut({ from, to }: Envelope): boolean {
    return this.#cutOff.has(from) !== this.#cutOff.has(to);
  }

  #local(node: string): NodeState {
    return this.locals[this.#names.indexOf(node)] as NodeState;
  }

  #take(node: string, stimulus: Stimulus): void {
    const was = this.#local(node);
    const { local, envelopes, events } = this.#nodes.take(was, stimulus);
    this.locals[this.#names.indexOf(node)] = local;
    this.#envelopes.push(...envelopes);
    const after = new NodeView(this.#nodes, local);
    if (this.#abstractLog) {
      const before = new NodeView(this.#nodes, was);
      const transition = { before, stimulus, after, envelopes, events };
      this.log = this.#abstractLog.outcomes(this.log, transition)[0]?.log;
      return;
    }
    const next = extendHistory(this.history, after, events);
    if (next.wrong !== undefined) throw new Error(next.wrong);
    this.history = next.history;
  }

  /**
   * Delivers one pending event from the abstract log to a node. Returns false if no event is
   * pending.
   */
  #offerNext(): boolean {
    for (const local of this.locals) {
      const offers = this.#abstractLog?.offers(this.log, new NodeView(this.#nodes, local)) ?? [];
      const next = offers.find(({ fault }) => fault === null);
      if (!next) continue;
      this.#take(local.node, { kind: 'inject', event: next.event });
      return true;
    }
    return false;
  }
}
