/**
 * Tests how journal lines are formatted for the terminal, including the time of day and the hints
 * printed for rejections.
 */
import { expect, test } from 'vitest';
import { formatJournalLine, formatLogTime } from '../../../cli/output/journal-text.ts';

const instant = Date.parse('2026-10-25T00:30:59.007Z');

test.each([
  [0, '00:30:59.007Z'],
  [120, '02:30:59.007+02:00'],
  [-210, '21:00:59.007-03:30'],
  [345, '06:15:59.007+05:45'],
])('with a UTC offset of %i minutes, the time is printed as %s', (offsetM, text) => {
  expect(formatLogTime(instant, offsetM)).toBe(text);
});

test('the time is printed in the host’s time zone by default', () => {
  const [date, time] = [new Date(instant), formatLogTime(instant)];
  const day = [date.getFullYear(), date.getMonth() + 1, date.getDate()]
    .map((part) => `${part}`.padStart(2, '0'))
    .join('-');
  expect(Date.parse(`${day}T${time}`)).toBe(instant);
});

test('times in the repeated hour at the end of daylight saving time are distinguishable', () => {
  expect(formatLogTime(instant, 120)).not.toBe(formatLogTime(instant + 3_600_000, 60));
});

test('the advice for a cluster configuration mismatch depends on the code, not on the reason text', () => {
  const line = {
    t: 0,
    node: 'n1',
    kind: 'refused',
    reason: 'a different cluster configuration',
  } as const;
  expect(formatJournalLine({ ...line, reason: 'any wording', code: 'contractMismatch' })).toContain(
    'district file',
  );
  expect(formatJournalLine(line)).not.toContain('district file');
});
