/** What the traffic tables of a release must show. */

import { RISE_PERCENT_MAX } from '../../synchro/judgement.ts';
import {
  type Comparison,
  computeMeanChange,
  estimateChange,
  isAbove,
  listChanges,
  rises,
  selectCountedStreets,
  valuesOf,
} from './comparison.ts';
import { RETIMED_CORRIDORS } from './networks.ts';
import type { Figure, Row } from './results.ts';
import {
  JUDGED_RISKS,
  SIMULATED_TABLES,
  STREET_TABLE_NAMES,
  type StreetTableName,
  SYNCHRO_TABLE,
  type TableName,
} from './table-list.ts';

/** The mean gains in per cent that the street tables must show. */
const STREET_GAINS_MIN: readonly (readonly [StreetTableName, Figure, number])[] = [
  ['streets-zones', 'delayS', 7],
  ['streets-zones', 'stops', 7],
  ['streets-loops', 'delayS', 15],
];

/** The rise in per cent that no network of a table may exceed significantly. */
const RISE_LIMITS: readonly (readonly [TableName, Figure, number])[] = [
  ...STREET_TABLE_NAMES.map((table) => [table, 'delayS', 3] as const),
  ['maps', 'delayS', 15],
  ['automatic-retiming', 'delayS', 0],
  [SYNCHRO_TABLE, 'delayS', 0],
  [SYNCHRO_TABLE, 'forwardStops', RISE_PERCENT_MAX],
  [SYNCHRO_TABLE, 'backwardStops', RISE_PERCENT_MAX],
  [SYNCHRO_TABLE, 'forwardTripS', RISE_PERCENT_MAX],
  [SYNCHRO_TABLE, 'backwardTripS', RISE_PERCENT_MAX],
];

const hasNewTeleports = ({ before, after }: Comparison): boolean =>
  valuesOf(after, 'teleports').some(Boolean) && !valuesOf(before, 'teleports').some(Boolean);

const describe = ({ table, network, control }: Row, text: string) =>
  `${table}, ${network}, ${control}: ${text}`;

/** Returns a message for each miss. A mean is judged only if its table is complete. */
export const listMissedTargets = (rows: readonly Row[]): string[] => {
  const changesOf = (name: TableName) =>
    listChanges(
      rows.filter(({ table }) => table === name),
      name === SYNCHRO_TABLE ? RETIMED_CORRIDORS : SIMULATED_TABLES[name].networks,
    );
  return [
    ...rows.flatMap((row) => (row.problem ? describe(row, row.problem) : [])),
    ...RISE_LIMITS.flatMap(([table, figure, limit]) =>
      changesOf(table)
        .filter((one) => isAbove(estimateChange(one, figure), limit))
        .map(({ after }) => describe(after, `${figure} rises by more than ${limit} %`)),
    ),
    ...STREET_TABLE_NAMES.flatMap((table) =>
      JUDGED_RISKS.flatMap((figure) =>
        changesOf(table)
          .filter((one) => rises(one, figure))
          .map(({ after }) => describe(after, `${figure} rises`)),
      ),
    ),
    ...STREET_GAINS_MIN.flatMap(([table, figure, percentMin]) => {
      const changes = changesOf(table);
      const gain = -computeMeanChange(selectCountedStreets(changes), figure);
      return changes.length === SIMULATED_TABLES[table].networks.length && gain < percentMin
        ? `${table}: ${figure} falls by ${gain.toFixed(1)} % on average, and not by ${percentMin} %`
        : [];
    }),
    ...changesOf('maps')
      .filter(hasNewTeleports)
      .map(({ after }) => describe(after, 'SUMO teleports vehicles only under this control')),
  ];
};
