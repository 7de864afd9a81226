/** What the traffic tables of a release must show. */

import { computeMean } from '../../../studies/comparison/statistics.ts';
import { RISE_PERCENT_MAX } from '../../synchro/judgement.ts';
import { type Comparison, estimateChange, isAbove, listChanges, valuesOf } from './comparison.ts';
import {
  ADAPTIVE_CONTROLS,
  type AdaptiveControl,
  averageRetimingChange,
  COUNTED_CORRIDORS_MIN,
  compareCounted,
  listMeasuredCorridors,
} from './corridor-results.ts';
import { CORRIDORS, RETIMED_CORRIDORS } from './networks.ts';
import type { Figure, Row } from './results.ts';
import {
  STUDY_TABLES,
  SYNCHRO_TABLE,
  type TableName,
  WITH_ADVANCE,
  WITH_EXISTING,
} from './table-list.ts';

/**
 * The mean gain in per cent that each kind of detection must keep on the corridors. It is the measured
 * gain, rounded down, and guards it against later changes.
 */
const CORRIDOR_GAINS_PERCENT_MIN = {
  [WITH_EXISTING]: 26,
  [WITH_ADVANCE]: 26,
};

/** The same for `retime`, on the same streets. */
const RETIMING_GAIN_PERCENT_MIN = 5;

/** The rise in per cent that no network of a table may exceed significantly. */
const RISE_LIMITS: readonly (readonly [TableName, Figure, number])[] = [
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

/** The means are judged only if all corridors have run. */
const listCorridorMisses = (rows: readonly Row[], { control }: AdaptiveControl): string[] => {
  const changes = compareCounted(rows, { before: 'Existing', after: control });
  const losses = changes
    .filter((one) => isAbove(estimateChange(one, 'delayS')))
    .map(({ after }) => describe(after, 'delayS rises'));
  if (listMeasuredCorridors(rows).length < CORRIDORS.length) return losses;
  const gain = -computeMean(changes.map((one) => estimateChange(one, 'delayS').mean));
  const target = CORRIDOR_GAINS_PERCENT_MIN[control];
  const misses = [
    changes.length < COUNTED_CORRIDORS_MIN &&
      `only ${changes.length} streets are not overloaded; list further ones`,
    gain < target && `the mean gain is below ${target} %`,
  ];
  return [...losses, ...misses.flatMap((text) => (text ? `corridors, ${control}: ${text}` : []))];
};

/** Returns a message for each miss. The streets that count for `retime` are those of `published`. */
export const listMissedTargets = (rows: readonly Row[], published = rows): string[] => {
  const changesOf = (name: TableName) =>
    listChanges(
      rows.filter(({ table }) => table === name),
      name === SYNCHRO_TABLE ? RETIMED_CORRIDORS : STUDY_TABLES[name].networks,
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
    ...changesOf('maps')
      .filter(hasNewTeleports)
      .map(({ after }) => describe(after, 'SUMO teleports vehicles only under this control')),
    ...ADAPTIVE_CONTROLS.flatMap((one) => listCorridorMisses(corridors, one)),
  ];
};
