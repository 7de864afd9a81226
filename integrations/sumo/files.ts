/**
 * Opens SUMO files of unknown origin. Their length is limited, also after decompression.
 *
 * Like SUMO, it recognises a compressed file by its content and not by its name, and decodes it as
 * its XML declaration says.
 */
import { stat } from 'node:fs/promises';
import { streamBytes, streamText, TextFileError } from '../../runtime/files/text-stream.ts';
import { SumoError } from './error.ts';

/** A configuration names a few files and options. */
export const CONFIG_BYTES_MAX = 1024 * 1024;
/** In characters of decompressed text; a large city has some hundred million. */
const NETWORK_CHARACTERS_MAX = 4 * 1024 ** 3;

/** Throws `SumoError` when the file is too long, and errors of the file system. */
export const configText = async (file: string): Promise<string> => {
  const { size } = await stat(file);
  if (size > CONFIG_BYTES_MAX) {
    throw new SumoError(
      `it has ${size} bytes; no configuration is longer than ${CONFIG_BYTES_MAX}`,
    );
  }
  let text = '';
  for await (const piece of pieces(file, CONFIG_BYTES_MAX)) text += piece;
  return text;
};

/**
 * The text of a network in pieces, decompressed if necessary. Throws `SumoError` when it is too
 * long.
 */
export const networkText = (
  file: string,
  charactersMax = NETWORK_CHARACTERS_MAX,
): AsyncIterable<string> => pieces(file, charactersMax);

/**
 * Whether one of these ASCII texts may be in a file. This takes a small part of the time that
 * parsing takes.
 */
export const hasAnyOf = async (file: string, texts: readonly string[]): Promise<boolean> => {
  const overlap = Math.max(...texts.map(({ length }) => length)) - 1;
  let end = Buffer.alloc(0);
  for await (const bytes of streamBytes(file)) {
    const piece = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    // ASCII has no zero: the file is in UTF-16, or not text at all.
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
