/** What the traffic tables of a release must show. */
import { computeMean } from '../../../studies/comparison/statistics.ts';
import { RISE_PERCENT_MAX } from '../../synchro/judgement.ts';
import { type Comparison, estimateChange, isAbove, listChanges, valuesOf } from './comparison.ts';
import { CORRIDORS, RETIMED_CORRIDORS } from './networks.ts';
import type { Figure, Row } from './results.ts';
import { STUDY_TABLES, SYNCHRO_TABLE, type TableName } from './table-list.ts';

const CORRIDOR_GAIN_PERCENT_MIN = 16;

/** The rise in per cent that no network of a table may exceed significantly. */
const RISE_LIMITS: readonly (readonly [TableName, Figure, number])[] = [
  ['corridors', 'delayS', 0],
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

/** Returns a message for each miss. The corridors' mean gain is judged only if all have run. */
export const listMissedTargets = (rows: readonly Row[]): string[] => {
  const changesOf = (name: TableName) =>
    listChanges(
      rows.filter(({ table }) => table === name),
      name === SYNCHRO_TABLE ? RETIMED_CORRIDORS : STUDY_TABLES[name].networks,
    );
  const describe = ({ table, network, control }: Row, text: string) =>
    `${table}, ${network}, ${control}: ${text}`;
  const gains = changesOf('corridors').map((one) => -estimateChange(one, 'delayS').mean);
  const gainsTooLittle =
    gains.length === CORRIDORS.length && computeMean(gains) < CORRIDOR_GAIN_PERCENT_MIN;
  return [
    ...rows.flatMap((row) => (row.problem ? describe(row, row.problem) : [])),
    ...RISE_LIMITS.flatMap(([table, figure, limit]) =>
      changesOf(table)
        .filter((one) => isAbove(estimateChange(one, figure), limit))
        .map(({ after }) => describe(after, `${figure} rises by more than ${limit} %`)),
    ),
    ...changesOf('maps')
      .filter(hasNewTeleports)
      .map(({ after }) => describe(after, 'SUMO teleports vehicles only under this control')),
    ...(gainsTooLittle ? [`corridors: the mean gain is below ${CORRIDOR_GAIN_PERCENT_MIN} %`] : []),
  ];
};
