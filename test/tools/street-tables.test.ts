/** The street tables judge risk and delay, and their generated corridors are fair baselines. */
import { describe, expect, test } from 'vitest';
import { parseSynchroInput } from '../../formats/synchro/synchro-input.ts';
import { retimeUtdf } from '../../studies/retime-synchro/retime-utdf.ts';
import { GRID } from '../../tools/bench/control/networks.ts';
import {
  FAMILIES,
  type FamilyName,
  generateCorridor,
} from '../../tools/bench/control/random-corridor.ts';
import type { Row } from '../../tools/bench/control/results.ts';
import { nameScenario } from '../../tools/bench/control/scenarios.ts';
import { STREET_TABLES, type StreetTableName } from '../../tools/bench/control/table-list.ts';
import { TABLE_FORMATS } from '../../tools/bench/control/table-text.ts';
import { listMissedTargets } from '../../tools/bench/control/targets.ts';
import { sized } from '../size.ts';

const SHORTFALL = {
  unservedCounts: [{ node: '105', movement: 'NBT', countedVph: 1000, unserved: 150 }],
};

/** Every network gains 20 %, except for what `edit` returns. */
const createRows = (table: StreetTableName, edit: (row: Row) => Partial<Row> | false): Row[] =>
  STREET_TABLES[table].networks.flatMap(({ name: network }) =>
    Object.entries({ Existing: 100, Adaptive: 80 }).map(([control, value]) => {
      const figures = { delayS: [value, value], stops: [value, value], dilemmaDrivers: [5, 9] };
      const row = { table, network, control, figures };
      const edited = edit(row) || {};
      return { ...row, ...edited, figures: { ...figures, ...edited.figures } };
    }),
  );

describe('the targets', () => {
  test.each<[StreetTableName, string | undefined, Row['figures'], RegExp | undefined]>([
    ['streets-zones', 'heavy', { dilemmaDrivers: [6, 10] }, /heavy.*dilemmaDrivers rises/],
    ['streets-retimed', GRID.name, { dilemmaDrivers: [6, 10] }, /grid.*dilemmaDrivers rises/],
    ['streets-zones', 'heavy', { dilemmaDrivers: [9, 6] }, undefined],
    ['streets-off-peak', 'priest-105', { delayS: [104, 104] }, /105.*by more than 3 %/],
    ['streets-off-peak', 'priest-105', { delayS: [102, 102] }, undefined],
    ['streets-zones', undefined, { stops: [94, 94] }, /stops falls by 6.0 %/],
    ['streets-loops', undefined, { delayS: [90, 90] }, /delayS falls by 10.0 %/],
  ])('of %s, if %s has %j, miss %s', (table, name, figures, message) => {
    const rows = createRows(
      table,
      ({ network, control }) =>
        control === 'Adaptive' && network === (name ?? network) && { figures },
    );
    expect(listMissedTargets(rows)).toEqual(message ? [expect.stringMatching(message)] : []);
  });
});

test('no overloaded street, grid or family counts towards a mean', () => {
  const rows = createRows(
    'streets-zones',
    ({ network, control }) =>
      control === 'Existing' &&
      ['priest-105', GRID.name, 'light'].includes(network) && {
        figures: { delayS: [900, 900] },
        ...(network === 'priest-105' && SHORTFALL),
      },
  );
  expect(TABLE_FORMATS['streets-zones'](rows)).toContain('| priest-105, **overloaded** |');
  expect(TABLE_FORMATS['streets-zones'](rows)).toMatch(/not overloaded, delay changes by −20 %/);
});

test('both sides have the same demand, and only the candidate is retimed', () => {
  const nameBoth = (table: StreetTableName) =>
    Object.values(STREET_TABLES[table].controls).map((control) => nameScenario(GRID, control));
  expect(nameBoth('streets-off-peak')).toEqual(['grid-49-at-60', 'grid-49-at-60']);
  expect(nameBoth('streets-retimed')).toEqual(['grid-49-at-100', 'grid-49-retimed-at-100']);
});

describe.each(Object.keys(FAMILIES) as FamilyName[])('the family %s', (name) => {
  test('has another corridor for each seed, and the same one again', () => {
    const texts = Array.from({ length: sized(20, 200) }, (_, seed) => generateCorridor(name, seed));
    expect(new Set(texts).size).toBe(texts.length);
    expect(generateCorridor(name, 7)).toBe(texts[7]);
  });

  test('has the load that it states, by the capacity analysis', () => {
    // Actuated greens shrink to their traffic, and would hide spare capacity.
    const pretimed = generateCorridor(name, 1).replace(/(?<=Control Type,\d,)\d/g, '0');
    const { signals } = retimeUtdf(parseSynchroInput(pretimed), { name, analyseOnly: true });
    const ratios = signals
      .flatMap(({ performance }) => performance.before)
      .flatMap(({ group, volumeToCapacity }) => (group.turn === 'through' ? volumeToCapacity : []));
    expect(Math.max(...ratios)).toBeGreaterThan(FAMILIES[name].load[0] - 0.1);
    expect(Math.max(...ratios)).toBeLessThan(FAMILIES[name].load[1] + 0.1);
  });
});
