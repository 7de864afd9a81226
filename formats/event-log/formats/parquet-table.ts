/** Reads Parquet tables one row group at a time. Only columns with a known name are decoded. */
import type { FileMetaData } from 'hyparquet';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { LogError } from '../log-error.ts';
import { formatCount, formatDistinct } from '../message-text.ts';
import { decodeLatin1 } from './latin1.ts';
import { assertSize, BATCH_LENGTH, type LogSource } from './log-source.ts';
import { findColumns, findMissingColumns, type TableReader } from './table.ts';

/** A row group is decoded in memory. Common writers put at most a million rows into one. */
export const GROUP_ROWS_MAX = 20_000_000;
export const GROUP_MEGABYTES_MAX = 1024;
/** The metadata takes about 100 bytes for each column of each row group. */
export const METADATA_MEGABYTES_MAX = 16;

export const isParquet = (head: Uint8Array): boolean =>
  decodeLatin1(head.subarray(0, 4)) === 'PAR1';

export const readParquetTable: TableReader = async function* (source, spec) {
  await assertReadable(source);
  // Imported lazily, because most logs are not Parquet and loading the library takes noticeable
  // time.
  const { parquetMetadataAsync, parquetRead, parquetSchema } = await import('hyparquet');
  const compressors = await source.codecs?.();
  const metadata = await withParquetErrors(source, () => parquetMetadataAsync(source));
  const header = parquetSchema(metadata).children.map(({ element }) => element.name);
  const missing = findMissingColumns(header, spec);
  if (missing.length > 0) {
    throw new LogError(
      `${source.name} has no column ${missing.join(', ')} (found ${formatDistinct(header)}); rename its columns`,
    );
  }
  const lengths = metadata.row_groups.map(({ num_rows }) => Number(num_rows));
  if (lengths.some((length) => length > GROUP_ROWS_MAX)) {
    throw new LogError(
      `${source.name} exceeds the limit of ${formatCount(GROUP_ROWS_MAX, 'row')} for a row group; ` +
        'export it with smaller row groups',
    );
  }
  spec.checkRowCount?.(sumOf(lengths));
  const known = findColumns(header, Object.values(spec.names).flat());
  assertGroupSizes(
    source,
    metadata,
    known.map((index) => header[index]),
  );
  let rowStart = 0;
  for (const length of lengths) {
    const columns = header.map(() => new ColumnCursor());
    for (const index of new Set(known)) {
      await withParquetErrors(source, () =>
        parquetRead({
          file: source,
          metadata,
          ...(compressors && { compressors }),
          columns: [header[index] ?? ''],
          parsers: columns[index]?.parsers ?? {},
          rowStart,
          rowEnd: rowStart + length,
          onChunk: ({ columnData }) => columns[index]?.pages.push(columnData),
        }),
      );
    }
    for (let offset = 0; offset < length; offset += BATCH_LENGTH) {
      const first = rowStart + offset + 1;
      const count = Math.min(BATCH_LENGTH, length - offset);
      const rows = [];
      while (rows.length < count) rows.push(columns.map((column) => column.next()));
      yield { header, rows, locate: (index) => `${source.name}, row ${first + index}` };
    }
    rowStart += length;
  }
};

/** A file ends with the length of its metadata, in four bytes, and the signature. */
const assertReadable = async (source: LogSource): Promise<void> => {
  const megabytes = Number.MAX_SAFE_INTEGER;
  assertSize(source, { megabytes, kind: 'a Parquet file', remedy: 'decompress it first' });
  const tail = new Uint8Array(await source.slice(Math.max(0, source.byteLength - 8)));
  if (!isParquet(tail.subarray(4))) return;
  if (new DataView(tail.buffer).getUint32(0, true) <= METADATA_MEGABYTES_MAX * 1024 ** 2) return;
  throw new LogError(
    `${source.name} exceeds the limit of ${METADATA_MEGABYTES_MAX} MB for Parquet metadata; ` +
      'export it with larger row groups',
  );
};

const assertGroupSizes = (
  { name }: LogSource,
  metadata: FileMetaData,
  decoded: readonly (string | undefined)[],
): void => {
  for (const { columns } of metadata.row_groups) {
    const bytes = columns
      .filter(({ meta_data }) => decoded.includes(meta_data?.path_in_schema[0]))
      .reduce((sum, { meta_data }) => sum + Number(meta_data?.total_uncompressed_size ?? 0), 0);
    if (bytes <= GROUP_MEGABYTES_MAX * 1024 ** 2) continue;
    throw new LogError(
      `${name} exceeds the limit of ${GROUP_MEGABYTES_MAX} MB for a decompressed row group; ` +
        'export it with smaller row groups',
    );
  }
};

/** Iterates over the values of a column, which is decoded in pages of any length. */
class ColumnCursor {
  readonly pages: ArrayLike<unknown>[] = [];
  #page: ArrayLike<unknown> = [];
  #index = 0;
  #holdsTimes = false;
  /** Keeps timestamps as numbers until they are read. A row group of dates burdens the collector. */
  readonly parsers = {
    timestampFromMilliseconds: (time: bigint) => this.#toMs(time),
    timestampFromMicroseconds: (time: bigint) => this.#toMs(time / 1_000n),
    timestampFromNanoseconds: (time: bigint) => this.#toMs(time / 1_000_000n),
  };

  /** Returns the next value. A 64-bit integer becomes a number, or text if it is too large. */
  next(): unknown {
    while (this.#index === this.#page.length) {
      const page = this.pages.shift();
      if (!page) return undefined;
      [this.#page, this.#index] = [page, 0];
    }
    const value = this.#page[this.#index];
    this.#index += 1;
    if (this.#holdsTimes && typeof value === 'number') return new Date(value);
    if (typeof value !== 'bigint') return value;
    const number = Number(value);
    return Number.isSafeInteger(number) ? number : `${value}`;
  }

  #toMs(time: bigint): number {
    this.#holdsTimes = true;
    return Number(time);
  }
}

/**
 * Runs `read`, and rethrows Parquet errors as `LogError`. A truncated file cannot be read in part,
 * because Parquet stores its metadata at the end.
 */
const withParquetErrors = async <T>(source: LogSource, read: () => Promise<T>): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    const { message } = error as Error;
    if (/unsupported compression/.test(message)) {
      throw new LogError(
        `${source.name} uses a compression codec that only greenwave measures supports; ` +
          'export it as CSV, or with Snappy compression',
      );
    }
    throw new LogError(
      `${source.name} is a corrupt or truncated Parquet file (${message}); copy or export it again`,
    );
  }
};
