/**
 * Repairs differences between membership views. Pure helper functions for `membership.ts`.
 *
 * Missed messages are repaired by comparing views. The leader's heartbeat carries a checksum of its
 * view. If a node's view differs for some time, the node sends the leader the checksums of the 16
 * parts of its own view, and the leader returns the parts that differ. The node adds the peers that
 * only the leader has, and its failure detector probes the peers that the leader lacks. A node that
 * is itself missing from the leader's view announces itself. The leader's view can also be wrong:
 * if other nodes copy a dead peer from it, that peer's monitors mark it as failed again.
 *
 * An observer is in no node's view, and learns of failures from dead notices. It repairs its view in
 * the same way.
 *
 * Rejected alternative: sending the whole view on every mismatch.
 */

import type { Emitted, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import { VIEW_MAX } from '../../../protocol/cluster/membership-messages.ts';
import { valueAt } from '../../collections/immutable-map.ts';
import { type Context, isSelf, type Step, sizeOf } from './membership-state.ts';
import { addToView, checkDeparture, checksumWithout } from './membership-view.ts';
import { computePartChecksums, entryOf, jitterOf, partOf } from './monitor-ring.ts';

/**
 * True if the checksum of the leader's membership view differs from the local one, or if an
 * earlier mismatch has not been cleared yet.
 */
export const shouldCompareViews = (
  context: Context,
  event: InboundMessageOf<'detector.beat'>,
): boolean =>
  event.view !== undefined &&
  event.from === context.leader &&
  event.from !== context.id &&
  (context.mismatchSinceAt !== null || event.view !== expectedChecksum(context, event.from));

/** True if this node is missing from the leader's membership view. */
export const isMissingFromLeaderView = (
  context: Context,
  event: InboundMessageOf<'membership.view'>,
): boolean =>
  !context.isObserver &&
  event.from === context.leader &&
  event.part === partOf(context.id) &&
  !event.members.some(
    ({ node, incarnation }) => node === context.id && incarnation === context.incarnation,
  );

/**
 * Compares the checksum in the leader's heartbeat with the local membership view, and requests
 * the differences if the mismatch persists.
 */
export const compareView = (context: Context, event: InboundMessageOf<'detector.beat'>): Step => {
  const { leader, mismatchSinceAt, address } = context;
  if (event.view === undefined || leader === null || !address) return {};
  if (event.view === expectedChecksum(context, leader))
    return { changes: { mismatchSinceAt: null } };
  const changes = { mismatchSinceAt: event.at };
  if (mismatchSinceAt === null) return { changes };
  if (event.at - mismatchSinceAt < mismatchToleranceMs(context)) return {};
  const message = {
    type: 'membership.compare' as const,
    prints: computePartChecksums(ringEntriesOf(context)),
    reply: { ...address },
  };
  return { changes, emits: [{ type: 'wire.send', to: leader, message }] };
};

/**
 * Leader only: sends a node the parts (hash buckets) of the member list for which that node
 * reported a different checksum.
 */
export const sendViewParts = (
  context: Context,
  event: InboundMessageOf<'membership.compare'>,
): Step => {
  if (context.leader !== context.id) return {};
  // Release 0.11.0 forms a star only with a leader that has this flag.
  const members = membersOf(context).map((member) => ({ ...member, isQuiet: true }));
  const emits = computePartChecksums(ringEntriesOf(context)).flatMap(
    (checksum, part): Emitted[] => {
      if (checksum === event.prints[part]) return [];
      const partMembers = members.filter(({ node }) => partOf(node) === part);
      const message = { type: 'membership.view' as const, part, members: partMembers };
      return [{ type: 'wire.send', to: event.reply, message }];
    },
  );
  return { emits };
};

/**
 * Merges one part (hash bucket) of the leader's member list into the local list. Adds unknown
 * nodes, and asks the failure detector to probe the nodes that the leader does not list.
 */
export const mergeView = (context: Context, event: InboundMessageOf<'membership.view'>): Step => {
  if (event.from !== context.leader) return {};
  let { view, checksum } = context;
  const emits: Emitted[] = [];
  for (const { node, isQuiet: _, ...peer } of event.members) {
    const { hasDeparted } = checkDeparture(context, node, { ...peer, at: event.at });
    const isKnown = (valueAt(view, node)?.incarnation ?? -1) >= peer.incarnation;
    if (isSelf(context, node) || hasDeparted || isKnown) continue;
    const { changed, outputs } = addToView({ view, checksum }, node, peer);
    ({ view, checksum } = changed);
    emits.push(...outputs);
  }
  const leaderNodes = new Set(event.members.map(({ node }) => node));
  for (const [peer] of context.view) {
    if (partOf(peer) === event.part && !leaderNodes.has(peer))
      emits.push({ type: 'membership.doubted', peer });
  }
  return { changes: { view, checksum }, emits };
};

/**
 * Returns the checksum that the leader would send if its membership view matched the local one.
 * Each node's checksum excludes the node itself, so the leader's entry is removed and this node's
 * entry is added.
 */
const expectedChecksum = (context: Context, leader: string): number => {
  const own = context.isObserver ? 0 : entryOf(context.id, context.incarnation).checksum;
  return (checksumWithout(context, leader) + own) >>> 0;
};

/** Returns all nodes in the membership view, including this node unless it is an observer. */
const membersOf = (context: Context) => {
  const { id: node, incarnation, store, address, view } = context;
  const { host = '', port = 0 } = address ?? {};
  const others = view.map(([name, peer]) => ({ node: name, ...peer }));
  if (context.isObserver) return others;
  return [{ node, incarnation, store, host, port }, ...others];
};

const ringEntriesOf = (context: Context) =>
  membersOf(context).map(({ node, incarnation }) => entryOf(node, incarnation));

/**
 * Returns how long a membership view mismatch is tolerated before the node queries the leader,
 * since updates may still be in flight. The delay has per-node jitter, so that nodes do not all
 * query at once.
 */
const mismatchToleranceMs = (context: Context): number => {
  const { retryMs, announceMs } = context.timing;
  // Most observers are commands, which end before they would need the whole view.
  if (context.isObserver) return announceMs;
  return retryMs + announceMs * jitterOf(context.id) * (sizeOf(context) / VIEW_MAX);
};
