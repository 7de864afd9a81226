/**
 * Deliberate faults that the model checker must detect. Each one changes a guard, an action or an
 * assignment in a copy of the real machines. A search that misses a faulty machine would prove
 * nothing about a correct one. Each search also passes on the unchanged machines. The faults are made
 * in the copied source, so the machines need no hooks for them.
 *
 * Where a fault causes harm only after more terms than a search covers, the search checks the rule
 * of the paper itself (`simulation/model-checker/models/protocol-rules.ts`).
 *
 * @module-tag long
 */
import { afterAll, describe, expect, test } from 'vitest';
import type * as Explore from '../../../simulation/model-checker/breadth-first-search.ts';
import type * as Worlds from '../../../simulation/model-checker/cluster-state-space.ts';
import { type CheckName, type CopiedModels, checks } from './sabotage-checks.ts';
import { type Copy, copyOf, original, type Sabotage } from './sabotaged-copy.ts';

/** A deliberate fault, the search that must detect it, and the violation that it must report. */
interface Case extends Sabotage {
  readonly check: CheckName;
  readonly found: RegExp;
}

const ELECTION = 'machines/consensus/election.ts';
const LEASE = 'machines/consensus/lease.ts';
const ELECTORATE = 'machines/consensus/electorate.ts';
const GENESIS = 'machines/membership/genesis.ts';
const RIGHTS = 'machines/replicated-state/right-of-way.ts';

const TWO_GREENS = /west and north are lit at one instant/;
const FLASH_AND_GREEN = /one cabinet has a green while the other flashes by order/;

