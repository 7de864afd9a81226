/** Adds the node's time to an event. Events can be shared, so the timestamp goes on a copy. */

export const stamped = <Event extends { readonly type: string }>(
  event: Event,
  at: number,
): Event & { at: number } =>
  // On Node.js 20, adding a key to a spread copy is many times slower than `Object.assign`.
  Object.assign({}, event, { at });
