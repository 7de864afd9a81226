/** The table of `npm run bench`: what was measured, of this revision and of what stands beside it. */
import Table from 'cli-table3';
import type { PeerName } from './peers/installed-peers.ts';
import { type Spread, spreadOf, twoDigits } from './statistics.ts';

/** What was measured of each revision and peer, by its name. This revision's name is empty. */
export type Samples<T> = ReadonlyMap<string, T[]>;

export const noSamples = <T>(all: readonly { readonly name: string }[]): Samples<T> =>
  new Map(all.map(({ name }) => [name, []]));

/** The goal to need so many times what a peer needed in this run, if that took part. */
export const besidePeer = <T>(
  samples: Samples<T>,
  of: (sample: T) => number,
  peer: PeerName,
  times = 1,
): string | undefined => {
  const reached = samples.get(peer);
  if (!reached) return undefined;
  const { median } = spreadOf(reached.map(of));
  return `${twoDigits(times * median)} (${times === 1 ? '' : `${times} × `}${peer})`;
};

interface Row {
  readonly what: string;
  readonly unit: string;
  readonly spread: Spread;
  readonly goal: string;
}

const COLUMNS = ['', 'unit', 'n', 'p50', 'p99', 'max', 'goal'];

export class FigureTable {
  readonly #rows: Row[] = [];

  add([what, unit]: readonly [string, string], values: readonly number[], goal = ''): void {
    this.#rows.push({ what, unit, spread: spreadOf(values), goal });
  }

  /** Adds a row for each that has such a value. The goal is that of this revision. */
  addEach<T>(
    [what, unit]: readonly [string, string],
    samples: Samples<T>,
    of: (sample: T) => number | undefined,
    goal?: string,
  ): void {
    for (const [name, all] of samples) {
      const values = all.map(of).filter((value) => value !== undefined);
      if (values.length === 0) continue;
      if (name === '') this.add([what, unit], values, goal);
      else this.add([`${what} (${name})`, unit], values);
    }
  }

  /** Every note is a row of its own at the end. */
  text(notes: readonly string[]): string {
    const style = { head: [], border: [], compact: true };
    const table = new Table({ head: COLUMNS, style });
    for (const { what, unit, spread, goal } of this.#rows) {
      const { n, median, p99, max } = spread;
      table.push([what, unit, n, twoDigits(median), twoDigits(p99), twoDigits(max), goal]);
    }
    for (const content of notes) table.push([{ colSpan: COLUMNS.length, content }]);
    return table.toString();
  }
}