const cases: Readonly<Record<string, Case>> = {
  'a vote is given twice in a term': {
    file: ELECTION,
    replace: '(event.term === context.term && context.votedFor === null)',
    by: '(event.term === context.term)',
    check: 'an election with a crash',
    found: /had written its vote|both lead/,
  },
  'a vote is not restored after a restart': {
    file: ELECTION,
    replace: '...stored,',
    by: '...stored, votedFor: null,',
    check: 'an election with a crash',
    found: /had written its vote|both lead/,
  },
  'a vote is cast when its write is asked for': {
    file: ELECTION,
    replace: 'enqueue.emit(voteWrite(ticket, { term, votedFor: from }));',
    by: `enqueue.emit(voteWrite(ticket, { term, votedFor: from }));
      enqueue.emit(reply(context, { type: 'election.vote', to: from, term, granted: true }));`,
    check: 'an election with a crash',
    found: /votes for \w in term 2; its disk says/,
  },
  "a write's answer is taken for another's": {
    file: ELECTION,
    replace: 'event.ticket === context.ticket;',
    by: 'true;',
    check: 'two elections',
    found: /its disk says/,
  },
  'half of the voters are a majority': {
    file: 'machines/consensus/quorum.ts',
    replace: 'count * 2 > voters.length',
    by: 'count * 2 >= voters.length',
    check: 'an election of two',
    found: /both lead in term 2/,
  },
  'a log is not compared again when the vote is written': {
    file: ELECTION,
    replace: 'context.claim.term === context.term &&\n      isUpToDate(context.claim, context),',
    by: 'context.claim.term === context.term,',
    check: 'a log that grows by itself',
    found: /holds 3@1 and votes for/,
  },
  'there is no pre-vote': {
    file: ELECTION,
    replace: "{ guard: 'mayStand', target: '#election.prospective' },",
    by: "{ guard: 'mayStand', target: '#election.candidate' },",
    check: 'a cut-off node returns',
    found: /which a majority hears, loses its term/,
  },
  'a leader ignores newer terms': {
    file: ELECTION,
    replace:
      "{ guard: 'isNewer', target: 'follower.leaderless', actions: ['stepDown', 'advance'] },\n          { actions: 'noteFollower' },",
    by: "{ actions: 'noteFollower' },",
    check: 'two elections',
    found: /hears of term 3 and goes on leading/,
  },
  'a claim is accepted while a leader is heard from': {
    file: ELECTION,
    replace: "{ guard: 'isRepeated', actions: 'answerClaim' },\n              {},",
    by: "{ guard: 'isRepeated', actions: 'answerClaim' },",
    check: 'two elections',
    found: /follows \w, and heeds the claim of/,
  },
  'logs are not compared at voting': {
    file: 'machines/consensus/quorum.ts',
    replace: '  theirs.lastTerm > mine.lastTerm ||',
    by: '  theirs.lastTerm > -mine.lastTerm ||',
    check: 'a node that lacks an entry stands',
    found: /leads in term 2 without committed entry 2/,
  },
  'an entry is acknowledged before it is durable': {
    file: 'machines/consensus/backup.ts',
    replace: 'index: Math.min(durable, matched) }',
    by: 'index: matched + 0 * durable }',
    check: 'a leader and its backups',
    found: /acknowledges entry \d of term 1, which is not on its disk/,
  },
  'entries are acknowledged that may not match': {
    file: 'machines/consensus/backup.ts',
    replace: 'index: Math.min(durable, matched) }',
    by: 'index: durable + 0 * matched }',
    check: 'a leader that was cut off returns',
    found: /entry 3@2 is committed, but not on a majority of disks/,
  },
  'a backup takes entries after others than the leader’s': {
    file: 'machines/consensus/backup.ts',
    replace: 'termAt(log, prevIndex) !== event.prevTerm)',
    by: 'termAt(log, prevIndex) === undefined)',
    check: 'a leader that was cut off returns',
    found: /commits entry 2 of term 1, but that of term 2 was committed/,
  },
  'an entry of an older term is committed by counting': {
    file: 'machines/consensus/primary.ts',
    replace: ' || termAt(replica.log, index) !== replica.term)',
    by: ')',
    check: 'a leader dies before it commits',
    found: /commits entry 2 of term 1 by counting/,
  },
  'a leader counts itself before its disk has the entry': {
    file: 'machines/consensus/primary.ts',
    replace: '? replica.durable : 0;',
    by: '? replica.matched : 0;',
    check: 'a leader and its backups',
    found: /not on a majority of disks/,
  },
  'voters change before an entry of the term is committed': {
    file: 'machines/consensus/primary.ts',
    replace: 'if (termAt(log, commit) !== term) return',
    by: 'if (termAt(log, commit) === undefined) return',
    check: 'two leaders that each take a voter out',
    found: /was committed there before|without committed entry/,
  },
  'two changes of voters are under way at once': {
    file: 'machines/consensus/primary.ts',
    replace: "pending.some((entry) => entry.command.kind === 'voters.change')",
    by: 'pending.length < 0',
    check: 'a leader changes the voters twice',
    found: /two changes of voters under way/,
  },
  'a lease counts from the answers and not from the sending': {
    file: LEASE,
    replace: `win: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ untilMs: context.sentAt +`,
    by: `win: enqueueActions(({ context, event, enqueue }) => {
      enqueue.assign({ untilMs: event.at +`,
    check: 'leases where clocks drift',
    found: /a and b serve reads at one instant/,
  },
  'a new leader does not wait for the former lease': {
    file: LEASE,
    replace: 'event.at + formerLeaseMs(context.longest)',
    by: 'event.at',
    check: 'leases where clocks drift',
    found: /a and b serve reads at one instant/,
  },
  'a new leader waits as if all clocks were equal': {
    file: LEASE,
    replace: '(leaseMs * (1e6 + clockDriftPpmMax)) / (1e6 - clockDriftPpmMax)',
    by: 'leaseMs + 0 * clockDriftPpmMax',
    check: 'leases where clocks drift',
    found: /a and b serve reads at one instant/,
  },
  'a voter grants a lease to a leader that it has voted out': {
    file: LEASE,
    replace: 'return event.term === context.term && isVoter(context);',
    by: 'return isVoter(context);',
    check: 'leases where clocks drift',
    found: /a and b serve reads at one instant/,
  },
  'a voter is retired as soon as it is gone': {
    file: ELECTORATE,
    replace: '?? context.ledAt) >= timing.settleMs',
    by: '?? context.ledAt) >= 0 * timing.settleMs',
    check: 'voters that come and go',
    found: /retired before it has been gone for long/,
  },
  'any number of voters is enough': {
    file: ELECTORATE,
    replace: 'living.length >= Math.max(target, VOTERS_KEPT)',
    by: 'living.length + VOTERS_KEPT >= target',
    check: 'voters that come and go',
    found: /only 2 voters would be left/,
  },
  'a proposer ignores what was accepted before': {
    file: GENESIS,
    replace: 'if (best && !isVoid(best, promises)) return',
    by: 'if (best && isVoid(best, promises)) return',
    check: 'a ballot and the next',
    found: /two groups are founded/,
  },
  'a promise is sent before it is on disk': {
    file: GENESIS,
    replace: "promising: {\n          entry: 'writeBallot',",
    by: "promising: {\n          entry: ['writeBallot', 'sendPromise'],",
    check: 'a ballot and the next',
    found: /says genesis.promise of a ballot that its disk has not promised/,
  },
  'an acceptance is sent before it is on disk': {
    file: GENESIS,
    replace: "accepting: {\n          entry: 'writeBallot',",
    by: "accepting: {\n          entry: ['writeBallot', 'sendAccept'],",
    check: 'a ballot and the next',
    found: /says genesis.accept of a ballot that its disk has not accepted/,
  },
  'a ballot below the promised one is accepted': {
    file: GENESIS,
    replace: 'compareBallots(event.ballot, context.promised) >= 0 &&',
    by: '',
    check: 'a ballot and the next',
    found: /forgets a promise that is on its disk|two groups are founded/,
  },
  'a promise is not restored after a restart': {
    file: GENESIS,
    replace: '...(ballot ?? { promised: null, accepted: null }),',
    by: 'promised: null, accepted: ballot?.accepted ?? null,',
    check: 'ballots with a crash',
    found: /forgets a promise that is on its disk|two groups are founded/,
  },
  'half of the nodes found a group': {
    file: 'machines/membership/genesis-ballot.ts',
    replace: 'Math.floor(nodes / 2) + 1',
    by: 'Math.ceil(nodes / 2)',
    check: 'a ballot of two',
    found: /two groups are founded/,
  },
  'there is no clearance between rights of way': {
    file: RIGHTS,
    replace: 'const boundsMs = newest.clockBoundMs + own.clockBoundMs;',
    by: 'const boundsMs = 0 * (newest.clockBoundMs + own.clockBoundMs);',
    check: 'rights where clocks drift',
    found: TWO_GREENS,
  },
  'a right is cut short for others before its holder has released it': {
    file: RIGHTS,
    replace: 'if (own === newest) return interval.untilMs + boundsMs;',
    by: 'if (own === newest) return interval.fromMs + boundsMs;',
    check: 'rights where clocks drift',
    found: TWO_GREENS,
  },
  'a protected turn is taken to yield already': {
    file: RIGHTS,
    replace: 'table.allows(a.group, a.permissive, b.group, b.permissive)',
    by: 'table.allows(a.group, true, b.group, true)',
    check: 'a turn that loses its protection',
    found: TWO_GREENS,
  },
  'a cabinet flashes by order before the greens of others are over': {
    file: 'machines/replicated-state/rest.ts',
    replace: '.map((one) => clearOf(state, one))',
    by: '.map((one) => one.fromMs + 0 * clearOf(state, one))',
    check: 'yellow flash by order, and back',
    found: FLASH_AND_GREEN,
  },
  'a cabinet flashes by order for longer than was granted': {
    file: 'machines/shared-intersection/ordered-lamps.ts',
    replace: 'rest.untilMs - tail);',
    by: 'rest.untilMs + 9_000 + 0 * tail);',
    check: 'signals after yellow flash',
    found: FLASH_AND_GREEN,
  },
  'a node trusts its own disk after a start': {
    file: 'machines/shared-intersection/holder.ts',
    replace: 'enteredIncarnation(state, id) === incarnation,',
    by: 'enteredIncarnation(state, id) <= incarnation,',
    check: 'rights that are given up before a crash',
    found: TWO_GREENS,
  },
};

