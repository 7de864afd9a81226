/**
 * Runs one node as a pure function. It maps a local state (machines, bus, timers, disk and wire
 * layer) and a stimulus to the next local state and the messages sent.
 *
 * Every timestamp is zero. In untimed models, an armed timer may fire at any time. In timed models
 * (`discrete-time.ts`), the clock also stays at zero and deadlines are shifted instead, unless the
 * model uses absolute clocks.
 *
 * Events are ordered as on the real bus, because the model uses the bus's own functions. The
 * routing table determines the receivers of an event, and `createQueue` creates one queue for the
 * bus and one mailbox per machine, as XState does. When a machine's own timer fires, the events
 * that it emits enter an idle bus one at a time, so all reactions to the first event are processed
 * before the second event. `test/simulation/model-checker/event-order.test.ts` compares this order
 * with that of real actors.
 */
import type { AnyStateMachine, EventObject } from 'xstate';
import {
  createQueue,
  type RoutingTable,
  receiversOf,
  routingTableOf,
} from '../../actors/bus/bus.ts';
import { isOpen } from '../../protocol/cluster/codec.ts';
import type { BusEvent, Emitted, Send, Write } from '../../protocol/cluster/event.ts';
import { canonicalText } from '../canonical-text.ts';
import { answeredOf, normalForms } from './context-normal-form.ts';
import {
  advanceDeadlines,
  type Deadlines,
  isTimed,
  shifts,
  type Time,
  timedNormalForms,
} from './discrete-time.ts';
import { applyWrite, type Disk } from './disk-model.ts';
import { type Envelope, WireModel } from './envelope.ts';
import { type Effect, PureMachine } from './pure-machine.ts';

export interface Timer {
  readonly concern: string;
  readonly id: string;
  readonly event: EventObject;
}

/**
 * The complete local state of one node. When a node is down, only its disk and environment are
 * retained.
 */
export interface NodeState {
  readonly node: string;
  readonly isUp: boolean;
  /** The interned id of each machine's snapshot, in the order of the machines. */
  readonly snapshots: readonly number[];
  readonly timers: readonly Timer[];
  readonly alarms: readonly string[];
  /** Deadlines of the `clock.wake` timers that have one. Present only in timed models. */
  readonly deadlines?: Deadlines;
  /** Pending writes, which are not yet durable. */
  readonly writes: readonly Write[];
  readonly disk: Disk;
  /** The id of the node's cluster, as known to the wire layer. */
  readonly group: string;
  /** The node's clock reading, in models with absolute clocks. */
  readonly nowMs?: number;
  /** The state of the environment, which survives a crash of the node. */
  readonly environment?: unknown;
}

/**
 * A component outside the node, such as its lamps, that handles some of the node's requests
 * synchronously and survives its crashes.
 */
export interface Environment {
  readonly receives: readonly string[];
  readonly initial: unknown;
  /** Returns the next state of the environment and the events that it emits on the node's bus. */
  readonly handle: (
    environment: unknown,
    event: BusEvent,
    node: string,
  ) => { readonly environment: unknown; readonly emits: readonly Emitted[] };
  readonly advance: (environment: unknown, by: number) => unknown;
}

export type Stimulus =
  | { readonly kind: 'receive'; readonly envelope: Envelope }
  | { readonly kind: 'fire'; readonly timer: Timer }
  | { readonly kind: 'ring'; readonly alarm: string }
  | { readonly kind: 'write' }
  | { readonly kind: 'crash'; readonly durable: number }
  | { readonly kind: 'start' }
  /** Advances the node's clock. */
  | { readonly kind: 'tick'; readonly by: number }
  | { readonly kind: 'inject'; readonly event: Emitted };

export interface TurnResult {
  readonly local: NodeState;
  readonly envelopes: readonly Envelope[];
  /** All events that passed over the node's bus, in order. */
  readonly events: readonly BusEvent[];
}

export interface NodeSetup {
  /** The node's machines, in the order in which they receive an event. */
  readonly concerns: Readonly<Record<string, AnyStateMachine>>;
  readonly nodes: readonly string[];
  /** Returns the input of each machine when the node starts. */
  readonly inputs: (node: string, disk: Disk) => Readonly<Record<string, unknown>>;
  /** Returns the events that the omitted machines would emit each time the node starts. */
  readonly startEvents: (node: string, disk: Disk) => readonly Emitted[];
  /** Returns true if the modelled network carries a message. All other messages are discarded. */
  readonly isCarried?: (send: Send, from: string) => boolean;
  /** The time model. If it is omitted, the model is untimed. */
  readonly time?: Time;
  /**
   * Marks the disk when the node crashes, so that properties can later identify what happened
   * before the crash.
   */
  readonly markCrash?: (disk: Disk) => Disk;
  readonly environment?: Environment;
  /** Returns the incarnation of a node that starts from this disk. Defaults to 1. */
  readonly incarnationOf?: (disk: Disk) => number;
}

