/**
 * The events that bring a committed state to a member's actors. Each is a copy of the event that the
 * leader's actor processed last, so that inspectors show the cause of a change on every member.
 */
import type { AnyActorRef, AnyEventObject } from 'xstate';
import type { Cause } from '../../protocol/cluster/replicated-actor.ts';
import type { ActorNode } from './actor-node.ts';

/** The causes in one entry. Further actors are updated without one. */
export const CAUSES_BYTES_MAX = 4_000;
const CAUSE_OVERHEAD_BYTES = 30;
const PAYLOAD_CHARS_MAX = 1_000;
/** XState would act on these itself. */
const LIFECYCLE_TYPE = /^xstate\.(init|stop)$/;

/** The updates are recognised by identity, so an application's event may have the same type. */
const UNEXPLAINED = { type: 'replication.updated' };
const updates = new WeakSet<object>([UNEXPLAINED]);

export const isUpdate = (event: object): boolean => updates.has(event);

export const createUpdate = (cause?: string): AnyEventObject => {
  if (cause === undefined) return UNEXPLAINED;
  const event: AnyEventObject = JSON.parse(cause);
  updates.add(event);
  return event;
};

/** True if the root of this actor's system was created with the option `inspect`. */
export const isInspected = (actor: AnyActorRef & { options?: { inspect?: unknown } }): boolean =>
  actor._parent ? isInspected(actor._parent) : actor.options?.inspect !== undefined;

const serialiseWhole = (event: AnyEventObject): string | undefined => {
  try {
    const text = JSON.stringify(event);
    return text.length <= PAYLOAD_CHARS_MAX ? text : undefined;
  } catch {
    // The events between actors need not be JSON.
    return undefined;
  }
};

/** @param hasPayloads False keeps the contents of events out of the log. */
export const listCauses = (
  nodes: Iterable<ActorNode>,
  { hasPayloads }: { readonly hasPayloads: boolean },
): Cause[] => {
  const causes: Cause[] = [];
  let bytes = 0;
  for (const {
    key,
    state: { cause },
  } of nodes) {
    if (typeof cause?.type !== 'string' || LIFECYCLE_TYPE.test(cause.type)) continue;
    const event = (hasPayloads && serialiseWhole(cause)) || JSON.stringify({ type: cause.type });
    // Escaping can double a text.
    bytes += 2 * Buffer.byteLength(event) + CAUSE_OVERHEAD_BYTES;
    if (bytes > CAUSES_BYTES_MAX) break;
    causes.push({ key, event });
  }
  return causes;
};
