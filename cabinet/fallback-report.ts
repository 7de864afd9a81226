/**
 * The message with which a lamp driver reports that its fallback cycle starts. Its journal line has
 * the kind `error` and no code, so `greenwave up` recognises it by comparison with this text.
 */

export const describeFallbackStart = (intersection: string): string =>
  `no commands from the node: playing the fallback cycle; orders and preemption cannot reach ${intersection}`;
