/**
 * Streams one node to viewers of its statecharts: its actors, every event with its sender, and
 * every new state. It observes through XState's inspection API and the bus, as the journal does. It
 * does not influence the node, and nothing comes back from viewers.
 *
 * While a machine steps, the feed only takes notes. Ten times a second it turns them into messages,
 * and then pauses for five times as long as that took. A batch is cheaper than single messages: an
 * event that a dozen actors received is serialised once, and of successive snapshots in one state
 * only the last is sent. Notes beyond a limit are counted and dropped; when there is room again,
 * the viewer gets the complete present state and the count.
 *
 * Rejected: streaming the journal, which has neither contexts nor definitions.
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

/** How long notes are collected before they are sent, in milliseconds. */
const BATCH_MS = 100;
/** The most notes that may wait. A busy node takes fewer while one batch is serialised. */
const NOTES_MAX = 2000;
/** After a batch the feed pauses for at least this many times as long as the batch took. */
const REST = 5;

/** Where the messages go. */
export interface Outlet {
  /** `shut`: there is no viewer. `full`: viewers lose what happens now, and are told so later. */
  readonly state: 'shut' | 'open' | 'full';
  send(messages: readonly string[]): void;
}

export interface InspectorFeedOptions {
  readonly district: string;
  readonly node: string;
  readonly outlet: Outlet;
  readonly clock?: Clock;
  /** Milliseconds since the Unix epoch. */
  readonly wall?: () => number;
}

export class InspectorFeed {
  readonly #options: Required<InspectorFeedOptions>;
  readonly #watched = new Map<AnyActorRef, ObservedActor>();
  #notes: Note[] = [];
  #lost = 0;
  /** The actor that emitted an event on the bus. */
  readonly #sources = new WeakMap<Cause, string>();
  #timer: unknown;
  #restsUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: InspectorFeedOptions) {
    this.#options = { clock: realClock, wall: Date.now, ...options };
  }

  /** Pass this to `createNode` as `inspect`. */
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
      // An event that changes nothing leaves the same snapshot object.
      if (of.isSent && snapshot === of.snapshot) return;
      of.snapshot = snapshot;
      of.isSent = true;
      if (!this.#hasRoom()) return;
      this.#note({ kind: 'snapshot', of, t: this.#options.wall(), event, snapshot });
    }
  };

  /** Pass this to the node's `watch`. It gets each event of the bus before any machine does. */
  readonly observe = (event: Cause, by?: string): void => {
    if (this.#options.outlet.state === 'shut') return;
    if (by !== undefined) this.#sources.set(event, this.#idOf(by));
    if (Object.hasOwn(messages, event.type)) {
      this.#noteArrival(event as Cause & { readonly from: string });
    }
  };

  /** The complete present state for a new viewer, definitions first. */
  describeAll(): string[] {
    this.#notes = [];
    this.#lost = 0;
    return descriptionOf([...this.#watched.values()], this.#options.wall());
  }

  /** Sends all waiting notes at once. Call it a last time when the node has ended. */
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

  /** After notes were lost: the complete present state, and how many were lost. */
  #recovery(): string[] {
    const root = this.#watchedAs('node');
    if (this.#lost === 0 || !root) return [];
    const event = { type: 'inspector.dropped', count: this.#lost };
    const t = this.#options.wall();
    const word: Note = { kind: 'event', of: root, t, event, source: undefined };
    return [...this.describeAll(), ...messagesOf([word])];
  }

  /** Whether another note can be taken. Counts the note as lost if not. */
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

  /** An actor is first seen at its start, when it has a name and a snapshot. */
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

  /** A message from another node appears as an arrow from its wire to ours. */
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
  /** Whether a snapshot was sent since the message that introduced the actor. */
  isSent: boolean;
}

export type Cause = { readonly type: string };

/** Something that happened to the actor `of`, at the wall-clock time `t`. */
export type Note = { readonly of: ObservedActor; readonly t: number } & (
  | { readonly kind: 'actor'; readonly snapshot: SnapshotLike }
  | { readonly kind: 'event'; readonly event: Cause; readonly source: string | undefined }
  | { readonly kind: 'snapshot'; readonly event: Cause; readonly snapshot: SnapshotLike }
);

/** The format's event for a snapshot whose event is unknown. */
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

/** For a new viewer: all actors with their definitions, then the present state of each. */
export const descriptionOf = (all: readonly ObservedActor[], t: number): string[] => {
  const event = unknownEvent;
  return messagesOf([
    ...all.map((of): Note => ({ kind: 'actor', of, t, snapshot: of.snapshot })),
    ...all.map((of): Note => ({ kind: 'snapshot', of, t, event, snapshot: of.snapshot })),
  ]);
};

/** Leaves out snapshots that a later one of the same actor in the same state replaces. */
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

/** The name under which the supervisor invoked an actor. The supervisor itself is called `node`. */
const nameOf = (actor: AnyActorRef): string | undefined =>
  (actor as { systemId?: string }).systemId ??
  (actor as { _systemId?: string })._systemId ??
  (actor._parent === undefined ? 'node' : undefined);
