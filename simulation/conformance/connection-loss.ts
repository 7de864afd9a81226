/** Explains a lost connection to the node under test, for the report of a conformance run. */
import type { Loss } from '../../transport/transport.ts';

const PREDICATES: Readonly<Record<Loss, string>> = {
  reset: 'closed a connection',
  refused: 'refused a connection',
  unreachable: 'did not accept a connection, or acknowledge a frame with a line feed, in time',
  overflow: 'read its frames too slowly',
};

export const describeLoss = (loss: Loss, subject = 'the node'): string =>
  `${subject} ${PREDICATES[loss]}`;
