/** Explains a violation in a sentence, as a journal line. */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { type InvariantName, invariants, type Violation } from './invariants.ts';

/** The invariants whose messages have the violating node as their implied subject. */
const NODE_IS_SUBJECT: readonly InvariantName[] = [
  'one leader a term',
  'a reported leader is the election’s leader',
  'one vote a term',
  'acknowledged is durable',
  'committed is final',
  'leaders are complete',
  'logs match',
  'states agree',
  'leased reads never go back',
];

export const createViolationLine = (violation: Violation): JournalLine => {
  const { invariant, t, node, peer } = violation;
  // The message of a failure ends with a stack trace.
  const [message] = violation.message.split('\n');
  const subject = NODE_IS_SUBJECT.includes(invariant) ? `${node} ` : `at ${node}, `;
  const finding = `${node === 'city' ? '' : subject}${message}`;
  const nodes = [...new Set([node, peer ?? node])].filter((id) => id !== 'city');
  return {
    t: Math.floor(t),
    node: 'city',
    kind: 'error',
    message: `The invariant “${invariants[invariant]}” is violated: ${finding}.`,
    violation: { invariant, nodes },
  };
};
