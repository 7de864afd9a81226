/**
 * What a machine asks for within `enqueueActions`. XState creates the functions of `enqueue` anew at
 * each call, and an action with functions of its own for each request. Here `enqueue` exists once,
 * and the frequent requests are plain objects.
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

/** The requests of the call that runs now. */
let wanted: Wanted[] = [];

/** Requests by XState's own means. */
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

/** Lets a machine say what it wants. `ask` is called with `enqueue`, once. */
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
