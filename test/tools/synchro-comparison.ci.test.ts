/** The lamps of imported Synchro controllers match their UTDF file, under every kind of plan. */
import { assert, expect, test } from 'vitest';
import { importUtdf } from '../../formats/synchro/import/import-utdf.ts';
import { listTimingPlans } from '../../formats/synchro/import/timing-plans.ts';
import { readTables } from '../../formats/synchro/utdf/tables.ts';
import { MODES } from '../../tools/synchro/timing-comparison.ts';
import { judgeController, judgeSecondPlan } from '../../tools/synchro/timing-exceptions.ts';
import { readUtdfControllers } from '../../tools/synchro/utdf-reader.ts';
import { LEAD_LAG, mainStreet, withRows } from '../formats/synchro/utdf-fixture.ts';

/** Compares node 1 of `imported` with `expected`, and returns what deviates. */
const findDeviations = (imported: string, expected: string, mode: (typeof MODES)[number]) => {
  const { district } = importUtdf(imported, { name: 'main' });
  const withReference = expected.replace('Offset,1,', 'Referenced To,1,0\nOffset,1,');
  return readUtdfControllers(withReference)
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

test('a pretimed controller runs its second plan when that is due, which `fixed` control does not', async () => {
  const [first = '', second = ''] = [mainStreet, leadLag].map((text) =>
    text.replace('Control Type,1,3', 'Control Type,1,0\nReferenced To,1,0'),
  );
  const plans = [first, second].flatMap((text, k) => listTimingPlans(readTables(text), `plan${k}`));
  const { district } = importUtdf(first, { name: 'main', plans });
  const fixed = district.intersections.map((one) => ({ ...one, control: 'fixed' as const }));
  const [expected] = readUtdfControllers(second);
  assert(expected);
  expect((await judgeSecondPlan(district, expected)).excessive).toEqual([]);
  const unplanned = await judgeSecondPlan({ ...district, intersections: fixed }, expected);
  expect(unplanned.excessive).not.toEqual([]);
});

test('the comparison notices the greens of another phase order', () => {
  expect(findDeviations(mainStreet, leadLag, 'fixed')).toEqual(['EBT (phase 2)', 'WBL (phase 1)']);
});
