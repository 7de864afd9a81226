/** An actuated side street may end early, so its left turns must not depend on the permitted green. */

import { expect, test } from 'vitest';
import { parseSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { readStreets } from '../../../formats/synchro/utdf/streets.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { buildNetwork } from '../../../studies/retime-synchro/analysis/network.ts';
import { retimeUtdf } from '../../../studies/retime-synchro/retime-utdf.ts';
import { computeArrowReserveS } from '../../../studies/retime-synchro/search/arrow-reserve.ts';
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

test('beside heavy oncoming traffic, a pretimed arrow relies on only half of the gaps', () => {
  const measureReserveS = (oncomingVph: number) => {
    const tables = readTables(
      editCorridor('PermPhase1,3,8,,,4', `Volume,3,200,40,0,20,${oncomingVph},0,40,500,0,40,500,0`),
    );
    const warn = () => {};
    const options = { streets: readStreets(tables, warn), links: [], warn };
    const signal = buildNetwork(readControllers(tables), options)[2];
    const arrow = signal?.controller.phases.find(({ number }) => number === 3);
    return signal && arrow ? computeArrowReserveS(signal, arrow) : Number.NaN;
  };
  const aloneS = (110 * (200 / 0.92)) / 1770 + 5;
  expect(measureReserveS(450)).toBeGreaterThan(0.75 * aloneS);
  expect(measureReserveS(450)).toBeLessThan(aloneS);
  expect(measureReserveS(40)).toBeLessThan(0.5 * aloneS);
});