const STATES_MAX = 3_000_000;
/** A search takes seconds alone, but processors are shared. */
const SEARCH_MS = 300_000;

const searchOf = async (check: CheckName, { load }: Pick<Copy, 'load'>) => {
  const models: CopiedModels = {
    election: (await load(
      'simulation/model-checker/models/election.ts',
    )) as CopiedModels['election'],
    replica: (await load('simulation/model-checker/models/replica.ts')) as CopiedModels['replica'],
    electorate: (await load(
      'simulation/model-checker/models/electorate.ts',
    )) as CopiedModels['electorate'],
    genesis: (await load('simulation/model-checker/models/genesis.ts')) as CopiedModels['genesis'],
    lease: (await load('simulation/model-checker/models/lease.ts')) as CopiedModels['lease'],
    rights: (await load('simulation/model-checker/models/rights.ts')) as CopiedModels['rights'],
    rules: (await load(
      'simulation/model-checker/models/protocol-rules.ts',
    )) as CopiedModels['rules'],
    voters: (await load('simulation/model-checker/models/voters.ts')) as CopiedModels['voters'],
  };
  const { explore } = (await load(
    'simulation/model-checker/breadth-first-search.ts',
  )) as typeof Explore;
  const { StateSpace } = (await load(
    'simulation/model-checker/cluster-state-space.ts',
  )) as typeof Worlds;
  return explore(new StateSpace(checks[check](models)), { statesMax: STATES_MAX });
};

const copies: Copy[] = [];
afterAll(() => {
  for (const copy of copies) copy.remove();
});

describe('the unchanged machines', () => {
  test.each(Object.keys(checks) as CheckName[])(
    'pass the search of %s',
    async (check) => {
      const { verdict, wrong } = await searchOf(check, original);
      expect({ verdict, wrong }).toEqual({ verdict: 'exhausted', wrong: undefined });
    },
    SEARCH_MS,
  );
});

describe('a machine in which', () => {
  test.each(Object.entries(cases))(
    '%s is detected',
    async (_, { check, found, ...sabotage }) => {
      const copy = copyOf(sabotage);
      copies.push(copy);
      const { verdict, wrong } = await searchOf(check, copy);
      expect(verdict).toBe('violated');
      expect(wrong).toMatch(found);
    },
    SEARCH_MS,
  );
});
