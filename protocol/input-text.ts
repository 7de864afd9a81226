/**
 * Decodes user-supplied text files: UTF-8 and UTF-16 with or without a byte order mark, and XML in
 * its declared encoding.
 *
 * A file in any other code page is rejected with the line number of the first invalid byte. Decoded
 * as UTF-8, such a file would still parse but contain corrupted names, so its nodes would disagree
 * with nodes that have a correct copy. A workbook is rejected as such, because the remedy differs.
 */

/**
 * Thrown if a file cannot be decoded. The message includes the remedy and is meant to be printed
 * after the file name.
 */
export class EncodingError extends Error {
  override readonly name = 'EncodingError';
}

/**
 * The Windows-1252 characters for bytes 0x80 to 0x9F, which are control characters in Latin-1.
 * Node.js 20 wrongly decodes Windows-1252 as Latin-1.
 */
const WINDOWS_1252 = '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ';

const remapWindows1252 = (text: string): string =>
  text.replace(
    /[\u0080-\u009f]/g,
    (character) => WINDOWS_1252[character.charCodeAt(0) - 0x80] ?? character,
  );

type Decoder = InstanceType<typeof TextDecoder>;

/** Decodes a file in chunks. The first chunk must contain the XML declaration, if there is one. */
export class InputDecoder {
  #decoder: Decoder | undefined;
  #line = 1;

  /** Decodes the next chunk. Throws `EncodingError` if the bytes are invalid. */
  write(bytes: Uint8Array): string {
    if (bytes.length === 0) return '';
    this.#decoder ??= createDecoder(bytes);
    return this.#decode(this.#decoder, bytes, true);
  }

  /**
   * Flushes the decoder; call it once, after the last chunk. Throws `EncodingError` if the last
   * character is truncated.
   */
  end(): string {
    return this.#decoder ? this.#decode(this.#decoder, new Uint8Array(), false) : '';
  }

  #decode(decoder: Decoder, bytes: Uint8Array, stream: boolean): string {
    let text: string;
    try {
      text = decoder.decode(bytes, { stream });
    } catch {
      throw this.#createError(bytes, decoder.encoding);
    }
    this.#line += countLineBreaks(text);
    return decoder.encoding === 'windows-1252' ? remapWindows1252(text) : text;
  }

  #createError(bytes: Uint8Array, encoding: string): EncodingError {
    const [before = ''] = new TextDecoder(encoding, { ignoreBOM: true })
      .decode(bytes)
      .split('\ufffd');
    const line = this.#line + countLineBreaks(before);
    const byte = encoding === 'utf-8' ? bytes[new TextEncoder().encode(before).length] : undefined;
    if (byte === undefined) {
      return new EncodingError(`line ${line} is not valid ${encoding.toUpperCase()}`);
    }
    const character = remapWindows1252(String.fromCharCode(byte));
    return new EncodingError(
      `the file is not encoded in UTF-8: line ${line} contains a byte that is “${character}” in Windows-1252. Save it as UTF-8`,
    );
  }
}

/** Counts line feeds or, in a text that has none, carriage returns. */
const countLineBreaks = (text: string): number => {
  const lineBreak = text.includes('\n') ? '\n' : '\r';
  let count = 0;
  for (let at = text.indexOf(lineBreak); at >= 0; at = text.indexOf(lineBreak, at + 1)) count += 1;
  return count;
};

/** Decodes a whole file. Throws `EncodingError` if the bytes are invalid. */
export const decodeText = (bytes: Uint8Array): string => {
  const decoder = new InputDecoder();
  return decoder.write(bytes) + decoder.end();
};

const createDecoder = (head: Uint8Array): Decoder => {
  const workbook = describeWorkbook(head);
  if (workbook !== undefined) throw new EncodingError(`the file is ${workbook}`);
  const encoding = detectUnicodeEncoding(head) ?? parseDeclaredEncoding(head) ?? 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true });
  } catch {
    const name = encoding.slice(0, 40);
    throw new EncodingError(`unsupported encoding (${name}); save the file as UTF-8`);
  }
};

/** The signatures of a zip archive (`.xlsx`, `.ods`) and of an OLE compound file (`.xls`). */
const ZIP_SIGNATURE = 'PK\x03\x04';
const COMPOUND_FILE_SIGNATURE = '\xd0\xcf\x11\xe0';
/** Matches the start of a workbook in the XML format of Excel 2003 or of LibreOffice (`.fods`). */
const XML_WORKBOOK = /^[^<]{0,8}(<\?[^>]*>\s*)*<(Workbook|office:document)\s/;

/** If a file starts like a workbook, returns what it is and the remedy, to follow the word “is”. */
export const describeWorkbook = (head: Uint8Array): string | undefined => {
  const text = String.fromCharCode(...head.subarray(0, DECLARATION_BYTES_MAX));
  if (text.startsWith(ZIP_SIGNATURE)) {
    return 'a workbook or a zip archive; save the sheet as CSV, or extract the archive';
  }
  const isWorkbook = text.startsWith(COMPOUND_FILE_SIGNATURE) || XML_WORKBOOK.test(text);
  return isWorkbook ? 'a workbook; save the sheet as CSV' : undefined;
};

/**
 * Detects a Unicode encoding from the byte order mark. UTF-16 JSON and XML without a byte order
 * mark are also detected, because they start with an ASCII character, which has one zero byte.
 */
const detectUnicodeEncoding = ([a, b, c, d]: Uint8Array): string | undefined => {
  if (a === 0xef && b === 0xbb && c === 0xbf) return 'utf-8';
  const isUtf32 = (a === 0 && b === 0) || (c === 0 && d === 0 && (b === 0 || b === 0xfe));
  if (isUtf32) return 'UTF-32';
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0)) return 'utf-16le';
  return (a === 0xfe && b === 0xff) || (a === 0 && b !== undefined) ? 'utf-16be' : undefined;
};

/** Number of leading bytes that are searched for an XML declaration. */
const DECLARATION_BYTES_MAX = 200;

/**
 * Returns the encoding in an XML declaration. A declared UTF-16 is ignored, because a declaration
 * that is readable as ASCII cannot be UTF-16.
 */
const parseDeclaredEncoding = (head: Uint8Array): string | undefined => {
  const text = String.fromCharCode(...head.subarray(0, DECLARATION_BYTES_MAX));
  const [, encoding] = /^\s*<\?xml\s[^>]*?\bencoding\s*=\s*["']([^"']*)["']/.exec(text) ?? [];
  return encoding === undefined || /^utf-?16/i.test(encoding) ? undefined : encoding;
};
