/**
 * A disk in memory that survives the processes of its node. Writes take time and become durable in
 * order. A crash can lose the last writes, but never one that was confirmed. A wiped disk is a new
 * store with a new id.
 *
 * After a restart it returns what `runtime/store/level-store.ts` would return.
 */
import { type Batch, nothingStored, type Store } from '../../actors/storage.ts';
import { LOG_END, logKey } from '../../machines/consensus/log.ts';
import type { Stored } from '../../machines/stored-state.ts';
import { nextIncarnation } from '../../protocol/cluster/incarnation.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';
import type { Random } from './random.ts';
import type { VirtualClock } from './virtual-clock.ts';

const LATENCY_MS_MIN = 0.3;
const LATENCY_MS_MAX = 1.2;
/** Now and then a write takes much longer, as on every shared disk. */
const HICCUP_RATIO = 0.002;
const HICCUP_MS_MAX = 80;

interface PendingWrite {
  readonly batch: Batch;
  /** Replaces the disk by a new store that holds only these entries. */
  readonly newStore?: (id: string) => Batch['puts'];
  readonly done: () => void;
}

interface DiskOptions {
  readonly clock: VirtualClock;
  readonly random: Random;
}

/** What the disk lost while its node was down. */
export interface Loss {
  /** How many of the last unfinished writes are lost; all of them by default. */
  readonly lost?: number;
  /** Everything is lost, and the node restarts with a new store. */
  readonly wipe?: boolean;
}

/** What decides the number of an incarnation, besides the disk. */
export interface StartConditions {
  /** The time of day according to the host. In milliseconds since 1970. */
  readonly wallMs: number;
  /** An incarnation of the node that other nodes know. */
  readonly known?: number | undefined;
}

