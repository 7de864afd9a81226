/** Reads the text of a UTDF file or a volume file, which may be compressed. */
import { streamBytes } from '../../../runtime/files/text-stream.ts';
import { decodeUtdf } from './utdf-decoding.ts';

/** Throws `SynchroError` if the file exceeds a limit or cannot be decoded. */
export const readUtdfText = async (file: string): Promise<string> =>
  (await decodeUtdf(streamBytes(file))).text;
