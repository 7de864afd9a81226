/** Tests the encodings, quoting and limits of CSV files, through the readers of Synchro files. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import iconv from 'iconv-lite';
import { afterAll, expect, test } from 'vitest';
import { formatCsv } from '../../../formats/csv/csv-text.ts';
import { readRecords, splitRecord, splitRecords } from '../../../formats/csv/records.ts';
import { createCellEditor } from '../../../formats/synchro/cell-editor.ts';
import { importSynchro, isUtdfFile } from '../../../formats/synchro/import/import-synchro.ts';
import { readSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { createLineError, readTables } from '../../../formats/synchro/utdf/tables.ts';
import { decodeUtdf, decodeUtdfText } from '../../../formats/synchro/utdf/utdf-decoding.ts';
import { encodeLike } from '../../../formats/synchro/utdf/utdf-encoding.ts';

const EXAMPLE = readFileSync('examples/corridor/UTDF.csv', 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'greenwave-csv-'));
afterAll(() => rmSync(folder, { recursive: true }));

const decode = (...chunks: Uint8Array[]) => decodeUtdfText(Readable.from(chunks));

test.each([
  ['Peña Avenue', 'windows-1252', false],
  ['Große Straße', 'windows-1252', false],
  ['Rue de l’Église – Nord', 'windows-1252', false],
  ['Улица Ленина', 'windows-1251', false],
  ['Οδός Σταδίου', 'windows-1253', false],
  ['中山路', 'gbk', false],
  ['青山通り', 'shift_jis', false],
  ['테헤란로', 'cp949', false],
  ['Peña Avenue', 'utf-8', false],
  ['Peña Avenue', 'utf-8', true],
  ['Peña Avenue', 'utf-16le', true],
  ['Peña Avenue', 'utf-16be', true],
])('%s is read from %s, and written back unchanged (mark: %s)', async (name, encoding, addBOM) => {
  const text = EXAMPLE.replaceAll('Alder Avenue', name);
  const bytes = iconv.encode(text, encoding, { addBOM });
  const file = join(folder, 'UTDF.csv');
  writeFileSync(file, bytes);
  expect(await decode(bytes)).toBe(text);
  expect(bytes.equals(await encodeLike(file, text))).toBe(true);
});

test.each([
  ['Peña Avenue', 'windows-1252', 'read as windows-1252; if “Peña” is misspelt, save it as UTF-8'],
  ['ul. Marszałkowska', 'windows-1250', 'if “Marsza³kowska” is misspelt'],
  ['ถนนสุขุมวิท', 'windows-874', 'is misspelt, save it as UTF-8'],
])('the import of %s in %s warns that it has guessed', async (name, encoding, warning) => {
  const file = join(folder, 'names.csv');
  writeFileSync(file, iconv.encode(EXAMPLE.replaceAll('Alder Avenue', name), encoding));
  const { warnings } = await importSynchro(file);
  expect(warnings.map(({ message }) => message)).toEqual([expect.stringContaining(warning)]);
});

test.each([
  ['Marszałkowska', 'windows-1250', 'Marsza³kowska'],
  ['Rivière', 'macintosh', 'Rivi\x8fre'],
])('%s in %s is misread, but written back unchanged', async (name, encoding, misread) => {
  const file = join(folder, 'names.csv');
  const bytes = iconv.encode(EXAMPLE.replaceAll('Alder Avenue', name), encoding);
  writeFileSync(file, bytes);
  expect(bytes.equals(await encodeLike(file, await decode(bytes)))).toBe(true);
  await expect(importSynchro(file, { street: [name] })).rejects.toThrow(
    `the file has ${misread}; if a name is misspelt, save the file as UTF-8`,
  );
});

test('an empty file is called empty, whatever its name is', async () => {
  const file = join(folder, 'empty.txt');
  writeFileSync(file, '');
  await expect(isUtdfFile(file)).rejects.toThrow('empty.txt: the file is empty');
});

test('the names of all chunks decide the code page', async () => {
  const names = ['№ 1\n', 'Улица Ленина\n'];
  expect(await decode(...names.map((name) => iconv.encode(name, 'cp1251')))).toBe(names.join(''));
});

test('the import reports its progress', async () => {
  const activities: string[] = [];
  await importSynchro('examples/corridor/UTDF.csv', { onProgress: (one) => activities.push(one) });
  expect(activities).toContain('reading examples/corridor/UTDF.csv, line 1');
  expect(activities).toContain('converting signal 4 of 4');
});

test('a study reports its progress while it reads a Synchro file and long counts', async () => {
  const [file, counts] = ['examples/corridor/UTDF.csv', join(folder, 'counts.csv')];
  const rows = Array.from({ length: 4_000 }, (_, k) => `10/13/2026,0700,${k + 1},50\n`);
  writeFileSync(counts, `60 Minute Counts\nDATE,TIME,INTID,EBT\n${rows.join('')}`);
  const activities: string[] = [];
  await readSynchroInput(file, { counts: [counts] }, (one) => activities.push(one));
  expect(activities).toContain(`reading ${file}, line 1`);
  expect(activities).toContain('checking signal 4');
  expect(activities.filter((one) => one.startsWith(`reading ${counts}, line`))).toHaveLength(2);
  expect(activities).toContain('finding the peak hour of node 4');
});

test.each(['windows-1252', 'utf-8'])('a text in %s may be cut anywhere', async (encoding) => {
  const text = 'Name,Peña,Café';
  const bytes = iconv.encode(text, encoding);
  for (let at = 1; at < bytes.length; at += 1)
    expect(await decode(bytes.subarray(0, at), bytes.subarray(at))).toBe(text);
  expect(await decode(iconv.encode('Café', encoding))).toBe('Café');
});

test.each([
  ['separators and quotes', '"a,b","c""d",e', ['a,b', 'c"d', 'e']],
  ['line breaks', '"a\r\n\r\nb",c', ['a\n\nb', 'c']],
  ['spaces after a quote', '"a" ,"b" ', ['a', 'b']],
  ['quotes that are part of a name', '"A" Street,12" pipe', ['"A" Street', '12" pipe']],
])('a record may have %s', (_, text, fields) => {
  const records = [...readRecords(`1,2\n${text}\n"3",4\n`, createLineError)].flat();
  expect(splitRecords(records, ',')).toEqual([['1', '2'], fields, ['3', '4']]);
  expect(splitRecord(records[1]?.text ?? '', ',')).toEqual(fields);
  expect(records.at(-1)?.line).toBe(text.split('\n').length + 2);
});

test('headings may be in full-width letters', () => {
  const { phases } = readTables(EXAMPLE.replaceAll('INTID', 'ＩＮＴＩＤ'));
  expect(phases).toEqual(readTables(EXAMPLE).phases);
});

test('a header without INTID is refused with its line', () => {
  expect(() => readTables(EXAMPLE.replace('INTID,DATA', 'Node,DATA'))).toThrow(
    'line 177 is a header without the column INTID',
  );
});

test('a quote that is never closed is refused with its line', () => {
  expect(() => readTables(`title\n"note\n${EXAMPLE.replaceAll('"', '')}`)).toThrow(
    'line 2 has a quote that is not closed',
  );
});

test('an edited row keeps its other cells, also one with a line break', () => {
  const withOffset = (cell: string) =>
    EXAMPLE.replace(/^Offset,1,.*$/m, `Offset,"1",${cell},"a, ""b""\nc"`);
  const tables = readTables(withOffset('"5"'));
  const editor = createCellEditor(withOffset('"5"'), tables);
  const row = tables.timeplans.get('1')?.get('offset') ?? new Map();
  for (const value of [6, 7]) editor.write(row, 'data', value);
  expect(editor.toText()).toBe(withOffset('"7"'));
});

test.each([
  [',', 'line 1 exceeds the limit of 65,536 characters'],
  ['\n', 'the file exceeds the limit of 3,000,000 lines'],
  [`${'x'.repeat(1023)}\n`, 'the file exceeds the limit of 128 MB'],
])('an endless file is refused at a limit (%#)', async (pattern, message) => {
  const chunk = Buffer.alloc(2 ** 16, pattern);
  const chunks = Readable.from(Array.from({ length: 3_000 }, () => chunk));
  await expect(decodeUtdf(chunks)).rejects.toThrow(message);
});

test('written text cannot run as a formula, and negative numbers stay numbers', () => {
  expect(formatCsv([['=1+1', '-1+1', '-1.5', -2, 'a,"b"', null]])).toBe(
    `"'=1+1","'-1+1",-1.5,-2,"a,""b""",\n`,
  );
});
