/**
 * Reads the text of a Synchro UTDF file. Detects the encoding, and decompresses the file if
 * necessary.
 */
import { streamText } from '../../runtime/files/text-stream.ts';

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
