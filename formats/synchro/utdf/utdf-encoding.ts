/** Encodes a changed UTDF file. It is a module of its own, because iconv-lite has 300 kB of tables. */
import iconv from 'iconv-lite';
import { streamBytes } from '../../../runtime/files/text-stream.ts';
import { decodeUtdf } from './utdf-decoding.ts';

/** Encodes a text in the encoding of `file`, with a byte order mark if that has one. */
export const encodeLike = async (file: string, text: string): Promise<Uint8Array> => {
  const { encoding } = await decodeUtdf(streamBytes(file));
  let addBOM = false;
  for await (const head of streamBytes(file)) {
    addBOM = iconv.decode(head, encoding, { stripBOM: false }).startsWith('\ufeff');
    break;
  }
  return iconv.encode(text, encoding, { addBOM, encodeLegacyChars: true });
};
