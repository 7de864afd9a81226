/** Reads tables in Parquet, row group by row group. Only the columns that are wanted are decoded. */
import { LogError } from '../log-error.ts';
import { findColumns } from './column-names.ts';
import type { Wanted } from './csv-reader.ts';
import type { LogSource } from './log-source.ts';

/** Rows that follow one another, column by column. */
export type ColumnValues<Column extends string> = Partial<Record<Column, ArrayLike<unknown>>>;

interface RowGroup<Column extends string> {
  /** The place of the first row, counted from 0. */
  readonly start: number;
  readonly length: number;
  readonly values: ColumnValues<Column>;
}

export async function* readParquet<Column extends string>(
  source: LogSource,
  { names, required }: Wanted<Column>,
): AsyncGenerator<RowGroup<Column>> {
  // Loaded on demand: most logs are not Parquet, and users would notice the time it takes to load.
  const { parquetMetadataAsync, parquetRead, parquetSchema } = await import('hyparquet');
  const compressors = await source.codecs?.();
  const metadata = await whole(source, () => parquetMetadataAsync(source));
  const given = parquetSchema(metadata).children.map(({ element }) => element.name);
  const columns = findColumns(given, names);
  const missing = required.filter((column) => columns[column] === undefined);
  if (missing.length > 0) {
    throw new LogError(
      `${source.name} has no column ${missing.join(', ')}, but ${given.join(', ')}; rename its columns`,
    );
  }
  let start = 0;
  for (const { num_rows } of metadata.row_groups) {
    const length = Number(num_rows);
    const rows = { rowStart: start, rowEnd: start + length };
    const values: ColumnValues<Column> = {};
    for (const [column, place] of Object.entries(columns) as [Column, number][]) {
      const chunks: unknown[] = [];
      await whole(source, () =>
        parquetRead({
          file: source,
          metadata,
          ...(compressors && { compressors }),
          columns: [given[place] ?? ''],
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

/** The table of contents of a Parquet file is at its end. */
const whole = async <T>(source: LogSource, read: () => Promise<T>): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    const { message } = error as Error;
    if (/unsupported compression/.test(message)) {
      throw new LogError(
        `${source.name} is compressed in a way that only greenwave measures reads; export it as CSV, or with Snappy`,
      );
    }
    throw new LogError(
      `${source.name} is a Parquet file, but damaged or cut off (${message}); copy or export it again`,
    );
  }
};
