/**
 * An in-memory disk that survives restarts of its node. Writes have latency and become durable in
 * order. A crash can lose the most recent writes, but never a confirmed one. A wiped disk is a new
 * store with a new id.
 *
 * After a restart the disk recovers the same state as `runtime/store/level-store.ts` would.
 */

import type { Store } from '../../actors/district/io/store.ts';
import type { Batch, StoreOrigin } from '../../actors/io/storage.ts';
import type { SelectAdditions } from '../../actors/node/incarnations.ts';
import { LOG_END, type LogPosition, logKey } from '../../machines/cluster/consensus/log.ts';
import { type Stored, toStored } from '../../machines/district/input/stored-state.ts';
import { nextIncarnation } from '../../protocol/cluster/incarnation.ts';
import type { Entry } from '../../protocol/district/log/log-commands.ts';
import type { Random } from './random.ts';
import type { VirtualClock } from './virtual-clock.ts';

const LATENCY_MS_MIN = 0.3;
const LATENCY_MS_MAX = 1.2;
/** Probability that a write has a latency spike, as happens on any shared disk. */
const SPIKE_RATIO = 0.002;
const SPIKE_MS_MAX = 80;

export const DISK_FULL = 'the disk is full';

interface PendingWrite {
  readonly batch: Batch;
  /**
   * If set, the write replaces the whole store. The new store contains only the entries returned by
   * this callback.
   */
  readonly newStore?: (id: string) => Batch['puts'];
  readonly done: () => void;
}

interface DiskOptions {
  readonly clock: VirtualClock;
  readonly random: Random;
}

export type StoreLoss = 'damagedStore' | 'unreadableStore';

/** The data that a disk lost while its node was down. */
export interface DiskLoss {
  /** The number of most recent unconfirmed writes that are lost. Defaults to all of them. */
  readonly lost?: number;
  /** If true, all data is lost and the node restarts with a new store. */
  readonly wipe?: boolean;
  /** With `wipe`: the host has found that it cannot use the old store, and records why. */
  readonly cause?: StoreLoss | undefined;
}

/**
 * The inputs from which a starting node derives its incarnation number, in addition to the number
 * stored on disk.
 */
export interface StartConditions {
  /** The host's wall-clock time in milliseconds since the Unix epoch. */
  readonly wallMs: number;
  /** The newest incarnation number of the node that its peers have seen. */
  readonly known?: number | undefined;
  /** Selects the overrides that the previous incarnation could not store. */
  readonly selectAdditions?: SelectAdditions | undefined;
}

/** A copy of a disk, like an image of a memory card. */
export interface DiskImage {
  readonly storeId: string;
  readonly incarnation: number;
  readonly content: ReadonlyMap<string, unknown>;
}

