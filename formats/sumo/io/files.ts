/**
 * Reads untrusted SUMO files, with a size limit that also applies after decompression. Like SUMO,
 * it detects compression by content rather than by file name, and uses the encoding in the XML
 * declaration.
 */
import { stat } from 'node:fs/promises';
import { TextFileError } from '../../../runtime/files/text-file-error.ts';
import { streamBytes, streamText } from '../../../runtime/files/text-stream.ts';
import { SumoError } from './error.ts';

/** Maximum size of a configuration file, which only lists a few files and options. */
export const CONFIG_BYTES_MAX = 1024 * 1024;
/** Maximum decompressed length of a network. A large city has a few hundred million characters. */
export const NETWORK_CHARACTERS_MAX = 4 * 1024 ** 3;

/**
 * Reads a configuration file. Throws `SumoError` if it is too large; file system errors propagate.
 */
export const readConfigText = async (
  file: string,
  bytesMax = CONFIG_BYTES_MAX,
): Promise<string> => {
  const { size } = await stat(file);
  if (size > bytesMax) {
    throw new SumoError(
      `the file has ${size} bytes, but a configuration may have at most ${bytesMax}`,
    );
  }
  let text = '';
  for await (const chunk of streamChunks(file, bytesMax)) text += chunk;
  return text;
};

/**
 * Streams the text of a network in chunks, decompressed if necessary. Throws `SumoError` if it
 * exceeds the length limit.
 */
export const streamNetworkText = (
  file: string,
  charactersMax = NETWORK_CHARACTERS_MAX,
): AsyncIterable<string> => streamChunks(file, charactersMax);

/**
 * True if a file may contain one of the given ASCII strings. Scanning the raw bytes is much faster
 * than parsing the XML.
 */
export const mayContainAny = async (file: string, texts: readonly string[]): Promise<boolean> => {
  const overlap = Math.max(...texts.map(({ length }) => length)) - 1;
  let tail = Buffer.alloc(0);
  for await (const bytes of streamBytes(file)) {
    const chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    // A zero byte means that the file is UTF-16 or binary, so the byte scan cannot rule out a
    // match.
    if (tail.length === 0 && chunk.subarray(0, 4).includes(0)) return true;
    const boundary = Buffer.concat([tail, chunk.subarray(0, overlap)]);
    if (texts.some((text) => chunk.includes(text) || boundary.includes(text))) return true;
    tail = Buffer.from(chunk.subarray(-overlap));
  }
  return false;
};

async function* streamChunks(file: string, charactersMax: number): AsyncGenerator<string> {
  const { size } = await stat(file);
  if (size > charactersMax)
    throw new SumoError(`the file has ${size} bytes, but the limit is ${charactersMax}`);
  try {
    yield* streamText(file, charactersMax);
  } catch (error) {
    throw error instanceof TextFileError ? new SumoError(error.message) : error;
  }
}
