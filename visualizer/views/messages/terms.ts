/**
 * Finds the Raft term of sent messages. A journal records the contents of messages only on request,
 * but it always records when a node enters a term.
 */

import { raftNameOf } from '../../../protocol/cluster/raft-names.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { DistrictView } from '../../model/district-view.ts';

/**
 * Returns a function that must be called with all lines in causal order. For the line of a sent Raft
 * message it returns the term, if that is known.
 */
export const createTermReader = ({ nodes }: Pick<DistrictView, 'nodes'>) => {
  // The model has term 0 also for a node that has not reported its term.
  const terms = new Map([...nodes.values()].map(({ node, term }) => [node, term || undefined]));
  const pollTerms = new Map<string, number | undefined>();
  return (line: JournalLine): number | undefined => {
    if (line.kind === 'fact') {
      const { event, node } = line;
      if (event.type === 'election.advanced' || event.type === 'election.elected')
        terms.set(node, event.term);
      else if (event.type === 'merge.yielded') terms.delete(node);
      // A node that has a stored term has reported it by now.
      else if (event.type === 'genesis.formed') terms.set(node, terms.get(node) ?? 0);
    }
    if (line.kind !== 'said' || raftNameOf(line.type) === undefined) return undefined;
    const { type, node, peer, granted, contents } = line;
    if (contents && 'term' in contents && typeof contents.term === 'number') return contents.term;
    const term = terms.get(node);
    // A pre-vote is requested and granted for a term that neither node has entered.
    if (type === 'election.lean' && granted !== false)
      return granted ? pollTerms.get(peer) : undefined;
    if (type !== 'election.poll') return term;
    pollTerms.set(node, term === undefined ? undefined : term + 1);
    return pollTerms.get(node);
  };
};