export const storeOf = (node: string): string => `store-${node}`;

export class NodeModel {
  readonly setup: NodeSetup;
  readonly machines: Readonly<Record<string, PureMachine>>;
  readonly concerns: readonly string[];
  readonly routingTable: RoutingTable;
  readonly #wire = new WireModel();

  constructor(setup: NodeSetup) {
    this.setup = setup;
    this.concerns = Object.keys(setup.concerns);
    this.machines = Object.fromEntries(
      Object.entries(setup.concerns).map(([name, machine]) => [
        name,
        new PureMachine(machine, this.#isTimed(name) ? timedNormalForms[name] : normalForms[name]),
      ]),
    );
    this.routingTable = routingTableOf(setup.concerns, {
      clock: ['clock.wake'],
      storage: ['storage.write'],
      ...(setup.environment && { environment: setup.environment.receives }),
      wire: ['wire.send', 'genesis.formed'],
    });
  }

  down(
    node: string,
    disk: Disk,
    environment: unknown = this.setup.environment?.initial,
  ): NodeState {
    return {
      node,
      isUp: false,
      snapshots: [],
      timers: [],
      alarms: [],
      writes: [],
      disk,
      group: '',
      ...(this.setup.time?.runs && { nowMs: 0 }),
      ...(environment !== undefined && { environment }),
    };
  }

  /**
   * Applies a stimulus to a node and returns the result. Propagates any error that a machine
   * throws.
   */
  take(local: NodeState, stimulus: Stimulus): TurnResult {
    if (stimulus.kind === 'crash') {
      const disk = local.writes.slice(0, stimulus.durable).reduce(applyWrite, local.disk);
      const left = this.setup.markCrash?.(disk) ?? disk;
      return { local: this.down(local.node, left, local.environment), envelopes: [], events: [] };
    }
    if (stimulus.kind === 'tick') {
      return { local: this.#advance(local, stimulus.by), envelopes: [], events: [] };
    }
    const turn = new Turn(this, local);
    turn.take(stimulus);
    return turn.result(this.#wire);
  }

  #isTimed(concern: string): boolean {
    return this.setup.time?.concerns.includes(concern) ?? false;
  }

  /** Returns the local state after the node's clock has advanced and nothing else has happened. */
  #advance(local: NodeState, by: number): NodeState {
    const { time, environment } = this.setup;
    if (!time) return local;
    const old = {
      ...local,
      ...(environment && { environment: environment.advance(local.environment, by) }),
    };
    if (!local.isUp) return old;
    const deadlines = advanceDeadlines(local.deadlines ?? {}, by, time);
    if (time.runs) return this.#normalise({ ...old, deadlines, nowMs: (local.nowMs ?? 0) + by });
    const snapshots = local.snapshots.map((snapshot, k) => {
      const name = this.concerns[k] as string;
      const shift = this.#isTimed(name) ? shifts[name] : undefined;
      if (!shift) return snapshot;
      const machine = this.machines[name] as PureMachine;
      const moved = machine.withContext(snapshot, shift(machine.contextOf(snapshot), by));
      return machine.normalised(moved, 0);
    });
    return { ...old, snapshots, deadlines };
  }

  /**
   * Normalises the contexts again after a tick. With absolute clocks, elapsed time can make parts
   * of a context irrelevant.
   */
  #normalise(local: NodeState): NodeState {
    const snapshots = local.snapshots.map((snapshot, k) =>
      (this.machines[this.concerns[k] as string] as PureMachine).normalised(
        snapshot,
        0,
        local.nowMs,
      ),
    );
    return { ...local, snapshots };
  }
}

/** Read access to the states and contexts of a node's machines, by machine id. */
export class NodeView {
  readonly local: NodeState;
  readonly #model: NodeModel;

  constructor(model: NodeModel, local: NodeState) {
    this.#model = model;
    this.local = local;
  }

