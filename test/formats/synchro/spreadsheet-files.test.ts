/** A Synchro file that a spreadsheet saved gives the result of the clean file, or names the cause. */
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { recogniseFile } from '../../../formats/file-kinds/file-kinds.ts';
import { createCellEditor } from '../../../formats/synchro/cell-editor.ts';
import { applyPeakHour } from '../../../formats/synchro/counts/peak-hour.ts';
import { parseVolumeFile } from '../../../formats/synchro/counts/volume-file.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { parseSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { decodeUtdf } from '../../../formats/synchro/utdf/utdf-decoding.ts';

const CLEAN = readFileSync('examples/two-signals/UTDF.csv', 'utf8');
const SEMICOLONS = CLEAN.replaceAll(',', ';');
const GERMAN = SEMICOLONS.replaceAll('.', ',');
const TABS = CLEAN.replaceAll(',', '\t');
const COUNTS = '60 Minute Counts\nDATE,TIME,INTID,EBT\n10/13/2026,1000,1,50\n';

const importText = (text: string) => importUtdf(text, { name: 'main' });

describe('a mark before three digits', () => {
  const METRIC = CLEAN.replace('Metric,0', 'Metric,1');
  const INTEGERS = SEMICOLONS.replace(/\.\d+/g, '')
    .replace(/^PHF.*\n/gm, '')
    .replace(/(?<=Cycle Length;\d;)120/g, '118');
  const withRow = (text: string, row: string) => text.replace('PHF;1', `${row}\nPHF;1`);

  test.each([
    ['Distance “1.300”', CLEAN.replace('900,1300', '900,1.300')],
    ['Distance “1,300”', GERMAN.replace('900;1300', '900;1,300')],
    ['Distance “243.840”', GERMAN.replace('900;1300', '900;243.840')],
    ['Distance “243,840”', CLEAN.replace('900,1300', '900,"243,840"')],
    ['Distance “30.480”', INTEGERS.replace('900;1300', '900;30.480')],
    ['Storage “1.000”', CLEAN.replace('Storage,1,150', 'Storage,1,1.000')],
    ['Volume “1.020”', CLEAN.replace(',820,', ',1.020,')],
    ['X “-612.300”', GERMAN.replace('0,92', '0.92').replace('2;1300;0', '2;-612.300;0')],
    ['the node “2.000”', CLEAN.replace('20,2200', '2.000,2200')],
  ])('is refused in %s, where the range and the other cells do not decide', (cell, text) => {
    expect(() => parseSynchroInput(text)).toThrow(`${cell} with an ambiguous thousands separator`);
  });

  test.each([
    ['25.000', '25', CLEAN, 'Speed,1,25', 'Speed,1,#'],
    ['1.300,0', '1300', GERMAN, '900;1300', '900;#'],
    ['"1,300"', '1300', CLEAN, '900,1300', '900,#'],
    ['1.300', '1300', GERMAN, '900;1300', '900;#'],
    ['1,300', '1300', SEMICOLONS, '900;1300', '900;#'],
    ['1,300', '1300', TABS, '900\t1300', '900\t#'],
    ['1.300', '1300', INTEGERS, '900;1300', '900;#'],
    ['243.840', '243.84', INTEGERS, '900;1300', '900;#'],
    ['243.840', '243.84', METRIC, '900,1300', '900,#'],
    ['30.480', '30.48', METRIC, '900,1300', '900,#'],
    ['243,840', '243,84', GERMAN, '900;1300', '900;#'],
    ['396.240', '396.24', METRIC, '2,1300,0', '2,#,0'],
    ['1.300', '1300', GERMAN, '2;1300;0', '2;#;0'],
    ['45.720', '45.72', METRIC, 'Storage,1,150', 'Storage,1,#'],
    ['1.020', '1020', GERMAN, ';820;', ';#;'],
    ['*1.800', '*1800', withRow(GERMAN, 'SatFlow;1;0'), 'SatFlow;1;0', 'SatFlow;1;#'],
    ['1.700', '1700', withRow(SEMICOLONS, 'IdealFlow;1;0'), 'IdealFlow;1;0', 'IdealFlow;1;#'],
    ['1,012', '1012', SEMICOLONS, 'Up ID;1;12', 'Up ID;1;#'],
  ])('%s is read as %s (%#)', (cell, plain, text, place, template) => {
    expect(text).toContain(place);
    const read = (value: string) => {
      const edited = text.replace(place, template.replace('#', value));
      const { district, warnings } = importText(edited);
      const lanes = readLaneColumns(readTables(edited), '1');
      return { district, lanes, warned: warnings.map((warning) => warning.place) };
    };
    expect(read(cell)).toEqual(read(plain));
  });

  test.each([
    [',1000,', ',1.000,', 'TIME “1.000”'],
    [',1,', ',101.000,', 'INTID “101.000”'],
    [',50', ',1.200', 'EBT “1.200”'],
  ])('is refused in counts in which %s became %s', (good, bad, cell) => {
    expect(() => parseVolumeFile(COUNTS.replace(good, bad))).toThrow(cell);
  });

  test.each([
    [';', '1.200', '1200'],
    [',', '"1,000"', '1000'],
    [',', '50.000', '50'],
  ])('in counts with the separator %s, %s is read as %s', (separator, cell, plain) => {
    const read = (value: string) => {
      const text = COUNTS.replaceAll(',', separator).replace('50', value);
      const counts = { files: [parseVolumeFile(text)], nodes: ['1'] };
      const tables = readTables(CLEAN.replace(/^Volume,1,.*/m, 'Volume,1,,,,,,,,820'));
      return applyPeakHour(tables, counts, () => {})
        .tables.lanes.get('1')
        ?.get('volume')
        ?.get('ebt');
    };
    expect(read(cell)).toBe(plain);
  });
});

