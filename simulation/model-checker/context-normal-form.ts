/**
 * Normalises machine contexts by resetting dead variables, which cannot affect behaviour, so that
 * equivalent states become equal. Each reset is sound for the following reasons.
 *
 * Timestamps are already zero, because untimed models stamp every event with zero.
 *
 * A ticket (request number) is compared only with pending tickets of the same machine. The number
 * of completed requests can therefore be subtracted from all of that machine's tickets. This
 * affects neither `===` nor `<=`, nor the offset of the next ticket.
 *
 * The election machine's backoff and its previous leader only determine how long a
 * node waits before it becomes a candidate. In an untimed model, every timer may fire at any time.
 *
 * The election machine's `followers` records which followers responded recently. In an untimed
 * model, the leader's quorum timer may fire at any time. Only leadership transfer depends on the
 * field otherwise, and no model includes leadership transfer.
 *
 * The failure detector's `broadcastsLeft` and `repliesLeft` only narrow the recipients of a
 * heartbeat, and the modelled network offers every broadcast to all. Its `lostLeader` is read
 * only in a star. The arrival times of heartbeats only determine when its timer fires.
 *
 * A rejected pre-vote for a term that has already started is never granted later. The list of
 * granted votes is reset at the start of every pre-vote and vote round.
 *
 * A new leader resets its follower progress before anything reads it. The `sent` index of a former
 * leader is never read while another node leads.
 *
 * Discovery rounds record how long ago a peer was seen. The models assume that all nodes remain
 * visible to each other.
 *
 * In the Paxos-based cluster bootstrap, promises are reset for every ballot. The vote count of a
 * ballot below the accepted one is never read again, and a node that has joined a cluster reads
 * none of the ballot state.
 *
 * The replica's `nackedAt` and `awaited.at` are only used to check whether an interval has elapsed.
 * In an untimed model any interval may have elapsed, so they are set to "never" and to the distant
 * past. The only effect of an elapsed interval is a request to the leader, and a run in which it has
 * not elapsed is one in which that request is never delivered.
 */
import type { Context as Election } from '../../machines/cluster/consensus/election.ts';
import type { Context as Detector } from '../../machines/cluster/membership/detector.ts';
import type { Context as Genesis } from '../../machines/cluster/membership/genesis.ts';
import { compareBallots } from '../../machines/cluster/membership/genesis-ballot.ts';
import type { Replica } from '../../machines/district/state-machine.ts';
import type { Write } from '../../protocol/cluster/requests.ts';

export type Normalise = (context: unknown, options: NormaliseOptions) => object;

/** Additional information that is needed to normalise a machine's context. */
export interface NormaliseOptions {
  /** The number to subtract from every ticket (request number). */
  readonly ticketOffset: number;
  /** The machine's state, as a dotted path. */
  readonly state: string;
  /**
   * The node's current time. Used only in models with absolute clocks, which measure the time since
   * the node started.
   */
  readonly nowMs?: number;
}

/** A timestamp so long before zero that every interval has elapsed since. */
const DISTANT_PAST_MS = -1e9;

export const normalForms: Readonly<Record<string, Normalise>> = {
  detector: (context) => {
    const detector = context as Detector;
    const lostLeader = detector.isUnicast ? (detector.lostLeader ?? null) : null;
    const peers = Object.fromEntries(
      Object.entries(detector.peers).map(([peer, record]) => [
        peer,
        { ...record, lastAt: 0, intervalsMs: [] },
      ]),
    );
    return { ...detector, peers, broadcastsLeft: 0, repliesLeft: [], lostLeader };
  },
  genesis: (context, { ticketOffset, state }) => {
    const genesis = context as Genesis;
    const { accepted, tally } = genesis;
    const groupless = genesis.groupless.map(([node, seen]) => [node, { ...seen, round: 0 }]);
    const isStaleTally = tally && compareBallots(tally.ballot, accepted?.ballot ?? null) < 0;
    const hasCluster = state === 'joining' || state === 'formed';
    return {
      ...genesis,
      groupless,
      round: 0,
      ticket: genesis.ticket - ticketOffset,
      ...(state !== 'groupless.preparing' && { promises: [], highestAccepted: null }),
      ...(isStaleTally && { tally: null }),
      ...(hasCluster && { groupless: [], tally: null, promised: null, accepted: null }),
      ...(hasCluster && { highestRound: 0, windowsWaited: 0, retries: 0 }),
    };
  },
  election: (context, { ticketOffset, state }) => {
    const election = context as Election;
    const { term, ticket, rejectedPreVote, granted } = election;
    return {
      ...election,
      attempt: 0,
      slowdown: 1,
      isOverdue: false,
      lostLeader: null,
      followers: {},
      ticket: ticket - ticketOffset,
      rejectedPreVote:
        rejectedPreVote !== null && rejectedPreVote.term > term ? rejectedPreVote : null,
      granted: state === 'prospective' || state.startsWith('candidate') ? granted : [],
    };
  },
  replica: (context, { ticketOffset, state }) => {
    const replica = context as Replica;
    const isLeading = state === 'primary' || state === 'draining';
    const renumber = <T extends { ticket: number }>(write: T) => ({
      ...write,
      ticket: write.ticket - ticketOffset,
    });
    return {
      ...replica,
      nackedAt: null,
      ...(replica.awaited && { awaited: { ...replica.awaited, at: DISTANT_PAST_MS } }),
      ticket: replica.ticket - ticketOffset,
      writes: replica.writes.map(renumber),
      ...(!isLeading && { followers: {}, serving: null }),
      ...(replica.leader !== replica.id && { sent: 0 }),
    };
  },
  // The voter management machine (`electorate`) never compares its request numbers (`ticket`), so
  // they can be reset.
  electorate: (context) => ({ ...(context as object), ticket: 0, electedAt: 0 }),
};

/**
 * The machines that use a request number (`ticket`) to identify which of their storage writes has
 * completed.
 */
const MACHINES_WITH_TICKETS = ['genesis', 'election', 'replica'];

/**
 * Returns the offset to subtract from all of a machine's request numbers (`ticket`), so that states
 * that differ only in their numbering become equal.
 */
export const computeTicketOffset = (
  machineId: string,
  context: unknown,
  writes: readonly Write[],
): number => {
  if (!MACHINES_WITH_TICKETS.includes(machineId)) return 0;
  // Do not renumber requests that were forwarded to the leader, because in-flight messages contain
  // their numbers too.
  if (machineId === 'replica' && (context as Replica).asked.length > 0) return 0;
  const pending = writes.filter(({ owner }) => owner === machineId);
  return (pending[0]?.ticket ?? (context as { ticket: number }).ticket + 1) - 1;
};
