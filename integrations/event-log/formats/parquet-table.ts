/** Reads Parquet tables one row group at a time. Only the requested columns are decoded. */
import { LogError } from '../log-error.ts';
import { findColumns } from './column-names.ts';
import type { ColumnSpec } from './csv-reader.ts';
import type { LogSource } from './log-source.ts';

/** The values of consecutive rows, stored by column. */
export type ColumnValues<Column extends string> = Partial<Record<Column, ArrayLike<unknown>>>;

interface RowGroup<Column extends string> {
  /** The zero-based index of the first row in the group. */
  readonly start: number;
  readonly length: number;
  readonly values: ColumnValues<Column>;
}

export async function* readParquet<Column extends string>(
  source: LogSource,
  { names, required }: ColumnSpec<Column>,
): AsyncGenerator<RowGroup<Column>> {
  // Imported lazily, because most logs are not Parquet and loading the library takes noticeable
  // time.
  const { parquetMetadataAsync, parquetRead, parquetSchema } = await import('hyparquet');
  const compressors = await source.codecs?.();
  const metadata = await withParquetErrors(source, () => parquetMetadataAsync(source));
  const header = parquetSchema(metadata).children.map(({ element }) => element.name);
  const columns = findColumns(header, names);
  const missing = required.filter((column) => columns[column] === undefined);
  if (missing.length > 0) {
    throw new LogError(
      `${source.name} has no column ${missing.join(', ')} (found ${header.join(', ')}); rename its columns`,
    );
  }
  let start = 0;
  for (const { num_rows } of metadata.row_groups) {
    const length = Number(num_rows);
    const rows = { rowStart: start, rowEnd: start + length };
    const values: ColumnValues<Column> = {};
    for (const [column, index] of Object.entries(columns) as [Column, number][]) {
      const chunks: unknown[] = [];
      await withParquetErrors(source, () =>
        parquetRead({
          file: source,
          metadata,
          ...(compressors && { compressors }),
          columns: [header[index] ?? ''],
          ...rows,
          onChunk: ({ columnData }) => {
            for (let k = 0; k < columnData.length; k += 1) chunks.push(columnData[k]);
          },
        }),
      );
      values[column] = chunks;
    }
    yield { start, length, values };
    start += length;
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
