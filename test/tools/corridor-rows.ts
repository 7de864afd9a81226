/** Invented results of the corridor table. */

import { CORRIDORS } from '../../tools/bench/control/networks.ts';
import type { Row } from '../../tools/bench/control/results.ts';

const DELAYS_S = { Existing: 100, Retimed: 80, Adaptive: 60 };

export const SHORTFALL = {
  unservedCounts: [{ node: '213', movement: 'NBT', countedVph: 1000, unserved: 150 }],
};

/** Every corridor has the same results with two seeds, except for what `edit` returns. */
export const createCorridorRows = (edit: (row: Row) => Partial<Row> | false = () => false): Row[] =>
  CORRIDORS.flatMap(({ name: network }) =>
    Object.entries(DELAYS_S).map(([control, delayS]) => {
      const figures = { delayS: [delayS, delayS], endToEndStops: [1, 1] };
      const row: Row = { table: 'corridors', network, control, figures };
      const edited = edit(row) || {};
      return { ...row, ...edited, figures: { ...figures, ...edited.figures } };
    }),
  );

/** Changes one control on Elliot Road. */
export const editElliot = (control: string, edited: Partial<Row>) => (row: Row) =>
  row.network === 'elliot-213' && row.control === control && edited;