export class Disk {
  readonly #clock: VirtualClock;
  readonly #random: Random;
  #content = new Map<string, unknown>();
  #lastKey = '';
  #storeId: string;
  /** The last incarnation that this store has counted. */
  #incarnation = 0;
  #pending: PendingWrite[] = [];
  /** Writes that a crash left unfinished. */
  #unfinished: PendingWrite[] = [];
  #writing: {
    batch: readonly PendingWrite[];
    timer: ReturnType<VirtualClock['setTimeout']>;
  } | null = null;
  /** How many times slower the disk is than usual. */
  slowness = 1;

  constructor({ clock, random }: DiskOptions) {
    this.#clock = clock;
    this.#random = random;
    this.#storeId = this.#drawStoreId();
  }

  get storeId(): string {
    return this.#storeId;
  }

  /** The durable value of `key`. */
  read(key: string): unknown {
    return this.#content.get(key);
  }

  /** The last index of the durable log, or that of the snapshot if it is greater. */
  lastIndex(): number {
    const base = this.#content.get('base') as Stored['log']['base'] | undefined;
    const last = this.#lastKey === '' ? 0 : Number(this.#lastKey.slice(logKey(0).indexOf('/') + 1));
    return Math.max(last, base?.index ?? 0);
  }

  /**
   * Starts the next incarnation. `arrive` delivers confirmations to the event loop of the process.
   */
  open(
    arrive: (done: () => void) => void,
    closed: () => void,
    { wallMs, known }: StartConditions = { wallMs: 0 },
  ): Store {
    const draw = known === undefined ? 0 : this.#random.next();
    this.#incarnation = nextIncarnation({ stored: this.#incarnation, wallMs, known, draw });
    return {
      id: this.#storeId,
      incarnation: this.#incarnation,
      recovered: this.#recover(),
      write: (batch, done) => {
        this.#pending.push({ batch, done: () => arrive(done) });
        if (!this.#writing) this.#begin();
      },
      reset: (puts, done) => {
        const batch = { puts: [], removes: [] };
        this.#pending.push({ batch, newStore: puts, done: () => arrive(done) });
        if (!this.#writing) this.#begin();
      },
      close: async () => {
        this.#close();
        closed();
      },
    };
  }

  /**
   * The process has died. Its unfinished writes are neither durable nor lost until `settle`
   * decides.
   */
  crash(): void {
    this.#unfinished = [...this.#stopWriting(), ...this.#pending];
    this.#pending = [];
  }

  /** Decides which unfinished writes are durable: always a prefix of them. */
  settle({ lost = Number.POSITIVE_INFINITY, wipe = false }: Loss): void {
    const kept = Math.max(0, this.#unfinished.length - lost);
    for (const waiting of this.#unfinished.slice(0, kept)) this.#apply(waiting);
    this.#unfinished = [];
    if (!wipe) return;
    this.#startNewStore();
    this.#incarnation = 0;
  }

  #startNewStore(): void {
    this.#content = new Map();
    this.#lastKey = '';
    this.#storeId = this.#drawStoreId();
  }

  /**
   * Silently loses durable writes, as no disk should. Tests use it to show that the invariants
   * detect this.
   */
  lie(keys: readonly string[]): void {
    for (const key of keys) this.#content.delete(key);
    this.#lastKey = this.#findLast();
  }

  /** A clean end completes the current write and drops the waiting ones. */
  #close(): void {
    for (const waiting of this.#stopWriting()) this.#apply(waiting);
    this.#pending = [];
  }

  #stopWriting(): readonly PendingWrite[] {
    if (!this.#writing) return [];
    const { batch, timer } = this.#writing;
    this.#clock.clearTimeout(timer);
    this.#writing = null;
    return batch;
  }

  #drawStoreId(): string {
    return Array.from({ length: 3 }, () =>
      this.#random.below(0x10000).toString(16).padStart(4, '0'),
    ).join('');
  }

  /** Writes that are requested during one write go together into the next. */
  #begin(): void {
    const batch = this.#pending;
    this.#pending = [];
    const hiccupMs = this.#random.chance(HICCUP_RATIO) ? this.#random.between(0, HICCUP_MS_MAX) : 0;
    const ms = this.#random.between(LATENCY_MS_MIN, LATENCY_MS_MAX) + hiccupMs;
    const timer = this.#clock.setTimeout(() => this.#finish(batch), ms * this.slowness);
    this.#writing = { batch, timer };
  }

  #finish(batch: readonly PendingWrite[]): void {
    this.#writing = null;
    for (const waiting of batch) this.#apply(waiting);
    for (const { done } of batch) done();
    if (this.#pending.length > 0 && !this.#writing) this.#begin();
  }

  #apply({ batch, newStore }: PendingWrite): void {
    if (newStore) this.#startNewStore();
    const { removes } = batch;
    const puts = newStore ? newStore(this.#storeId) : batch.puts;
    for (const { from, until } of removes) {
      if (from > this.#lastKey) continue;
      for (const key of this.#content.keys()) {
        if (key >= from && key < until) this.#content.delete(key);
      }
      if (until > this.#lastKey) this.#lastKey = this.#findLast();
    }
    for (const { key, value } of puts) {
      this.#content.set(key, value);
      if (isOfLog(key) && key > this.#lastKey) this.#lastKey = key;
    }
  }

  #findLast(): string {
    let last = '';
    for (const key of this.#content.keys()) if (isOfLog(key) && key > last) last = key;
    return last;
  }

  #recover(): Stored {
    const keys = [...this.#content.keys()].filter(isOfLog).sort();
    const [first = logKey(1)] = keys;
    const stored: Stored = {
      group: (this.#content.get('group') as Stored['group']) ?? nothingStored.group,
      ballot: (this.#content.get('genesis') as Stored['ballot']) ?? nothingStored.ballot,
      settled: (this.#content.get('settled') as Stored['settled']) ?? nothingStored.settled,
      contract: (this.#content.get('contract') as Stored['contract']) ?? nothingStored.contract,
      vote: (this.#content.get('vote') as Stored['vote']) ?? nothingStored.vote,
      log: {
        base: (this.#content.get('base') as Stored['log']['base']) ?? nothingStored.log.base,
        first: Number(first.slice(first.indexOf('/') + 1)),
        entries: keys.map((key) => this.#content.get(key) as Entry),
      },
    };
    // A real disk holds bytes, so the copy shares no object with a former process.
    return JSON.parse(JSON.stringify(stored)) as Stored;
  }
}

const isOfLog = (key: string): boolean => key >= logKey(0) && key < LOG_END;
