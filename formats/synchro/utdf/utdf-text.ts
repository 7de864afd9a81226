/** Reads the text of a UTDF file or a volume file, which may be compressed. */
import { streamBytes } from '../../../runtime/files/text-stream.ts';
import type { Warn } from './cells.ts';
import { decodeUtdf, decodeUtdfText, UTDF_BYTES_MAX } from './utdf-decoding.ts';

/** Throws `SynchroError` if the file exceeds a limit or cannot be decoded. */
export const readUtdfText = (file: string, warn?: Warn): Promise<string> =>
  decodeUtdfText(streamBytes(file, UTDF_BYTES_MAX), (message) => warn?.({ place: file, message }));

/** Like `readUtdfText`, for a reader that needs only one chunk at a time. */
export const readUtdfChunks = async (file: string): Promise<Iterable<string>> =>
  (await decodeUtdf(streamBytes(file, UTDF_BYTES_MAX))).chunks;
