/**
 * Decides which right turns may go on red. Synchro sets `Allow RTOR` in every column by default,
 * also for a movement that is only named a right turn, such as one from a ramp across a main road.
 */
import type { Warn } from './cells.ts';
import { pathsCross } from './green-conflicts.ts';
import type { LaneColumn } from './lane-column.ts';
import { findExit } from './movements.ts';
import type { Tables } from './tables.ts';

/** The end of the warning, by which a report groups it. */
export const TURN_ON_RED_REMARK = ', so it is modelled without turns on red, despite Allow RTOR';

/** Forbids the turn on red for each movement of a node whose path crosses that of another approach. */
export const restrictTurnsOnRed = (
  tables: Tables,
  columns: readonly LaneColumn[],
  warn: Warn,
): LaneColumn[] => {
  const pathOf = ({ node, key, heading, turn, to }: LaneColumn) => ({
    node,
    key,
    heading,
    turn,
    exit: findExit(tables, { node, to }),
  });
  const used = columns.filter(({ lanes, volumeVph }) => lanes > 0 || volumeVph);
  const paths = used.map(pathOf);
  return columns.map((column) => {
    const path = paths[used.indexOf(column)];
    if (column.turn !== 'r' || !column.allowsTurnOnRed || !path) return column;
    const crossed = paths.filter((other) => pathsCross(path, other));
    if (crossed.length === 0) return column;
    const [name, ...others] = [column, ...crossed].map(({ key }) => key.toUpperCase());
    // Without its destination, the direction of a path is only that of its heading.
    const verb = path.exit === undefined ? 'may cross' : 'crosses';
    if (!column.isFree) {
      warn({
        place: column.node,
        code: 'no-turn-on-red',
        message: `${name} ${verb} ${others.join(', ')}${TURN_ON_RED_REMARK}`,
      });
    }
    return { ...column, allowsTurnOnRed: false };
  });
};
