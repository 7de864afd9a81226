/**
 * Reads the text of a Synchro UTDF file. Detects the encoding, and decompresses the file if
 * necessary.
 */
import { streamBytes, streamText } from '../../../runtime/files/text-stream.ts';

/**
 * Maximum length of a UTDF file. The file of a city with 1,000 signals has about ten million
 * characters.
 */
const CHARACTERS_MAX = 200_000_000;

/**
 * Reads a UTDF file as text. Throws `TextFileError` if the file is too large or cannot be decoded.
 */
export const readUtdfText = async (file: string): Promise<string> => {
  let text = '';
  for await (const chunk of streamText(file, CHARACTERS_MAX)) text += chunk;
  return text;
};

/** Encodes a text with the byte order mark and the encoding of `file`, or as UTF-8 if it has no mark. */
export const encodeLike = async (file: string, text: string): Promise<Uint8Array> => {
  const marked = `\ufeff${text}`;
  for await (const [first] of streamBytes(file)) {
    if (first === 0xef) return Buffer.from(marked);
    if (first === 0xff) return Buffer.from(marked, 'utf16le');
    if (first === 0xfe) return Buffer.from(marked, 'utf16le').swap16();
    break;
  }
  return Buffer.from(text);
};
