/**
 * The safety argument's dependencies on the order in which the machines of a node receive an event.
 * The bus is a FIFO queue, so the responses to one event are delivered in that order too. A node
 * whose machines are in another order does not start.
 */
import { assert } from '../protocol/assert.ts';

/** `first` must receive each event before `second`. */
interface DeliveryRule {
  readonly first: string;
  readonly second: string;
  readonly purpose: string;
}

/** The steps are those of `docs/design/safety.md`. */
export const DELIVERY_RULES: readonly DeliveryRule[] = [
  {
    first: 'description',
    second: 'startup',
    purpose: 'a wrong description is blocked before the lamps are released (step 45)',
  },
  {
    first: 'description',
    second: 'holder',
    purpose: 'a wrong description is blocked before a lease of the same state is shown (step 42)',
  },
  {
    first: 'description',
    second: 'phases',
    purpose: 'a wrong description is blocked before a stage of the same state is shown (step 42)',
  },
  {
    first: 'fallback',
    second: 'phases',
    purpose: 'the fallback cycle is withdrawn before a preemption is confirmed (step 54)',
  },
];

/** Throws `AssertionError` unless the machines with these names are in a safe order. */
export const assertDeliveryOrder = (names: readonly string[]): void => {
  for (const { first, second, purpose } of DELIVERY_RULES) {
    const isInOrder = names.includes(first) && names.indexOf(first) < names.indexOf(second);
    assert(isInOrder, `${first} must receive events before ${second}, so that ${purpose}`);
  }
};
