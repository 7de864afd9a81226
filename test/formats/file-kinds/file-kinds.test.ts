/** Tests how the kind of a file is recognised. */
import { expect, test } from 'vitest';
import { recogniseFile } from '../../../formats/file-kinds/file-kinds.ts';
import { SAMPLE_FILES } from './sample-files.ts';

const samples = Object.entries(SAMPLE_FILES);
const BINARY = ['synchroProject', 'workbook', 'pdf', 'picture'];

test.each(samples)('the kind %s is recognised', (kind, [name, content]) => {
  expect(recogniseFile(name, Buffer.from(content, 'latin1'))).toBe(kind);
});

test.each(samples.filter(([kind]) => !BINARY.includes(kind)))(
  'the kind %s is recognised under any name, in any encoding and with any line ends',
  (kind, [, content]) => {
    const variants = [
      Buffer.from(`\ufeff${content}`),
      Buffer.from(`\ufeff${content}`, 'utf16le'),
      Buffer.from(content, 'utf16le').swap16(),
      Buffer.from(`${content}\xe4 `, 'latin1'),
      Buffer.from(`\n${content}`.replaceAll('\n', '\r\n')),
    ];
    expect(variants.map((bytes) => recogniseFile('file', bytes))).toEqual(variants.map(() => kind));
  },
);

test.each([
  ['// "cycleS": {\n{"name": "a", "intersections": [{"cycleS": 1, "id": "x', 'district'],
  ['{"timing": {}, "name": "a", "intersections": []}', 'district'],
  ['{"cycleS": 70, "name": "a", "intersections": []}', 'district'],
  ['{"about": "Node key file.", "district": []}', 'key'],
  ['[{"TimeStamp": "", "EventId": 1, "Parameter": 2}]', 'eventLog'],
  ['Date,Time,IntID,EventCode,EventParam\n', 'eventLog'],
  ['<?xml version="1.0"?>\n<EventResponses>', 'eventLog'],
  [`${SAMPLE_FILES.counts[1]}\n${SAMPLE_FILES.synchro[1]}`, 'synchro'],
  ['\0\0\0\r\n\tOSMHeader', 'map'],
  ['{"name": "a package", "version": "1.0.0"}', undefined],
  ['<html>', undefined],
  ['a,b\n1,2\n', undefined],
  ['', undefined],
])('case %# has the kind that its content gives', (content, kind) => {
  expect(recogniseFile('town.json', Buffer.from(content))).toBe(kind);
});

test.each([
  ['machine.ts', "import { type Phase, detectorMachine } from './signals.js';"],
  ['machine.mjs', "import { assertEvent, updateParams } from './actions.js';"],
])('the module %s is not taken for a table', (name, content) => {
  expect(recogniseFile(name, Buffer.from(content))).toBeUndefined();
});
