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
import type { AnyActor, AnyActorRef, InspectionEvent } from 'xstate';
import { messages } from '../../../protocol/district/events/messages.ts';
import { type Clock, realClock } from '../../bus/clock.ts';
import {
  type ActorIdentity,
  formatActorMessage,
  formatEventMessage,
  formatSnapshotMessage,
  type SnapshotLike,
  serialiseDefinition,
  serialiseEvent,
  serialiseSnapshot,
} from './inspector-format.ts';

/** How long records are buffered before they are sent. */
export const BATCH_INTERVAL_MS = 100;
/**
 * Maximum number of buffered inspection records. It exceeds the number that a busy node produces
 * while one batch is being serialised.
 */
const RECORDS_MAX = 2000;
/**
 * After sending a batch, the inspector feed pauses for at least the batch's serialisation time
 * multiplied by this factor.
 */
export const PAUSE_FACTOR = 5;

/** The destination of inspection messages. */
export interface InspectorOutput {
  /**
   * The state of the inspector output. It indicates whether no viewer is connected (`shut`) or the
   * buffer has overflowed (`full`). After an overflow, records are dropped and viewers are notified
   * later.
   */
  readonly state: 'shut' | 'open' | 'full';
  send(messages: readonly string[]): void;
}

export interface InspectorFeedOptions {
  readonly district: string;
  readonly node: string;
  readonly output: InspectorOutput;
  readonly clock?: Clock;
  /** Returns the time in milliseconds since the Unix epoch. */
  readonly wall?: () => number;
}

