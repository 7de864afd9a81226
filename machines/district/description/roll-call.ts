/**
 * The roll call by which a locked-out board establishes that it has lost no order. Pure helper
 * functions for `startup.ts`.
 *
 * A peer *clears* the board if its log has nothing on the board's intersection that the board's own
 * log lacks, and if its status shows that it has not lost a log itself. The board asks in rounds, each
 * with its own nonce. Every other node of its file must clear it both before and after the start of
 * one round, in the same incarnation.
 *
 * Safety: one answer from each peer is not enough, because a log can move between two answers. A peer
 * may answer, then take over the log of another, which erases its store in a merge and answers too.
 * Two answers are the double collect of an atomic snapshot. An incarnation forgets no committed order
 * that is still in force. So at the start of that round, no node of the file had an order that the
 * board lacks. Like any cabinet, the board may still miss an order that is given later.
 */

import { digestOf } from '../../../protocol/digest.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import { isOvertaken, toAnswer } from './peer-answers.ts';
import type { StoreStatus } from './startup-status.ts';

/** How many rounds an answer stays valid for, so that a lost message does not void the others. */
const ANSWER_AGE_ROUNDS_MAX = 5;

/** The first and the latest round in which one incarnation of a peer has cleared the board. */
interface Clearance {
  readonly node: string;
  readonly incarnation: number;
  readonly first: number;
  readonly latest: number;
}

export interface RollCall {
  readonly round: number;
  readonly clearances: readonly Clearance[];
}

export const NO_ROLL_CALL: RollCall = { round: 0, clearances: [] };

interface Board {
  readonly store: string;
  readonly incarnation?: number;
  readonly peers: readonly string[];
  readonly cluster: string;
  readonly applied: LogPosition;
  readonly rollCall: RollCall;
}

/** Whether a peer with this status may have had a log that it no longer has. */
const MAY_HAVE_LOST_LOG: Readonly<Record<string, boolean>> = {
  damagedStore: true,
  unreadableStore: true,
  awaitingDistrict: true,
  verified: false,
  emptyStore: false,
  unverified: false,
  reassigned: false,
  supplied: false,
  // Its store was empty, like that of any new board.
  lockedOut: false,
} satisfies Record<StoreStatus, boolean>;

export const nonceOf = ({
  store,
  incarnation = 0,
  rollCall,
}: Pick<Board, 'store' | 'incarnation' | 'rollCall'>): string =>
  digestOf([store, incarnation, rollCall.round]);

export const beginRound = (rollCall: RollCall): RollCall => ({
  ...rollCall,
  round: rollCall.round + 1,
});

/** A status that is absent, or that only a later release knows, clears nothing. */
const clearsBoard = ({ cluster, applied }: Board, reply: InboundMessageOf<'startup.answer'>) => {
  if (MAY_HAVE_LOST_LOG[reply.status ?? ''] !== false) return false;
  const hasNothing = reply.digest === undefined && !reply.hasLampOrder;
  return hasNothing || isOvertaken(toAnswer(reply), cluster, applied);
};

export const withReply = (board: Board, reply: InboundMessageOf<'startup.answer'>): RollCall => {
  const { rollCall, peers } = board;
  const { from: node, incarnation, nonce } = reply;
  if (nonce !== nonceOf(board) || !peers.includes(node)) return rollCall;
  const { round, clearances } = rollCall;
  const others = clearances.filter((one) => one.node !== node);
  if (!clearsBoard(board, reply)) return { round, clearances: others };
  const known = clearances.find((one) => one.node === node && one.incarnation === incarnation);
  const clearance = { node, incarnation, first: known?.first ?? round, latest: round };
  return { round, clearances: [...others, clearance] };
};

/** True if every peer has cleared the board before and after the start of one recent round. */
export const isClearedByAll = ({ peers, rollCall: { round, clearances } }: Board): boolean => {
  // A file that names no other node proves nothing, because the board has heard one.
  if (peers.length === 0 || clearances.length < peers.length) return false;
  const common = Math.min(...clearances.map(({ latest }) => latest));
  return round - common < ANSWER_AGE_ROUNDS_MAX && clearances.every(({ first }) => first < common);
};
