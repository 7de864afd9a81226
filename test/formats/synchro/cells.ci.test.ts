/** The Synchro import names every damaged or empty cell, and never substitutes a default silently. */
import { expect, test } from 'vitest';
import { importNode, mainStreet, withRows } from './utdf-fixture.ts';

const text = withRows('InhibitMax,1,0,1,0,0,0,1,0,0');

/** Replaces one cell in the last row that starts with `row`. Column 0 follows the node id. */
const withCell = (row: string, column: number, value: string): string => {
  const lines = text.split('\n');
  const at = lines.findLastIndex((line) => line.startsWith(`${row},`));
  const cells = (lines[at] ?? '').split(',').with(column + 2, value);
  return lines.with(at, cells.join(',')).join('\n');
};

/** Returns the error, or all warnings. */
const report = (damaged: string): string => {
  try {
    return importNode(damaged).messages.join('\n');
  } catch (error) {
    return String(error);
  }
};

const PHASE_RECORDS = 'BRP MinGreen VehExt Yellow AllRed Recall InhibitMax Walk DontWalk Start End';
const cells = [
  ...PHASE_RECORDS.split(' ').map((record) => [record, 1] as const),
  ...['Control Type', 'Cycle Length', 'Reference Phase', 'Offset'].map((one) => [one, 0] as const),
  ...['Phase1', 'Dest Node', 'Up ID', 'Distance', 'Speed'].map((record) => [record, 1] as const),
];

test.each(
  cells.flatMap((cell) => ['', '#REF!', '20 s', '0x10'].map((bad) => [...cell, bad] as const)),
)('%s (column %i) with the value “%s” is reported by node and record', (record, column, value) => {
  expect(report(withCell(`${record},1`, column, value))).toMatch(
    new RegExp(`node 1 has .*${record}`),
  );
});

test.each(
  [
    [withCell('MaxGreen,1', 1, 'x'), 'phase 2 of node 1 has MaxGreen “x”'],
    [withCell('LocalStart,1', 1, 'x'), 'phase 2 of node 1 has LocalStart “x”'],
    [withCell('AllRed,1', 1, '-1'), 'has AllRed “-1” instead of a number from 0 to 60 in [Phases]'],
    [withCell('Recall,1', 1, '7'), 'has Recall “7” instead of an integer from 0 to 4'],
    [withCell('Yellow,1', 1, '0'), 'phase 2 of node 1 has Yellow 0'],
    [withCell('MinGreen,1', 1, '0'), 'phase 2 of node 1 has MinGreen 0'],
    [withCell('DontWalk,1', 1, '0'), 'phase 2 of node 1 has DontWalk 0'],
    [withCell('Phase1,1', 7, '12'), 'EBT of node 1 has Phase1 12, which has no timing'],
    [withCell('Shared,1', 1, 'x'), 'NBT of node 1 has Shared “x”'],
    [withCell('Node 0,1', 0, '#REF!'), 'node 1 has Node 0 “#REF!”'],
    [withCell('Offset,1', 0, '20'), 'node 1 has a Start that is not LocalStart plus Offset'],
    [withCell('End,1', 0, '30'), 'the conflicting phases 1 and 2 both run at 13 s'],
    [withCell('End,2', 0, '5'), 'no phase runs at 55 s'],
    [mainStreet.replace('2,0,1000,0', '2,0,?,0'), 'node 2 has X “?”'],
    [mainStreet.replace('Metric,0', 'Metric,no'), 'the file has Metric “no”'],
    [mainStreet.replace('[Phases]', '[Other]'), 'the file has no table [Phases]'],
    [mainStreet.replace(/^BRP.*$/gm, ''), 'node 1 has no BRP in [Phases]'],
    [mainStreet.replace(/^BRP,2[\s\S]*/m, ''), 'node 2 has no records in [Phases]'],
  ].map(([damaged = '', message = '']) => ({ damaged, message })),
)('reports: $message', ({ damaged, message }) => {
  expect(report(damaged)).toContain(message);
});

test('a free right turn and times that differ by rounding are not reported', () => {
  expect(report(withCell('PermPhase1,1', 2, '-1'))).toBe('');
  expect(report(withCell('End,1', 0, '25.6'))).toBe('');
});
