/** The input and output types that all log format readers share. */
import type { Compressors } from 'hyparquet';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import type { DateOrder } from './timestamp-text.ts';

/**
 * The bytes of a log. A large log is read twice: first to validate it, then to compute measures.
 */
export interface LogSource {
  /** The name of the log in error messages and warnings. */
  readonly name: string;
  /** The size, or `Infinity` for a large compressed file, of which only the start can be sliced. */
  readonly byteLength: number;
  slice(start: number, end?: number): Promise<ArrayBuffer>;
  stream(): AsyncIterable<Uint8Array>;
  /** Loads the Parquet decompressors. If omitted, only the default codec, Snappy, is supported. */
  readonly codecs?: () => Promise<Compressors>;
}

/** Receives the account of how a file was read. */
export interface Reporter {
  /** Called with a warning about data that is skipped, or about a guess that may be wrong. */
  readonly note: (text: string) => void;
  /** Called with each phrase that describes how the file was read, such as its columns. */
  readonly describe?: ((phrase: string) => void) | undefined;
}

export interface ReaderContext extends Reporter {
  /** The device id for a log that contains none. */
  readonly device: string;
  readonly dateOrder?: DateOrder | undefined;
  /** The device ids in the detector table, which decide between two columns of ids. */
  readonly knownDevices?: ReadonlySet<string> | undefined;
}

/** Yields events in file order, in batches. Throws `LogError`. */
export type LogReader = (source: LogSource, context: ReaderContext) => AsyncIterable<LogEvent[]>;

/** Number of rows or events in a batch. Small batches are garbage-collected while they are young. */
export const BATCH_LENGTH = 512;
export const CHUNK_BYTES = 64 * 1024;

/** Wraps bytes in memory. They are streamed in chunks, so that the readers' limits apply early. */
export const createMemorySource = (name: string, bytes: Uint8Array): LogSource => ({
  name,
  byteLength: bytes.length,
  slice: async (start, end) => new Uint8Array(bytes.subarray(start, end)).buffer,
  async *stream() {
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
      yield bytes.subarray(at, at + CHUNK_BYTES);
    }
  },
});

/** A compressed file that is larger when decompressed can only be streamed. */
export const DECOMPRESSED_MEGABYTES_MAX = 64;

export interface SizeLimit {
  readonly megabytes: number;
  /** The kind of file, with its article. */
  readonly kind: string;
  readonly remedy: string;
}

/** Throws `LogError` if a file that must be read into memory exceeds its limit. */
export const assertSize = (source: LogSource, { megabytes, kind, remedy }: SizeLimit): void => {
  if (source.byteLength <= megabytes * 1024 ** 2) return;
  if (source.byteLength === Infinity && megabytes > DECOMPRESSED_MEGABYTES_MAX) {
    throw new LogError(
      `${source.name} exceeds the limit of ${DECOMPRESSED_MEGABYTES_MAX} MB for ${kind} that is compressed; decompress it first`,
    );
  }
  throw new LogError(`${source.name} exceeds the limit of ${megabytes} MB for ${kind}; ${remedy}`);
};
