/** Reads a UTDF file of Synchro, in any encoding, compressed or not. */
import { streamText } from '../../runtime/files/text-stream.ts';

/** A city of a thousand signals has some ten million characters. */
const CHARACTERS_MAX = 200_000_000;

/** Throws `TextFileError` if the file is too long or cannot be decoded. */
export const utdfText = async (file: string): Promise<string> => {
  let text = '';
  for await (const piece of streamText(file, CHARACTERS_MAX)) text += piece;
  return text;
};
