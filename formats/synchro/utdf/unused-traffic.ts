/** Names the cells of a Synchro node that change its traffic in Synchro, but that no study applies. */
import type { Warning } from '../../import/imported-district.ts';
import { MOVEMENT_COLUMN } from './movements.ts';
import type { Tables } from './tables.ts';

const UNMODELLED_RECORD = /^(midblock|bicycles|parking)/;
/** Synchro computes these records. An asterisk marks a value that the engineer entered instead. */
const COMPUTED_RECORD = /^(lanegroupflow|satflowperm|satflowrtor)$/;

export const findUnusedTraffic = ({ lanes, settings, number }: Tables, node: string): Warning[] => {
  const records = lanes.get(node);
  const messages = [...(records ?? [])].flatMap(([record, row]) => {
    const isUnused = (cell: string) =>
      UNMODELLED_RECORD.test(record)
        ? number(cell)
        : COMPUTED_RECORD.test(record) && cell.startsWith('*');
    const cells = [...row]
      .filter(([key, cell]) => MOVEMENT_COLUMN.test(key) && isUnused(cell))
      .map(([key, cell]) => `${key.toUpperCase()} ${cell.slice(0, 40)}`);
    return cells.length > 0
      ? `${row.get('recordname')} in [Lanes] is not applied: ${cells.join(', ')}`
      : [];
  });
  const growth = number(settings.get('growth')?.get('data')) ?? 1;
  if (growth !== 1 && !records?.has('growth'))
    messages.push(
      `the growth of ${growth} in [Network] is not applied; add a row Growth to [Lanes]`,
    );
  return messages.map((message) => ({ place: node, message }));
};
