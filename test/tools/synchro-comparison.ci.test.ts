/** The lamps of imported Synchro controllers match their UTDF file, under every kind of plan. */

import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { importUtdf } from '../../integrations/synchro/import-utdf.ts';
import { MODES } from '../../tools/synchro/timing-comparison.ts';
import { judgeController } from '../../tools/synchro/timing-exceptions.ts';
import { readFiledControllers } from '../../tools/synchro/utdf-reader.ts';
import { sample } from '../breadth.ts';
import { externalData } from '../external-data.ts';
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

const tempe = externalData('field/tempe/UTDF.csv');
if (!existsSync(tempe)) console.log(`skipped the city of Tempe: ${tempe} does not exist`);

describe.runIf(existsSync(tempe))('Tempe', () => {
  /** Seven controllers with a pedestrian-only phase. */
  const exceptions = ['47', '54', '95', '209', '507', '514', '537'];

  test.for(MODES)(
    'the controllers are within 1 s of the file, except for known reasons: %s',
    { tags: ['long'], timeout: 900_000 },
    (mode) => {
      const text = readFileSync(tempe, 'utf8');
      const { district } = importUtdf(text, { name: 'tempe' });
      const controllers = readFiledControllers(text);
      // Sensor readings make a run eight times slower.
      const sampled = sample(controllers, mode === 'coordinated, constant queues' ? 16 : 1);
      const verdicts = controllers
        .filter((one) => sampled.includes(one) || exceptions.includes(one.id))
        .map((one) => judgeController(district, one, mode));
      const deviating = verdicts.filter(({ excessive }) => excessive.length > 0);
      expect(controllers).toHaveLength(227);
      expect(deviating.filter(({ reason }) => reason === undefined)).toEqual([]);
      expect(deviating.map(({ id }) => id)).toEqual(mode === 'fixed' ? [] : exceptions);
    },
  );
});
