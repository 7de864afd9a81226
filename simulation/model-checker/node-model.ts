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
 * before the second event. `event-order.ci.test.ts` compares this order
 * with that of real actors.
 */
import type { AnyStateMachine, EventObject } from 'xstate';
import {
  createQueue,
  createRoutingTable,
  type RoutingTable,
  receiversOf,
} from '../../actors/bus/bus.ts';
import { canonicalText } from '../../protocol/canonical-text.ts';
import type { Write } from '../../protocol/cluster/requests.ts';
import { hasOpenScope } from '../../protocol/district/events/codec.ts';
import type { BusEvent, Emitted } from '../../protocol/district/events/event.ts';
import type { Send } from '../../protocol/district/events/requests.ts';
import { computeTicketOffset, normalForms } from './context-normal-form.ts';
import {
  advanceDeadlines,
  type Deadlines,
  isTimed,
  shifts,
  type TimeModel,
  timedNormalForms,
} from './discrete-time.ts';
import { applyWrite, type Disk } from './disk-model.ts';
import { type Envelope, WireModel } from './envelope.ts';
import { type Effect, PureMachine } from './pure-machine.ts';

export interface Timer {
  readonly actorId: string;
  readonly id: string;
  readonly event: EventObject;
}

/**
 * The complete local state of one node. When a node is down, only its disk and its external
 * components, such as lamps, are retained.
 */
export interface NodeState {
  readonly node: string;
  readonly isUp: boolean;
  /** The interned id of each machine's snapshot, in the order of the machines. */
  readonly snapshots: readonly number[];
  readonly timers: readonly Timer[];
  readonly clockTimers: readonly string[];
  /**
   * The deadlines of the pending `clock.wake` timers. Set only in timed models, and only for timers
   * that have a deadline.
   */
  readonly deadlines?: Deadlines;
  /** Pending writes, which are not yet durable. */
  readonly writes: readonly Write[];
  readonly disk: Disk;
  /** The cluster id that the node's network layer uses. */
  readonly group: string;
  /**
   * The node's current time. Used only in models with absolute clocks, which measure the time since
   * the node started.
   */
  readonly nowMs?: number;
  /**
   * The state of the node's external components, such as lamps, which survive a crash of the node.
   */
  readonly environment?: unknown;
}

/**
 * A component outside the node, such as its lamps, that handles some of the node's requests
 * synchronously and survives its crashes.
 */
export interface Environment {
  readonly receives: readonly string[];
  readonly initial: unknown;
  /**
   * Returns the next state of the external component and the events that it emits on the node's
   * bus.
   */
  readonly handle: (
    environment: unknown,
    event: BusEvent,
    node: string,
  ) => { readonly environment: unknown; readonly emits: readonly (Emitted | BusEvent)[] };
  readonly advance: (environment: unknown, by: number) => unknown;
  /** Returns the state of the component when the node starts from this disk. */
  readonly start?: (environment: unknown, disk: Disk) => unknown;
  /** Sees each event before it is queued, as a listener of the real bus does. */
  readonly intercept?: (environment: unknown, event: BusEvent) => Interception;
}

export interface Interception {
  readonly environment: unknown;
  /** Events that are queued before the intercepted one. */
  readonly emits: readonly Emitted[];
  /** The event that `receivers` get instead. */
  readonly event: BusEvent;
  readonly receivers: readonly string[];
}

export type Stimulus =
  | { readonly kind: 'receive'; readonly envelope: Envelope }
  | { readonly kind: 'fire'; readonly timer: Timer }
  | { readonly kind: 'ring'; readonly timerId: string }
  | { readonly kind: 'write' }
  | { readonly kind: 'crash'; readonly durable: number }
  | { readonly kind: 'start' }
  /** Advances the node's clock. */
  | { readonly kind: 'tick'; readonly by: number }
  | { readonly kind: 'inject'; readonly event: Emitted | BusEvent };

export interface StepResult {
  readonly local: NodeState;
  readonly envelopes: readonly Envelope[];
  /** All events that passed over the node's bus, in order. */
  readonly events: readonly BusEvent[];
}

