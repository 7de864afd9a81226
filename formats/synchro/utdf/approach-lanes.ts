/** Converts the columns of a Synchro approach into single lanes, from the right as SUMO counts. */
import type { LaneColumn } from './lane-column.ts';

type ColumnLayout = Pick<LaneColumn, 'turn' | 'lanes' | 'sharesLeft' | 'sharesRight'> &
  Partial<Pick<LaneColumn, 'storageM' | 'storageLanes'>>;

export interface ApproachLane<Column = LaneColumn> {
  /** The length of a turn bay. Infinite for a lane of full length. */
  readonly lengthM: number;
  readonly movements: readonly Column[];
}

/**
 * `columns` are in order from left to right. A column that is used, but has neither a lane nor a
 * share in one, gets the nearest lane.
 */
export const listApproachLanes = <Column extends ColumnLayout>(
  columns: readonly Column[],
  isUsed: (column: Column) => boolean,
): ApproachLane<Column>[] => {
  const lanes = columns.flatMap((column, owner) =>
    Array.from({ length: column.lanes }, (_, k) => ({
      owner,
      lengthM: measureLaneM(column, k),
      movements: [column],
    })),
  );
  columns.forEach((column, k) => {
    const left = lanes.findLast(({ owner }) => owner < k);
    const right = lanes.find(({ owner }) => owner > k);
    const hosts = [
      ...(left && columns[left.owner]?.sharesRight ? [left] : []),
      ...(right && columns[right.owner]?.sharesLeft ? [right] : []),
    ];
    // Files list a U-turn for approaches that have none.
    if (column.turn === 't' && !isUsed(column)) return;
    const needsLane = isUsed(column) && column.lanes + hosts.length === 0;
    for (const host of needsLane ? [right ?? left] : hosts) host?.movements.push(column);
  });
  // A lane is at least as long as the bays that are reached through it.
  const longestM = Math.max(...lanes.map(({ lengthM }) => lengthM));
  const reachM = (some: typeof lanes) => Math.max(...some.map(({ lengthM }) => lengthM));
  return lanes
    .map(({ movements }, k) => {
      const lengthM = Math.min(reachM(lanes.slice(0, k + 1)), reachM(lanes.slice(k)));
      return { movements, lengthM: lengthM === longestM ? Number.POSITIVE_INFINITY : lengthM };
    })
    .reverse();
};

/** Returns the length of a column's `k`th lane from the left. The outer lanes are the bays. */
const measureLaneM = ({ turn, lanes, storageM, storageLanes = lanes }: ColumnLayout, k: number) => {
  const isBay = turn !== 's' && (turn === 'r' ? lanes - 1 - k : k) < storageLanes;
  return isBay && storageM ? storageM : Number.POSITIVE_INFINITY;
};
