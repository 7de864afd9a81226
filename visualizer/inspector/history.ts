/**
 * The inspector server's replay buffer for viewers that connect late. It holds as many recent
 * messages as fit in a byte limit, and evicts the oldest first. For each actor it also keeps the
 * definition and the last evicted snapshot, which together describe the state before the oldest
 * retained message. These actor records may use at most half of the limit.
 */
import { tryParseJson } from '../../protocol/json.ts';
import { checkJsonSize } from './json-size.ts';

/** The memory overhead of a message, in addition to its payload. */
const OVERHEAD_BYTES = 192;
const TYPES = new Set(['@xstate.actor', '@xstate.event', '@xstate.snapshot']);
/**
 * Dropped messages are removed from the array in batches of this size, because shifting an array
 * one element at a time is slow.
 */
const COMPACTION_THRESHOLD = 4096;

interface Message {
  readonly type: string;
  readonly sessionId: string;
  readonly rootId?: string;
  readonly sourceId?: string;
  readonly definition?: unknown;
  readonly createdAt?: string;
  readonly _version?: string;
  readonly snapshot?: { readonly status?: string };
}

/**
 * Identifies an actor with one definition. Viewers compare registrations by identity, to send each
 * definition once.
 */
export interface Registration {
  readonly id: string;
}

/** A stored message. */
export interface Entry {
  /** The index of the message among all messages ever stored. */
  readonly position: number;
  readonly type: string;
  readonly bytes: Buffer;
  /** Undefined if the message is about an actor that was never announced. */
  readonly registration: Registration | undefined;
  /** The sender of an event. One that was never announced has a registration that no viewer has. */
  readonly source?: Registration;
  /**
   * The announcement of an actor that had stopped and starts again. Viewers that are already
   * connected receive it instead of `bytes`.
   */
  readonly restart?: Buffer;
}

interface Actor {
  readonly node: string;
  readonly definition: Entry;
  /** The newest snapshot, or the definition if there is none. */
  readonly latest: Entry;
  /** The newest evicted snapshot. */
  readonly baseline?: Entry;
}

const parseEntry = ({ bytes }: Entry): Message => JSON.parse(bytes.toString()) as Message;

/** Builds a snapshot message for the actor that `message` is about. */
const toSnapshotMessage = (message: Message, eventType: string): Buffer => {
  const { snapshot, sessionId, rootId, createdAt, _version } = message;
  const event = { type: eventType };
  const fields = { event, snapshot, sessionId, rootId, createdAt, id: null, _version };
  return Buffer.from(JSON.stringify({ type: '@xstate.snapshot', ...fields }));
};

/** Parses a message. Returns the reason as a string if the message is invalid. */
export const parseMessage = (bytes: Buffer): Message | string => {
  const excess = checkJsonSize(bytes);
  if (excess !== undefined) return `message ${excess}`;
  const value = tryParseJson(bytes.toString());
  if (value === undefined) return 'message is not valid JSON';
  if (typeof value !== 'object' || value === null) return 'message is not a JSON object';
  const { type, sessionId, sourceId } = value as Partial<Message>;
  if (typeof type !== 'string' || !TYPES.has(type)) return 'unknown message type';
  if (typeof (sourceId ?? '') !== 'string') return 'sourceId is not a string';
  return typeof sessionId === 'string' ? (value as Message) : 'message has no sessionId';
};

export class History {
  readonly #bytesMax: number;
  readonly #messageBytesMax: number;
  readonly #actors = new Map<string, Actor>();
  #actorBytes = 0;
  /** Disconnected nodes, in order of disconnection. */
  readonly #disconnected = new Set<string>();
  /** The ids of the actors that have stopped, in the order in which they stopped. */
  readonly #stopped = new Set<string>();
  #messages: (Entry | undefined)[] = [];
  #messageBytes = 0;
  /**
   * The number of evicted messages that have not yet been removed from the front of the array.
   * `#start` is the index of the array's first element among all messages ever received.
   */
  #dropped = 0;
  #start = 0;

  /** `messageBytesMax` limits the recent messages further, but not the actor records. */
  constructor(bytesMax: number, messageBytesMax = bytesMax) {
    this.#bytesMax = bytesMax;
    this.#messageBytesMax = messageBytesMax;
  }

  /**
   * The position of the oldest retained message. `end` is the position after the newest message.
   */
  get first(): number {
    return this.#start + this.#dropped;
  }

  get end(): number {
    return this.#start + this.#messages.length;
  }

  at(position: number): Entry | undefined {
    return position < this.first ? undefined : this.#messages[position - this.#start];
  }

