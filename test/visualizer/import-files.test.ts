/** Tests how the web UI recognises and imports the user's files. */
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { importSynchro } from '../../formats/synchro/import/import-synchro.ts';
import { readFileBytes } from '../../visualizer/sources/file-bytes.ts';
import { importFiles } from '../../visualizer/sources/import/import-files.ts';

const network = readFileSync('test/formats/sumo/two-lights.net.xml', 'utf8');
const district = readFileSync('districts/arterial.json', 'utf8');
const toFile = (name: string, content: string | Uint8Array) =>
  new File([typeof content === 'string' ? content : new Uint8Array(content)], name);

test.each([
  ['timing.xlsx', 'PK\x03\x04…', 'timing.xlsx is a workbook'],
  ['timing.csv', Buffer.from('d0cf11e0a1b1', 'hex'), 'timing.csv is a workbook'],
  ['town.syn', '\x01\x02', 'export it from Synchro as a combined UTDF file'],
  ['plan.pdf', '%PDF-1.7', 'plan.pdf is a PDF document'],
  ['plan.png', Buffer.from('89504e470d0a1a0a', 'hex'), 'plan.png is a picture'],
  ['town.json', ' \n', 'town.json is empty'],
  ['town.sumocfg', '<!-- <net> -->\n<configuration/>', 'is a SUMO configuration'],
  ['town.rou.xml', '<?xml version="1.0"?><routes/>', 'is a SUMO route file'],
  ['town.osm', '<osm version="0.6"/>', 'is an OpenStreetMap extract'],
  ['town.json', '{\n"name": "a"\n"b": 1}', 'town.json:3:1 is not valid JSON: a comma is missing'],
  ['town.json', Buffer.from('{\n"name": "Köln"}', 'latin1'), 'not encoded in UTF-8: line 2'],
  ['town.net.xml', '<net>\n<edge id="a">', 'town.net.xml: line 2: the file is truncated'],
  ['town.net.xml.gz', gzipSync(network).subarray(0, 300), 'it is damaged or incomplete'],
  ['town.csv', '[Network]\nRECORDNAME,DATA\n', 'town.csv: '],
])('%s is rejected with its cause (case %#)', async (name, content, message) => {
  expect(await importFiles([toFile(name, content)])).toEqual({
    kind: 'rejected',
    mistakes: [{ place: '', message: expect.stringContaining(message) }],
  });
});

test.each([
  ['a district file with a comment', `// Our town\n${district}`, 'district'],
  ['a district file on one line', JSON.stringify(JSON.parse(district)), 'district'],
  ['a network in UTF-16', Buffer.from(`\ufeff${network}`, 'utf16le'), 'district'],
  ['a compressed journal', gzipSync('{"kind":"process","node":"n1","t":0}\n'), 'journal'],
  ['an event log in JSON', '[{"TimeStamp": "", "EventId": 1, "Parameter": 2}]', 'eventLogs'],
  ['an event log in JSON Lines', '{"TimeStamp": "", "EventId": 1, "Parameter": 2}\n', 'eventLogs'],
  ['an event log', 'TimeStamp,DeviceId,EventId,Parameter\n', 'eventLogs'],
])('%s is recognised by its content', async (_, content, kind) => {
  expect(await importFiles([toFile('file.txt', content)])).toMatchObject({ kind });
});

test('the network of a SUMO scenario is imported, with a warning for each other file', async () => {
  const files = [toFile('a.rou.xml', '<routes/>'), toFile('a.net.xml', network)];
  expect(await importFiles(files)).toMatchObject({
    fileName: 'a.net.xml',
    importWarnings: expect.arrayContaining([
      { place: 'a.rou.xml', message: expect.stringContaining('is ignored') },
    ]),
  });
});

test.each([
  [
    'counts.csv',
    readFileSync('examples/corridor/counts.csv'),
    /counts\.csv is a file of traffic counts.*UTDF/,
  ],
  ['notes.txt', 'Call Anna at 10:30:00, please.\n', /notes\.txt is a text file/],
])('%s is named by its kind if it is no event log', async (name, content, message) => {
  expect(await importFiles([toFile(name, content)])).toMatchObject({
    otherwise: { mistakes: [{ message: expect.stringMatching(message) }] },
  });
});

test('a table with times is left to the reader of event logs, which explains its header', async () => {
  const file = toFile('log.csv', 'When,What,Which\n2026-10-13 07:00:00.1,1,2\n');
  expect(await importFiles([file])).toEqual({ kind: 'eventLogs' });
});

test('an empty file among event logs is accepted', async () => {
  const files = [toFile('1.csv', ''), toFile('2.csv', 'TimeStamp,EventId,Parameter\n')];
  expect(await importFiles(files)).toEqual({ kind: 'eventLogs' });
});

test('two districts are not combined', async () => {
  const files = [toFile('a.json', district), toFile('a.net.xml', network)];
  expect(JSON.stringify(await importFiles(files))).toContain('cannot be combined');
});

test('the size limit applies before and after decompression', async () => {
  const content = Buffer.alloc(1024 ** 2 + 1);
  for (const file of [toFile('big', content), toFile('big', gzipSync(content))]) {
    await expect(readFileBytes(file, 1024 ** 2)).rejects.toThrow(/big is too large.* 1 MB/);
  }
});

test('several Synchro files give the district that greenwave import writes', async () => {
  const path = 'test/formats/synchro/main-street.csv';
  const file = toFile('main-street.csv', readFileSync(path));
  const { district: content } = await importSynchro(path, { planFiles: [path] });
  expect(content.plans).toHaveLength(2);
  expect(await importFiles([file, file])).toMatchObject({ format: 'synchro', content });
});
