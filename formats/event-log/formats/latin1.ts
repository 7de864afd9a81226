/** Inspects the first bytes of a file as Latin-1. Avoids `Buffer`, which the web UI does not have. */

export const decodeLatin1 = (bytes: Uint8Array): string => String.fromCharCode(...bytes);

/** Decodes the ASCII characters at the start of a UTF-8 or UTF-16 text, without a byte order mark. */
export const decodeAscii = (bytes: Uint8Array): string =>
  decodeLatin1(bytes)
    .replace(/^(ÿþ|þÿ|ï»¿)/, '')
    .replaceAll('\0', '');

/**
 * True if the text contains no control characters other than tabs, form feeds, line breaks and the
 * end-of-file mark of DOS.
 */
export const isText = (text: string): boolean =>
  [...text].every((character) => character >= ' ' || '\t\n\f\r\x1a'.includes(character));
