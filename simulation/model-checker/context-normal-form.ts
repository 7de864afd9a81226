/**
 * Brings contexts into a normal form: removes what cannot affect behaviour, so that states that
 * behave alike become equal.
 *
 * - Timestamps are already zero, because untimed models stamp every event with zero.
 * - A ticket is compared only with unanswered tickets of the same owner. All tickets of an owner
 * can therefore be lowered by the number of answered ones. Subtracting the same number on both
 * sides changes neither `===` nor `<=`, nor the next ticket relative to them.
 * - `attempt` and `lost` only determine how long a node waits for its turn. Without time, every
 * timer may fire at any moment.
 * - The election's `followers` record who was heard from recently. Without time, the leader's
 * quorum alarm may ring at any moment. Only a handover needs more, and no model has one.
 * - A rejected poll for a term that has come is never granted late. Granted votes are counted from
 * the start in every round, because `poll`, `stand` and `claim` reset them.
 * - `openTerm` resets what a primary knows of its followers before anything reads it. Nothing reads
 * what a primary has sent once another node leads.
 * - Discovery rounds record how long ago a node was met. In the models, nodes meet again and again.
 * - Promises are counted from the start in every ballot. A tally of a ballot lower than the
 * accepted one is never read again, and a node that has a group reads none of this.
 * - `nackedAt` and `ledAt` are only compared with a timestamp to see whether some time has passed.
 * Without time it may always have passed, so they are set to "never" and "long ago".
 */
import type { Context as Election } from '../../machines/consensus/election.ts';
import type { Replica } from '../../machines/consensus/replica-state.ts';
import type { Context as Genesis } from '../../machines/membership/genesis.ts';
import { compareBallots } from '../../machines/membership/genesis-ballot.ts';
import type { Write } from '../../protocol/cluster/event.ts';

export type Normalise = (context: unknown, options: NormaliseOptions) => object;

/** What else the normal form depends on. */
export interface NormaliseOptions {
  /** By how much tickets are lowered. */
  readonly answered: number;
  /** The state as a path. */
  readonly state: string;
  /** The time on the node's clock, in models where clocks run. */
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
  // Nothing compares its tickets.
  electorate: (context) => ({ ...(context as object), ticket: 0, ledAt: 0 }),
};

/** Concerns that compare the tickets of their writes. */
const NUMBERED = ['genesis', 'election', 'replica'];

/** By how much the tickets of a concern can be lowered. */
export const answeredOf = (concern: string, context: unknown, writes: readonly Write[]): number => {
  if (!NUMBERED.includes(concern)) return 0;
  // The tickets of requests are also in messages in flight, so they must stay as they are.
  if (concern === 'replica' && (context as Replica).asked.length > 0) return 0;
  const waiting = writes.filter(({ owner }) => owner === concern);
  return (waiting[0]?.ticket ?? (context as { ticket: number }).ticket + 1) - 1;
};
