/**
 * Normalises machine contexts by resetting dead variables, which cannot affect behaviour, so that
 * equivalent states become equal. Each reset is sound for these reasons:
 *
 * - Timestamps are already zero, because untimed models stamp every event with zero.
 * - A ticket (request number) is compared only with pending tickets of the same owner. All tickets
 *   of an owner can therefore be reduced by the number of completed ones. Subtracting the same
 *   number on both sides affects neither `===` nor `<=`, nor the offset of the next ticket.
 * - The election's count of failed attempts and its last lost leader only determine how long a node
 *   waits before it becomes a candidate. In an untimed model, every timer may fire at any time.
 * - The election's `followers` records which followers responded recently. In an untimed model, the
 *   leader's quorum timer may fire at any time. Only leadership transfer needs more, and no model
 *   includes it.
 * - A rejected pre-vote for a term that has already started is never granted later. The list of
 *   granted votes is reset at the start of every pre-vote and vote round.
 * - A new leader resets its follower progress before anything reads it. The `sent` index of a
 *   former leader is never read while another node leads.
 * - Discovery rounds record how long ago a peer was seen. The models assume that nodes keep seeing
 *   each other.
 * - Promises are reset for every ballot. The tally of a ballot below the accepted one is never read
 *   again, and a node that has joined a cluster reads none of the ballot state.
 * - `nackedAt` and `ledAt` are only compared with a timestamp to check whether an interval has
 *   elapsed. In an untimed model it may always have elapsed, so they are set to "never" and "long
 *   ago".
 */
import type { Context as Election } from '../../machines/consensus/election.ts';
import type { Replica } from '../../machines/consensus/replica-state.ts';
import type { Context as Genesis } from '../../machines/membership/genesis.ts';
import { compareBallots } from '../../machines/membership/genesis-ballot.ts';
import type { Write } from '../../protocol/cluster/event.ts';

export type Normalise = (context: unknown, options: NormaliseOptions) => object;

/** Inputs to normalisation other than the context itself. */
export interface NormaliseOptions {
  /** The number to subtract from every ticket. */
  readonly answered: number;
  /** The machine's state, as a dotted path. */
  readonly state: string;
  /** The node's clock reading, in models with absolute clocks. */
  readonly nowMs?: number;
}

export const normalForms: Readonly<Record<string, Normalise>> = {
  genesis: (context, { answered, state }) => {
    const genesis = context as Genesis;
    const { accepted, tally } = genesis;
    const groupless = genesis.groupless.map(([node, seen]) => [node, { ...seen, round: 0 }]);
    const isLate = tally && compareBallots(tally.ballot, accepted?.ballot ?? null) < 0;
    const isOver = state === 'joining' || state === 'formed';
    return {
      ...genesis,
      groupless,
      round: 0,
      ticket: genesis.ticket - answered,
      ...(state !== 'groupless.preparing' && { promises: [], best: null }),
      ...(isLate && { tally: null }),
      ...(isOver && { groupless: [], tally: null, promised: null, accepted: null }),
      ...(isOver && { heard: 0, waited: 0, tries: 0 }),
    };
  },
  election: (context, { answered, state }) => {
    const election = context as Election;
    const { term, ticket, refusedPoll, granted } = election;
    return {
      ...election,
      attempt: 0,
      lost: null,
      followers: {},
      ticket: ticket - answered,
      refusedPoll: refusedPoll !== null && refusedPoll.term > term ? refusedPoll : null,
      granted: state === 'prospective' || state.startsWith('candidate') ? granted : [],
    };
  },
  replica: (context, { answered, state }) => {
    const replica = context as Replica;
    const isLeading = state === 'primary' || state === 'draining';
    const lower = <T extends { ticket: number }>(write: T) => ({
      ...write,
      ticket: write.ticket - answered,
    });
    return {
      ...replica,
      nackedAt: null,
      ticket: replica.ticket - answered,
      writes: replica.writes.map(lower),
      ...(!isLeading && { followers: {}, serving: null }),
      ...(replica.leader !== replica.id && { sent: 0 }),
    };
  },
  // The electorate's tickets are never compared, so they can be reset.
  electorate: (context) => ({ ...(context as object), ticket: 0, ledAt: 0 }),
};

/** Machines that compare the tickets of their storage writes. */
const NUMBERED = ['genesis', 'election', 'replica'];

/** Returns the number that can be subtracted from all tickets of a machine. */
export const answeredOf = (concern: string, context: unknown, writes: readonly Write[]): number => {
  if (!NUMBERED.includes(concern)) return 0;
  // The tickets of forwarded requests also appear in in-flight messages, so they must not be
  // renumbered.
  if (concern === 'replica' && (context as Replica).asked.length > 0) return 0;
  const waiting = writes.filter(({ owner }) => owner === concern);
  return (waiting[0]?.ticket ?? (context as { ticket: number }).ticket + 1) - 1;
};
