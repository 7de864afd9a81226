/** Verifies the records of a store, and assembles the state that its node starts with. */
import { logKey } from '../../machines/cluster/consensus/log.ts';
import { type Stored, toStored } from '../../machines/cluster/member/stored-state.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';
import { decodeRecord, type StoredRecord } from './checksummed-record.ts';
import type { Confirmed } from './last-confirmed.ts';
import { assertKnownFormat } from './newer-release.ts';
import { RecordIndex } from './record-index.ts';
import { CorruptError } from './store-errors.ts';

/** The values that the store itself reads, by key. */
interface StoredValues {
  meta?: { id: string; incarnation: number };
  head?: number;
  base?: NonNullable<Stored['log']['base']>;
}

export interface StoreContents {
  readonly meta: StoredValues['meta'];
  readonly recovered: Stored;
  readonly index: RecordIndex;
  readonly lastWrite: number;
  /** True if the store has a checksum over all records. Stores from earlier releases have none. */
  readonly hasChecksum: boolean;
}

/** The database key under which the checksum of all other records is stored. */
export const CHECKSUM_KEY = 'sum';

/**
 * Verifies all records of the store in `directory`.
 *
 * @throws `CorruptError` if a record is missing or altered, or `NewerStoreError`.
 */
export const parseRecords = (
  directory: string,
  records: readonly (readonly [key: string, text: string])[],
): StoreContents => {
  const [, metaText = ''] = records.find(([key]) => key === 'meta') ?? [];
  assertKnownFormat(directory, decodeRecord(metaText)?.value);
  const values: Record<string, unknown> = {};
  const [keys, entries]: [string[], Entry[]] = [[], []];
  const index = new RecordIndex();
  let lastWrite = 0;
  let sum: StoredRecord | undefined;
  for (const [key, text] of records) {
    const record = decodeRecord(text);
    if (!record) throw new CorruptError(`the record ${key} does not match its checksum`);
    lastWrite = Math.max(lastWrite, record.write);
    if (key === CHECKSUM_KEY) {
      sum = record;
      continue;
    }
    index.put(key, text);
    if (!key.startsWith('log/')) values[key] = record.value;
    else {
      keys.push(key);
      entries.push(record.value as Entry);
    }
  }
  const { meta, base, head }: StoredValues = values;
  const first = Number((keys[0] ?? logKey(1)).slice('log/'.length));
  if ((head ?? 0) !== lastWrite)
    throw new CorruptError(`the head record does not match the last write (${lastWrite})`);
  if (keys.some((key, k) => key !== logKey(first + k)) || first > (base?.index ?? 0) + 1) {
    throw new CorruptError('log entries are missing');
  }
  // Verify the whole-store checksum only if it is up to date. In a store that an early
  // release has written last, it is not.
  if (sum?.write === lastWrite && sum.value !== index.sum) {
    throw new CorruptError('records from earlier writes are missing');
  }
  const recovered = toStored((key) => values[key], { base: base ?? null, first, entries });
  return { meta, recovered, index, lastWrite, hasChecksum: sum !== undefined };
};

/**
 * Throws a `CorruptError` if a confirmed write is missing from the store, or if the last confirmed
 * write is unknown. The store may contain later, unconfirmed writes, because a crash can occur
 * between a write and its confirmation.
 */
export const assertComplete = (
  { lastWrite, hasChecksum }: StoreContents,
  { write: confirmed, isBlank }: Confirmed,
): void => {
  if (confirmed === undefined) {
    if (hasChecksum || !isBlank)
      throw new CorruptError('the number of the last confirmed write is missing');
  } else if (confirmed > lastWrite) {
    throw new CorruptError(
      `the last stored write is ${lastWrite}, but write ${confirmed} was confirmed`,
    );
  }
};
