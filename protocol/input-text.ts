/**
 * Decodes user-supplied text files with `TextDecoder`: UTF-8, UTF-16, and XML in its declared encoding.
 *
 * Invalid bytes are rejected with their line number. Decoded leniently, a district file would still
 * parse but contain corrupted names, so its nodes would disagree with nodes that have a correct
 * copy. A workbook is rejected as such, because the remedy differs.
 */

/**
 * Thrown if a file cannot be decoded. The message includes the remedy and is meant to be printed
 * after the file name.
 */
export class EncodingError extends Error {
  override readonly name = 'EncodingError';
}

type Decoder = InstanceType<typeof TextDecoder>;

/** Names the encoding of bytes that are not UTF-8. */
type CodePageDetector = (bytes: Uint8Array) => string;

/** Decodes a file in chunks. The first chunk must contain the XML declaration, if there is one. */
export class InputDecoder {
  #decoder: Decoder | undefined;
  /** Undefined once a character other than ASCII has settled the encoding. */
  #detectCodePage: CodePageDetector | undefined;
  /** Until then, the bytes of a character that continues in the next chunk. */
  #pending: Uint8Array = new Uint8Array();
  #line = 1;

  /** With `detectCodePage`, a file that does not state its encoding need not be in UTF-8. */
  constructor(detectCodePage?: CodePageDetector) {
    this.#detectCodePage = detectCodePage;
  }

  /** The encoding of the bytes so far. */
  get encoding(): string {
    return this.#decoder?.encoding ?? 'utf-8';
  }

  /** Decodes the next chunk. Throws `EncodingError` if the bytes are invalid. */
  write(bytes: Uint8Array): string {
    if (bytes.length === 0) return '';
    this.#decoder ??= this.#createDecoder(bytes);
    return this.#decode(this.#decoder, bytes, { stream: true });
  }

  /** Decodes a whole file. UTF-8 needs a third of the memory if it is not streamed. */
  decodeAll(bytes: Uint8Array): string {
    const decoder = this.#createDecoder(bytes);
    this.#decoder = decoder;
    if (decoder.encoding === 'utf-8') return this.#decode(decoder, bytes, { stream: false });
    return this.write(bytes) + this.end();
  }

  /**
   * Flushes the decoder; call it once, after the last chunk. Throws `EncodingError` if the last
   * character is truncated.
   */
  end(): string {
    return this.#decoder ? this.#decode(this.#decoder, new Uint8Array(), { stream: false }) : '';
  }

  #createDecoder(head: Uint8Array): Decoder {
    const problem = describeUndecodable(head);
    if (problem !== undefined) throw new EncodingError(problem);
    const encoding = findStatedEncoding(head);
    if (encoding !== undefined) this.#detectCodePage = undefined;
    return new TextDecoder(encoding, { fatal: true });
  }

  #decode(decoder: Decoder, bytes: Uint8Array, options: { stream: boolean }): string {
    let text: string;
    try {
      text = decoder.decode(bytes, options);
    } catch {
      if (!this.#detectCodePage) throw this.#createError(bytes);
      const undecoded = Uint8Array.from([...this.#pending, ...bytes]);
      this.#decoder = new TextDecoder(this.#detectCodePage(undecoded), { fatal: true });
      this.#detectCodePage = undefined;
      return this.write(undecoded);
    }
    this.#line += countLineBreaks(text);
    if (this.#detectCodePage && /[\u0080-\uffff]/.test(text)) this.#detectCodePage = undefined;
    if (this.#detectCodePage)
      this.#pending = Uint8Array.of(...this.#pending, ...bytes.subarray(text.length));
    return text;
  }

  #createError(bytes: Uint8Array): EncodingError {
    const { encoding } = this;
    const [before = ''] = new TextDecoder(encoding, { ignoreBOM: true })
      .decode(bytes)
      .split('\ufffd');
    const line = this.#line + countLineBreaks(before);
    const byte = encoding === 'utf-8' ? bytes[new TextEncoder().encode(before).length] : undefined;
    if (byte === undefined) {
      return new EncodingError(
        `line ${line} is not valid ${encoding.toUpperCase()}; save the file as UTF-8`,
      );
    }
    const character = new TextDecoder('windows-1252').decode(Uint8Array.of(byte));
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
export const decodeText = (bytes: Uint8Array): string => new InputDecoder().decodeAll(bytes);

/** Only this many leading bytes are examined to recognise a file. */
const HEAD_BYTES = 64 * 1024;

/** Decodes the start of a file, to recognise its format. Invalid bytes are replaced. */
export const decodeHead = (head: Uint8Array): string =>
  new TextDecoder(detectUtf16(head)).decode(head.subarray(0, HEAD_BYTES), { stream: true });

/** Matches a line with words in angle brackets, above a line that starts with no tag. */
const BRACKETED_TITLE = /^\s*<[^<>=?!]*>[^<\r\n]*[\r\n]\s*[^<\s]/;

/** True if a text starts like XML, and not merely with a title such as `<Main St> log`. */
export const isXml = (head: string): boolean => /^\s*</.test(head) && !BRACKETED_TITLE.test(head);

/** Returns the cause and the remedy if the start of a file shows that it cannot be decoded. */
export const describeUndecodable = (head: Uint8Array): string | undefined => {
  const workbook = describeWorkbook(head);
  if (workbook !== undefined) return `the file is ${workbook}`;
  if (head.length >= 4 && !head.subarray(0, 4).some(Boolean))
    return 'the file is not text; check that this is the right file';
  const encoding = findStatedEncoding(head);
  try {
    return void new TextDecoder(encoding);
  } catch {
    return `unsupported encoding (${encoding?.slice(0, 40)}); save the file as UTF-8`;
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

/** Returns the encoding that the start of a file states, as in appendix F of XML 1.0. */
const findStatedEncoding = (head: Uint8Array): string | undefined => {
  const [a, b, c, d] = head;
  if (a === 0xef && b === 0xbb && c === 0xbf) return 'utf-8';
  const isUtf32 = (a === 0 && b === 0) || (c === 0 && d === 0 && (b === 0 || b === 0xfe));
  return isUtf32 ? 'UTF-32' : (detectUtf16(head) ?? parseDeclaredEncoding(head));
};

/** A file in UTF-16 starts with a byte order mark, or with an ASCII character, which has a zero byte. */
const detectUtf16 = ([a, b]: Uint8Array): string | undefined => {
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0)) return 'utf-16le';
  return (a === 0xfe && b === 0xff) || (a === 0 && b) ? 'utf-16be' : undefined;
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
