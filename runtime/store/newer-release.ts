/**
 * Recognises a store that a newer release has written. Such a store is intact, so it must be neither
 * moved aside nor replaced, and this release must not apply a log that it understands only in part.
 *
 * A release that stores something which its predecessors would misread, rather than fail to
 * recognise, must raise `format` in the store's `meta` record.
 */
import type { Stored } from '../../machines/stored-state.ts';
import { commandTable } from '../../protocol/district/log/log-commands.ts';
import { ORDER_KINDS } from '../../protocol/district/log/operator-orders.ts';
import { OperatorError } from '../files/operator-error.ts';

/** The newest format that this release can read. A store without a number has format 1. */
const STORE_FORMAT = 1;

/** Thrown when a store contains data that only a newer release can use. */
export class NewerStoreError extends OperatorError {
  override readonly name = 'NewerStoreError';

  constructor(directory: string, finding: string) {
    super(
      `the store ${directory} was written by a newer release of Greenwave (${finding}), and was ` +
        'left unchanged; install that release again, or start this node with an empty data directory',
    );
  }
}

/** Throws a `NewerStoreError` if the format number is unknown. */
export const assertKnownFormat = (directory: string, meta: unknown): void => {
  const { format = 1 } = (meta ?? {}) as { readonly format?: number };
  if (format > STORE_FORMAT) throw new NewerStoreError(directory, `format ${format}`);
};

/** Throws a `NewerStoreError` if the log or its snapshot has an unknown command or override. */
export const assertKnownLog = (directory: string, { base, entries }: Stored['log']): void => {
  const commands = entries.map(({ command }) => command);
  const unknown = commands.find(({ kind }) => !Object.hasOwn(commandTable, kind));
  if (unknown) throw new NewerStoreError(directory, `unknown command ${unknown.kind}`);
  const orders = [
    ...(base?.state.orders ?? []),
    ...commands.filter((command) => command.kind === 'order.give'),
  ];
  const unknownOrder = orders.find(({ order }) => !ORDER_KINDS.includes(order));
  if (unknownOrder) throw new NewerStoreError(directory, `unknown override ${unknownOrder.order}`);
};
