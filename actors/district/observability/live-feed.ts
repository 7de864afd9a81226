/**
 * The live feed of a running node, for the web UI and the Stately inspector. A subscriber gets the
 * current state and then the changes, as journal lines and as inspection messages. Without a
 * subscriber, the feed is not attached to XState and serialises nothing.
 *
 * Unlike the full stream of `inspector-feed.ts`, the inspection messages omit routine traffic. They
 * contain each state change with its cause, and each event that a machine reports to the journal.
 * The context is sent on these occasions only. The state of each peer (`peer-actors.ts`) is sent in
 * both forms, although the node's own journal lacks it.
 *
 * During a transition the feed only buffers. It serialises in batches, between transitions.
 */
import type { AnyActorRef, InspectionEvent } from 'xstate';
import type { Context as Detector } from '../../../machines/cluster/membership/detector.ts';
import { nodeMachines } from '../../../machines/node.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import { facts, UNJOURNALED_FACTS } from '../../../protocol/district/events/local-events.ts';
import { messages } from '../../../protocol/district/events/messages.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Clock } from '../../bus/clock.ts';
import { listCurrentLines } from './current-lines.ts';
import {
  BATCH_INTERVAL_MS,
  dropSupersededSnapshots,
  type InspectedEvent,
  type InspectionRecord,
  isSameState,
  listCurrentRecords,
  type ObservedActor,
  PAUSE_FACTOR,
  serialiseRecords,
} from './inspector-feed.ts';
import type { ActorIdentity } from './inspector-format.ts';
import { PeerActors } from './peer-actors.ts';
import { compareMachines, PRINCIPAL_MACHINES } from './principal-machines.ts';

/** If a batch exceeds this many entries, the subscriber gets the current state instead. */
const ENTRIES_MAX = 10_000;
const SUPERVISOR = 'node';
export const FEED_MACHINES = [SUPERVISOR, ...Object.keys(nodeMachines).sort(compareMachines)];

/** One line of the feed. `machine` is the machine that the inspection message is about. */
export type FeedRecord =
  | { readonly kind: 'journal'; readonly line: JournalLine }
  | {
      readonly kind: 'inspection';
      readonly machine: string;
      readonly message: { readonly type: string };
    };

export interface LiveFeedOptions {
  readonly district: string;
  readonly node: string;
  readonly intersection: string;
  readonly clock: Clock;
  /** Returns the time in milliseconds since the Unix epoch. */
  readonly wall: () => number;
}

/** Receives a batch of serialised `FeedRecord`s. */
type Send = (records: readonly string[]) => void;

export class LiveFeed {
  readonly #options: LiveFeedOptions;
  readonly #subscribers = new Map<Send, Subscriber | undefined>();
  #supervisor: AnyActorRef | undefined;
  #lamps: Lamps | undefined;

  constructor(options: LiveFeedOptions) {
    this.#options = options;
  }

