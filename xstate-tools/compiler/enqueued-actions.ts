/**
 * Collects the actions that an `enqueueActions` callback enqueues. XState creates new `enqueue`
 * functions on every call, and new closures for every enqueued action. This module creates
 * `enqueue` once and represents the most frequent actions as plain objects.
 */
import { cancel, raise, sendParent, sendTo, spawnChild, stopChild } from 'xstate';
import type { Reference } from './chart.ts';

export class Assignment {
  readonly assignment: unknown;
  constructor(assignment: unknown) {
    this.assignment = assignment;
  }
}

export class Emission {
  readonly event: unknown;
  constructor(event: unknown) {
    this.event = event;
  }
}

type EnqueuedAction = Reference | Assignment | Emission;

/** The actions enqueued by the callback that is currently running. */
let enqueued: EnqueuedAction[] = [];

/** The less frequently used actions are created with XState's own action creators. */
const actionCreators = { cancel, raise, sendParent, sendTo, spawnChild, stopChild };

const enqueue = Object.assign(
  (action: Reference) => {
    enqueued.push(action);
  },
  {
    assign: (assignment: unknown) => {
      enqueued.push(new Assignment(assignment));
    },
    emit: (event: unknown) => {
      enqueued.push(new Emission(event));
    },
    ...Object.fromEntries(
      Object.entries(actionCreators).map(([name, create]) => [
        name,
        (...args: unknown[]) => {
          enqueued.push((create as unknown as (...args: unknown[]) => Reference)(...args));
        },
      ]),
    ),
  },
);

/** Calls `collect` once with `enqueue`, and returns the actions that it enqueued. */
export const collectActions = (
  collect: (enqueuer: typeof enqueue) => void,
): readonly EnqueuedAction[] => {
  const outer = enqueued;
  const collected: EnqueuedAction[] = [];
  enqueued = collected;
  try {
    collect(enqueue);
  } finally {
    enqueued = outer;
  }
  return collected;
};
