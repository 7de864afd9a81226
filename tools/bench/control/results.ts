/** The file of results that `tables.ts` writes, and from which `npm run generate` generates the tables. */

import { readFileSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import type { UnservedCount } from '../../../studies/comparison/unserved-counts.ts';
import type { RunFigure } from './run-figures.ts';
import type { TableName } from './table-list.ts';

/**
 * A direction is `forward` from the street's first signal. The last two figures do not depend on the
 * seed, and have one value.
 */
export type RetimingFigure =
  `${'forward' | 'backward'}${'Stops' | 'TripS'}` | 'predictedChangePercent' | 'fixedTimeSignals';

export type Figure = RunFigure | RetimingFigure;

/** The runs of one network under one control. */
export interface Row {
  readonly table: TableName;
  readonly network: string;
  readonly control: string;
  /** One value for each seed, in the order of the seeds. */
  readonly figures: Readonly<Partial<Record<Figure, readonly number[]>>>;
  /** Set if the row is a baseline that does not serve its counts. */
  readonly unservedCounts?: readonly UnservedCount[] | undefined;
  /** Why these runs say nothing about their control, such as a safety violation. */
  readonly problem?: string | undefined;
}

export interface Conditions {
  readonly version: string;
  readonly sumo: string;
}

export interface Results {
  /** Those of the latest measurement. */
  readonly conditions: Conditions;
  /** The conditions of each table that was last measured under other ones. */
  readonly earlier?: Readonly<Partial<Record<TableName, Conditions>>>;
  readonly rows: readonly Row[];
}

export const RESULTS_FILE = resolvePackagePath('tools/bench/control/results.json');

export const readResults = (): Results => JSON.parse(readFileSync(RESULTS_FILE, 'utf8'));

export const conditionsOf = ({ conditions, earlier }: Results, table: TableName): Conditions =>
  earlier?.[table] ?? conditions;

/** Replaces the tables that `measured` has. The others keep their rows, order and conditions. */
export const replaceTables = (stored: Results, measured: Results): Results => {
  const { conditions } = measured;
  const byTable = ({ rows }: Results) => Map.groupBy(rows, ({ table }) => table);
  const [old, fresh] = [byTable(stored), byTable(measured)];
  const earlier = [...old.keys()]
    .map((table) => [table, conditionsOf(stored, table)] as const)
    .filter(([table, own]) => !fresh.has(table) && !isDeepStrictEqual(own, conditions));
  const rows = [...new Map([...old, ...fresh]).values()].flat();
  return { conditions, earlier: Object.fromEntries(earlier), rows };
};

const round = (_: string, value: unknown) =>
  typeof value === 'number' ? Number(value.toFixed(3)) : value;

/** Rounds as the file does, so that an unchanged run equals its stored result. */
export const roundRows = (rows: readonly Row[]): Row[] => JSON.parse(JSON.stringify(rows, round));

/** Writes one row on each line, so that a diff shows which ones have changed. */
export const writeResults = ({ conditions, earlier = {}, rows }: Results): void => {
  const lines = rows.map((row) => JSON.stringify(row, round)).join(',\n');
  writeFileSync(
    RESULTS_FILE,
    `{"conditions":${JSON.stringify(conditions)},"earlier":${JSON.stringify(earlier)},"rows":[\n${lines}\n]}\n`,
  );
};
