/**
 * Marks the inspection events of a member's own machines. They hold the application's data as JSON
 * text, in which the option `redact` of `greenwave/inspect` cannot find a field.
 */
import { type InspectionEvent, type Observer, toObserver } from 'xstate';
import type { InternalMark } from '../../protocol/replication-details.ts';

type Inspect = (event: InspectionEvent) => void;

const MARK: InternalMark = { greenwave$internal: true };

/** Returns the options for `createActor`, which are empty without an inspector. */
export const inspectInternal = (
  inspect: Observer<InspectionEvent> | Inspect | undefined,
): { readonly inspect?: Inspect } => {
  const next = inspect && toObserver(inspect).next;
  return next ? { inspect: (event) => next({ ...event, ...MARK }) } : {};
};
