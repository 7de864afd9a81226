/**
 * Streams a node's actors, events (with their senders) and snapshots to statechart viewers. The
 * feed observes the node through XState's inspection API and the bus. It does not affect the node,
 * and it accepts no input from viewers.
 *
 * During a transition the feed only buffers records. Ten times per second it serialises them, and
 * then pauses for five times the duration of the serialisation. Batching is cheaper than sending
 * single messages: an event that a dozen actors received is serialised once, and only the last of
 * several consecutive snapshots in the same state is sent. When the buffer is full, records are
 * counted and dropped. Once there is space again, the viewer receives the complete current state
 * and the number of dropped records.
 *
 * Rejected alternative: streaming the journal, which contains neither contexts nor machine
 * definitions.
 */
import type { AnyActorRef, InspectionEvent } from 'xstate';
import { messages } from '../../protocol/cluster/event.ts';
import { type Clock, realClock } from '../bus/clock.ts';
import {
  actorMessage,
  definitionOf,
  eventMessage,
  eventPart,
  type SnapshotLike,
  type Subject,
  snapshotMessage,
  snapshotPart,
} from './inspector-format.ts';

/** How long records are buffered before they are sent. */
const BATCH_MS = 100;
/**
 * Maximum number of buffered records. A busy node produces fewer than this while one batch is
 * serialised.
 */
const NOTES_MAX = 2000;
/** After a batch, the feed pauses for at least this multiple of the batch's processing time. */
const REST = 5;

/** The destination of inspection messages. */
export interface Outlet {
  /**
   * `shut` means that no viewer is connected. `full` means that records are being dropped; viewers
   * are notified of the loss later.
   */
  readonly state: 'shut' | 'open' | 'full';
  send(messages: readonly string[]): void;
}

export interface InspectorFeedOptions {
  readonly district: string;
  readonly node: string;
  readonly outlet: Outlet;
  readonly clock?: Clock;
  /** Returns the time in milliseconds since the Unix epoch. */
  readonly wall?: () => number;
}

