/**
 * Returns a copy of an event with the node's timestamp. The original is not modified, because
 * events can be shared.
 */

export const withTimestamp = <Event extends { readonly type: string }>(
  event: Event,
  at: number,
): Event & { at: number } => ({ ...event, at });
