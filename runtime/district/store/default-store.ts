/**
 * Selects the data directory of a node. A trial has a default of its own, so that it neither changes
 * the orders of the real node with its id, nor leaves that node a store that looks like the district's.
 */
import { join } from 'node:path';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { isTrial, type KeyOptions } from '../../keys/keyring.ts';
import { latchFolder } from '../io/disk-latch.ts';

export interface DataOptions extends KeyOptions {
  /** False for a node without a store. */
  readonly data?: string | false;
}

export const locateDefaultStore = (keys: KeyOptions, district: District, node: string): string =>
  join(`${latchFolder(district)}.${isTrial(keys) ? 'trials' : 'stores'}`, encodeURIComponent(node));

/** Returns the data directory of a node, or undefined if it runs without a store. */
export const selectDataFolder = (
  options: DataOptions,
  district: District,
  node: string,
): string | undefined =>
  options.data === false
    ? undefined
    : (options.data ?? locateDefaultStore(options, district, node));
