/**
 * Tests that a saved journal is read back unchanged, and that an invalid file is rejected with a
 * line number.
 */
import { expect, test } from 'vitest';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { roleOf } from '../../visualizer/model/district-view.ts';
import { History } from '../../visualizer/model/history.ts';
import {
  decodeJournal,
  parseJournal,
  serialiseJournal,
} from '../../visualizer/sources/file-source.ts';
import { SimulationRun } from '../../visualizer/sources/simulation-run.ts';
import { simulateJournal } from './simulated-journal.ts';

const journal = await simulateJournal(3, 5_000);

test('a saved journal produces the same views as the original', () => {
  const history = new History(journal.opening, { linesMax: 300, segmentLines: 50 });
  history.append(journal.lines);
  const read = new History(parseJournal(serialiseJournal(history.toSnapshot()), 'saved'));
  expect(read.count).toBe(history.count);
  for (const atMs of [history.firstMs, 4_000, 4_500, 5_000]) {
    expect(read.at(atMs)).toEqual(history.at(atMs));
  }
});

test('the saved journal of a simulation includes the message contents', async () => {
  const run = new SimulationRun({ seed: 3, district: createDistrict(3) });
  await run.run(5_000);
  const lines = run.takeLines();
  expect(lines.some((line) => line.kind === 'said' && line.contents !== undefined)).toBe(false);
  const text = serialiseJournal({ ...run.snapshot, lines }, new Map(run.allContents()));
  const read = parseJournal(text, 'saved').lines ?? [];
  const sent = read.filter((line) => line.kind === 'said');
  expect(sent.length).toBeGreaterThan(100);
  for (const { node, id, contents } of sent) {
    expect(contents).toEqual(run.contentsOf(`${node} ${id}`));
    expect(contents).toBeDefined();
  }
});

test('the summary of a simulation, which has no time, does not disturb the clock', () => {
  const printed = [...journal.lines, { kind: 'summary', runs: 1 }];
  const text = printed.map((line) => JSON.stringify(line)).join('\n');
  expect(new History(parseJournal(text, 'printed')).lastMs).toBe(journal.lines.at(-1)?.t);
});

test('a journal printed by the CLI gets its streets from the replicated log', () => {
  const text = journal.lines.map((line) => JSON.stringify(line)).join('\n');
  const district = new History(parseJournal(text, 'printed')).at(5_000);
  expect(district.streets.intersections.map(({ id }) => id).sort()).toEqual(['x1', 'x2', 'x3']);
  expect([...district.nodes.values()].map(roleOf).sort()).toEqual(['backup', 'backup', 'leader']);
});

test.each([
  ['{"t":1,"node":"a","kind":"error","message":"m"}\nrubbish', 'line 2 is not valid JSON'],
  ['{"t":1}', 'line 1 is not a journal line'],
  ['\n{"t":1,"node":"n1","kind":"fact"}', 'line 2 is not a journal line: event is missing'],
  ['{"t":1,"node":"n1","kind":"fact","event":{}}', 'event.type is missing'],
  ['{"t":1,"node":"n1","kind":"lamps","intersection":"a"}', 'lamps is missing'],
  ['{"t":1,"node":"n1","kind":"error","message":{}}', 'message must be of type string'],
  [
    '{"t":1,"node":"n1","kind":"fact","event":{"type":"replica.committed","index":1,"term":1}}',
    'line 1 is not a journal line: event.command is missing',
  ],
  ['{"opening":{}}', 'line 1 is not a journal line: opening is malformed'],
  ['null', 'line 1 is not a journal line'],
  ['\n\n', 'the journal is empty'],
])('%j is rejected: %s', (text, reason) => {
  expect(() => parseJournal(text, 'file')).toThrow(reason);
});

test('lines and events of a later release are accepted', () => {
  const text =
    '{"t":1,"node":"a","kind":"new"}\n{"t":2,"node":"a","kind":"fact","event":{"type":"new"}}';
  expect(parseJournal(text, 'file').lines).toHaveLength(2);
});

test('a journal can be UTF-8 or UTF-16, and a truncated last line is ignored', () => {
  const lines = ['ä', 'b'].map((message) => ({ t: 1, node: 'a', kind: 'error', message }));
  const text = lines.map((line) => `${JSON.stringify(line)}\r\n`).join('');
  const utf8 = Buffer.from(text);
  const saved = [
    utf8,
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.concat([utf8, Buffer.from('{"t":2,"node":"')]),
    Buffer.concat([utf8, Buffer.from('{"t":2,"node":"ä').subarray(0, -1)]),
  ];
  for (const bytes of saved) {
    expect(parseJournal(decodeJournal(bytes), 'saved').lines).toEqual(lines);
  }
});
