/** Tests what the timing editor says about an edit. */
import { expect, test } from 'vitest';
import { explainProblem } from '../../../visualizer/model/edit-text.ts';

test.each([
  [110, 30, 110, 'The offset must be less than the cycle of 110 s.'],
  [0, 200, 110, 'Split 4 must be less than the cycle of 110 s.'],
  [0, 100, 110, 'invalid. A longer split takes its time from those that you leave empty.'],
  [109, 1, 110, 'invalid'],
  [0, 200, null, 'invalid'],
])('explains offset %s and split %s in the cycle %s', (offsetS, splitS, cycleS, text) => {
  const edit = { offsetS, splits: [{ phase: '4', splitS }] };
  const timing = { cycleS, splits: [{ phase: '4', splitS: 30, stages: ['4'] }] };
  expect(explainProblem('invalid', edit, timing)).toBe(text);
});
