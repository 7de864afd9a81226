/**
 * Connects a node to its store. The storage actor performs the machines' writes in order and
 * reports when each is durable. `Store` is an interface that the caller implements.
 *
 * The default store is in memory, so that nothing is written to disk unless the user requests it. A
 * node with an in-memory store is a new voter after every start, which the protocol handles like a
 * lost disk.
 *
 * The actor emits `storage.stalled` if the store reports a failure or completes no write for a long
 * time. The cluster then treats the node's vote like that of a crashed node.
 */
import { fromCallback } from 'xstate';
import type { LogPosition } from '../../machines/cluster/consensus/log.ts';
import type { Stored } from '../../machines/cluster/member/stored-state.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import type { Deliver } from '../bus/bus.ts';
import type { Clock } from '../bus/clock.ts';

/** An atomic, durable write to a {@link Store}. `removes` are applied before `puts`. */
export interface Batch {
  /** The values to write. Each value is plain JSON. */
  readonly puts: readonly { readonly key: string; readonly value: unknown }[];
  /** The key ranges to remove: `from` is inclusive and `until` is exclusive. */
  readonly removes: readonly { readonly from: string; readonly until: string }[];
}

/**
 * An open key-value store for a node's persistent state. Use `openLevelStore` for a store on disk,
 * or {@link volatileStore} for one in memory.
 */
export interface Store<Recovered extends Stored = Stored> {
  /** The store's unique id, generated when the store is created. */
  readonly id: string;
  /**
   * The node's incarnation number, which must be greater than in every earlier run on this store.
   */
  readonly incarnation: number;
  /** The state that was read from the store when it was opened. */
  readonly recovered: Recovered;
  /** True if the store loses all data when the process exits. */
  readonly isVolatile?: true;
  /** True if the store is on a file system that a power cut may erase or roll back. */
  readonly isEphemeral?: true;
  /** True if this stands in for a store on disk that cannot be used at present. */
  readonly isSubstitute?: true;
  /**
   * Writes a batch atomically. Batches must become durable in the order in which they were written.
   *
   * @param batch The key ranges to remove and the values to write.
   * @param done Called when the batch is durable.
   * @param onFailed May be called instead of `done` if the store can write nothing more. A store
   * that calls neither counts as failed after ten seconds.
   */
  write(batch: Batch, done: () => void, onFailed?: (reason: string) => void): void;
  /**
   * Clears the store, assigns it a new id and writes initial values, in one durable step. Later
   * writes are ignored; the next incarnation reopens the store.
   *
   * @param puts Returns the initial values for the new store id.
   * @param done Called when the reset is durable.
   */
  reset(puts: (id: string) => Batch['puts'], done: () => void): void;
  /** Closes the store. */
  close(): Promise<void>;
}

/** What a host remembers beside an open store, to limit the harm of a restored backup. */
export interface StoreOrigin {
  /** True if the store has been copied or restored, and not adopted since. */
  readonly isCopy: boolean;
  /** The last entry that the node knew to be committed. */
  readonly commit?: LogPosition | undefined;
  /** Makes the copy count as the original from the next start on. */
  adopt(): void;
  recordCommit(commit: LogPosition): void;
  close(): Promise<void>;
}

/** Has no values, and so fits every user of the cluster. */
type EmptyStored = Pick<Stored, 'group' | 'ballot' | 'contract' | 'vote'> & {
  readonly settled: null;
  readonly log: { readonly base: null; readonly first: number; readonly entries: never[] };
};

/** The recovered state of an empty store. */
export const emptyStoredState: EmptyStored = Object.freeze({
  group: null,
  ballot: null,
  settled: null,
  contract: null,
  vote: { term: 0, votedFor: null },
  log: { base: null, first: 1, entries: [] },
});

/**
 * Creates a store that persists nothing, so each start needs a new store id. Writes complete
 * asynchronously, as they do on a disk, so that machines can batch the writes of one event loop
 * turn.
 *
 * @param identity The store's id and the node's incarnation number.
 * @param recovered The state that the node starts with. Defaults to an empty state.
 * @returns The open store.
 * @example
 * const store = volatileStore({ id: newStoreId(), incarnation: newIncarnation() });
 */
export const volatileStore = <Recovered extends Stored = EmptyStored>(
  identity: { id: string; incarnation: number },
  recovered: Recovered | EmptyStored = emptyStoredState,
): Store<Recovered | EmptyStored> => {
  let isClosed = false;
  const defer = (done: () => void) => {
    void Promise.resolve().then(() => {
      if (!isClosed) done();
    });
  };
  return {
    ...identity,
    recovered,
    isVolatile: true,
    write: (_, done) => defer(done),
    reset: (_, done) => defer(done),
    close: async () => {
      isClosed = true;
    },
  };
};

export const storageEvents = ['storage.write', 'storage.reset'] as const;

/** A hung write is timed in ticks, so that a pause of the process counts as only one tick. */
const TICK_MS = 1_000;
const STALL_TICKS = 10;
const HUNG_REASON =
  `the store has completed no write for ${(STALL_TICKS * TICK_MS) / 1000} s, so this node has ` +
  'stopped voting; check the load of the host, then the disk';

export const storageActor = (store: Store, clock: Clock, deliver: Deliver) =>
  fromCallback<BusEvent>(({ receive }) => {
    let isReset = false;
    let isStalled = false;
    let outstandingCount = 0;
    let timer: unknown;

    const reportStall = (reason: string) => {
      clock.clearTimeout(timer);
      if (isStalled) return;
      isStalled = true;
      deliver({ type: 'storage.stalled', reason });
    };
    const awaitWrite = (ticksLeft = STALL_TICKS) => {
      if (ticksLeft === 0) return reportStall(HUNG_REASON);
      timer = clock.setTimeout(() => awaitWrite(ticksLeft - 1), TICK_MS);
    };
    const finishWrite = () => {
      clock.clearTimeout(timer);
      outstandingCount -= 1;
      if (outstandingCount > 0) awaitWrite();
      if (!isStalled) return;
      isStalled = false;
      deliver({ type: 'storage.resumed' });
    };

    receive((event) => {
      if (isReset || (event.type !== 'storage.write' && event.type !== 'storage.reset')) return;
      const { owner, ticket, puts } = event;
      const done = () => {
        finishWrite();
        deliver({ type: 'storage.written', owner, ticket });
      };
      isReset = event.type === 'storage.reset';
      outstandingCount += 1;
      if (outstandingCount === 1) awaitWrite();
      if (event.type === 'storage.reset') store.reset(() => puts, done);
      else store.write({ puts, removes: event.removes }, done, reportStall);
    });
    return () => clock.clearTimeout(timer);
  });
