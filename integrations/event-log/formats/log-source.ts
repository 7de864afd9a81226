/** The input and output types that all log format readers share. */
import type { Compressors } from 'hyparquet';
import type { LogEvent } from '../log-event.ts';
import type { DateOrder } from './timestamp-text.ts';

/**
 * The bytes of a log. A log is read twice: first to find its time range, then to compute measures.
 */
export interface LogSource {
  /** The name of the log in error messages and warnings. */
  readonly name: string;
  readonly byteLength: number;
  slice(start: number, end?: number): Promise<ArrayBuffer>;
  stream(): AsyncIterable<Uint8Array>;
  /** Loads the Parquet decompressors. If omitted, only the default codec, Snappy, is supported. */
  readonly codecs?: () => Promise<Compressors>;
}

export interface ReaderContext {
  /** The device id for a log that contains none. */
  readonly device: string;
  readonly dateOrder?: DateOrder | undefined;
  /** Called with a warning that describes skipped data and the reason. */
  readonly note: (text: string) => void;
}

/** Yields events in file order, in batches of a few thousand. Throws `LogError`. */
export type LogReader = (source: LogSource, context: ReaderContext) => AsyncIterable<LogEvent[]>;
