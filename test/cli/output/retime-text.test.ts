/** The timing sheet is safe to open in a spreadsheet. */
import { expect, test } from 'vitest';
import { formatTimingSheet } from '../../../cli/output/retime-text.ts';

test('names stay text, and times stay numbers', () => {
  const row = { item: 'signal group "a", b', setting: 'amber', beforeS: undefined, afterS: 3.5 };
  const sheet = formatTimingSheet([{ ...row, intersection: '=1+1', note: '@note' }]);
  expect(sheet.split('\n')[1]).toBe(`"'=1+1","signal group ""a"", b",amber,,3.5,"'@note"`);
});
