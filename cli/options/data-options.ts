/** The options that say where a node of a district keeps its store. */
import { Option } from 'commander';

export const dataOption = (): Option =>
  new Option(
    '--data <dir>',
    'data directory of the node (default: one for this district and node in the state directory; another without --key-file or --insecure)',
  );

export const noDataOption = (): Option =>
  new Option('--no-data', 'run without a store; no flash or dark order is then reported as done');
