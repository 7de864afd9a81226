/** The lamps of all controllers of Tempe match their UTDF file, under every kind of plan. */

import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { importUtdf } from '../../formats/synchro/import/import-utdf.ts';
import { listTimingPlans } from '../../formats/synchro/import/timing-plans.ts';
import { parseSynchroInput } from '../../formats/synchro/synchro-input.ts';
import { readTables } from '../../formats/synchro/utdf/tables.ts';
import { retimeUtdf } from '../../studies/retime-synchro/retime-utdf.ts';
import { MODES } from '../../tools/synchro/timing-comparison.ts';
import { judgeController, judgeSecondPlan } from '../../tools/synchro/timing-exceptions.ts';
import { readUtdfControllers } from '../../tools/synchro/utdf-reader.ts';
import { externalData } from '../external-data.ts';

const tempe = externalData('field/tempe/UTDF.csv');
if (!existsSync(tempe)) console.log(`skipped the city of Tempe: ${tempe} does not exist`);

describe.runIf(existsSync(tempe))('Tempe', () => {
  /** Seven controllers with a pedestrian-only phase. */
  const exceptions = ['47', '54', '95', '209', '507', '514', '537'];

  test.for(MODES)(
    'the controllers are within 1 s of the file, except for known reasons: %s',
    (mode) => {
      const text = readFileSync(tempe, 'utf8');
      const { district } = importUtdf(text, { name: 'tempe' });
      const controllers = readUtdfControllers(text);
      const verdicts = controllers.map((one) => judgeController(district, one, mode));
      const deviating = verdicts.filter(({ excessive }) => excessive.length > 0);
      expect(controllers).toHaveLength(227);
      expect(deviating.filter(({ reason }) => reason === undefined)).toEqual([]);
      expect(deviating.map(({ id }) => id)).toEqual(mode === 'fixed' ? [] : exceptions);
    },
  );

  test('the controllers run a second, retimed plan when it is due', {
    timeout: 1_200_000,
  }, async () => {
    const text = readFileSync(tempe, 'utf8');
    const retimed = retimeUtdf(parseSynchroInput(text), {
      cycles: { minS: 100, maxS: 100 },
      breakCoordination: true,
      name: 'tempe',
      progression: 'least-delay',
    }).text;
    const plans = [text, retimed].flatMap((one, k) => listTimingPlans(readTables(one), `plan${k}`));
    const { district } = importUtdf(text, { name: 'tempe', plans });
    const controllers = readUtdfControllers(retimed);
    expect(controllers.filter(({ cycleS }) => cycleS === 100)).toHaveLength(170);
    const deviating: string[] = [];
    for (const expected of controllers)
      if ((await judgeSecondPlan(district, expected)).excessive.length > 0)
        deviating.push(expected.id);
    expect(deviating).toEqual(exceptions);
  });
});
