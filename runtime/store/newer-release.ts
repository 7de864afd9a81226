/**
 * Recognises a store that a newer release has written. Such a store is intact, so it must be neither
 * moved aside nor replaced, and this release must not apply a log that it understands only in part.
 *
 * A release that stores something which its predecessors would misread, rather than fail to
 * recognise, must raise `format` in the store's `meta` record.
 */
import type { Stored } from '../../machines/cluster/member/stored-state.ts';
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

/** Names something in a log or its snapshot that this release cannot apply, such as `unknown command x`. */
export type FindUnknown = (log: Stored['log']) => string | undefined;
