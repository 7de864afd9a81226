/** Reads the settings of an actuated controller that only the estimate of its greens needs. */
import { integers, readCells, type Warn } from './cells.ts';
import type { Controller } from './controller.ts';
import { readPhaseCells } from './phases.ts';
import type { Tables } from './tables.ts';

export interface Calls {
  /** True if the main street has no detectors, so that its phases run to their maximum. */
  readonly isSemiActuated: boolean;
  /** The push button calls by phase number. */
  readonly pedestriansPerHour: ReadonlyMap<number, number>;
  /** The phases that run without a call while the other ring serves their side of the barrier. */
  readonly dualEntry: readonly number[];
}

const SEMI_ACTUATED = 1;

export const readCalls = (tables: Tables, { id, phases }: Controller, warn: Warn): Calls => {
  const column = { table: 'Timeplans', node: id, records: tables.timeplans.get(id), key: 'data' };
  const numbers = phases.map(({ number }) => number);
  const cellsOf = (number: number) => readPhaseCells(tables, { id, number }, warn);
  return {
    isSemiActuated:
      readCells(tables, column, warn).optional('Control Type', integers(0, 3)) === SEMI_ACTUATED,
    pedestriansPerHour: new Map(
      numbers.map((one) => [one, cellsOf(one).optional('PedCalls', { min: 0, max: 10_000 }) ?? 0]),
    ),
    dualEntry: numbers.filter((one) => cellsOf(one).optional('DualEntry', integers(0, 1)) === 1),
  };
};
