/** The options that say where a node of a district keeps its store. */
import { Option } from 'commander';
import type { District } from '../../protocol/district/resolved-district.ts';
import { storeFolder } from '../../runtime/files/state-folder.ts';

export interface DataOptions {
  /** False after `--no-data`. */
  readonly data?: string | false;
}

export const dataOption = (): Option =>
  new Option(
    '--data <dir>',
    'data directory of the node (default: one for this district and node in the state directory)',
  );

export const noDataOption = (): Option =>
  new Option('--no-data', 'run without a store; no flash or dark order is then reported as done');

/** Returns the data directory of a node, or undefined if it runs without a store. */
export const selectDataFolder = (
  { data }: DataOptions,
  district: District,
  node: string,
): string | undefined => (data === false ? undefined : (data ?? storeFolder(district, node)));
