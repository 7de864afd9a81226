/** Checks whether bytes are UTF-8 without an exception. */

/** The character that replaces invalid bytes. A valid text may contain it too. */
const REPLACEMENT = '\ufffd';
const REPLACEMENT_BYTES = [0xef, 0xbf, 0xbd] as const;

/**
 * Whether `bytes` were valid UTF-8: `text`, decoded from them, has no replacement character that
 * was not in them. A decoder that throws would cost more than the whole decoding.
 */
export const isUtf8 = (text: string, bytes: Uint8Array): boolean => {
  if (!text.includes(REPLACEMENT)) return true;
  const [first, second, third] = REPLACEMENT_BYTES;
  let count = 0;
  for (let at = bytes.indexOf(first); at >= 0; at = bytes.indexOf(first, at + 1)) {
    if (bytes[at + 1] === second && bytes[at + 2] === third) count += 1;
  }
  return text.split(REPLACEMENT).length - 1 === count;
};
