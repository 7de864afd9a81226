/**
 * Returns a copy of an event with the node's timestamp. The original is not modified, because
 * events can be shared.
 */

export const withTimestamp = <Event extends { readonly type: string }>(
  event: Event,
  at: number,
): Event & { at: number } =>
  // On Node.js 20, adding a key to a spread copy is many times slower than `Object.assign`.
  Object.assign({}, event, { at });
