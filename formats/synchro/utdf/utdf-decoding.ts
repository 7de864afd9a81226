/** Decodes a UTDF file or a volume file within their limits, for the commands and the web UI. */
import { MEGABYTE } from '../../../protocol/file-limits.ts';
import { EncodingError, InputDecoder } from '../../../protocol/input-text.ts';
import { detectCodePage, type WarnOfGuess } from '../../csv/code-page.ts';
import { LineSplitter } from '../../csv/lines.ts';
import { ROW_LENGTH_MAX } from '../../csv/records.ts';
import { ByteList } from './byte-list.ts';
import { createLineError, SynchroError } from './tables.ts';

/** A city with 1,000 signals has 10 MB. A year of 15-minute counts at 40 signals has 75 MB. */
export const UTDF_BYTES_MAX = 128 * MEGABYTE;
/** That year has 1.4 million lines. */
export const UTDF_LINES_MAX = 3_000_000;
const REMEDY = 'check that this is the right file, or export fewer signals or days';
/** All code pages have the same line breaks, so the choice can wait for the names of the whole file. */
const ANY_CODE_PAGE = 'windows-1252';

export const createEmptyFileError = (): SynchroError =>
  new SynchroError('the file is empty; check that this is the right file');

export interface UtdfText {
  /** Can be read once. Only the bytes are held, which do not enlarge the JavaScript heap. */
  readonly chunks: Iterable<string>;
  readonly encoding: string;
}

function* decodeChunks(content: Uint8Array, encoding: string): Generator<string> {
  const decoder = new TextDecoder(encoding);
  for (let at = 0; at < content.length; at += ROW_LENGTH_MAX)
    yield decoder.decode(content.subarray(at, at + ROW_LENGTH_MAX), { stream: true });
}

/** Throws `SynchroError` as soon as the file exceeds a limit, or cannot be decoded. */
export const decodeUtdf = async (
  chunks: AsyncIterable<Uint8Array>,
  warn?: WarnOfGuess,
): Promise<UtdfText> => {
  const decoder = new InputDecoder(() => ANY_CODE_PAGE);
  const splitter = new LineSplitter(ROW_LENGTH_MAX, createLineError);
  const content = new ByteList();
  let isEmpty = true;
  try {
    for await (const bytes of chunks) {
      if (content.length + bytes.length > UTDF_BYTES_MAX) {
        throw new SynchroError(
          `the file exceeds the limit of ${UTDF_BYTES_MAX / MEGABYTE} MB; ${REMEDY}`,
        );
      }
      const text = decoder.write(bytes);
      isEmpty &&= text.trim() === '';
      const { first, lines } = splitter.write(text);
      if (first + lines.length - 1 > UTDF_LINES_MAX) {
        throw new SynchroError(
          `the file exceeds the limit of ${UTDF_LINES_MAX.toLocaleString('en')} lines; ${REMEDY}`,
        );
      }
      content.append(bytes);
    }
    if (decoder.end() === '' && isEmpty) throw createEmptyFileError();
    const encoding =
      decoder.encoding === ANY_CODE_PAGE ? detectCodePage(content.bytes, warn) : decoder.encoding;
    return { chunks: decodeChunks(content.bytes, encoding), encoding };
  } catch (error) {
    throw error instanceof EncodingError ? new SynchroError(error.message) : error;
  }
};

export const decodeUtdfText = async (
  chunks: AsyncIterable<Uint8Array>,
  warn?: WarnOfGuess,
): Promise<string> => [...(await decodeUtdf(chunks, warn)).chunks].join('');
