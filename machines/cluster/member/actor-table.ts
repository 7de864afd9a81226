/**
 * The texts of a replicated actor system, by key. Replicated states are immutable JSON, so the table
 * has a fixed number of buckets, and a change copies only the buckets that it touches.
 */
import {
  ACTOR_BUCKETS,
  type ActorChange,
  type ActorTable,
} from '../../../protocol/cluster/replicated-actor.ts';

type Row = ActorTable[number][number];

export const EMPTY_TABLE: ActorTable = Array.from({ length: ACTOR_BUCKETS }, () => []);

export const applyChanges = (table: ActorTable, changes: readonly ActorChange[]): ActorTable => {
  if (changes.length === 0) return table;
  const next = table.slice();
  for (const { key, text, isRemoved } of changes) {
    const index = key % ACTOR_BUCKETS;
    const bucket = next[index] ?? [];
    const position = bucket.findIndex((row) => row.key === key);
    const rows = isRemoved || text === undefined ? [] : [{ key, text }];
    next[index] = position < 0 ? [...bucket, ...rows] : bucket.toSpliced(position, 1, ...rows);
  }
  return next;
};

export const findText = (table: ActorTable | undefined, key: number): string | undefined =>
  table?.[key % ACTOR_BUCKETS]?.find((row) => row.key === key)?.text;

const byKey = (a: Pick<Row, 'key'>, b: Pick<Row, 'key'>) => a.key - b.key;

/** Returns the changes that lead from one table to another. A parent precedes its children. */
export const diffTables = (before: ActorTable, after: ActorTable): ActorChange[] => {
  const changes: ActorChange[] = [];
  if (before === after) return changes;
  for (let index = 0; index < ACTOR_BUCKETS; index += 1) {
    const [old = [], rows = []] = [before[index], after[index]];
    if (old === rows) continue;
    // Rows keep their order, and new ones are appended, so one pass finds the differences.
    let next = 0;
    for (const was of old) {
      const row = rows[next];
      if (row === was) next += 1;
      else if (row?.key !== was.key) changes.push({ key: was.key, isRemoved: true });
      else {
        if (row.text !== was.text) changes.push(row);
        next += 1;
      }
    }
    changes.push(...rows.slice(next));
  }
  return changes.sort(byKey);
};

/** A parent precedes its children. */
export const listActors = (table: ActorTable = EMPTY_TABLE): Row[] => table.flat().sort(byKey);
