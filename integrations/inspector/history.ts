/**
 * The inspector server's replay buffer for viewers that connect late. It holds the definition and
 * last snapshot of each actor, and as many recent messages as fit in a byte limit. The oldest
 * messages are dropped first. Definitions and snapshots may use at most half of the limit.
 */

/** The memory overhead of a message, in addition to its payload. */
const OVERHEAD_BYTES = 128;
const TYPES = new Set(['@xstate.actor', '@xstate.event', '@xstate.snapshot']);
/**
 * Dropped messages are removed from the array in batches of this size, because shifting an array
 * one element at a time is slow.
 */
const COMPACTION_THRESHOLD = 4096;
const EMPTY = Buffer.alloc(0);

interface Message {
  readonly type: string;
  readonly sessionId: string;
  readonly rootId?: string;
  readonly _version?: string;
  readonly snapshot?: { readonly status?: string };
}

interface Actor {
  readonly node: string;
  readonly definition: Buffer;
  readonly snapshot: Buffer | undefined;
}

/** Parses a message. Returns the reason as a string if the message is invalid. */
const parseMessage = (bytes: Buffer): Message | string => {
  let value: unknown;
  try {
    value = JSON.parse(bytes.toString());
  } catch {
    return 'message is not valid JSON';
  }
  if (typeof value !== 'object' || value === null) return 'message is not a JSON object';
  const { type, sessionId } = value as Partial<Message>;
  if (typeof type !== 'string' || !TYPES.has(type)) return 'unknown message type';
  return typeof sessionId === 'string' ? (value as Message) : 'message has no sessionId';
};

export class History {
  readonly #bytesMax: number;
  readonly #actors = new Map<string, Actor>();
  #actorBytes = 0;
  /** Disconnected nodes, in order of disconnection. */
  readonly #disconnected = new Set<string>();
  #messages: Buffer[] = [];
  #messageBytes = 0;
  /**
   * The number of evicted messages that have not yet been removed from the front of the array.
   * `#start` is the index of the array's first element among all messages ever received.
   */
  #dropped = 0;
  #start = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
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

  at(position: number): Buffer | undefined {
    return position < this.first ? undefined : this.#messages[position - this.#start];
  }

  /** Returns the ids of the known actors, in order of registration. */
  actors(): string[] {
    return [...this.#actors.keys()];
  }

  actor(id: string): Actor | undefined {
    return this.#actors.get(id);
  }

  /**
   * Stores a message that a node sent about one of its actors. Returns the reason if the message is
   * rejected.
   */
  add(node: string, bytes: Buffer): string | undefined {
    const message = parseMessage(bytes);
    if (typeof message === 'string') return message;
    const { type, sessionId: id } = message;
    if (!id.startsWith(`${node}/`))
      return `message is about another node's actor: ${id.slice(0, 100)}`;
    this.#disconnected.delete(node);
    // Copy the bytes, because they are a slice of a larger buffer that would otherwise be retained.
    const copy = Buffer.from(bytes);
    const existing = this.#actors.get(id);
    if (type === '@xstate.actor') {
      // Delete any previous entry, so that a restarted actor is listed last.
      this.#delete(id);
      this.#set(id, { node, definition: copy, snapshot: undefined });
    } else if (type === '@xstate.snapshot' && existing)
      this.#set(id, { ...existing, snapshot: copy });
    this.#evictDisconnected();
    if (this.#actorBytes > this.#bytesMax / 2) {
      this.#delete(id);
      return 'too many actors for the history size limit';
    }
    this.#append(copy);
    return undefined;
  }

  /** Handles the disconnection of a node by marking its active actors as stopped. */
  markDisconnected(node: string, t: number): void {
    this.#disconnected.add(node);
    for (const [id, actor] of this.#actors) {
      if (actor.node !== node) continue;
      const last = JSON.parse((actor.snapshot ?? actor.definition).toString()) as Message;
      if (last.snapshot?.status !== 'active') continue;
      const { sessionId, rootId, _version } = last;
      const lost = {
        type: '@xstate.snapshot',
        event: { type: 'inspector.lost' },
        snapshot: { ...last.snapshot, status: 'stopped' },
        sessionId,
        rootId,
        createdAt: `${t}`,
        id: null,
        _version,
      };
      const snapshot = Buffer.from(JSON.stringify(lost));
      this.#set(id, { ...actor, snapshot });
      this.#append(snapshot);
    }
  }

  #set(id: string, actor: Actor): void {
    this.#actorBytes += sizeOf(actor) - sizeOf(this.#actors.get(id));
    this.#actors.set(id, actor);
  }

  #delete(id: string): void {
    this.#actorBytes -= sizeOf(this.#actors.get(id));
    this.#actors.delete(id);
  }

  /**
   * Evicts the actors of disconnected nodes, earliest disconnection first, until the stored
   * definitions and snapshots fit their size limit.
   */
  #evictDisconnected(): void {
    for (const node of this.#disconnected) {
      if (this.#actorBytes <= this.#bytesMax / 2) return;
      for (const [id, actor] of this.#actors) if (actor.node === node) this.#delete(id);
      this.#disconnected.delete(node);
    }
  }

  #append(bytes: Buffer): void {
    this.#messages.push(bytes);
    this.#messageBytes += bytes.length + OVERHEAD_BYTES;
    while (this.#messageBytes + this.#actorBytes > this.#bytesMax) {
      const oldest = this.#messages[this.#dropped];
      if (!oldest) break;
      this.#messageBytes -= oldest.length + OVERHEAD_BYTES;
      this.#messages[this.#dropped] = EMPTY;
      this.#dropped += 1;
    }
    if (this.#dropped < COMPACTION_THRESHOLD) return;
    this.#messages = this.#messages.slice(this.#dropped);
    this.#start += this.#dropped;
    this.#dropped = 0;
  }
}

const sizeOf = (actor: Actor | undefined): number => {
  if (!actor) return 0;
  return actor.definition.length + (actor.snapshot?.length ?? 0) + OVERHEAD_BYTES;
};
