/** Tests what the timing editor says about an edit. */
import { expect, test } from 'vitest';
import { listShownDifferences } from '../../../visualizer/model/edit-text.ts';

test('the differences of a free plan have no cycle', () => {
  const differences = [
    { field: 'cycle', from: 81, to: 85.5 },
    { field: 'phase 4', from: 20, to: 24.5 },
  ];
  expect(listShownDifferences({ differences }, { cycleS: null })).toEqual(differences.slice(1));
  expect(listShownDifferences({ differences }, { cycleS: 81 })).toEqual(differences);
});
