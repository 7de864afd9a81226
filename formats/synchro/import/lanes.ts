/**
 * Gives a controller the lanes of [Lanes], so that each has its own detector channels. A lane is
 * named like one of SUMO: `1.W-10_0` is the lane at the kerb of the approach `1.W-10`. Volumes do
 * not affect the lanes, so the files of all periods give the same lanes and channels.
 */
import { roundToHundredths } from '../../../protocol/arithmetic.ts';
import type { Lane } from '../../../protocol/district/lane.ts';
import { listApproachLanes } from '../utdf/approach-lanes.ts';
import { readCells, type Warn } from '../utdf/cells.ts';
import type { Controller } from '../utdf/controller.ts';
import type { LaneColumn } from '../utdf/lane-column.ts';
import { readSharing } from '../utdf/lanes.ts';
import { LANE_COUNTS, type Movement, TURNS } from '../utdf/movements.ts';
import type { Streets } from '../utdf/streets.ts';
import { approachNameOf, type PhasedGroup } from './signal-groups.ts';

/** The speed of a lane whose link states none: 30 mph. */
const ASSUMED_SPEED_MPS = 13.41;

/** A lane with the signalised movements that start on it. */
export interface SignalisedLane {
  readonly lane: Lane;
  readonly movements: readonly Movement[];
  /** The column of [Lanes] that counts the lane, and states its detectors. */
  readonly column: Pick<LaneColumn, 'node' | 'key'> | undefined;
}

/** Lists the lanes of each approach from the kerb. A free turn has no signal, and is omitted. */
export const readSignalisedLanes = (
  { movements }: Controller,
  streets: Streets,
  warn: Warn,
): SignalisedLane[] =>
  [...new Set(movements.map(approachNameOf))].flatMap((approach) => {
    const own = movements.filter((movement) => approachNameOf(movement) === approach);
    const [first] = own;
    if (!first) return [];
    const speedMps = roundToHundredths(streets.readSpeedMps(first) || ASSUMED_SPEED_MPS);
    const { node, heading } = first;
    const records = streets.tables.lanes.get(node);
    const original = Object.entries(TURNS).map(([code, turn]) => {
      const key = `${heading}${code}`;
      const column = { table: 'Lanes', node, records, key, label: key.toUpperCase() };
      const cells = readCells(streets.tables, column, warn);
      const movement = own.find((one) => one.column === key);
      const lanes = cells.optional('Lanes', LANE_COUNTS) ?? 0;
      return { node, key, turn, movement, lanes, cells, ...readSharing(cells) };
    });
    const hasLanes = original.some(({ lanes }) => lanes > 0);
    for (const { cells } of original) {
      if (cells.text('Lanes') !== undefined || !streets.tables.number(cells.text('Volume')))
        continue;
      cells.warn('has no Lanes', hasLanes ? 'it has no lane of its own' : 'one lane is assumed');
    }
    // Without any lanes in the file, each movement gets one.
    const columns = hasLanes
      ? original
      : original.map((column) => ({
          ...column,
          lanes: column.movement ? 1 : 0,
          sharesLeft: false,
          sharesRight: false,
        }));
    return listApproachLanes(columns, ({ movement }) => movement !== undefined)
      .map((lane, k) => ({
        lane: { id: `${approach}_${k}`, speedMps, approach },
        movements: lane.movements.flatMap(({ movement }) => movement ?? []),
        column: lane.movements[0],
      }))
      .filter((lane) => lane.movements.length > 0);
  });

/** Lets each movement of a signal group start on each of its lanes, instead of on its approach. */
export const startOnLanes = (
  phased: PhasedGroup,
  lanes: readonly SignalisedLane[],
): PhasedGroup => {
  const movements = phased.group.movements?.flatMap((described, k) =>
    lanes
      .filter((one) => one.movements.some((movement) => movement === phased.movements[k]))
      .map(({ lane }) => ({ ...described, from: lane.id })),
  );
  return movements ? { ...phased, group: { ...phased.group, movements } } : phased;
};
