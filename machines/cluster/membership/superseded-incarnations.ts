/**
 * Handles reports that a higher incarnation of a node exists. Pure helper functions for
 * `membership.ts`.
 *
 * A node that lost its disk while its host's clock was set back restarts with a lower incarnation
 * than before. Its peers, its lamp driver and the log may remember the higher number, in which case
 * they reject the node and report that number. The node then checks whether another node responds
 * under its id. If none does, the process restarts the node with an incarnation above the reported
 * number. It does not rely on a supervisor, because a roadside host may have none. Two nodes with
 * the same id that cannot reach each other would raise the number indefinitely, so a process
 * restarts only a few times for this reason and then declares itself a duplicate. A reported number
 * that is further ahead than any plausible clock error is ignored
 * (`protocol/cluster/incarnation.ts`).
 */

import type { FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import { INCARNATION_STEP_MAX } from '../../../protocol/cluster/incarnation.ts';
import type { Send } from '../../../protocol/cluster/requests.ts';
import { type Announce, type Context, isOwnDistrict, type Step } from './membership-state.ts';

type IncarnationReport =
  InboundMessageOf<'membership.life'> | FactOf<'lamps.outlived' | 'holder.outlived'>;

/** Tells the sender of an announcement that its incarnation `known` has been seen. */
export const buildStaleIncarnationMessage = (
  { district }: Context,
  { from: peer, incarnation: announced, host, port }: Announce,
  known: number,
): Send => ({
  type: 'wire.send',
  to: { host, port },
  message: { type: 'membership.life', district, peer, announced, known },
});

/**
 * Returns the incarnation number that a peer, the lamp driver or the log has recorded for this
 * node, and which of them reported it. Returns undefined if the event is addressed to another node
 * or incarnation.
 */
const extractIncarnationReport = (context: Context, event: IncarnationReport) => {
  const { id, incarnation } = context;
  if (event.type === 'lamps.outlived')
    return { number: event.by, from: id, source: 'the lamp driver' };
  if (event.type === 'holder.outlived') return { number: event.by, from: id, source: 'the log' };
  if (!isOwnDistrict(context, event.district)) return undefined;
  if (event.peer !== id || event.announced !== incarnation) return undefined;
  return { number: event.known, from: event.from, source: event.from };
};

/** Records a report that a higher incarnation of this node exists. */
export const recordReportedIncarnation = (context: Context, event: IncarnationReport): Step => {
  const { id, incarnation, reportedIncarnation, ignoredIncarnation, isObserver } = context;
  const report = extractIncarnationReport(context, event);
  if (!report || isObserver || report.number < incarnation || report.number <= reportedIncarnation)
    return {};
  if (report.number - incarnation <= INCARNATION_STEP_MAX)
    return { changes: { reportedIncarnation: report.number } };
  if (report.number === ignoredIncarnation) return {};
  const reportText = `${report.source} reports incarnation ${report.number} of ${id}`;
  const reason = `${reportText}, which is implausibly far ahead of the current incarnation ${incarnation}; ignored`;
  return {
    changes: { ignoredIncarnation: report.number },
    emits: [{ type: 'membership.refused', peer: report.from, reason }],
  };
};