export interface NodeSetup {
  /** The node's machines, in the order in which they receive an event. */
  readonly machines: Readonly<Record<string, AnyStateMachine>>;
  readonly nodes: readonly string[];
  /** Returns the input of each machine when the node starts. */
  readonly inputs: (node: string, disk: Disk) => Readonly<Record<string, unknown>>;
  /**
   * Returns the events that the omitted machines would emit at start-up. The model supplies these
   * events in their place.
   */
  readonly startEvents: (node: string, disk: Disk) => readonly Emitted[];
  /** Returns true if the modelled network carries a message. All other messages are discarded. */
  readonly isCarried?: (send: Send, from: string, environment: unknown) => boolean;
  /** The time model. If it is omitted, the model is untimed. */
  readonly time?: TimeModel;
  /**
   * Writes a marker to the modelled disk when the node crashes, so that later property checks can
   * tell what happened before the crash.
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
  readonly machineIds: readonly string[];
  readonly routingTable: RoutingTable;
  readonly #wire = new WireModel();

  constructor(setup: NodeSetup) {
    this.setup = setup;
    this.machineIds = Object.keys(setup.machines);
    this.machines = Object.fromEntries(
      Object.entries(setup.machines).map(([name, machine]) => [
        name,
        new PureMachine(machine, this.#isTimed(name) ? timedNormalForms[name] : normalForms[name]),
      ]),
    );
    this.routingTable = createRoutingTable(setup.machines, {
      clock: ['clock.wake'],
      storage: ['storage.write'],
      ...(setup.environment && { environment: setup.environment.receives }),
      wire: ['wire.send', 'genesis.formed'],
    });
  }

  createDownState(
    node: string,
    disk: Disk,
    environment: unknown = this.setup.environment?.initial,
  ): NodeState {
    return {
      node,
      isUp: false,
      snapshots: [],
      timers: [],
      clockTimers: [],
      writes: [],
      disk,
      group: '',
      ...(this.setup.time?.hasAbsoluteClocks && { nowMs: 0 }),
      ...(environment !== undefined && { environment }),
    };
  }

  /**
   * Applies one input, such as a message or a timer expiry, to a node and returns the result.
   * Propagates any error that a machine throws.
   */
  apply(local: NodeState, stimulus: Stimulus): StepResult {
    if (stimulus.kind === 'crash') {
      const disk = local.writes.slice(0, stimulus.durable).reduce(applyWrite, local.disk);
      const markedDisk = this.setup.markCrash?.(disk) ?? disk;
      return {
        local: this.createDownState(local.node, markedDisk, local.environment),
        envelopes: [],
        events: [],
      };
    }
    if (stimulus.kind === 'tick') {
      return { local: this.#advance(local, stimulus.by), envelopes: [], events: [] };
    }
    const nodeStep = new NodeStep(this, local);
    nodeStep.apply(stimulus);
    return nodeStep.result(this.#wire);
  }

  #isTimed(actorId: string): boolean {
    return this.setup.time?.timedMachines.includes(actorId) ?? false;
  }

  /** Returns the node's state after its clock has advanced, without processing any event. */
  #advance(local: NodeState, by: number): NodeState {
    const { time, environment } = this.setup;
    if (!time) return local;
    const advanced = {
      ...local,
      ...(environment && { environment: environment.advance(local.environment, by) }),
    };
    if (!local.isUp) return advanced;
    const deadlines = advanceDeadlines(local.deadlines ?? {}, by, time);
    if (time.hasAbsoluteClocks)
      return this.#normalise({ ...advanced, deadlines, nowMs: (local.nowMs ?? 0) + by });
    const snapshots = local.snapshots.map((snapshot, k) => {
      const name = this.machineIds[k] as string;
      const shift = this.#isTimed(name) ? shifts[name] : undefined;
      if (!shift) return snapshot;
      const machine = this.machines[name] as PureMachine;
      const shifted = machine.withContext(snapshot, shift(machine.contextOf(snapshot), by));
      return machine.normalise(shifted, 0);
    });
    return { ...advanced, snapshots, deadlines };
  }

