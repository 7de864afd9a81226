/**
 * The start-up status of a cabinet: how far it can rely on its store. `docs/operate/start-up.md` says
 * what the lamps show under each status, and what ends it.
 */

import { type SuggestedCommand, suggestCommand } from '../../suggested-command.ts';

/** The statuses of a cabinet that knows that it may have lost an order, with their causes. */
const LOSS_CAUSES = {
  damagedStore: 'its store was damaged or lost',
  unreadableStore: 'its store cannot be read',
  lockedOut: 'it started with an empty store, and cannot accept the key of a peer',
  awaitingPeer: 'it started with an empty store, and no other node of its file has answered',
  unverifiedOrder: 'it started with an empty store, and cannot verify a flash or dark order',
} as const;

export type LossStatus = keyof typeof LOSS_CAUSES;

const DESCRIPTIONS = {
  verified: 'its store has the district’s log',
  emptyStore: 'it started with an empty store, and has shown no green yet',
  unverified: 'no other node has confirmed its file',
  awaitingDistrict: 'it runs with --wait-for-district, and no peer has supplied it yet',
  reassigned: 'its log assigns the intersection to other nodes',
  supplied: 'a peer has supplied it, but its store lacks the district’s log',
  ...LOSS_CAUSES,
} as const;

export type StartupStatus = keyof typeof DESCRIPTIONS;

/** True if a cabinet with this status shows no green, because it may have lost an order. */
export const mayHaveLostOrder = (status: string): status is LossStatus =>
  Object.hasOwn(LOSS_CAUSES, status);

const SUPPLY_REMEDY = 'connect it to a peer that has its intersection';

/** What ends each wait, apart from a technician. */
const REMEDIES = {
  damagedStore: SUPPLY_REMEDY,
  unreadableStore: `repair the store, or ${SUPPLY_REMEDY}`,
  lockedOut: 'correct its key or the peer’s (either may be wrong), and start all nodes',
  awaitingPeer: 'start another node of its file, or check its network',
  unverifiedOrder: 'give that order again, or end it',
  awaitingDistrict: `${SUPPLY_REMEDY}, or drop that option if the intersection is new`,
  reassigned: 'correct its file, or change the nodes of the intersection',
} as const satisfies Partial<Record<StartupStatus, string>> & Record<LossStatus, string>;

export type WaitingStatus = keyof typeof REMEDIES;

/** True if a node with this status runs, but shows no green until something ends its wait. */
export const isWaiting = (status: string): status is WaitingStatus =>
  Object.hasOwn(REMEDIES, status);

export interface NodeWait {
  readonly node: string;
  readonly status: WaitingStatus;
}

/** Returns the wait of a node that has reported this status, or nothing. */
export const findWait = (node: string, status = ''): NodeWait[] =>
  isWaiting(status) ? [{ node, status }] : [];

export const createAcceptLossCommand = (intersection: string): SuggestedCommand => ({
  name: 'clear',
  operands: [intersection],
  options: { '--accept-lost-orders': true },
  isAtCabinet: true,
});

/** Says what ends a wait. */
export const describeRemedy = (status: WaitingStatus, intersection = 'INTERSECTION'): string =>
  mayHaveLostOrder(status)
    ? `${REMEDIES[status]}. If nobody works on the road, run ${suggestCommand(createAcceptLossCommand(intersection))} at the cabinet`
    : REMEDIES[status];

export const describeWaitCause = ({ node, status }: NodeWait): string =>
  `${node} is running, but waits with the status ${status}: ${DESCRIPTIONS[status]}`;

export const describeWait = (wait: NodeWait, intersection?: string): string =>
  `${describeWaitCause(wait)}. To end the wait, ${describeRemedy(wait.status, intersection)}`;

/** Returns a clause about a node. A status of a later release is returned as it is. */
export const describeStartupStatus = (status: string): string =>
  Object.hasOwn(DESCRIPTIONS, status) ? DESCRIPTIONS[status as StartupStatus] : status;
