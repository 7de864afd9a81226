/** A Synchro file that a spreadsheet saved gives the result of the clean file, or names the cause. */
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { recogniseFile } from '../../../formats/file-kinds/file-kinds.ts';
import { createCellEditor } from '../../../formats/synchro/cell-editor.ts';
import { parseVolumeFile } from '../../../formats/synchro/counts/volume-file.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { parseSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { decodeUtdf } from '../../../formats/synchro/utdf/utdf-decoding.ts';

const CLEAN = readFileSync('examples/two-signals/UTDF.csv', 'utf8');
const SEMICOLONS = CLEAN.replaceAll(',', ';');
const GERMAN = SEMICOLONS.replaceAll('.', ',');
const TABS = CLEAN.replaceAll(',', '\t');
const COUNTS = '60 Minute Counts\nDATE,TIME,INTID,EBT\n10/13/2026,1000,1,50\n';

const importText = (text: string) => importUtdf(text, { name: 'main' });

describe('a mark before three digits', () => {
  test.each([
    ['Distance “1.300”', GERMAN.replace('900;1300', '900;1.300')],
    ['Distance “1,300”', SEMICOLONS.replace('900;1300', '900;1,300')],
    ['Distance “1,300”', TABS.replace('900\t1300', '900\t1,300')],
    ['Storage “1.000”', CLEAN.replace('Storage,1,150', 'Storage,1,1.000')],
    ['Volume “1.020”', GERMAN.replace(';820;', ';1.020;')],
    ['X “-612.300”', GERMAN.replace('2;1300;0', '2;-612.300;0')],
    ['SatFlow “*1.800”', GERMAN.replace('PHF;1', 'SatFlow;1;*1.800\nPHF;1')],
    ['IdealFlow “1.900”', GERMAN.replace('PHF;1', 'IdealFlow;1;1.900\nPHF;1')],
    ['the node “2.000”', GERMAN.replace('20;2200', '2.000;2200')],
    ['the node “1,012”', SEMICOLONS.replace('Up ID;1;12', 'Up ID;1;1,012')],
  ])('is refused in %s, where it may separate thousands', (cell, text) => {
    expect(() => parseSynchroInput(text)).toThrow(`${cell} with an ambiguous thousands separator`);
  });

  test.each([
    ['thousands are out of range', CLEAN.replace('Speed,1,25', 'Speed,1,25.000')],
    ['the other mark follows', GERMAN.replace('900;1300', '900;1.300,0')],
    ['commas separate the cells', CLEAN.replace('900,1300', '900,"1,300"')],
  ])('is read if %s', (_, text) => {
    expect(importText(text)).toEqual(importText(CLEAN));
  });

  test.each([
    [',1000,', ',1.000,', 'TIME “1.000”'],
    [',1,', ',101.000,', 'INTID “101.000”'],
  ])('is refused in counts in which %s became %s', (good, bad, cell) => {
    expect(() => parseVolumeFile(COUNTS.replace(good, bad))).toThrow(cell);
  });
});

describe('two stray quotes', () => {
  const withDittos = (text: string) => text.replace(/(Alder Avenue|Birch Street)(.)\1/g, '$1$2"');

  test.each([
    ['commas', withDittos(CLEAN)],
    ['semicolons', withDittos(GERMAN)],
    ['tabs', withDittos(TABS)],
    ['text after them', CLEAN.replace(/,(Alder|Birch)(?= \w+,Main)/g, ',"$1')],
  ])('are refused with their lines in a file with %s', (_, text) => {
    expect(() => importText(text)).toThrow(
      'line 18 has a quote that joins the rows up to the quote in line 22',
    );
  });

  test('are refused in adjacent rows of counts', () => {
    const text = `${COUNTS}10/13/2026,1100,1,50,"\n10/13/2026,1200,1,50,"\n`;
    expect(() => parseVolumeFile(text)).toThrow('line 4 has a quote that joins the rows');
  });

  test('differ from a note with commas and line breaks', () => {
    const note = '"Counted by Smith, Jones,\nand Lee, in May"';
    expect(importText(`${note},,\n${CLEAN}`)).toEqual(importText(CLEAN));
  });
});

describe.each([',', ',,', '"",'])('a file whose rows start with %s', (margin) => {
  const indent = (text: string) => text.replace(/^(?=.)/gm, margin);

  test('gives the same district', () => {
    expect(importText(indent(CLEAN))).toEqual(importText(CLEAN));
  });

  test('keeps its empty columns in edited and added rows', () => {
    const edit = (text: string) => {
      const tables = readTables(text);
      const editor = createCellEditor(text, tables);
      const row = tables.timeplans.get('1')?.get('offset') ?? new Map();
      editor.write(row, 'data', 7);
      editor.add(row, 'Master', new Map([['data', 1]]));
      return editor.toText().replaceAll('"', '');
    };
    expect(edit(indent(CLEAN))).toBe(indent(edit(CLEAN)).replaceAll('"', ''));
  });
});

test.each(['', '\ufeff', '\r\n'])('a file with the content %j is called empty', async (text) => {
  await expect(decodeUtdf(Readable.from([Buffer.from(text)]))).rejects.toThrow('the file is empty');
});

test('a title in angle brackets is not taken for XML', () => {
  expect(recogniseFile('a.csv', Buffer.from(`<Main St> model\n${CLEAN}`))).toBe('synchro');
});
