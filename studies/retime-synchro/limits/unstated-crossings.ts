/**
 * Estimates the time that people need to cross beside a phase for which the file states no pedestrian
 * times. A file cannot say that nobody crosses, and without a pedestrian signal, people start with
 * the green of the parallel traffic. They get the walk and the clearance of the MUTCD for the widest
 * leg that this traffic does not use.
 */
import { unitedStates } from '../../../formats/intersection-design/method-united-states.ts';
import { readCells, type Warn } from '../../../formats/synchro/utdf/cells.ts';
import type { LaneColumn } from '../../../formats/synchro/utdf/lane-column.ts';
import {
  ALL_HEADINGS,
  defaultExitOf,
  findExit,
  HEADINGS,
  type Heading,
  type Movement,
} from '../../../formats/synchro/utdf/movements.ts';
import { readUnits } from '../../../formats/synchro/utdf/streets.ts';
import type { Tables } from '../../../formats/synchro/utdf/tables.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { SynchroSignal } from '../analysis/network.ts';

/** The file omits bicycle lanes, parking lanes and the curves of the corners. */
const KERBSIDE_M = 6;
const MEDIANS = { min: 0, max: 1000 };

interface Source {
  readonly tables: Tables;
  readonly warn: Warn;
}

const exitOf = (column: Pick<LaneColumn, 'node' | 'to' | 'heading' | 'turn'>, tables: Tables) =>
  findExit(tables, column) ?? defaultExitOf(column);

/** Returns the width of the leg on which the traffic with `heading` arrives, or 0 if there is none. */
const measureLegM = (
  { columns }: SynchroSignal,
  { node, heading }: { node: string; heading: Heading },
  { tables, warn }: Source,
): number => {
  const own = columns.filter((one) => one.node === node && (one.lanes > 0 || one.volumeVph));
  const entering = own.filter((one) => one.heading === heading);
  const leaving = own.filter((one) => exitOf(one, tables) === HEADINGS[heading]);
  if (entering.length + leaving.length === 0) return 0;
  const link = { table: 'Links', node, records: tables.links.get(node), key: heading };
  const median = readCells(tables, link, warn).optional('Median', MEDIANS) ?? 0;
  return (
    sumOf(entering.map(({ lanes, widthM }) => lanes * widthM)) +
    Math.max(0, ...leaving.map(({ lanes, widthM }) => Math.max(1, lanes) * widthM)) +
    median * readUnits(tables, warn).lengthM +
    KERBSIDE_M
  );
};

/** People cross beside through traffic, or with the turns from the stem of a T junction. */
const isParallel = ({ node, heading, turn }: Movement, movements: readonly Movement[]): boolean =>
  turn === 's' ||
  !movements.some((one) => one.node === node && one.heading === heading && one.turn === 's');

/** Returns the walk plus the pedestrian clearance beside a phase, or 0 if nobody can cross there. */
export const estimateCrossingS = (signal: SynchroSignal, phase: number, source: Source): number => {
  const { movements } = signal.controller;
  const widthsM = movements
    .filter((one) => [...one.protectedBy, ...one.permittedBy].includes(phase))
    .filter((one) => isParallel(one, movements))
    .flatMap((movement) => {
      const { node, heading, turn } = movement;
      const used = [HEADINGS[heading], turn === 's' && exitOf(movement, source.tables)];
      return ALL_HEADINGS.filter((other) => !used.includes(HEADINGS[other])).map((other) =>
        measureLegM(signal, { node, heading: other }, source),
      );
    });
  const widthM = Math.max(0, ...widthsM);
  const { computeWalk, computePedestrianClearance } = unitedStates;
  return widthM && computeWalk(widthM).seconds + computePedestrianClearance(widthM).seconds;
};
