/** Formats the results of `npm run bench`: one row for each measurement and system. */
import Table from 'cli-table3';
import { quantile } from '../../protocol/quantile.ts';
import { formatTwoDigits, summariseSamples } from './statistics.ts';

/**
 * Benchmark samples, keyed by the name of the Greenwave revision or third-party system that was
 * measured.
 */
export type Samples<T> = ReadonlyMap<string, readonly T[]>;

/** Extracts one quantity from every sample. */
export const mapSamples = <T>(
  samples: Samples<T>,
  select: (sample: T) => number,
): Samples<number> => new Map([...samples].map(([name, values]) => [name, values.map(select)]));

export interface Measurement {
  readonly label: string;
  readonly unit: string;
  /** The documented limit for this measurement. */
  readonly limit?: string | undefined;
}

const COLUMNS = ['measurement', 'unit', 'n', 'min', 'median', 'p95', 'max', 'limit'];

export const createTable = (head: string[]): Table.Table =>
  new Table({ head, style: { head: [], border: [], compact: true } });

export class FigureTable {
  readonly #rows: (string | number)[][] = [];
  readonly #notes = new Set<string>();

  add({ label, unit, limit = '' }: Measurement, values: readonly number[]): void {
    const { n, median, max } = summariseSamples(values);
    const figures = [quantile(values, 0), median, quantile(values, 0.95), max];
    this.#rows.push([label, unit, n, ...figures.map(formatFigure), limit]);
  }

  /** Adds one table row for each measured system. */
  addEach({ label, unit }: Omit<Measurement, 'limit'>, samples: Samples<number>): void {
    for (const [name, values] of samples) this.add({ label: `${label} (${name})`, unit }, values);
  }

  /** Adds a note below the table rows. Duplicate notes are printed once. */
  note(text: string): void {
    this.#notes.add(text);
  }

  text(): string {
    const table = createTable(COLUMNS);
    table.push(...this.#rows);
    for (const content of this.#notes) table.push([{ colSpan: COLUMNS.length, content }]);
    return table.toString();
  }
}

/**
 * Formats a result. Values between 10 and 100 get one decimal place, because two significant digits
 * would hide differences of 5 %.
 */
const formatFigure = (value: number): string =>
  value >= 10 && value < 100 ? value.toFixed(1) : formatTwoDigits(value);
