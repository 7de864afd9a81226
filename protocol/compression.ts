/** Recognises compressed files by their content, because their names vary. */

/**
 * Returns the format of a file that starts with a gzip header (RFC 1952), which users choose, or a
 * zlib header (RFC 1950), which signal controllers write. The names are those of `DecompressionStream`.
 */
export const detectCompression = (head: Uint8Array): 'gzip' | 'deflate' | undefined => {
  const [first, second = 0] = head;
  if (first === 0x1f && second === 0x8b) return 'gzip';
  return first === 0x78 && (0x7800 + second) % 31 === 0 ? 'deflate' : undefined;
};
