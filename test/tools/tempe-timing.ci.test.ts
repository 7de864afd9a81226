/** The lamps of the controllers of Tempe match their UTDF file, under every kind of plan. */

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
import { sized } from '../size.ts';

const tempe = externalData('field/tempe/UTDF.csv');
if (!existsSync(tempe)) console.log(`skipped the city of Tempe: ${tempe} does not exist`);

describe.runIf(existsSync(tempe))('Tempe', () => {
  /** Seven controllers with a pedestrian-only phase. */
  const exceptions = ['47', '54', '95', '209', '507', '514', '537'];

  const sample = sized(['5', '47', '93', '106', '159', '162'], undefined);
  const only = sample && { only: sample };
  const isJudged = ({ id }: { id: string }) => sample?.includes(id) ?? true;
  const expected = exceptions.filter((id) => isJudged({ id }));

  test.for(MODES)(
    'the controllers are within 1 s of the file, except for known reasons: %s',
    (mode) => {
      const text = readFileSync(tempe, 'utf8');
      const { district } = importUtdf(text, { name: 'tempe', ...only });
      const controllers = readUtdfControllers(text);
      const verdicts = controllers
        .filter(isJudged)
        .map((one) => judgeController(district, one, mode));
      const deviating = verdicts.filter(({ excessive }) => excessive.length > 0);
      expect(controllers).toHaveLength(227);
      expect(deviating.filter(({ reason }) => reason === undefined)).toEqual([]);
      expect(deviating.map(({ id }) => id)).toEqual(mode === 'fixed' ? [] : expected);
    },
  );

  test('the controllers run a second, retimed plan when it is due', {
    timeout: 1_200_000,
  }, async () => {
    const text = readFileSync(tempe, 'utf8');
    const retimed = retimeUtdf(parseSynchroInput(text, sample && { signals: sample }), {
      cycles: { minS: 100, maxS: 100 },
      breakCoordination: true,
      name: 'tempe',
      progression: 'least-delay',
    }).text;
    const plans = [text, retimed].flatMap((one, k) => listTimingPlans(readTables(one), `plan${k}`));
    const { district } = importUtdf(text, { name: 'tempe', plans, ...only });
    const controllers = readUtdfControllers(retimed);
    const changed = controllers.filter(isJudged).filter(({ cycleS }) => cycleS === 100);
    expect(changed).toHaveLength(sized(6, 170));
    const deviating: string[] = [];
    for (const controller of controllers.filter(isJudged))
      if ((await judgeSecondPlan(district, controller)).excessive.length > 0)
        deviating.push(controller.id);
    expect(deviating).toEqual(expected);
  });
});