  /** Returns a machine's context, or undefined if the node is down or does not run that machine. */
  contextOf(concern: string): unknown {
    const snapshot = this.local.snapshots[this.#model.concerns.indexOf(concern)];
    if (snapshot === undefined) return undefined;
    return this.#model.machines[concern]?.contextOf(snapshot);
  }

  stateOf(concern: string): string {
    const snapshot = this.local.snapshots[this.#model.concerns.indexOf(concern)];
    if (snapshot === undefined) return '';
    return this.#model.machines[concern]?.stateOf(snapshot) ?? '';
  }
}

/** A timestamp that is later than every deadline. */
const LONG_AFTER_MS = 1e9;

const byText = <T>(values: readonly T[]): T[] =>
  values
    .map((value) => [canonicalText(value), value] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, value]) => value);

/** Processes one stimulus to completion, until the bus and all mailboxes are empty. */
class Turn {
  readonly #model: NodeModel;
  readonly #node: string;
  readonly #snapshots: number[];
  readonly #timers: Map<string, Timer>;
  readonly #alarms: Set<string>;
  readonly #deadlines: Map<string, number>;
  #writes: Write[];
  #disk: Disk;
  #group: string;
  #environment: unknown;
  /** The node's clock reading. It is zero unless clocks are absolute. */
  readonly #nowMs: number;
  readonly #sends: { send: Send; group: string }[] = [];
  readonly #events: BusEvent[] = [];
  readonly #put: (event: EventObject & { at: number }) => void;
  #envelope: Envelope | undefined;
  readonly #mailboxes = new Map<string, (event: EventObject) => void>();

