/** Writes the volumes with which a study was made into the text of a UTDF file. */
import { normaliseName } from '../csv/column-names.ts';
import { createCellEditor } from './cell-editor.ts';
import { VOLUMES } from './utdf/lanes.ts';
import { MOVEMENT_COLUMN } from './utdf/movements.ts';
import { readTables, type Tables } from './utdf/tables.ts';

/** The records of [Lanes] that newer counts replace. */
const RECORDS = ['Volume', 'PHF', 'Growth'];

/** `counted` are the tables of the same network, with the counts in place of its volumes. */
export const writeVolumes = (text: string, counted: Tables): string => {
  const original = readTables(text, counted.plan);
  const editor = createCellEditor(text, original);
  for (const [node, records] of counted.lanes) {
    const rowOf = (record: string) => original.lanes.get(node)?.get(normaliseName(record));
    for (const record of RECORDS) {
      const read = (cell?: string) =>
        original.number(cell, record === 'Volume' ? VOLUMES : undefined);
      const [old, current] = [rowOf(record), records.get(normaliseName(record))];
      const changes = new Map(
        [...(old?.keys() ?? []), ...(current?.keys() ?? [])]
          .filter((key) => MOVEMENT_COLUMN.test(key))
          .map((key) => [key, read(current?.get(key))] as const)
          .filter(([key, value]) => value !== read(old?.get(key))),
      );
      const neighbour = rowOf('Volume') ?? rowOf('Lanes');
      if (old) for (const [key, value] of changes) editor.write(old, key, value);
      else if (neighbour && changes.size > 0) editor.add(neighbour, record, changes);
    }
  }
  return editor.toText();
};
