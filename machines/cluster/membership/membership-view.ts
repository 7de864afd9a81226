/**
 * Admits peers to the membership view, rejects incompatible ones, and removes those that have left.
 * Pure helper functions for `membership.ts`.
 */

import type { Emitted, FactOf, InboundMessageOf, Only } from '../../../protocol/cluster/event.ts';
import { VIEW_MAX } from '../../../protocol/cluster/membership-messages.ts';
import { isOutdatedNode } from '../../../protocol/cluster/required-features.ts';
import { contractDifferences, contractDigest } from '../../../protocol/cluster/timing.ts';
import {
  lookUp,
  valueAt,
  withoutKey,
  withoutPair,
  withPair,
} from '../../collections/immutable-map.ts';
import { acceptedDigestsOf, isCompatible } from './compatible-contracts.ts';
import {
  type Announce,
  buildContractMessage,
  type Context,
  isOwnDistrict,
  isSelf,
  isSmall,
  type Peer,
  type Step,
} from './membership-state.ts';
import { entryOf } from './monitor-ring.ts';
import { buildStaleIncarnationMessage } from './superseded-incarnations.ts';

/**
 * Maximum number of rejected or departed peers to remember. Remembering them prevents a repeated
 * report on every announcement.
 */
const PEER_HISTORY_MAX = 100;

/**
 * Handles a peer's announcement. Rejects the peer if it is incompatible. Otherwise notifies the
 * other machines and updates the membership view.
 */
export const handleAnnouncement = (context: Context, event: Announce): Step => {
  if (isSelf(context, event.from) || !isOwnDistrict(context, event.district)) return {};
  const { changes, emits = [] } =
    rejectIncompatible(context, event) ?? rejectOutdated(context, event) ?? admit(context, event);
  return {
    changes: { ...changes, announcementsReceived: context.announcementsReceived + 1 },
    emits,
  };
};

const rejectIncompatible = (context: Context, event: Announce): Step | undefined => {
  const { from: peer, incarnation } = event;
  const [oldest, newest] = event.versions;
  const isVersionShared = oldest <= context.versions[1] && newest >= context.versions[0];
  if (isVersionShared && isCompatible(context, event)) return undefined;
  if (lookUp(context.refused, peer) === incarnation) return {};
  if (isVersionShared) return { emits: [buildContractMessage(context)] };
  const reason = `incompatible protocol versions (peer: ${oldest}–${newest}, local: ${context.versions.join('–')})`;
  return {
    changes: { refused: addToHistory(context.refused, peer, incarnation) },
    emits: [buildContractMessage(context), { type: 'membership.refused', peer, reason }],
  };
};

/** A delayed message from an earlier incarnation must not restore the peer or its old address. */
const rejectOutdated = (context: Context, event: Announce): Step | undefined => {
  const { from: peer, incarnation } = event;
  const { departedIncarnation, hasDeparted } = checkDeparture(context, peer, event);
  const viewIncarnation = valueAt(context.view, peer)?.incarnation ?? -1;
  if (!hasDeparted && viewIncarnation <= incarnation) return undefined;
  // The sender's incarnation number may be lower because it lost its stored counter, so reply
  // with the highest number known for that node.
  const known = Math.max(departedIncarnation, viewIncarnation);
  if (known <= incarnation || !(isSmall(context) || context.leader === context.id)) return {};
  return { emits: [buildStaleIncarnationMessage(context, event, known)] };
};

const admit = (context: Context, event: Announce): Step => {
  const { from: peer, incarnation, store, host, port, group, phase, leader, isRetired } = event;
  // An observer may outlive the cluster that it follows, so it is no evidence of a cluster.
  const isObserver = phase === 'observer';
  // Nor is a node that waits for its log in vain, which would draw others into a dead cluster.
  const isStranded = event.awaitsLog === true && leader === undefined;
  const sighted: Emitted = {
    type: 'membership.sighted',
    peer,
    store,
    group: isObserver || isStranded ? '' : group,
    phase,
    ...(leader !== undefined && !isObserver && { leader }),
    ...(isRetired && { isRetired }),
    ...(group === '' && !isObserver && isOutdatedNode(event) && { isOutdated: true }),
    host,
    port,
  };
  const isPeer = context.group !== '' && group === context.group && phase === 'member';
  const entry = { incarnation, store, host, port };
  const { early = [] } = context;
  const isEarly = context.isObserver && context.group === '' && group !== '' && phase === 'member';
  if (isEarly && early.length < VIEW_MAX)
    return { changes: { early: withPair(early, peer, { ...entry, group }) }, emits: [sighted] };
  if (!isPeer) return { emits: [sighted] };
  const { changed, outputs } = addToView(context, peer, entry);
  const isFirst = context.view.length === 0;
  return {
    changes: { ...changed, ...(isFirst && { peersSinceAt: event.at }) },
    emits: [sighted, ...outputs],
  };
};

/** Records the cluster. An observer adds the members that it has heard, and so need not hear them again. */
export const recordCluster = (context: Context, { group }: FactOf<'genesis.formed'>): Step => {
  if (!context.early) return { changes: { group } };
  let changed: ViewState = context;
  const emits: Emitted[] = [];
  for (const [peer, { group: theirs, ...entry }] of context.early) {
    if (theirs !== group) continue;
    const update = addToView(changed, peer, entry);
    changed = update.changed;
    emits.push(...update.outputs);
  }
  return { changes: { group, view: changed.view, checksum: changed.checksum, early: [] }, emits };
};

