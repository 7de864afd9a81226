/** Gives the effects and the invoked actors of a replicated machine the token of their leader. */
import type { AnyActorRef } from 'xstate';

/** Orders the leaders of a replicated actor. */
export interface FencingToken {
  /** The id of the cluster, which lasts as long as its stores. */
  readonly cluster: string;
  /** Grows with each new leader, also across a restart of all members. */
  readonly term: number;
}

export const fencingTokens = new WeakMap<object, FencingToken>();

/**
 * Returns the token of the leader that runs an action or an invoked actor of a replicated machine.
 * Send it with each write, and let your storage reject a term below one that it has seen.
 *
 * @param self The `self` that XState passes to the action or to the invoked actor.
 * @throws If called in a guard, `assign` or `input`, after an action's first `await`, or elsewhere.
 * @example
 * ```ts
 * fromPromise(({ input, self }) => storage.write(input.job, getFencingToken(self)));
 * ```
 */
export const getFencingToken = (self: Pick<AnyActorRef, 'id'>): FencingToken => {
  const token = fencingTokens.get(self);
  if (token) return token;
  throw new Error(
    `the actor ${self.id} has no fencing token; call getFencingToken(self) at the start of an action, or in an invoked actor of a replicated machine`,
  );
};
