/** What a replicated actor, its children and a member's own machines tell an inspector. */
import type { InspectionEvent, Observer } from 'xstate';

export interface ReplicationDetails {
  /** The id of this member. Only the replicated actor itself has it. */
  readonly member?: string;
  /** The pending timers, with their deadlines in Unix time. */
  readonly timers: readonly { readonly event: string; readonly dueMs: number }[];
  readonly childCount: number;
}

export interface DescribedLogic {
  describeReplication(actor: object): ReplicationDetails | undefined;
  /** True for an event that brings a committed state, unlike one that is only sent to the cluster. */
  isCommitted(event: object): boolean;
}

type Inspect = (event: InspectionEvent) => void;

const INTERNAL = 'greenwave$internal';

/**
 * Returns the options that inspect a member's own machines. They mark their inspection events, because
 * they hold the application's data as JSON text, in which `redact` cannot find a field.
 */
export const inspectInternal = (
  inspect: Observer<InspectionEvent> | Inspect | undefined,
): { readonly inspect?: Inspect } => {
  const next = typeof inspect === 'function' ? inspect : inspect?.next?.bind(inspect);
  return next ? { inspect: (event) => next(Object.assign({ [INTERNAL]: true }, event)) } : {};
};

export const isInternal = (event: object): boolean => INTERNAL in event;