  /** Follows a new incarnation. Pass this function to `createNode` as `onSupervisorCreated`. */
  readonly attach = (supervisor: AnyActorRef): void => {
    this.#supervisor = supervisor;
    this.#lamps = undefined;
    for (const send of this.#subscribers.keys()) this.#start(send);
  };

  /** Pass this function to the node's `watch` method. */
  readonly observe = (event: InspectedEvent, by?: string): void => {
    const busEvent = event as BusEvent;
    if (busEvent.type === 'lamps.shown') this.#lamps = busEvent.lamps;
    if (this.#subscribers.size === 0) return;
    for (const subscriber of this.#subscribers.values()) subscriber?.onEvent(busEvent, by);
  };

  /** Call this with each line of the node's journal. */
  record(line: JournalLine): void {
    if (this.#subscribers.size === 0) return;
    for (const subscriber of this.#subscribers.values()) subscriber?.onLine(line);
  }

  /** Sends the current state, and then every change until the returned function is called. */
  subscribe(send: Send): () => void {
    this.#start(send);
    return () => {
      this.#subscribers.get(send)?.close();
      this.#subscribers.delete(send);
    };
  }

  /** Sends the buffered changes immediately. */
  flush(): void {
    for (const subscriber of this.#subscribers.values()) subscriber?.flush();
  }

  #start(send: Send): void {
    const previous = this.#subscribers.get(send);
    previous?.flush();
    // A subscriber may unsubscribe while it receives a batch.
    if (previous && !this.#subscribers.has(send)) return;
    previous?.close();
    const supervisor = this.#supervisor;
    const source = supervisor && { ...this.#options, supervisor, lamps: () => this.#lamps };
    this.#subscribers.set(send, source && new Subscriber(source, send));
  }
}

interface Source extends LiveFeedOptions {
  readonly supervisor: AnyActorRef;
  readonly lamps: () => Lamps | undefined;
}

/** Buffers the changes of one incarnation for one subscriber. */
class Subscriber {
  readonly #source: Source;
  readonly #send: Send;
  readonly #inspection: { unsubscribe(): void };
  readonly #actors = new Map<unknown, ObservedActor>();
  readonly #peers = new PeerActors((name) => this.#identify(name));
  /** The name of the actor that emitted each bus event. */
  readonly #emitters = new WeakMap<InspectedEvent, string>();
  #records: InspectionRecord[] = [];
  #lines: JournalLine[] = [];
  #timer: unknown;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(source: Source, send: Send) {
    this.#source = source;
    this.#send = send;
    const { system } = source.supervisor;
    for (const name of FEED_MACHINES) {
      const actor = name === SUPERVISOR ? source.supervisor : system.get(name);
      if (!actor) continue;
      const snapshot = actor.getSnapshot();
      this.#actors.set(actor, { ...this.#identify(name), actor, snapshot, isSent: true });
      if (name === 'detector') this.#peers.update(snapshot.context);
    }
    this.#inspection = system.inspect((inspected) => this.#onInspection(inspected));
    this.#resynchronise();
  }

  onLine(line: JournalLine): void {
    this.#lines.push(line);
    this.#schedule();
  }

  onEvent(event: BusEvent, by: string | undefined): void {
    const { node, intersection, supervisor, wall } = this.#source;
    if (event.type === 'lamps.shown')
      this.onLine({ t: wall(), node, kind: 'lamps', intersection, lamps: event.lamps });
    const failed = event.type === 'detector.failed' && this.#peers.fail(event.peer);
    if (failed) this.#reportPeer(failed, event);
    if (by === undefined) return;
    this.#emitters.set(event, by);
    if (!Object.hasOwn(facts, event.type) || UNJOURNALED_FACTS.has(event.type)) return;
    const emitter = this.#actors.get(supervisor.system.get(by));
    const target = this.#actors.get(supervisor);
    if (!emitter || !target) return;
    emitter.isSent = false;
    this.#records.push({ kind: 'event', target, t: wall(), event, source: emitter.id });
    this.#schedule();
  }

  flush(): void {
    const { clock } = this.#source;
    clock.clearTimeout(this.#timer);
    this.#timer = undefined;
    const startMs = clock.now();
    const records = dropSupersededSnapshots(this.#records);
    const batch = [
      ...serialiseRecords(records).map((message, k) => wrapMessage(message, records[k])),
      ...this.#lines.map((line) => JSON.stringify({ kind: 'journal', line })),
    ];
    this.#records = [];
    this.#lines = [];
    this.#send(batch);
    this.#pausedUntilMs = clock.now() + PAUSE_FACTOR * (clock.now() - startMs);
  }

  close(): void {
    this.#source.clock.clearTimeout(this.#timer);
    this.#inspection.unsubscribe();
  }

  #onInspection(inspected: InspectionEvent): void {
    if (inspected.type !== '@xstate.snapshot') return;
    const target = this.#actors.get(inspected.actorRef);
    if (!target) return;
    const { event, snapshot } = inspected;
    if (machineOf(target.id) === 'detector') this.#updatePeers(inspected.snapshot, event);
    const isChange = !isSameState(target.snapshot, snapshot);
    target.snapshot = snapshot;
    if (!isChange && target.isSent) return;
    target.isSent = true;
    const t = this.#source.wall();
    if (isChange)
      this.#records.push({ kind: 'event', target, t, event, source: this.#findSender(event) });
    this.#records.push({ kind: 'snapshot', target, t, event, snapshot });
    this.#schedule();
  }

  #updatePeers(detector: object, event: InspectedEvent): void {
    const { started, changed } = this.#peers.update((detector as { context: Detector }).context);
    const t = this.#source.wall();
    for (const target of started)
      this.#records.push({ kind: 'actor', target, t, snapshot: target.snapshot });
    for (const target of changed) this.#reportPeer(target, event);
  }

  #reportPeer(target: ObservedActor, event: InspectedEvent): void {
    const { node, wall } = this.#source;
    const { id, snapshot } = target;
    const t = wall();
    this.#records.push({ kind: 'snapshot', target, t, event, snapshot });
    this.onLine({ t, node, kind: 'state', machine: machineOf(id), value: snapshot.value });
  }

  /** A message is attributed to the peer's machine whose name begins the message type. */
  #findSender(event: InspectedEvent & { readonly from?: string }): string | undefined {
    const isMessage = Object.hasOwn(messages, event.type);
    const name = isMessage ? event.type.split('.')[0] : this.#emitters.get(event);
    if (name === undefined || !FEED_MACHINES.includes(name)) return undefined;
    return this.#idOf(name, isMessage ? event.from : undefined);
  }

  #idOf(name: string, node = this.#source.node): string {
    return `${this.#source.district}/${node}/${name}`;
  }

  #identify(name: string): ActorIdentity {
    const root = this.#idOf(SUPERVISOR);
    return {
      id: this.#idOf(name),
      name: `${PRINCIPAL_MACHINES.includes(name) ? '★ ' : ''}${this.#source.node} ${name}`,
      root,
      parent: name === SUPERVISOR ? undefined : root,
    };
  }

  /** Replaces the buffered changes with the current state. */
  #resynchronise(): void {
    const { node, intersection, lamps, clock, wall } = this.#source;
    const actors = [...this.#actors.values(), ...this.#peers.list()];
    const snapshots = new Map(actors.map(({ id, snapshot }) => [machineOf(id), snapshot]));
    const t = wall();
    this.#records = listCurrentRecords(actors, t);
    this.#lines = listCurrentLines(snapshots, {
      t,
      node,
      intersection,
      lamps: lamps(),
      nowMs: clock.now(),
    });
    this.#schedule();
  }

  #schedule(): void {
    if (this.#records.length + this.#lines.length > ENTRIES_MAX) this.#resynchronise();
    const { clock } = this.#source;
    this.#timer ??= clock.setTimeout(
      () => this.flush(),
      Math.max(BATCH_INTERVAL_MS, this.#pausedUntilMs - clock.now()),
    );
  }
}

const machineOf = (id: string): string => id.slice(id.lastIndexOf('/') + 1);

/** An event that a machine reports to the supervisor is about that machine. */
const wrapMessage = (message: string, record: InspectionRecord | undefined): string => {
  const isReport = record?.kind === 'event' && record.target.parent === undefined;
  const id = (isReport ? record.source : undefined) ?? record?.target.id ?? '';
  return `{"kind":"inspection","machine":"${machineOf(id)}","message":${message}}`;
};
