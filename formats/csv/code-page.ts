/**
 * Decodes CSV files. Excel saves them in the Windows code page of the user's language, and does not
 * state which that is.
 */
import { analyse } from 'chardet';
import { InputDecoder } from '../../protocol/input-text.ts';
import { type CodePageGuess, guessLatinCodePage } from './latin-code-pages.ts';

/** The Windows code pages for chardet's results in scripts other than Latin. */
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
const CERTAIN = 100;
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

/** Receives a message that follows the file name, if names may have been read wrongly. */
export type WarnOfGuess = (message: string) => void;

const guessCodePage = (names: Uint8Array): CodePageGuess => {
  const [best] = analyse(names);
  const encoding = best && best.confidence > NO_EVIDENCE && CODE_PAGES[best.name];
  if (!encoding) return guessLatinCodePage(names);
  const [name] = new TextDecoder(encoding).decode(names).match(/[^ -~]+/) ?? [];
  return { encoding, doubtfulWord: best.confidence < CERTAIN ? name : undefined };
};

/** Returns the code page of a file that is not in UTF-8. */
export const detectCodePage = (bytes: Uint8Array, warn?: WarnOfGuess): string => {
  const { encoding, doubtfulWord } = guessCodePage(sampleNames(bytes));
  if (doubtfulWord !== undefined) {
    warn?.(
      `the file does not state its encoding, and was read as ${encoding}; if “${doubtfulWord.slice(0, 40)}” is misspelt, save it as UTF-8`,
    );
  }
  return encoding;
};

/** The first chunk that is not ASCII decides the encoding. */
export const createCsvDecoder = (warn?: WarnOfGuess): InputDecoder =>
  new InputDecoder((bytes) => detectCodePage(bytes, warn));
