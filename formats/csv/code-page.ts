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
const SPACE = 0x20;

/** Returns the cells that are not ASCII. The English headings would outweigh a few names. */
const sampleNames = (bytes: Uint8Array): Uint8Array => {
  const sample = [SPACE];
  let cell: number[] = [];
  for (const byte of [...bytes, ...CELL_ENDS]) {
    if (!CELL_ENDS.has(byte)) cell.push(byte);
    else {
      if (cell.some((one) => one > 0x7f)) for (const one of [...cell, SPACE]) sample.push(one);
      cell = [];
    }
  }
  return Uint8Array.from(sample);
};

const detectCodePage = (bytes: Uint8Array): string => {
  const [best] = analyse(sampleNames(bytes));
  return (best && best.confidence > NO_EVIDENCE && CODE_PAGES[best.name]) || 'windows-1252';
};

export const createCsvDecoder = (): InputDecoder => new InputDecoder(detectCodePage);