  /** Returns the evicted definitions and the last evicted snapshot of each actor, oldest first. */
  listBaseline(): Entry[] {
    return [...this.#actors.values()]
      .flatMap(({ definition, baseline }) => (baseline ? [definition, baseline] : [definition]))
      .filter(({ position }) => position < this.first)
      .sort((a, b) => a.position - b.position);
  }

  /** Returns the definition and the newest snapshot of each actor, oldest first. */
  listCurrent(): Entry[] {
    return [...this.#actors.values()]
      .flatMap(({ definition, latest }) => [...new Set([definition, latest])])
      .sort((a, b) => a.position - b.position);
  }

  /**
   * Stores a message that a node sent about one of its actors. Returns the reason if the message is
   * rejected.
   */
  add(node: string, bytes: Buffer): string | undefined {
    const message = parseMessage(bytes);
    if (typeof message === 'string') return message;
    const { sessionId: id } = message;
    if (!id.startsWith(`${node}/`))
      return `message is about another node's actor: ${id.slice(0, 100)}`;
    this.#disconnected.delete(node);
    const entry = this.#createEntry(message, bytes);
    const existing = this.#actors.get(id);
    if (entry.type === '@xstate.actor') this.#set(id, { node, definition: entry, latest: entry });
    else if (entry.type === '@xstate.snapshot' && existing) {
      this.#set(id, { ...existing, latest: entry });
    }
    if (entry.type !== '@xstate.event') this.#stopped.delete(id);
    this.#evictActors();
    if (this.#actorBytes > this.#bytesMax / 2) {
      this.#delete(id);
      return 'too many actors for the history size limit';
    }
    const status = message.snapshot?.status ?? 'active';
    if (status !== 'active' && this.#actors.has(id)) this.#stopped.add(id);
    this.#append(entry);
    return undefined;
  }

  /** Handles the disconnection of a node by marking its active actors as stopped. */
  markDisconnected(node: string, t: number): void {
    this.#disconnected.add(node);
    for (const [id, actor] of this.#actors) {
      if (actor.node !== node) continue;
      const last = parseEntry(actor.latest);
      if (last.snapshot?.status !== 'active') continue;
      const snapshot = { ...last.snapshot, status: 'stopped' };
      const bytes = toSnapshotMessage({ ...last, snapshot, createdAt: `${t}` }, 'inspector.lost');
      const { registration } = actor.definition;
      const latest = { position: this.end, type: '@xstate.snapshot', bytes, registration };
      this.#set(id, { ...actor, latest });
      this.#append(latest);
    }
  }

  /**
   * A node announces its actors again when it reconnects, restarts or has dropped messages. Unless
   * the definition has changed, such an announcement is stored as a snapshot.
   */
  #createEntry(message: Message, received: Buffer): Entry {
    const { type, sessionId: id, sourceId } = message;
    const position = this.end;
    const known = this.#actors.get(id);
    const registration = known?.definition.registration;
    // Copy the bytes, because they are a slice of a larger buffer that would otherwise be retained.
    const bytes = Buffer.from(received);
    if (type === '@xstate.event' && sourceId) {
      const source = this.#actors.get(sourceId)?.definition.registration ?? { id: sourceId };
      return { position, type, bytes, registration, source };
    }
    if (type !== '@xstate.actor') return { position, type, bytes, registration };
    if (!known || parseEntry(known.definition).definition !== message.definition)
      return { position, type, bytes, registration: { id } };
    const snapshot = toSnapshotMessage(message, 'inspector.announced');
    const entry = { position, type: '@xstate.snapshot', bytes: snapshot, registration };
    const hadStopped = parseEntry(known.latest).snapshot?.status === 'stopped';
    return hadStopped ? { ...entry, restart: bytes } : entry;
  }

  #set(id: string, actor: Actor): void {
    this.#actorBytes += sizeOf(actor) - sizeOf(this.#actors.get(id));
    this.#actors.set(id, actor);
  }

  #delete(id: string): void {
    this.#actorBytes -= sizeOf(this.#actors.get(id));
    this.#actors.delete(id);
    this.#stopped.delete(id);
  }

  /**
   * Evicts the actors of disconnected nodes and then stopped actors, earliest first, until the
   * actor records fit their size limit.
   */
  #evictActors(): void {
    const fits = () => this.#actorBytes <= this.#bytesMax / 2;
    for (const node of this.#disconnected) {
      if (fits()) return;
      for (const [id, actor] of this.#actors) if (actor.node === node) this.#delete(id);
      this.#disconnected.delete(node);
    }
    for (const id of this.#stopped) {
      if (fits()) return;
      this.#delete(id);
    }
  }

  #keepAsBaseline(entry: Entry): void {
    const { type, registration } = entry;
    if (type !== '@xstate.snapshot' || !registration) return;
    const actor = this.#actors.get(registration.id);
    if (actor?.definition.registration === registration)
      this.#set(registration.id, { ...actor, baseline: entry });
  }

  #append(entry: Entry): void {
    this.#messages.push(entry);
    this.#messageBytes += bytesOf(entry) + OVERHEAD_BYTES;
    while (
      this.#messageBytes > Math.min(this.#messageBytesMax, this.#bytesMax - this.#actorBytes)
    ) {
      const oldest = this.#messages[this.#dropped];
      if (!oldest) break;
      this.#messageBytes -= bytesOf(oldest) + OVERHEAD_BYTES;
      this.#messages[this.#dropped] = undefined;
      this.#dropped += 1;
      this.#keepAsBaseline(oldest);
    }
    if (this.#dropped < COMPACTION_THRESHOLD) return;
    this.#messages = this.#messages.slice(this.#dropped);
    this.#start += this.#dropped;
    this.#dropped = 0;
  }
}

const bytesOf = ({ bytes, restart }: Entry): number => bytes.length + (restart?.length ?? 0);

const sizeOf = (actor: Actor | undefined): number => {
  if (!actor) return 0;
  const entries = new Set([actor.definition, actor.latest, actor.baseline]);
  return [...entries].reduce((sum, entry) => sum + (entry ? bytesOf(entry) : 0), OVERHEAD_BYTES);
};
