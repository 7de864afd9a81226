/**
 * Reads untrusted SUMO files, with a size limit that also applies after decompression. Like SUMO,
 * it detects compression by content rather than by file name, and uses the encoding in the XML
 * declaration.
 */
import { stat } from 'node:fs/promises';
import { streamBytes, streamText, TextFileError } from '../../runtime/files/text-stream.ts';
import { SumoError } from './error.ts';

/** Maximum size of a configuration file, which only lists a few files and options. */
export const CONFIG_BYTES_MAX = 1024 * 1024;
/** Maximum decompressed length of a network. A large city has a few hundred million characters. */
const NETWORK_CHARACTERS_MAX = 4 * 1024 ** 3;

/**
 * Reads a configuration file. Throws `SumoError` if it is too large; file system errors propagate.
 */
export const configText = async (file: string): Promise<string> => {
  const { size } = await stat(file);
  if (size > CONFIG_BYTES_MAX) {
    throw new SumoError(
      `the file has ${size} bytes, but a configuration may have at most ${CONFIG_BYTES_MAX}`,
    );
  }
  let text = '';
  for await (const piece of pieces(file, CONFIG_BYTES_MAX)) text += piece;
  return text;
};

/**
 * Streams the text of a network in chunks, decompressed if necessary. Throws `SumoError` if it
 * exceeds the length limit.
 */
export const networkText = (
  file: string,
  charactersMax = NETWORK_CHARACTERS_MAX,
): AsyncIterable<string> => pieces(file, charactersMax);

/** True if a file may contain one of these ASCII strings. This scan is much faster than parsing. */
export const hasAnyOf = async (file: string, texts: readonly string[]): Promise<boolean> => {
  const overlap = Math.max(...texts.map(({ length }) => length)) - 1;
  let end = Buffer.alloc(0);
  for await (const bytes of streamBytes(file)) {
    const piece = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    // A zero byte means that the file is UTF-16 or binary, so the byte scan cannot rule out a
    // match.
    if (end.length === 0 && piece.subarray(0, 4).includes(0)) return true;
    const seam = Buffer.concat([end, piece.subarray(0, overlap)]);
    if (texts.some((text) => piece.includes(text) || seam.includes(text))) return true;
    end = Buffer.from(piece.subarray(-overlap));
  }
  return false;
};

async function* pieces(file: string, charactersMax: number): AsyncGenerator<string> {
  try {
    yield* streamText(file, charactersMax);
  } catch (error) {
    throw error instanceof TextFileError ? new SumoError(error.message) : error;
  }
}
