/**
 * Collects the actions that an `enqueueActions` callback enqueues. XState creates the `enqueue`
 * functions on every call, and an action with its own closures for every request. This module
 * creates `enqueue` once and represents the frequent requests as plain objects.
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

type Wanted = Reference | Assignment | Emission;

/** The actions enqueued by the callback that is currently running. */
let wanted: Wanted[] = [];

/** The less frequent actions, which use XState's own action creators. */
const others = { cancel, raise, sendParent, sendTo, spawnChild, stopChild };

const enqueue = Object.assign(
  (action: Reference) => {
    wanted.push(action);
  },
  {
    assign: (assignment: unknown) => {
      wanted.push(new Assignment(assignment));
    },
    emit: (event: unknown) => {
      wanted.push(new Emission(event));
    },
    ...Object.fromEntries(
      Object.entries(others).map(([name, create]) => [
        name,
        (...given: unknown[]) => {
          wanted.push((create as unknown as (...given: unknown[]) => Reference)(...given));
        },
      ]),
    ),
  },
);

/** Calls `collect` once with `enqueue`, and returns the actions that it enqueued. */
export const requestsOf = (ask: (enqueuing: typeof enqueue) => void): readonly Wanted[] => {
  const outer = wanted;
  const own: Wanted[] = [];
  wanted = own;
  try {
    ask(enqueue);
  } finally {
    wanted = outer;
  }
  return own;
};