export class InspectorFeed {
  readonly #options: Required<InspectorFeedOptions>;
  readonly #actors = new Map<AnyActorRef, ObservedActor>();
  #records: InspectionRecord[] = [];
  #droppedCount = 0;
  /** Maps each bus event to the id of the actor that emitted it. */
  readonly #sources = new WeakMap<InspectedEvent, string>();
  #timer: unknown;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: InspectorFeedOptions) {
    this.#options = { clock: realClock, wall: Date.now, ...options };
  }

  /**
   * Records an XState inspection event. Pass this function to `createNode` as the `inspect` option.
   */
  readonly inspect = (inspected: InspectionEvent): void => {
    const actor = inspected.actorRef as AnyActorRef;
    if (inspected.type === '@xstate.event') {
      const target = this.#register(actor, inspected.rootId);
      if (!this.#hasRoom()) return;
      const { event, sourceRef } = inspected;
      const sender = sourceRef && this.#actors.get(sourceRef as AnyActorRef)?.id;
      const source = sender ?? this.#sources.get(event);
      this.#addRecord({ kind: 'event', target, t: this.#options.wall(), event, source });
    } else if (inspected.type === '@xstate.snapshot') {
      const target = this.#register(actor, inspected.rootId);
      const { event, snapshot } = inspected;
      // XState reuses the snapshot object when an event changes nothing.
      if (target.isSent && snapshot === target.snapshot) return;
      target.snapshot = snapshot;
      target.isSent = true;
      if (!this.#hasRoom()) return;
      this.#addRecord({ kind: 'snapshot', target, t: this.#options.wall(), event, snapshot });
    }
  };

  /**
   * Records the source of a bus event before any machine receives it. Pass this function to the
   * node's `watch` method.
   */
  readonly observe = (event: InspectedEvent, by?: string): void => {
    if (this.#options.output.state === 'shut') return;
    if (by !== undefined) this.#sources.set(event, this.#idOf(by));
    if (Object.hasOwn(messages, event.type)) {
      this.#recordArrival(event as InspectedEvent & { readonly from: string });
    }
  };

  /**
   * Returns the messages that describe the complete current state to a new viewer, starting with
   * the machine definitions.
   */
  describeAll(): string[] {
    this.#records = [];
    this.#droppedCount = 0;
    return serialiseRecords(listCurrentRecords([...this.#actors.values()], this.#options.wall()));
  }

  /** Sends all buffered records immediately. Call it one last time after the node has stopped. */
  flush(): void {
    const { clock, output } = this.#options;
    clock.clearTimeout(this.#timer);
    this.#timer = undefined;
    if (output.state === 'full') this.#droppedCount += this.#records.length;
    const records = this.#records;
    this.#records = [];
    if (output.state !== 'open') return;
    const startMs = clock.now();
    output.send([...serialiseRecords(records), ...this.#createResyncMessages()]);
    const endMs = clock.now();
    this.#pausedUntilMs = endMs + PAUSE_FACTOR * (endMs - startMs);
  }

  /**
   * If records were dropped, returns messages with the complete current state and the number of
   * dropped records.
   */
  #createResyncMessages(): string[] {
    const root = this.#findActor('node');
    if (this.#droppedCount === 0 || !root) return [];
    const event = { type: 'inspector.dropped', count: this.#droppedCount };
    const t = this.#options.wall();
    const droppedRecord: InspectionRecord = {
      kind: 'event',
      target: root,
      t,
      event,
      source: undefined,
    };
    return [...this.describeAll(), ...serialiseRecords([droppedRecord])];
  }

  /**
   * Returns true if another record can be buffered. If the buffer is full, the record is counted as
   * dropped. If no viewer is connected, the record is ignored without being counted.
   */
  #hasRoom(): boolean {
    const { state } = this.#options.output;
    if (state === 'shut') return false;
    if (state === 'open' && this.#records.length < RECORDS_MAX) return true;
    this.#droppedCount += 1;
    return false;
  }

  #addRecord(record: InspectionRecord): void {
    this.#records.push(record);
    if (this.#timer !== undefined) return;
    const { clock } = this.#options;
    const pauseMs = this.#pausedUntilMs - clock.now();
    this.#timer = clock.setTimeout(() => this.flush(), Math.max(BATCH_INTERVAL_MS, pauseMs));
  }

  #idOf(name: string, node = this.#options.node): string {
    return `${this.#options.district}/${node}/${name}`;
  }

  #findActor(name: string): ObservedActor | undefined {
    const id = this.#idOf(name);
    for (const observed of this.#actors.values()) if (observed.id === id) return observed;
    return undefined;
  }

  /**
   * Returns the data that the inspector feed tracks for an actor, and creates it on the first call.
   * The first call happens when the actor starts, so the actor already has a name and a snapshot.
   */
  #register(actor: AnyActorRef, rootId: string): ObservedActor {
    const existing = this.#actors.get(actor);
    if (existing) return existing;
    const { systemId } = actor as Partial<Pick<AnyActor, 'systemId'>>;
    // Inspection events carry the session id of the root actor, which is the supervisor.
    const isRoot = actor.sessionId === rootId;
    const name = systemId ?? (isRoot ? 'node' : actor.id);
    const snapshot = actor.getSnapshot() as SnapshotLike;
    const target: ObservedActor = {
      id: this.#idOf(name),
      name: `${this.#options.node} ${name}`,
      root: this.#idOf('node'),
      parent: isRoot ? undefined : this.#idOf('node'),
      actor,
      snapshot,
      isSent: false,
    };
    this.#actors.set(actor, target);
    if (this.#hasRoom())
      this.#addRecord({ kind: 'actor', target, t: this.#options.wall(), snapshot });
    return target;
  }

  /**
   * Records a received network message as an event sent from the peer's network actor to this
   * node's network actor.
   */
  #recordArrival(event: InspectedEvent & { readonly from: string }): void {
    const target = this.#findActor('wire');
    if (!target || !this.#hasRoom()) return;
    const source = this.#idOf('wire', event.from);
    this.#addRecord({ kind: 'event', target, t: this.#options.wall(), event, source });
  }
}

export interface ObservedActor extends ActorIdentity {
  readonly actor: AnyActorRef | Pick<AnyActor, 'logic'>;
  snapshot: SnapshotLike;
  /** True if a snapshot has been sent since the actor's `@xstate.actor` message. */
  isSent: boolean;
}

export type InspectedEvent = { readonly type: string };

/**
 * A buffered inspection record, which describes the start of an actor, an event or a snapshot. `t`
 * is the wall-clock time.
 */
export type InspectionRecord = { readonly target: ObservedActor; readonly t: number } & (
  | { readonly kind: 'actor'; readonly snapshot: SnapshotLike }
  | { readonly kind: 'event'; readonly event: InspectedEvent; readonly source: string | undefined }
  | { readonly kind: 'snapshot'; readonly event: InspectedEvent; readonly snapshot: SnapshotLike }
);

/**
 * The placeholder that the inspection format uses when a snapshot's triggering event is unknown.
 */
const unknownEvent: InspectedEvent = { type: '' };

export const serialiseRecords = (records: readonly InspectionRecord[]): string[] => {
  const events = new Map<InspectedEvent, string>();
  const eventText = (event: InspectedEvent): string => {
    return events.getOrInsertComputed(event, () => serialiseEvent(event));
  };
  return dropSupersededSnapshots(records).map((record) => {
    const { target, t } = record;
    if (record.kind === 'event') {
      return formatEventMessage(target, {
        event: eventText(record.event),
        source: record.source,
        t,
      });
    }
    const snapshot = serialiseSnapshot(record.snapshot);
    if (record.kind === 'snapshot') {
      return formatSnapshotMessage(target, { event: eventText(record.event), snapshot, t });
    }
    return formatActorMessage(target, {
      definition: serialiseDefinition(target.actor, target.name),
      snapshot,
      t,
    });
  });
};

/** Lists the definitions of all actors, followed by their current snapshots, for a new viewer. */
export const listCurrentRecords = (
  actors: readonly ObservedActor[],
  t: number,
): InspectionRecord[] => {
  const event = unknownEvent;
  return [
    ...actors.map(
      (target): InspectionRecord => ({ kind: 'actor', target, t, snapshot: target.snapshot }),
    ),
    ...actors.map(
      (target): InspectionRecord => ({
        kind: 'snapshot',
        target,
        t,
        event,
        snapshot: target.snapshot,
      }),
    ),
  ];
};

/**
 * Removes each snapshot that is followed by another snapshot of the same actor in the same state.
 */
export const dropSupersededSnapshots = (
  records: readonly InspectionRecord[],
): InspectionRecord[] => {
  const next = new Map<ObservedActor, SnapshotLike>();
  const retained = records.toReversed().filter((record) => {
    if (record.kind !== 'snapshot') return true;
    const later = next.get(record.target);
    if (later !== undefined && isSameState(later, record.snapshot)) return false;
    next.set(record.target, record.snapshot);
    return true;
  });
  return retained.reverse();
};

export const isSameState = (a: SnapshotLike, b: SnapshotLike): boolean =>
  a.status === b.status &&
  (a.value === b.value || JSON.stringify(a.value) === JSON.stringify(b.value));