export class InspectorFeed {
  readonly #options: Required<InspectorFeedOptions>;
  readonly #watched = new Map<AnyActorRef, ObservedActor>();
  #notes: Note[] = [];
  #lost = 0;
  /** Maps each bus event to the id of the actor that emitted it. */
  readonly #sources = new WeakMap<Cause, string>();
  #timer: unknown;
  #restsUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: InspectorFeedOptions) {
    this.#options = { clock: realClock, wall: Date.now, ...options };
  }

  /**
   * Records an XState inspection event. Pass this function to `createNode` as the `inspect` option.
   */
  readonly step = (inspected: InspectionEvent): void => {
    const actor = inspected.actorRef as AnyActorRef;
    if (inspected.type === '@xstate.event') {
      const of = this.#watch(actor);
      if (!this.#hasRoom()) return;
      const { event, sourceRef } = inspected;
      const sender = sourceRef && this.#watched.get(sourceRef as AnyActorRef)?.id;
      const source = sender ?? this.#sources.get(event);
      this.#note({ kind: 'event', of, t: this.#options.wall(), event, source });
    } else if (inspected.type === '@xstate.snapshot') {
      const of = this.#watch(actor);
      const { event, snapshot } = inspected;
      // XState reuses the snapshot object when an event changes nothing.
      if (of.isSent && snapshot === of.snapshot) return;
      of.snapshot = snapshot;
      of.isSent = true;
      if (!this.#hasRoom()) return;
      this.#note({ kind: 'snapshot', of, t: this.#options.wall(), event, snapshot });
    }
  };

  /**
   * Records the source of a bus event before any machine receives it. Pass this function to the
   * node's `watch` method.
   */
  readonly observe = (event: Cause, by?: string): void => {
    if (this.#options.outlet.state === 'shut') return;
    if (by !== undefined) this.#sources.set(event, this.#idOf(by));
    if (Object.hasOwn(messages, event.type)) {
      this.#noteArrival(event as Cause & { readonly from: string });
    }
  };

  /**
   * Returns the messages that describe the complete current state to a new viewer, starting with
   * the machine definitions.
   */
  describeAll(): string[] {
    this.#notes = [];
    this.#lost = 0;
    return descriptionOf([...this.#watched.values()], this.#options.wall());
  }

  /** Sends all buffered records immediately. Call it one last time after the node has stopped. */
  flush(): void {
    const { clock, outlet } = this.#options;
    clock.clearTimeout(this.#timer);
    this.#timer = undefined;
    if (outlet.state === 'full') this.#lost += this.#notes.length;
    const notes = this.#notes;
    this.#notes = [];
    if (outlet.state !== 'open') return;
    const startMs = clock.now();
    outlet.send([...messagesOf(notes), ...this.#recovery()]);
    const endMs = clock.now();
    this.#restsUntilMs = endMs + REST * (endMs - startMs);
  }

  /**
   * If records were dropped, returns messages with the complete current state and the number of
   * dropped records.
   */
  #recovery(): string[] {
    const root = this.#watchedAs('node');
    if (this.#lost === 0 || !root) return [];
    const event = { type: 'inspector.dropped', count: this.#lost };
    const t = this.#options.wall();
    const word: Note = { kind: 'event', of: root, t, event, source: undefined };
    return [...this.describeAll(), ...messagesOf([word])];
  }

  /**
   * Returns true if another record can be buffered. Otherwise counts the record as dropped, unless
   * no viewer is connected.
   */
  #hasRoom(): boolean {
    const { state } = this.#options.outlet;
    if (state === 'shut') return false;
    if (state === 'open' && this.#notes.length < NOTES_MAX) return true;
    this.#lost += 1;
    return false;
  }

  #note(note: Note): void {
    this.#notes.push(note);
    if (this.#timer !== undefined) return;
    const { clock } = this.#options;
    const restMs = this.#restsUntilMs - clock.now();
    this.#timer = clock.setTimeout(() => this.flush(), Math.max(BATCH_MS, restMs));
  }

  #idOf(name: string, node = this.#options.node): string {
    return `${this.#options.district}/${node}/${name}`;
  }

  #watchedAs(name: string): ObservedActor | undefined {
    const id = this.#idOf(name);
    for (const watched of this.#watched.values()) if (watched.id === id) return watched;
    return undefined;
  }

  /**
   * Returns the entry for an actor, registering the actor on first use. The first use is at the
   * actor's start, when it already has a name and a snapshot.
   */
  #watch(actor: AnyActorRef): ObservedActor {
    const known = this.#watched.get(actor);
    if (known) return known;
    const name = nameOf(actor) ?? actor.id;
    const snapshot = actor.getSnapshot() as SnapshotLike;
    const of: ObservedActor = {
      id: this.#idOf(name),
      name: `${this.#options.node} ${name}`,
      root: this.#idOf('node'),
      parent: actor._parent && this.#idOf('node'),
      actor,
      snapshot,
      isSent: false,
    };
    this.#watched.set(actor, of);
    if (this.#hasRoom()) this.#note({ kind: 'actor', of, t: this.#options.wall(), snapshot });
    return of;
  }

  /**
   * Records a received message as an event from the sender's `wire` actor to this node's `wire`
   * actor.
   */
  #noteArrival(event: Cause & { readonly from: string }): void {
    const of = this.#watchedAs('wire');
    if (!of || !this.#hasRoom()) return;
    const source = this.#idOf('wire', event.from);
    this.#note({ kind: 'event', of, t: this.#options.wall(), event, source });
  }
}

export interface ObservedActor extends Subject {
  readonly actor: AnyActorRef;
  snapshot: SnapshotLike;
  /** True if a snapshot has been sent since the actor's `@xstate.actor` message. */
  isSent: boolean;
}

export type Cause = { readonly type: string };

/** A buffered actor start, event or snapshot. `t` is the wall-clock time. */
export type Note = { readonly of: ObservedActor; readonly t: number } & (
  | { readonly kind: 'actor'; readonly snapshot: SnapshotLike }
  | { readonly kind: 'event'; readonly event: Cause; readonly source: string | undefined }
  | { readonly kind: 'snapshot'; readonly event: Cause; readonly snapshot: SnapshotLike }
);

/**
 * The placeholder that the inspection format uses when a snapshot's triggering event is unknown.
 */
const unknownEvent: Cause = { type: '' };

export const messagesOf = (notes: readonly Note[]): string[] => {
  const events = new Map<Cause, string>();
  const eventText = (event: Cause): string => {
    const text = events.get(event) ?? eventPart(event);
    events.set(event, text);
    return text;
  };
  return withoutReplaced(notes).map((note) => {
    const { of, t } = note;
    if (note.kind === 'event') {
      return eventMessage(of, { event: eventText(note.event), source: note.source, t });
    }
    const snapshot = snapshotPart(note.snapshot);
    if (note.kind === 'snapshot') {
      return snapshotMessage(of, { event: eventText(note.event), snapshot, t });
    }
    return actorMessage(of, { definition: definitionOf(of.actor, of.name), snapshot, t });
  });
};

/**
 * Serialises the definitions of all actors, followed by their current snapshots, for a new viewer.
 */
export const descriptionOf = (all: readonly ObservedActor[], t: number): string[] => {
  const event = unknownEvent;
  return messagesOf([
    ...all.map((of): Note => ({ kind: 'actor', of, t, snapshot: of.snapshot })),
    ...all.map((of): Note => ({ kind: 'snapshot', of, t, event, snapshot: of.snapshot })),
  ]);
};

/**
 * Removes each snapshot that is followed by another snapshot of the same actor in the same state.
 */
const withoutReplaced = (notes: readonly Note[]): Note[] => {
  const next = new Map<ObservedActor, SnapshotLike>();
  const told = notes.toReversed().filter((note) => {
    if (note.kind !== 'snapshot') return true;
    const later = next.get(note.of);
    if (later !== undefined && isSameState(later, note.snapshot)) return false;
    next.set(note.of, note.snapshot);
    return true;
  });
  return told.reverse();
};

const isSameState = (a: SnapshotLike, b: SnapshotLike): boolean =>
  a.status === b.status &&
  (a.value === b.value || JSON.stringify(a.value) === JSON.stringify(b.value));

/**
 * Returns the system id under which the supervisor invoked an actor, or `node` for the supervisor
 * itself.
 */
const nameOf = (actor: AnyActorRef): string | undefined =>
  (actor as { systemId?: string }).systemId ??
  (actor as { _systemId?: string })._systemId ??
  (actor._parent === undefined ? 'node' : undefined);
