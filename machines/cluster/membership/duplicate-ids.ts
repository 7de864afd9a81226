/**
 * Decides which of two nodes with the same id continues. Pure helper functions for `membership.ts`.
 *
 * Two hosts may run the same node id, either through misconfiguration or because a disk was cloned,
 * in which case they also share the store id. The established node wins. A joining node challenges
 * any other node with its id, and becomes the *duplicate* if that node responds. Two members with
 * the same id must have missed each other's arrival, because one was paused or partitioned. The
 * lower incarnation then challenges the higher one and states how long it has had a leader and
 * peers. The node that has been connected for a much shorter time is the duplicate. Only the
 * challenged node makes this decision, so exactly one of the two continues.
 */
import type { Emitted, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import {
  type Announce,
  type Context,
  isOwnDistrict,
  isSelf,
  type Step,
} from './membership-state.ts';

/**
 * True if the message comes from another running node with this node's id. That node may be running
 * on a copy of this node's store.
 */
export const isDuplicate = (
  context: Context,
  { from, district, store, incarnation }: Announce | InboundMessageOf<'membership.challenge'>,
) =>
  isSelf(context, from) &&
  isOwnDistrict(context, district) &&
  (store !== context.store || incarnation !== context.incarnation);

/**
 * Returns how long this node has continuously had both a leader and reachable peers. Having a
 * leader is not enough, because the only voter of a cluster remains leader even when it is
 * partitioned.
 */
const computePresenceMs = (context: Context, now: number) => {
  const { leaderSinceAt, peersSinceAt, view } = context;
  return leaderSinceAt === null || view.length === 0 || isContactLost(context, now)
    ? 0
    : now - Math.max(leaderSinceAt, peersSinceAt);
};

/**
 * True if this node has received no heartbeat for longer than the heartbeat timeout, because it was
 * partitioned or its process was paused. A resumed process may receive messages before its own
 * timers fire.
 */
export const isContactLost = ({ lastHeartbeatAt, timing }: Context, now: number) =>
  now - lastHeartbeatAt > timing.heartbeatTimeoutMs;

type Instance = Pick<Context, 'incarnation' | 'store'>;

const isNewer = (a: Instance, b: Instance): boolean =>
  a.incarnation > b.incarnation || (a.incarnation === b.incarnation && a.store < b.store);

/**
 * True if another member has this node's id and a higher incarnation number. This means that
 * the duplicate id was not detected when the nodes joined. If the incarnation numbers are
 * equal, true only on the node with the greater store id, so that only one node starts the
 * duplicate-id check.
 */
export const isNewerDuplicate = (context: Context, event: Announce): boolean =>
  isDuplicate(context, event) && event.phase === 'member' && isNewer(event, context);

/**
 * True if a response to its challenge stops this member. An older node that was paused may respond
 * to a challenge from the time of joining after this one has told it to stop. That response is void.
 */
export const isDecisiveResponse = (
  context: Context,
  event: InboundMessageOf<'membership.present'>,
): boolean =>
  isSelf(context, event.from) &&
  (event.incarnation !== context.answeredIncarnation || isNewer(event, context));

/**
 * True if another node with the same id was already a cluster member while this node was
 * paused, partitioned or not yet started.
 */
export const isChallengerEstablished = (
  context: Context,
  event: InboundMessageOf<'membership.challenge'>,
): boolean =>
  isDuplicate(context, event) &&
  event.incarnation !== context.answeredIncarnation &&
  (event.presentMs ?? 0) - computePresenceMs(context, event.at) > context.timing.heartbeatTimeoutMs;

/**
 * Tie-break between two joining nodes with the same id: the lower store id wins, then the lower
 * incarnation.
 */
export const winsTieBreak = (
  { store, incarnation }: Context,
  event: InboundMessageOf<'membership.challenge'>,
): boolean => store < event.store || (store === event.store && incarnation < event.incarnation);

export const sendChallenge = (context: Context, { host, port, at }: Announce): Step => {
  const { address, district, store } = context;
  if (!address) return {};
  const message = {
    type: 'membership.challenge' as const,
    district,
    store,
    reply: { ...address },
    presentMs: computePresenceMs(context, at),
  };
  return { emits: [{ type: 'wire.send', to: { host, port }, message }] };
};

/** Responds to another node that is checking whether this node's id is already in use. */
export const replyToChallenge = (
  context: Context,
  event: InboundMessageOf<'membership.challenge'>,
): Step => {
  if (!isDuplicate(context, event)) return {};
  const message = { type: 'membership.present' as const, store: context.store };
  return {
    changes: { answeredIncarnation: event.incarnation },
    emits: [{ type: 'wire.send', to: event.reply, message }],
  };
};

export const buildDuplicateReport = (
  { id, store }: Context,
  event: InboundMessageOf<'membership.present' | 'membership.challenge'>,
): Emitted => {
  const evidence = event.type === 'membership.challenge' ? 'joined first' : 'is running';
  const storeText = event.store === store ? 'a copy of the local store' : event.store;
  return {
    type: 'membership.duplicate',
    reason: `another node with the id ${id} ${evidence} (its store is ${storeText}); give each host its own id and its own store`,
  };
};
