/** The state and helper functions that all benchmarks in a run share. */
import type { FigureTable, Samples } from '../figure-table.ts';
import type { GuardResult } from '../guards.ts';
import { formatInstallHint, isInstalled, type PeerName } from '../peers/installed-peers.ts';
import type { Revision } from '../revision.ts';

/** Command-line options; `bench.ts` describes them. */
export interface BenchOptions {
  readonly kills: number;
  readonly loads: number;
  readonly calls: number;
  readonly seeds: number;
  readonly jobs?: readonly string[];
  readonly scales: readonly number[];
  readonly runs: number;
  readonly peers: boolean;
}

export interface BenchRun {
  readonly options: BenchOptions;
  readonly current: Revision;
  readonly baseline: Revision | undefined;
  /** The revisions to measure: the current one, followed by the baseline if there is one. */
  readonly revisions: readonly Revision[];
  /** The lowest port number that this benchmark run uses for node discovery. */
  readonly port: number;
  readonly table: FigureTable;
  readonly guardResults: GuardResult[];
}

/** Reports progress on standard error. */
export const log = (text: string): void => void process.stderr.write(`${text}\n`);

/**
 * Returns the installed systems among `names`, and adds a note to the table for each missing one.
 */
export const selectPeers = <Name extends PeerName>(run: BenchRun, ...names: Name[]): Name[] => {
  if (!run.options.peers) return [];
  for (const name of names) if (!isInstalled(name)) run.table.note(formatInstallHint(name));
  return names.filter((name) => isInstalled(name));
};

/**
 * Takes one sample of each system per round, so that a change in the host's load affects all
 * systems alike.
 */
export const sampleAlternately = async <System extends { readonly name: string }, Sample>(
  systems: readonly System[],
  rounds: number,
  measure: (system: System) => Promise<Sample>,
): Promise<Samples<Sample>> => {
  const samples = new Map(systems.map(({ name }): [string, Sample[]] => [name, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const system of systems) samples.get(system.name)?.push(await measure(system));
  }
  return samples;
};