export class Disk {
  readonly #clock: VirtualClock;
  readonly #random: Random;
  #content = new Map<string, unknown>();
  #lastLogKey = '';
  #storeId: string;
  /** The last incarnation number that this store issued. */
  #incarnation = 0;
  #pending: PendingWrite[] = [];
  /** Writes that were still unconfirmed when the process crashed. */
  #unfinished: PendingWrite[] = [];
  #writing: {
    batch: readonly PendingWrite[];
    timer: ReturnType<VirtualClock['setTimeout']>;
  } | null = null;
  #commit: LogPosition | undefined;
  /** True from a `restore` until the node adopts the store. A host cannot recognise every copy. */
  isCopy = false;
  /** The factor by which write latency is multiplied. */
  slowness = 1;
  /** If set, the disk is full: no write completes, and each failed attempt calls this function. */
  onWriteFailed: (() => void) | undefined;
  /** True once a write of the open store has failed. That incarnation writes nothing more. */
  #hasFailed = false;

  constructor({ clock, random }: DiskOptions) {
    this.#clock = clock;
    this.#random = random;
    this.#storeId = this.#generateStoreId();
  }

  get storeId(): string {
    return this.#storeId;
  }

  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** True if the disk accepts writes again, and its store can take the node's overrides. */
  canRepair(selectAdditions: SelectAdditions): boolean {
    return !this.onWriteFailed && selectAdditions(this.#recover()) !== undefined;
  }

  /** Returns the durable value of `key`. */
  read(key: string): unknown {
    return this.#content.get(key);
  }

  /** Returns the last index of the durable log, or the snapshot's index if that is greater. */
  lastIndex(): number {
    const base = this.#content.get('base') as Stored['log']['base'] | undefined;
    const last =
      this.#lastLogKey === '' ? 0 : Number(this.#lastLogKey.slice(logKey(0).indexOf('/') + 1));
    return Math.max(last, base?.index ?? 0);
  }

  /**
   * Opens the store for a new incarnation. `enqueue` delivers write confirmations to the process's
   * event loop.
   */
  open(
    enqueue: (done: () => void) => void,
    onClosed: () => void,
    { wallMs, known, selectAdditions }: StartConditions = { wallMs: 0 },
  ): Store {
    const sample = known === undefined ? 0 : this.#random.next();
    this.#incarnation = nextIncarnation({ stored: this.#incarnation, wallMs, known, draw: sample });
    this.#hasFailed = this.onWriteFailed !== undefined;
    const recovered = this.#recover();
    const additions = (selectAdditions?.(recovered) ?? {}) as Partial<Stored>;
    if (!this.#hasFailed)
      this.#apply({
        batch: {
          puts: Object.entries(additions).map(([key, value]) => ({ key, value })),
          removes: [],
        },
        done: () => {},
      });
    const fails = () => {
      this.#hasFailed ||= this.onWriteFailed !== undefined;
      return this.#hasFailed;
    };
    return {
      id: this.#storeId,
      incarnation: this.#incarnation,
      recovered: { ...recovered, ...additions },
      ...(this.#hasFailed && { isSubstitute: true }),
      write: (batch, done, onFailed?: (reason: string) => void) => {
        if (fails()) {
          if (this.onWriteFailed) this.#clock.setTimeout(this.onWriteFailed, LATENCY_MS_MIN);
          this.#clock.setTimeout(() => enqueue(() => onFailed?.(DISK_FULL)), LATENCY_MS_MIN);
          return;
        }
        this.#pending.push({ batch, done: () => enqueue(done) });
        if (!this.#writing) this.#startWrite();
      },
      reset: (puts, done) => {
        if (fails()) return;
        const batch = { puts: [], removes: [] };
        this.#pending.push({ batch, newStore: puts, done: () => enqueue(done) });
        if (!this.#writing) this.#startWrite();
      },
      close: async () => {
        this.#close();
        onClosed();
      },
    };
  }

  openOrigin(): StoreOrigin {
    return {
      isCopy: this.isCopy,
      commit: this.#commit,
      adopt: () => {
        this.isCopy = false;
      },
      recordCommit: (commit) => {
        this.#commit = commit;
      },
      close: async () => {},
    };
  }

  /**
   * Records a process crash. Which of the unconfirmed writes survive the crash is decided later, by
   * the `settle` method.
   */
  crash(): void {
    this.#unfinished = [...this.#stopWriting(), ...this.#pending];
    this.#pending = [];
  }

  /**
   * Persists the oldest of the writes that were unconfirmed when the process crashed, and discards
   * the remaining ones.
   */
  settle({ lost = Number.POSITIVE_INFINITY, wipe = false, cause }: DiskLoss): void {
    const durableCount = Math.max(0, this.#unfinished.length - lost);
    for (const write of this.#unfinished.slice(0, durableCount)) this.#apply(write);
    this.#unfinished = [];
    if (!wipe) return;
    this.#startNewStore();
    this.#incarnation = 0;
    if (cause) this.#content.set('loss', cause);
  }

  /** Copies the durable content. */
  copy(): DiskImage {
    const content = new Map(this.#content);
    return { storeId: this.#storeId, incarnation: this.#incarnation, content };
  }

  /** Replaces the content with an earlier copy. The node must be down. */
  restore({ storeId, incarnation, content }: DiskImage): void {
    this.settle({});
    this.#storeId = storeId;
    this.#incarnation = incarnation;
    this.#content = new Map(content);
    this.#commit = undefined;
    this.isCopy = true;
    this.#lastLogKey = this.#findLastLogKey();
  }

  /** Replaces the store with a new one that `build` derives from it. The node must be down. */
  rewrite(build: (stored: Stored, id: string) => Batch['puts']): void {
    this.settle({});
    const stored = this.#recover();
    const batch = { puts: [], removes: [] };
    this.#apply({ batch, newStore: (id) => build(stored, id), done: () => {} });
  }

  #startNewStore(): void {
    this.#content = new Map();
    this.#commit = undefined;
    this.isCopy = false;
    this.#lastLogKey = '';
    this.#storeId = this.#generateStoreId();
  }

  /**
   * Silently deletes durable keys, like a faulty disk. Tests use this to prove that the invariants
   * detect the loss.
   */
  lie(keys: readonly string[]): void {
    for (const key of keys) this.#content.delete(key);
    this.#lastLogKey = this.#findLastLogKey();
  }

  /** Closes the store gracefully: completes the write in progress and drops the queued writes. */
  #close(): void {
    for (const write of this.#stopWriting()) this.#apply(write);
    this.#pending = [];
  }

  #stopWriting(): readonly PendingWrite[] {
    if (!this.#writing) return [];
    const { batch, timer } = this.#writing;
    this.#clock.clearTimeout(timer);
    this.#writing = null;
    return batch;
  }

  #generateStoreId(): string {
    return Array.from({ length: 3 }, () =>
      this.#random.below(0x10000).toString(16).padStart(4, '0'),
    ).join('');
  }

  /**
   * Starts writing all queued batches. Batches that arrive in the meantime are combined into the
   * next write.
   */
  #startWrite(): void {
    const batch = this.#pending;
    this.#pending = [];
    const spikeMs = this.#random.chance(SPIKE_RATIO) ? this.#random.between(0, SPIKE_MS_MAX) : 0;
    const ms = this.#random.between(LATENCY_MS_MIN, LATENCY_MS_MAX) + spikeMs;
    const timer = this.#clock.setTimeout(() => this.#finishWrite(batch), ms * this.slowness);
    this.#writing = { batch, timer };
  }

  #finishWrite(batch: readonly PendingWrite[]): void {
    this.#writing = null;
    for (const write of batch) this.#apply(write);
    for (const { done } of batch) done();
    if (this.#pending.length > 0 && !this.#writing) this.#startWrite();
  }

  #apply({ batch, newStore }: PendingWrite): void {
    if (newStore) this.#startNewStore();
    const { removes } = batch;
    const puts = newStore ? newStore(this.#storeId) : batch.puts;
    for (const { from, until } of removes) {
      if (from > this.#lastLogKey) continue;
      for (const key of this.#content.keys()) {
        if (key >= from && key < until) this.#content.delete(key);
      }
      if (until > this.#lastLogKey) this.#lastLogKey = this.#findLastLogKey();
    }
    for (const { key, value } of puts) {
      this.#content.set(key, value);
      if (isLogKey(key) && key > this.#lastLogKey) this.#lastLogKey = key;
    }
  }

  #findLastLogKey(): string {
    let last = '';
    for (const key of this.#content.keys()) if (isLogKey(key) && key > last) last = key;
    return last;
  }

  #recover(): Stored {
    const keys = [...this.#content.keys()].filter(isLogKey).sort();
    const [first = logKey(1)] = keys;
    const stored = toStored((key) => this.#content.get(key), {
      base: (this.#content.get('base') as Stored['log']['base']) ?? null,
      first: Number(first.slice(first.indexOf('/') + 1)),
      entries: keys.map((key) => this.#content.get(key) as Entry),
    });
    // Deep-copy the state: a real disk stores bytes, so it shares no objects with an earlier
    // process.
    return JSON.parse(JSON.stringify(stored)) as Stored;
  }
}

const isLogKey = (key: string): boolean => key >= logKey(0) && key < LOG_END;
