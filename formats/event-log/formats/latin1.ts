/** Inspects the first bytes of a file as Latin-1. Avoids `Buffer`, which the web UI does not have. */

export const decodeLatin1 = (bytes: Uint8Array): string => String.fromCharCode(...bytes);

/**
 * True if the text contains no control characters other than tabs, form feeds, line breaks and the
 * end-of-file mark of DOS.
 */
export const isText = (text: string): boolean =>
  [...text].every((character) => character >= ' ' || '\t\n\f\r\x1a'.includes(character));
