/** What a log is read from, and what a reader of a format gives back. */
import type { Compressors } from 'hyparquet';
import type { LogEvent } from '../log-event.ts';
import type { DateOrder } from './clock-text.ts';

/** The bytes of a log. It is read twice: once to learn its time, and once to count. */
export interface LogSource {
  /** For messages. */
  readonly name: string;
  readonly byteLength: number;
  slice(start: number, end?: number): Promise<ArrayBuffer>;
  stream(): AsyncIterable<Uint8Array>;
  /** What unpacks the columns of Parquet. Without it only the usual codec, Snappy, is known. */
  readonly codecs?: () => Promise<Compressors>;
}

export interface ReaderContext {
  /** The cabinet of a log that names none. */
  readonly device: string;
  readonly dateOrder?: DateOrder | undefined;
  /** Is told what was left out, and why. */
  readonly note: (text: string) => void;
}

/** Reads events in the order of the file, some thousand at once. Throws `LogError`. */
export type LogReader = (source: LogSource, context: ReaderContext) => AsyncIterable<LogEvent[]>;
