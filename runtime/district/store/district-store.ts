/** Opens the store of a district's node. */
import type { Store } from '../../../actors/district/io/store.ts';
import { commandTable } from '../../../protocol/district/log/log-commands.ts';
import { ORDER_KINDS } from '../../../protocol/district/log/operator-orders.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import type { StoreReporter } from '../../store/level-store.ts';
import type { FindUnknown } from '../../store/newer-release.ts';
import { openStoreDirectory } from '../../store/store-opening.ts';

/** Finds an unknown command or override. */
export const findUnknown: FindUnknown = (log) => {
  const { base, entries } = log as StoredLog;
  const commands = entries.map(({ command }) => command);
  const unknown = commands.find(({ kind }) => !Object.hasOwn(commandTable, kind));
  if (unknown) return `unknown command ${unknown.kind}`;
  const orders = [
    ...(base?.state.orders ?? []),
    ...commands.filter((command) => command.kind === 'order.give'),
  ];
  const unknownOrder = orders.find(({ order }) => !ORDER_KINDS.includes(order));
  return unknownOrder && `unknown override ${unknownOrder.order}`;
};

/**
 * Opens a LevelDB store on disk, and creates it if it does not exist. A corrupt store is moved
 * aside and replaced by an empty one. If the directory is unusable, a substitute is returned.
 * Both cases are reported rather than thrown, because the node must keep running. No other process
 * can use the store until it is closed.
 *
 * @param directory The directory of the store.
 * @param report Receives messages for the operator, with an alarm if a later write fails.
 * @param known The newest incarnation of this node that peers have seen, if any. The store's new
 * incarnation exceeds it.
 * @returns The open store. `recovered.loss` is set if the node may have lost an order.
 * @throws `OperatorError` if another process is using the store, a newer release wrote it, or
 * LevelDB cannot be loaded.
 * @example
 * ```ts
 * const store = await openLevelStore('data/n1', (message) => console.error(message));
 * ```
 */
export const openLevelStore = (directory: string, report: StoreReporter, known?: number) =>
  // `findUnknown` has found the log to be a district's.
  openStoreDirectory(directory, report, known, findUnknown) as Promise<Store>;
