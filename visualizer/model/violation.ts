/**
 * Finds the first violated invariant of a journal. A simulation checks all invariants and records
 * the violation. Nothing checks real nodes, but their journal shows if two of them lead one term.
 */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { DistrictView, ViolationView } from './district-view.ts';

/** Returns the violation after `line`. `before` is the district before that line. */
export const updateViolation = (
  before: DistrictView,
  line: JournalLine,
): ViolationView | undefined => {
  const atMs = Math.max(before.t, line.t);
  if (line.kind === 'error' && line.violation)
    return { atMs, text: line.message, nodes: line.violation.nodes };
  if (before.violation || line.kind !== 'fact') return before.violation;
  const { event, node } = line;
  const cluster = before.nodes.get(node)?.group;
  if (event.type !== 'election.elected' || event.leader !== node || !cluster) return undefined;
  const rival = [...before.nodes.values()].find(
    (one) =>
      one.node !== node &&
      one.group === cluster &&
      one.leader === one.node &&
      one.term === event.term,
  );
  if (!rival) return undefined;
  const text = `The invariant “a cluster has at most one leader per term” is violated: ${node} is the leader of term ${event.term}, but so is ${rival.node}.`;
  return { atMs, text, nodes: [node, rival.node] };
};
