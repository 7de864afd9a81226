/**
 * Decodes CSV files. Excel saves them in the Windows code page of the user's language, and does not
 * state which that is.
 */
import { analyse } from 'chardet';
import { InputDecoder } from '../../protocol/input-text.ts';

/**
 * The Windows code pages for chardet's results in scripts other than Latin. A few street names do
 * not tell the Latin code pages apart, so Windows-1252 stands for all of those.
 */
const CODE_PAGES: Readonly<Record<string, string>> = {
  'windows-1251': 'windows-1251',
  'windows-1253': 'windows-1253',
  'ISO-8859-7': 'windows-1253',
  'windows-1255': 'windows-1255',
  'ISO-8859-8': 'windows-1255',
  'windows-1256': 'windows-1256',
  Shift_JIS: 'shift_jis',
  GB18030: 'gb18030',
  Big5: 'big5',
  'EUC-KR': 'euc-kr',
};
/** chardet gives this confidence to every multi-byte encoding in which the bytes are merely valid. */
const NO_EVIDENCE = 10;
const CELL_ENDS = new Set(new TextEncoder().encode(',;\t\r\n"'));
const [LINE_FEED, SPACE] = [0x0a, 0x20];

/** The search for names ends when the sample has this size. */
const SAMPLE_BYTES = 64 * 1024;

/** Returns the cells that are not ASCII. The English headings would outweigh a few names. */
const sampleNames = (bytes: Uint8Array): Uint8Array => {
  const sample = [SPACE];
  const isInCell = (at: number) => !CELL_ENDS.has(bytes[at] ?? LINE_FEED);
  for (let at = 0; at < bytes.length && sample.length < SAMPLE_BYTES; at += 1) {
    if ((bytes[at] ?? 0) <= 0x7f) continue;
    while (isInCell(at - 1)) at -= 1;
    for (; isInCell(at); at += 1) sample.push(bytes[at] ?? 0);
    sample.push(SPACE);
  }
  return Uint8Array.from(sample);
};

/** Receives a message that follows the file name. */
export type WarnOfGuess = (message: string) => void;

/** Returns the code page of a file that is not in UTF-8. A few names never prove one, so it warns. */
export const detectCodePage = (bytes: Uint8Array, warn?: WarnOfGuess): string => {
  const names = sampleNames(bytes);
  const [best] = analyse(names);
  const encoding =
    (best && best.confidence > NO_EVIDENCE && CODE_PAGES[best.name]) || 'windows-1252';
  const text = new TextDecoder(encoding).decode(names);
  const [word] = text.match(/[!-~]{0,20}[^ -~]\S{0,20}/) ?? [];
  warn?.(
    `the file does not state its encoding, and was read as ${encoding}; if “${word}” is misspelt, save it as UTF-8`,
  );
  return encoding;
};

/** The first chunk that is not ASCII decides the encoding. */
export const createCsvDecoder = (warn?: WarnOfGuess): InputDecoder =>
  new InputDecoder((bytes) => detectCodePage(bytes, warn));
