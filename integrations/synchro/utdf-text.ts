/** Reads a UTDF file of Synchro, in any encoding, compressed or not. */
import { networkText } from '../sumo/files.ts';

/** A city of a thousand signals has some ten million characters. */
const CHARACTERS_MAX = 200_000_000;

/** Throws `SumoError` when the file is too long. */
export const utdfText = async (file: string): Promise<string> => {
  let text = '';
  for await (const piece of networkText(file, CHARACTERS_MAX)) text += piece;
  return text;
};
