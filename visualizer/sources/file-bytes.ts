/**
 * Reads a file that the user has selected. Compression is detected by content rather than by file
 * name, and the size limit also applies after decompression.
 */
import { detectCompression } from '../../protocol/compression.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

/** Maximum size of a file that the web UI can load, in bytes. */
export const FILE_BYTES_MAX = 512 * 1024 * 1024;
/** Number of leading bytes that are enough to detect the format of a file. */
const HEAD_BYTES = 64 * 1024;

/** Yields the content of a file. Throws `OperatorError` if it is too large or damaged. */
export async function* streamFileBytes(file: File, bytesMax: number): AsyncGenerator<Uint8Array> {
  const tooLarge = new OperatorError(
    `${file.name} is too large to open in the browser: the limit for this kind of file is ` +
      `${bytesMax / 1024 ** 2} MB, uncompressed. Open a part of it, or use the greenwave command`,
  );
  if (file.size > bytesMax) throw tooLarge;
  const head = await file
    .slice(0, 2)
    .arrayBuffer()
    .catch(() => Promise.reject(unreadableError(file)));
  const compression = detectCompression(new Uint8Array(head));
  const stream = compression
    ? file.stream().pipeThrough(new DecompressionStream(compression))
    : file.stream();
  const reader = stream.getReader();
  const fail = (): never => {
    throw compression
      ? new OperatorError(`${file.name} cannot be decompressed: it is damaged or incomplete`)
      : unreadableError(file);
  };
  let length = 0;
  try {
    for (;;) {
      const { value } = await reader.read().catch(fail);
      if (!value) return;
      length += value.length;
      if (length > bytesMax) throw tooLarge;
      yield value;
    }
  } finally {
    // Cancelling a stream that has failed rejects with the error that was already thrown.
    await reader.cancel().catch(() => {});
  }
}

/** Returns the content of a file. Throws `OperatorError` if it is too large or damaged. */
export const readFileBytes = async (file: File, bytesMax = FILE_BYTES_MAX): Promise<Uint8Array> => {
  const chunks: Uint8Array[] = [];
  for await (const chunk of streamFileBytes(file, bytesMax)) chunks.push(chunk);
  return concatenate(chunks);
};

/** Returns the start of a file of any size. Throws `OperatorError` if it is damaged. */
export const readFileHead = async (file: File): Promise<Uint8Array> => {
  let head: Uint8Array = new Uint8Array();
  for await (const chunk of streamFileBytes(file, Number.POSITIVE_INFINITY)) {
    head = concatenate([head, chunk.subarray(0, HEAD_BYTES - head.length)]);
    if (head.length === HEAD_BYTES) break;
  }
  return head;
};

const unreadableError = ({ name }: File) =>
  new OperatorError(`${name} cannot be read. If it is a folder, select the files in it`);

const concatenate = (chunks: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
};