/** Reports how the configuration of an incompatible peer differs. */
export const compareContracts = (
  context: Context,
  event: InboundMessageOf<'membership.contract'>,
): Step => {
  if (!isOwnDistrict(context, event.district)) return {};
  const { from: peer, incarnation } = event;
  if (isSelf(context, peer) || lookUp(context.refused, peer) === incarnation) return {};
  const differences = contractDifferences(context.contract, event.contract);
  if (differences.length === 0) return {};
  if (acceptedDigestsOf(context.digests).includes(contractDigest(event.contract))) return {};
  const reason = `a different cluster configuration: ${differences.join('; ')}`;
  return {
    changes: { refused: addToHistory(context.refused, peer, incarnation) },
    emits: [
      { type: 'membership.refused', peer, reason, code: 'contractMismatch' },
      // Reply with the local configuration, so that the peer can also report the differing keys.
      buildContractMessage(context),
    ],
  };
};

type Departure = InboundMessageOf<'membership.goodbye'> | FactOf<'detector.failed'>;

export const removePeer = (context: Context, event: Departure): Step => {
  const isGoodbye = event.type === 'membership.goodbye' && isOwnDistrict(context, event.district);
  const history = isGoodbye && {
    departed: addToHistory(context.departed, event.from, {
      incarnation: event.incarnation,
      atMs: event.at,
    }),
  };
  const leaving = departureOf(context, event);
  if (!leaving || valueAt(context.view, leaving.peer) === undefined)
    return history ? { changes: history } : {};
  const view = withoutPair(context.view, leaving.peer);
  return {
    changes: { ...history, view, checksum: checksumWithout(context, leaving.peer) },
    emits: [{ type: 'membership.left', ...leaving }],
  };
};

/**
 * Returns the peer that this event removes from the membership view, and the reason for the
 * removal.
 */
const departureOf = (context: Context, event: Departure) => {
  if (event.type === 'detector.failed') {
    return { peer: event.peer, how: 'failed' as const, reason: event.reason };
  }
  if (!isOwnDistrict(context, event.district)) return undefined;
  const { from: peer, why } = event;
  if (valueAt(context.view, peer)?.incarnation !== event.incarnation) return undefined;
  const reason = why === 'goodbye' ? 'graceful shutdown' : 'rejected by the district';
  return { peer, how: why, reason };
};

const addToHistory = <T>(
  history: Readonly<Record<string, T>>,
  peer: string,
  value: T,
): Record<string, T> => {
  const retained = Object.entries(withoutKey(history, peer)).slice(-PEER_HISTORY_MAX + 1);
  return { ...Object.fromEntries(retained), [peer]: value };
};

/**
 * Returns the incarnation number in a peer's last leave message, and whether the peer sent the
 * given message before leaving. This prevents a delayed announcement from adding a departed peer
 * again. If the same incarnation still sends messages after the heartbeat timeout, the leave
 * message is treated as forged.
 */
export const checkDeparture = (
  { departed, timing }: Pick<Context, 'departed' | 'timing'>,
  peer: string,
  { incarnation, at: nowMs }: { readonly incarnation: number; readonly at: number },
) => {
  const { incarnation: departedIncarnation, atMs } = lookUp(departed, peer) ?? {
    incarnation: -1,
    atMs: 0,
  };
  const isLate = departedIncarnation === incarnation && nowMs - atMs <= timing.heartbeatTimeoutMs;
  return { departedIncarnation, hasDeparted: departedIncarnation > incarnation || isLate };
};

type ViewState = Pick<Context, 'view' | 'checksum'>;

interface ViewUpdate {
  readonly changed: ViewState;
  readonly outputs: Only<Emitted, 'membership.joined' | 'membership.left'>[];
}

/**
 * Returns the updated membership view and the events to emit after a peer has joined, restarted
 * or changed its address.
 */
export const addToView = ({ view, checksum }: ViewState, peer: string, entry: Peer): ViewUpdate => {
  const { incarnation, store, host, port } = entry;
  const existing = valueAt(view, peer);
  const isSame = existing?.incarnation === incarnation && existing.store === store;
  const isKnown = isSame && existing.host === host && existing.port === port;
  const outputs: ViewUpdate['outputs'] = [];
  if (isKnown || (!existing && view.length >= VIEW_MAX)) {
    return { changed: { view, checksum }, outputs };
  }
  if (existing && !isSame) {
    const reason = `restarted as incarnation ${incarnation}`;
    outputs.push({ type: 'membership.left', peer, how: 'restarted', reason });
  }
  outputs.push({
    type: 'membership.joined',
    peer,
    peerIncarnation: incarnation,
    store,
    host,
    port,
  });
  const before = existing ? entryOf(peer, existing.incarnation).checksum : 0;
  const after = entryOf(peer, incarnation).checksum;
  return {
    changed: { view: withPair(view, peer, entry), checksum: (checksum - before + after) >>> 0 },
    outputs,
  };
};

/** Returns the checksum of the membership view without `peer`. */
export const checksumWithout = ({ view, checksum }: ViewState, peer: string): number => {
  const existing = valueAt(view, peer);
  return existing ? (checksum - entryOf(peer, existing.incarnation).checksum) >>> 0 : checksum;
};
