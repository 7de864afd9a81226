/**
 * The events that bring a committed state to a member's actors. Each is a copy of the event that the
 * leader's actor processed last, so that inspectors show the cause of a change on every member.
 * The log has only its type, because a payload can hold a secret that the machine does not store.
 */
import type { AnyEventObject } from 'xstate';
import type { Cause } from '../../protocol/cluster/replicated-actor.ts';
import type { ActorNode } from './actor-node.ts';

/** The causes in one entry. Further actors are updated without one. */
export const CAUSES_BYTES_MAX = 4_000;
const CAUSE_OVERHEAD_BYTES = 30;
/** XState would act on these itself. */
const LIFECYCLE_TYPE = /^xstate\.(init|stop)$/;

/** The updates are recognised by identity, so an application's event may have the same type. */
const UNEXPLAINED = { type: 'replication.updated' };
const updates = new WeakSet<object>([UNEXPLAINED]);

export const isUpdate = (event: object): boolean => updates.has(event);

export const createUpdate = (cause?: AnyEventObject): AnyEventObject => {
  if (cause === undefined) return UNEXPLAINED;
  const event = { ...cause };
  updates.add(event);
  return event;
};

/** Returns the last event of each actor, by its key, for as many actors as an entry has room for. */
export const collectCauses = (nodes: Iterable<ActorNode>): Map<number, AnyEventObject> => {
  const causes = new Map<number, AnyEventObject>();
  let bytes = 0;
  for (const { key, state } of nodes) {
    const { cause } = state;
    if (typeof cause?.type !== 'string' || LIFECYCLE_TYPE.test(cause.type)) continue;
    // Escaping can double a text.
    bytes += 2 * Buffer.byteLength(encodeCause([key, cause]).event) + CAUSE_OVERHEAD_BYTES;
    if (bytes > CAUSES_BYTES_MAX) break;
    causes.set(key, cause);
  }
  return causes;
};

export const encodeCause = ([key, { type }]: [number, AnyEventObject]): Cause => ({
  key,
  event: JSON.stringify({ type }),
});
