/** An actuated side street may end early, so its left turns must not depend on the permitted green. */
import { expect, test } from 'vitest';
import { parseSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { readControllers } from '../../../formats/synchro/utdf/controllers.ts';
import { retimeUtdf } from '../../../studies/retime-synchro/retime-utdf.ts';
import { editCorridor } from '../scenario/corridor-fixture.ts';

const retimeArrowS = (controlType: number) => {
  const text = editCorridor(
    `Control Type,3,${controlType}`,
    'Recall,3,0,3,0,0,0,3,0,0',
    'PermPhase1,3,8,,,4',
    'Volume,3,150,40,0,20,40,0,40,1000,0,40,1000,0',
  );
  const input = parseSynchroInput(text, { signals: ['3'] });
  const { tables } = retimeUtdf(input, { name: 'main', cycles: { minS: 110, maxS: 110 } });
  return readControllers(tables)[2]?.phases.find(({ number }) => number === 3)?.splitS;
};

test('only a pretimed arrow shrinks below what its turn needs', () => {
  const neededS = (110 * (150 / 0.92)) / 1770 + 5;
  expect(retimeArrowS(0)).toBeLessThan(neededS);
  expect(retimeArrowS(3)).toBeGreaterThanOrEqual(neededS);
});