  constructor(model: NodeModel, local: NodeState) {
    this.#model = model;
    this.#node = local.node;
    this.#snapshots = [...local.snapshots];
    this.#timers = new Map(local.timers.map((timer) => [`${timer.concern} ${timer.id}`, timer]));
    this.#alarms = new Set(local.alarms);
    this.#deadlines = new Map(Object.entries(local.deadlines ?? {}));
    this.#writes = [...local.writes];
    this.#disk = local.disk;
    this.#group = local.group;
    this.#environment = local.environment;
    this.#nowMs = local.nowMs ?? 0;
    this.#put = createQueue((event) => {
      this.#events.push(event as BusEvent);
      for (const id of receiversOf(model.routingTable, event)) {
        const mailbox = this.#mailboxes.get(id);
        if (mailbox) mailbox(event);
        else this.#effect(event as BusEvent);
      }
    });
    model.concerns.forEach((name, k) => {
      const step = (event: EventObject) => this.#step(name, k, event);
      this.#mailboxes.set(name, createQueue(step));
    });
  }

  take(stimulus: Stimulus): void {
    switch (stimulus.kind) {
      case 'start':
        this.#start();
        break;
      case 'receive':
        this.#envelope = stimulus.envelope;
        if (this.#isForUs(stimulus.envelope)) this.#receive(stimulus.envelope);
        break;
      case 'fire': {
        const { concern, id, event } = stimulus.timer;
        this.#timers.delete(`${concern} ${id}`);
        this.#mailboxes.get(concern)?.(event);
        break;
      }
      case 'ring': {
        const { alarm: id } = stimulus;
        const atMs = this.#deadlines.get(id);
        this.#alarms.delete(id);
        this.#deadlines.delete(id);
        const at = atMs === undefined ? LONG_AFTER_MS : this.#nowMs;
        this.#emit({ type: 'clock.due', id, atMs: this.#nowMs + (atMs ?? 0) }, at);
        break;
      }
      case 'write': {
        const [write, ...rest] = this.#writes;
        if (!write) throw new Error('no write is pending');
        this.#writes = rest;
        this.#disk = applyWrite(this.#disk, write);
        this.#emit({ type: 'storage.written', owner: write.owner, ticket: write.ticket });
        break;
      }
      case 'inject':
        this.#emit(stimulus.event);
        break;
      case 'crash':
      case 'tick':
        throw new Error('a crash or tick cannot be delivered to the machines as an event');
    }
  }

  result(wire: WireModel): TurnResult {
    const { nodes, isCarried, incarnationOf } = this.#model.setup;
    const incarnation = incarnationOf?.(this.#disk) ?? 1;
    const carried = this.#sends.filter(({ send }) => isCarried?.(send, this.#node) ?? true);
    const envelopes = carried.flatMap(({ send, group }) =>
      wire.envelopesFor(send, { from: this.#node, group, nodes, incarnation }),
    );
    return { local: this.#normalState(), envelopes, events: this.#events };
  }

  /** Returns the normalised local state after the stimulus. */
  #normalState(): NodeState {
    let writes = this.#writes;
    const snapshots = this.#snapshots.map((snapshot, k) => {
      const name = this.#model.concerns[k] as string;
      const machine = this.#model.machines[name] as PureMachine;
      const context = machine.contextOf(snapshot);
      const answered = answeredOf(name, context, writes);
      writes = writes.map((write) =>
        write.owner === name ? { ...write, ticket: write.ticket - answered } : write,
      );
      return machine.normalised(snapshot, answered, this.#nowMs);
    });
    return {
      node: this.#node,
      isUp: true,
      snapshots,
      timers: byText([...this.#timers.values()]),
      alarms: [...this.#alarms].sort(),
      ...(this.#model.setup.time && { deadlines: Object.fromEntries(this.#deadlines) }),
      writes,
      disk: this.#disk,
      group: this.#group,
      ...(this.#model.setup.time?.runs && { nowMs: this.#nowMs }),
      ...(this.#environment !== undefined && { environment: this.#environment }),
    };
  }

  /**
   * Starts the machines in the same order as XState starts actors: all are created first, and then
   * each begins to receive and emit events.
   */
  #start(): void {
    const { setup, concerns, machines } = this.#model;
    const inputs = setup.inputs(this.#node, this.#disk);
    const first = concerns.map((name) => (machines[name] as PureMachine).begin(inputs[name]));
    first.forEach(({ snapshot }, k) => {
      this.#snapshots[k] = snapshot;
    });
    const early = new Map<string, EventObject[]>(concerns.map((name) => [name, []]));
    const mailboxes = new Map(this.#mailboxes);
    for (const [name, waiting] of early) {
      this.#mailboxes.set(name, (event) => waiting.push(event));
    }
    concerns.forEach((name, k) => {
      this.#perform(name, first[k]?.effects ?? []);
      const mailbox = mailboxes.get(name) as (event: EventObject) => void;
      this.#mailboxes.set(name, mailbox);
      for (const event of early.get(name) ?? []) mailbox(event);
    });
    for (const event of setup.startEvents(this.#node, this.#disk)) this.#emit(event);
  }

  #emit(event: Emitted, at = this.#nowMs): void {
    this.#put({ ...event, at });
  }

  #receive({ message }: Envelope): void {
    this.#put(this.#nowMs === 0 ? message : { ...message, at: this.#nowMs });
  }

  #step(name: string, k: number, event: EventObject): void {
    const machine = this.#model.machines[name] as PureMachine;
    const text = event === this.#envelope?.message ? this.#envelope.text : canonicalText(event);
    const { snapshot, effects } = machine.step(this.#snapshots[k] as number, event, text);
    this.#snapshots[k] = snapshot;
    this.#perform(name, effects);
  }

  /**
   * Applies the effects of a step. Timers are handled first, because XState arms them during the
   * step and emits events after it.
   */
  #perform(concern: string, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'disarm') this.#timers.delete(`${concern} ${effect.timer}`);
      if (effect.kind === 'arm') {
        const { time } = this.#model.setup;
        if (isTimed(time, concern) && !time?.runs)
          throw new Error(`timed machine ${concern} has a timer without a deadline`);
        const { timer: id, event } = effect;
        this.#timers.set(`${concern} ${id}`, { concern, id, event });
      }
    }
    for (const effect of effects) if (effect.kind === 'emit') this.#emit(effect.event);
  }

  #effect(event: BusEvent): void {
    if (event.type === 'wire.send') this.#sends.push({ send: event, group: this.#group });
    if (event.type === 'genesis.formed') this.#group = event.group;
    if (event.type === 'clock.wake') {
      this.#alarms.add(event.id);
      if (isTimed(this.#model.setup.time, event.id)) {
        this.#deadlines.set(event.id, event.atMs - this.#nowMs);
      }
    }
    if (event.type === 'storage.write') {
      const { at: _, ...write } = event;
      this.#writes.push(write);
    }
    const { environment } = this.#model.setup;
    if (!environment?.receives.includes(event.type)) return;
    const taken = environment.handle(this.#environment, event, this.#node);
    this.#environment = taken.environment;
    for (const emitted of taken.emits) this.#emit(emitted);
  }

  /**
   * Applies the same admission check as `actors/wire/wire.ts`, except that messages from every
   * incarnation of a peer are accepted.
   */
  #isForUs({ message }: Envelope): boolean {
    return isOpen(message.type) || (this.#group !== '' && message.group === this.#group);
  }
}
