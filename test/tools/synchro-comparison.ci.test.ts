/** The lamps of imported Synchro controllers match their UTDF file, under every kind of plan. */
import { expect, test } from 'vitest';
import { importUtdf } from '../../integrations/synchro/import/import-utdf.ts';
import { MODES } from '../../tools/synchro/timing-comparison.ts';
import { judgeController } from '../../tools/synchro/timing-exceptions.ts';
import { readFiledControllers } from '../../tools/synchro/utdf-reader.ts';
import { LEAD_LAG, mainStreet, withRows } from '../integrations/synchro/utdf-fixture.ts';

/** Compares node 1 of `imported` with `filed`, and returns what deviates. */
const findDeviations = (imported: string, filed: string, mode: (typeof MODES)[number]) => {
  const { district } = importUtdf(imported, { name: 'main' });
  const withReference = filed.replace('Offset,1,', 'Referenced To,1,0\nOffset,1,');
  return readFiledControllers(withReference)
    .slice(0, 1)
    .flatMap((controller) => judgeController(district, controller, mode).excessive)
    .map(({ subject }) => subject);
};

/** The offset refers to the start of phase 6, the later of the two coordinated phases. */
const leadLag = withRows(
  ...LEAD_LAG,
  'Offset,1,27.5',
  'LocalStart,1,22.5,75,35.5,47.5,75,0,35.5,47.5',
);

test.each(MODES)('a lead-lag controller keeps its greens, cycle and offset: %s', (mode) => {
  expect(findDeviations(leadLag, leadLag, mode)).toEqual([]);
});

test('the comparison notices the greens of another phase order', () => {
  expect(findDeviations(mainStreet, leadLag, 'fixed')).toEqual(['EBT (phase 2)', 'WBL (phase 1)']);
});