  /**
   * Normalises the machine contexts again after time has advanced, because elapsed time can make
   * parts of a context irrelevant.
   */
  #normalise(local: NodeState): NodeState {
    const snapshots = local.snapshots.map((snapshot, k) =>
      (this.machines[this.machineIds[k] as string] as PureMachine).normalise(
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
  contextOf(actorId: string): unknown {
    const snapshot = this.local.snapshots[this.#model.machineIds.indexOf(actorId)];
    if (snapshot === undefined) return undefined;
    return this.#model.machines[actorId]?.contextOf(snapshot);
  }

  stateOf(actorId: string): string {
    const snapshot = this.local.snapshots[this.#model.machineIds.indexOf(actorId)];
    if (snapshot === undefined) return '';
    return this.#model.machines[actorId]?.stateOf(snapshot) ?? '';
  }
}

/** A timestamp that is later than every deadline. */
const FAR_FUTURE_MS = 1e9;

const sortByCanonicalText = <T>(values: readonly T[]): T[] =>
  values
    .map((value) => [canonicalText(value), value] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, value]) => value);

/**
 * Processes one input to the node to completion, until the event bus and all mailboxes are empty.
 */
class NodeStep {
  readonly #model: NodeModel;
  readonly #node: string;
  readonly #snapshots: number[];
  readonly #timers: Map<string, Timer>;
  readonly #clockTimers: Set<string>;
  readonly #deadlines: Map<string, number>;
  #writes: Write[];
  #disk: Disk;
  #group: string;
  #environment: unknown;
  /**
   * The node's current time. It is always zero, unless the model uses absolute clocks, which
   * measure the time since the node started.
   */
  readonly #nowMs: number;
  readonly #sends: { send: Send; group: string }[] = [];
  readonly #events: BusEvent[] = [];
  readonly #enqueue: (event: EventObject & { at: number }) => void;
  #envelope: Envelope | undefined;
  readonly #mailboxes = new Map<string, (event: EventObject) => void>();

  constructor(model: NodeModel, local: NodeState) {
    this.#model = model;
    this.#node = local.node;
    this.#snapshots = [...local.snapshots];
    this.#timers = new Map(local.timers.map((timer) => [`${timer.actorId} ${timer.id}`, timer]));
    this.#clockTimers = new Set(local.clockTimers);
    this.#deadlines = new Map(Object.entries(local.deadlines ?? {}));
    this.#writes = [...local.writes];
    this.#disk = local.disk;
    this.#group = local.group;
    this.#environment = local.environment;
    this.#nowMs = local.nowMs ?? 0;
    const queue = createQueue<readonly [BusEvent, Interception | undefined]>(([event, changed]) => {
      this.#events.push(event);
      for (const id of receiversOf(model.routingTable, event)) {
        const mailbox = this.#mailboxes.get(id);
        if (mailbox) mailbox(changed?.receivers.includes(id) ? changed.event : event);
        else this.#handleRequest(event);
      }
    });
    this.#enqueue = (event) => queue([event as BusEvent, this.#intercept(event as BusEvent)]);
    model.machineIds.forEach((name, k) => {
      const step = (event: EventObject) => this.#step(name, k, event);
      this.#mailboxes.set(name, createQueue(step));
    });
  }

  apply(stimulus: Stimulus): void {
    switch (stimulus.kind) {
      case 'start':
        this.#start();
        break;
      case 'receive':
        this.#envelope = stimulus.envelope;
        if (this.#isAdmitted(stimulus.envelope)) this.#receive(stimulus.envelope);
        break;
      case 'fire': {
        const { actorId, id, event } = stimulus.timer;
        this.#timers.delete(`${actorId} ${id}`);
        this.#mailboxes.get(actorId)?.(event);
        break;
      }
      case 'ring': {
        const { timerId: id } = stimulus;
        const atMs = this.#deadlines.get(id);
        this.#clockTimers.delete(id);
        this.#deadlines.delete(id);
        const at = atMs === undefined ? FAR_FUTURE_MS : this.#nowMs;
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

  result(wire: WireModel): StepResult {
    const { nodes, isCarried, incarnationOf } = this.#model.setup;
    const incarnation = incarnationOf?.(this.#disk) ?? 1;
    const carried = this.#sends.filter(
      ({ send }) => isCarried?.(send, this.#node, this.#environment) ?? true,
    );
    const envelopes = carried.flatMap(({ send, group }) =>
      wire.envelopesFor(send, { from: this.#node, group, nodes, incarnation }),
    );
    return { local: this.#buildNormalisedState(), envelopes, events: this.#events };
  }

  /** Returns the node's normalised state after it has processed the input. */
  #buildNormalisedState(): NodeState {
    let writes = this.#writes;
    const snapshots = this.#snapshots.map((snapshot, k) => {
      const name = this.#model.machineIds[k] as string;
      const machine = this.#model.machines[name] as PureMachine;
      const context = machine.contextOf(snapshot);
      const ticketOffset = computeTicketOffset(name, context, writes);
      writes = writes.map((write) =>
        write.owner === name ? { ...write, ticket: write.ticket - ticketOffset } : write,
      );
      return machine.normalise(snapshot, ticketOffset, this.#nowMs);
    });
    return {
      node: this.#node,
      isUp: true,
      snapshots,
      timers: sortByCanonicalText([...this.#timers.values()]),
      clockTimers: [...this.#clockTimers].sort(),
      ...(this.#model.setup.time && { deadlines: Object.fromEntries(this.#deadlines) }),
      writes,
      disk: this.#disk,
      group: this.#group,
      ...(this.#model.setup.time?.hasAbsoluteClocks && { nowMs: this.#nowMs }),
      ...(this.#environment !== undefined && { environment: this.#environment }),
    };
  }

  /**
   * Starts the machines in the same order as XState starts actors: all are created first, and then
   * each begins to receive and emit events.
   */
  #start(): void {
    const { setup, machineIds, machines } = this.#model;
    const inputs = setup.inputs(this.#node, this.#disk);
    this.#environment =
      setup.environment?.start?.(this.#environment, this.#disk) ?? this.#environment;
    const initialSteps = machineIds.map((name) =>
      (machines[name] as PureMachine).start(inputs[name]),
    );
    initialSteps.forEach(({ snapshot }, k) => {
      this.#snapshots[k] = snapshot;
    });
    const buffers = new Map<string, EventObject[]>(machineIds.map((name) => [name, []]));
    const mailboxes = new Map(this.#mailboxes);
    for (const [name, buffer] of buffers) {
      this.#mailboxes.set(name, (event) => buffer.push(event));
    }
    machineIds.forEach((name, k) => {
      this.#applyEffects(name, initialSteps[k]?.effects ?? []);
      const mailbox = mailboxes.get(name) as (event: EventObject) => void;
      this.#mailboxes.set(name, mailbox);
      for (const event of buffers.get(name) ?? []) mailbox(event);
    });
    for (const event of setup.startEvents(this.#node, this.#disk)) this.#emit(event);
  }

  #intercept(event: BusEvent): Interception | undefined {
    const interception = this.#model.setup.environment?.intercept?.(this.#environment, event);
    if (!interception) return undefined;
    this.#environment = interception.environment;
    for (const emitted of interception.emits) this.#emit(emitted);
    return interception;
  }

  #emit(event: Emitted | BusEvent, at = this.#nowMs): void {
    this.#enqueue({ ...event, at });
  }

  #receive({ message }: Envelope): void {
    this.#enqueue(this.#nowMs === 0 ? message : { ...message, at: this.#nowMs });
  }

  #step(name: string, k: number, event: EventObject): void {
    const machine = this.#model.machines[name] as PureMachine;
    const text = event === this.#envelope?.message ? this.#envelope.text : canonicalText(event);
    const { snapshot, effects } = machine.step(this.#snapshots[k] as number, event, text);
    this.#snapshots[k] = snapshot;
    this.#applyEffects(name, effects);
  }

  /**
   * Applies the side effects of a machine's transition. Timers are handled first, because XState
   * starts timers during the transition and emits events after it.
   */
  #applyEffects(actorId: string, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'disarm') this.#timers.delete(`${actorId} ${effect.timer}`);
      if (effect.kind === 'arm') {
        const { time } = this.#model.setup;
        if (isTimed(time, actorId) && !time?.hasAbsoluteClocks)
          throw new Error(`timed machine ${actorId} has a timer without a deadline`);
        const { timer: id, event } = effect;
        this.#timers.set(`${actorId} ${id}`, { actorId, id, event });
      }
    }
    for (const effect of effects) if (effect.kind === 'emit') this.#emit(effect.event);
  }

  #handleRequest(event: BusEvent): void {
    if (event.type === 'wire.send') this.#sends.push({ send: event, group: this.#group });
    if (event.type === 'genesis.formed') this.#group = event.group;
    if (event.type === 'clock.wake') {
      this.#clockTimers.add(event.id);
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
    const handled = environment.handle(this.#environment, event, this.#node);
    this.#environment = handled.environment;
    for (const emitted of handled.emits) this.#emit(emitted);
  }

  /**
   * Filters incoming messages in the same way as `actors/wire/wire.ts`, except that messages from
   * every incarnation of a peer are accepted.
   */
  #isAdmitted({ message }: Envelope): boolean {
    return hasOpenScope(message.type) || (this.#group !== '' && message.group === this.#group);
  }
}

/** A local transition: one step of one node. */
export interface Transition {
  readonly before: NodeView;
  readonly stimulus: Stimulus;
  readonly after: NodeView;
  readonly envelopes: readonly Envelope[];
  readonly events: readonly BusEvent[];
  /** Description of the error, if a machine threw one during the transition. */
  readonly violation?: string;
}