describe('a quoted value with line breaks', () => {
  const LINES = [
    'routes 1,2,7',
    'routes,1,2,7,9',
    '1,2,7',
    'Median',
    '[north]',
    '',
    'a;b;c',
    '""A"",2,7',
  ];
  const quote = (line: string, separator = ',') => `"Alder\n${line.replaceAll(',', separator)}"`;

  test.each(LINES)('may be a street name whose second line is %j', (line) => {
    for (const [text, separator] of [
      [CLEAN, ','],
      [GERMAN, ';'],
      [TABS, '\t'],
    ] as const) {
      const name = quote(line, separator);
      const { links } = readTables(text.replace('Alder Avenue', name));
      const expected = name.slice(1, -1).replaceAll('""', '"').replace('\n', ' ').trim();
      expect(links.get('1')?.get('name')?.get('nb')).toBe(expected);
      expect(links.get('1')?.get('distance')?.get('wb')).toBe('1300');
    }
  });

  test.each(LINES)('may be a note beside counts whose second line is %j', (line) => {
    const text = `${COUNTS}10/13/2026,1100,2,50,${quote(line)}\n10/13/2026,1200,3,50\n`;
    expect(parseVolumeFile(text).rows.nodes).toEqual(['1', '2', '3']);
  });

  test.each(['Speed,1,north', '[Lanes]\n\nRoad'])(
    'may be a street name that ends with %j',
    (end) => {
      const { links } = readTables(CLEAN.replace('Alder Avenue', quote(end)));
      expect(links.get('1')?.get('name')?.get('nb')).toBe(`Alder ${end.replaceAll('\n', ' ')}`);
      expect(links.get('1')?.get('speed')?.get('nb')).toBe('25');
    },
  );

  test('may follow an inch mark in its row', () => {
    const text = CLEAN.replace('Alder Avenue,Alder Avenue', `12" Road,${quote('Avenue')}`);
    expect(readTables(text).links.get('1')?.get('name')?.get('sb')).toBe('Alder Avenue');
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

  test.each([
    ['notes beside adjacent rows', CLEAN.replace(/^(Volume|PHF),1,.*/gm, '$&,"'), 35],
    ['a name and the next row', CLEAN.replace(/^(Name|Up ID),1,/gm, '$&",'), 18],
    ['a name and an empty row', CLEAN.replace(/^(Name|Up ID),1,.*/gm, '$1,1,"'), 18],
    ['a name and a title', CLEAN.replace('[Lanes]', 'Name,3,"\n[Lanes],"'), 27],
    ['a name and a header', CLEAN.replace(/\[Lanes\]\n.*/, 'Name,3,"\n$&,"'), 27],
    ['node ids', CLEAN.replace(/^(Volume|PHF),1,/gm, '$1,",'), 35],
    ['record names', CLEAN.replace(/^(Volume|PHF),1,/gm, '",1,'), 35],
    ['coordinates', CLEAN.replace(/^(2,1300|10,-900),0/gm, '$1,"'), 8],
    ['a header and a row', CLEAN.replace(/^(INTID,X,Y|1,0,0)$/gm, '$&,"'), 6],
    ['a title and a row', CLEAN.replace(/^(\[Nodes\]|1,0,0)$/gm, '$&,"'), 5],
  ])('are refused in %s', (_, text, line) => {
    expect(() => readTables(text)).toThrow(`line ${line} has a quote that joins the rows`);
  });

  test('are refused in the dates of counts', () => {
    const text = `${COUNTS}",1100,1,50\n",1200,1,50\n`;
    expect(() => parseVolumeFile(text)).toThrow('line 4 has a quote that joins the rows');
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
