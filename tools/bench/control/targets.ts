/** What the traffic tables of a release must show. */

import { RISE_PERCENT_MAX } from '../../synchro/judgement.ts';
import {
  type Comparison,
  computeMeanChange,
  estimateChange,
  isAbove,
  listChanges,
  rises,
  valuesOf,
} from './comparison.ts';
import {
  averageRetimingChange,
  COUNTED_CORRIDORS_MIN,
  compareCounted,
  listMeasuredCorridors,
  selectCountedStreets,
} from './corridor-results.ts';
import { CORRIDORS, JUDGED_NETWORKS, RETIMED_CORRIDORS } from './networks.ts';
import type { Figure, Row } from './results.ts';
import {
  JUDGED_RISKS,
  SIMULATED_TABLES,
  STREET_TABLE_NAMES,
  type StreetTableName,
  SYNCHRO_TABLE,
  type TableName,
} from './table-list.ts';

/**
 * The mean gain in per cent that adaptive control must keep on the corridors. It is the measured gain,
 * rounded down, and guards it against later changes.
 */
const CORRIDOR_GAIN_PERCENT_MIN = 4;

/** The same for `retime`, on the same streets. */
const RETIMING_GAIN_PERCENT_MIN = 5;

/** The mean gains in per cent that the street tables must show. */
const STREET_GAINS_MIN: readonly (readonly [StreetTableName, Figure, number])[] = [
  ['streets-zones', 'delayS', 7],
  ['streets-zones', 'stops', 7],
  ['streets-loops', 'delayS', 15],
];

/** The rise in per cent that no network of a table may exceed significantly. */
const RISE_LIMITS: readonly (readonly [TableName, Figure, number])[] = [
  ...STREET_TABLE_NAMES.map((table) => [table, 'delayS', 3] as const),
  ['corridors', 'delayS', 10],
  ['maps', 'delayS', 15],
  ['automatic-retiming', 'delayS', 0],
  [SYNCHRO_TABLE, 'delayS', 0],
  [SYNCHRO_TABLE, 'forwardStops', RISE_PERCENT_MAX],
  [SYNCHRO_TABLE, 'backwardStops', RISE_PERCENT_MAX],
  [SYNCHRO_TABLE, 'forwardTripS', RISE_PERCENT_MAX],
  [SYNCHRO_TABLE, 'backwardTripS', RISE_PERCENT_MAX],
];

/** A control may add some delay on a street, but none of these. */
const GUARDED_RISKS: readonly (readonly [TableName, readonly Figure[]])[] = [
  ...STREET_TABLE_NAMES.map((table) => [table, JUDGED_RISKS] as const),
  ['corridors', ['strandedTurns', 'caughtChanges', 'signalCollisions']],
];

const hasNewTeleports = ({ before, after }: Comparison): boolean =>
  valuesOf(after, 'teleports').some(Boolean) && !valuesOf(before, 'teleports').some(Boolean);

const describe = ({ table, network, control }: Row, text: string) =>
  `${table}, ${network}, ${control}: ${text}`;

/** The mean is judged only if all corridors have run. */
const listCorridorMisses = (rows: readonly Row[]): string[] => {
  if (listMeasuredCorridors(rows).length < CORRIDORS.length) return [];
  const changes = compareCounted(rows, { before: 'Existing', after: 'Adaptive' });
  const gain = -computeMeanChange(changes, 'delayS');
  const misses = [
    changes.length < COUNTED_CORRIDORS_MIN &&
      `only ${changes.length} streets are not overloaded; list further ones`,
    gain < CORRIDOR_GAIN_PERCENT_MIN && `the mean gain is below ${CORRIDOR_GAIN_PERCENT_MIN} %`,
  ];
  return misses.flatMap((text) => (text ? `corridors: ${text}` : []));
};

/** Returns a message for each miss. The streets that count for `retime` are those of `published`. */
export const listMissedTargets = (rows: readonly Row[], published = rows): string[] => {
  const changesOf = (name: TableName) =>
    listChanges(
      rows.filter(({ table }) => table === name),
      name === SYNCHRO_TABLE ? RETIMED_CORRIDORS : SIMULATED_TABLES[name].networks,
    );
  const corridors = rows.filter(({ table }) => table === 'corridors');
  const retimingChange = averageRetimingChange(
    rows.filter(({ table }) => table === SYNCHRO_TABLE),
    published.filter(({ table }) => table === 'corridors'),
  );
  return [
    ...(retimingChange !== undefined && -retimingChange < RETIMING_GAIN_PERCENT_MIN
      ? [`${SYNCHRO_TABLE}: the mean gain is below ${RETIMING_GAIN_PERCENT_MIN} %`]
      : []),
    ...rows.flatMap((row) => (row.problem ? describe(row, row.problem) : [])),
    ...RISE_LIMITS.flatMap(([table, figure, limit]) =>
      changesOf(table)
        .filter((one) => isAbove(estimateChange(one, figure), limit))
        .map(({ after }) => describe(after, `${figure} rises by more than ${limit} %`)),
    ),
    ...GUARDED_RISKS.flatMap(([table, figures]) =>
      figures.flatMap((figure) =>
        changesOf(table)
          .filter((one) => rises(one, figure))
          .map(({ after }) => describe(after, `${figure} rises`)),
      ),
    ),
    ...STREET_GAINS_MIN.flatMap(([table, figure, percentMin]) => {
      const changes = changesOf(table);
      const gain = -computeMeanChange(selectCountedStreets(changes), figure);
      return changes.length === JUDGED_NETWORKS.length && gain < percentMin
        ? `${table}: ${figure} falls by ${gain.toFixed(1)} % on average, and not by ${percentMin} %`
        : [];
    }),
    ...changesOf('maps')
      .filter(hasNewTeleports)
      .map(({ after }) => describe(after, 'SUMO teleports vehicles only under this control')),
    ...listCorridorMisses(corridors),
  ];
};
