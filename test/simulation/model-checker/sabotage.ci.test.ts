/**
 * Deliberate faults that the model checker must detect. Each fault changes a guard, an action or an
 * assignment in a copy of the real machines. A search that misses a faulty machine would prove
 * nothing about a correct one. Each search must also pass on the unchanged machines. The faults are
 * injected into the copied source, so the machines need no test hooks.
 *
 * If a fault causes harm only after more terms than a search covers, the search checks the
 * corresponding rule of the Raft paper directly
 * (`simulation/model-checker/models/protocol-rules.ts`).
 */
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import type * as Explore from '../../../simulation/model-checker/breadth-first-search.ts';
import type * as Worlds from '../../../simulation/model-checker/cluster-state-space.ts';
import { sized } from '../../size.ts';
import { type CheckName, type CopiedModels, checks, shippedChecks } from './sabotage-checks.ts';
import {
  type Copy,
  copyCommands,
  copyOf,
  original,
  type Sabotage,
  sampledFaults,
} from './sabotaged-copy.ts';

/**
 * One test case: an injected bug, the model-checking run that must detect it, and the expected
 * violation.
 */
interface Case extends Sabotage {
  readonly check: CheckName;
  readonly found: RegExp;
}

const ELECTION = 'machines/cluster/consensus/election.ts';
const ELECTION_SETUP = 'machines/cluster/consensus/election-setup.ts';
const LEASE = 'machines/cluster/consensus/lease.ts';
const ELECTORATE = 'machines/cluster/consensus/electorate.ts';
const GENESIS = 'machines/cluster/membership/genesis.ts';
const GENESIS_SETUP = 'machines/cluster/membership/genesis-setup.ts';
const RIGHTS = 'machines/district/commands/right-of-way.ts';

const TWO_GREENS = /west and north are lit at the same time/;
const FLASH_AND_GREEN =
  /one cabinet shows green while the other flashes under an operator override/;

const cases: Readonly<Record<string, Case>> = {
  'the model checker finds a violation if a node votes twice in one term': {
    file: ELECTION_SETUP,
    replace: '(event.term === context.term && context.votedFor === null)',
    by: '(event.term === context.term)',
    // The node's own assertion would stop it before the checker's rule is tested.
    also: {
      file: ELECTION_SETUP,
      replace: 'assertVote(context, { term, votedFor: from });',
      by: '',
    },
    check: 'an election with a crash',
    found: /had persisted a vote|are both leaders/,
  },
  'the model checker finds a violation if a vote is not restored after a restart': {
    file: ELECTION,
    replace: '...stored,',
    by: '...stored, votedFor: null,',
    check: 'an election with a crash',
    found: /had persisted a vote|are both leaders/,
  },
  'the model checker finds a violation if a vote is sent before it is persisted': {
    file: ELECTION_SETUP,
    replace: 'enqueue.emit(buildVoteWrite(ticket, { term, votedFor: from }));',
    by: `enqueue.emit(buildVoteWrite(ticket, { term, votedFor: from }));
      enqueue.emit(buildVoteResponse(context, { type: 'election.vote', to: from, term }));`,
    check: 'an election with a crash',
    found: /votes for \w in term 2, but its persisted vote is/,
  },
  'the model checker finds a violation if the completion of one write is attributed to another write':
    {
      file: ELECTION_SETUP,
      replace: 'event.ticket === context.ticket;',
      by: 'true;',
      check: 'two elections',
      found: /but its persisted vote is/,
    },
  'the model checker finds a violation if half of the voters count as a majority': {
    file: 'machines/cluster/consensus/quorum.ts',
    replace: 'count * 2 > voters.length',
    by: 'count * 2 >= voters.length',
    check: 'an election with two nodes',
    found: /are both leaders in term 2/,
  },
  'the model checker finds a violation if logs are not compared again after the vote is persisted':
    {
      file: ELECTION_SETUP,
      replace:
        'context.pendingVote.term === context.term &&\n      isUpToDate(context.pendingVote, context),',
      by: 'context.pendingVote.term === context.term,',
      check: 'a log that grows during a vote',
      found: /whose log ends at 3@1, votes for/,
    },
  'the model checker finds a violation if the pre-vote is skipped': {
    file: ELECTION,
    replace: "target: '#election.prospective',",
    by: "target: '#election.candidate',",
    check: 'an isolated node that rejoins',
    found: /loses leadership although it is connected to a majority/,
  },
  'the model checker finds a violation if a leader ignores newer terms': {
    file: ELECTION,
    replace:
      "description: 'Heartbeat with a higher term: steps down.',\n            guard: 'hasHigherTerm',",
    by: 'guard: () => false,',
    check: 'two elections',
    found: /receives term 3 but remains leader/,
  },
  'the model checker finds a violation if a follower with a live leader accepts a vote request': {
    file: ELECTION,
    replace: "{ description: 'Ignores RequestVote while the leader is alive.' },",
    by: '',
    check: 'two elections',
    found: /follows \w but accepts a vote request from/,
  },
  'the model checker finds a violation if logs are not compared before voting': {
    file: 'machines/cluster/consensus/quorum.ts',
    replace: '  candidate.lastTerm > local.lastTerm ||',
    by: '  candidate.lastTerm > -local.lastTerm ||',
    check: 'a candidate that lacks an entry',
    found: /is leader in term 2 without committed entry 2/,
  },
  'the model checker finds a violation if an entry is acknowledged before it is durable': {
    file: 'machines/cluster/consensus/replica-follower.ts',
    replace: 'index: Math.min(durable, matched) }',
    by: 'index: matched + 0 * durable }',
    check: 'a leader and its followers',
    found: /acknowledges entry \d of term 1, which is not on its disk/,
  },
  'the model checker finds a violation if a follower acknowledges entries beyond its match index': {
    file: 'machines/cluster/consensus/replica-follower.ts',
    replace: 'index: Math.min(durable, matched) }',
    by: 'index: durable + 0 * matched }',
    check: 'an isolated leader that rejoins',
    found: /entry 3@2 is committed, but not on a majority of disks/,
  },
  'the model checker finds a violation if a follower appends entries without checking the previous term':
    {
      file: 'machines/cluster/consensus/replica-follower.ts',
      replace: 'termAt(log, prevIndex) !== event.prevTerm)',
      by: 'termAt(log, prevIndex) === undefined)',
      check: 'an isolated leader that rejoins',
      found: /commits entry 2 of term 1, but an entry of term 2 is already committed/,
    },
  'the model checker finds a violation if an entry of an older term is committed by counting replicas':
    {
      file: 'machines/cluster/consensus/replica-leader.ts',
      replace: ' || termAt(replica.log, index) !== replica.term)',
      by: ')',
      check: 'a leader that fails before it commits',
      found: /commits entry 2 of term 1 by counting replicas/,
    },
  'the model checker finds a violation if a leader counts itself before it has persisted the entry':
    {
      file: 'machines/cluster/consensus/replica-leader.ts',
      replace: '? replica.durable : 0;',
      by: '? replica.matched : 0;',
      check: 'a leader and its followers',
      found: /not on a majority of disks/,
    },
  'the model checker finds a violation if a leader changes the voters before it has committed an entry of its term':
    {
      file: 'machines/cluster/consensus/replica-leader.ts',
      replace: 'if (termAt(log, commit) !== term)',
      by: 'if (termAt(log, commit) === undefined)',
      check: 'two leaders that each remove a voter',
      found: /is already committed at that index|without committed entry/,
    },
  'the model checker finds a violation if two voter changes are uncommitted at the same time': {
    file: 'machines/cluster/consensus/replica-leader.ts',
    replace: "pending.some((entry) => entry.command.kind === 'voters.change')",
    by: 'pending.length < 0',
    check: 'two voter changes by one leader',
    found: /two uncommitted voter changes/,
  },
  'the model checker finds a violation if a lease starts when the grants arrive instead of when the request is sent':
    {
      file: LEASE,
      replace: `acquireLease: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ untilMs: context.sentAt +`,
      by: `acquireLease: enqueueActions(({ context, event, enqueue }) => {
      enqueue.assign({ untilMs: event.at +`,
      check: 'leases with clock drift',
      found: /a and b serve reads at the same time/,
    },
  'the model checker finds a violation if a new leader does not wait for the previous lease to expire':
    {
      file: LEASE,
      replace: 'event.at + formerLeaseMs(context.longestLease)',
      by: 'event.at',
      check: 'leases with clock drift',
      found: /a and b serve reads at the same time/,
    },
  'the model checker finds a violation if a new leader ignores clock drift when it waits for the previous lease':
    {
      file: LEASE,
      replace: '(leaseMs * (1e6 + clockDriftPpmMax)) / (1e6 - clockDriftPpmMax)',
      by: 'leaseMs + 0 * clockDriftPpmMax',
      check: 'leases with clock drift',
      found: /a and b serve reads at the same time/,
    },
  'the model checker finds a violation if a voter grants a lease to the leader of an older term': {
    file: LEASE,
    replace: 'return event.term === context.term && isVoter(context);',
    by: 'return isVoter(context);',
    check: 'leases with clock drift',
    found: /a and b serve reads at the same time/,
  },
  'the model checker finds a violation if a voter is removed as soon as it fails': {
    file: ELECTORATE,
    replace: 'sinceOf(one) >= timing.settleMs',
    by: 'sinceOf(one) >= 0 * timing.settleMs',
    check: 'voters that fail and recover',
    found: /removed from the voters before it has been down for settleMs/,
  },
  'the model checker finds a violation if the minimum number of voters is not enforced': {
    file: ELECTORATE,
    replace: 'liveVoters.length >= Math.max(target, LIVE_VOTERS_MIN)',
    by: 'liveVoters.length + LIVE_VOTERS_MIN >= target',
    check: 'voters that fail and recover',
    found: /only 2 voters would be left/,
  },
  'the model checker finds a violation if a proposer ignores previously accepted proposals': {
    file: GENESIS_SETUP,
    replace: '!isVoid(highestAccepted, promises)',
    by: 'isVoid(highestAccepted, promises)',
    check: 'two consecutive ballots',
    found: /two clusters were bootstrapped/,
  },
  'the model checker finds a violation if a promise is sent before it is persisted': {
    file: GENESIS,
    replace: "a promise before sending it.',\n          entry: 'persistBallot',",
    by: "a promise before sending it.',\n          entry: ['persistBallot', 'sendPromise'],",
    check: 'two consecutive ballots',
    found: /sends genesis.promise before persisting its promise for that ballot/,
  },
  'the model checker finds a violation if an acceptance is sent before it is persisted': {
    file: GENESIS,
    replace: "proposal before announcing it.',\n          entry: 'persistBallot',",
    by: "proposal before announcing it.',\n          entry: ['persistBallot', 'sendAccept'],",
    check: 'two consecutive ballots',
    found: /sends genesis.accept before persisting its acceptance of that ballot/,
  },
  'the model checker finds a violation if a ballot lower than the promised ballot is accepted': {
    file: GENESIS_SETUP,
    replace: 'compareBallots(event.ballot, context.promised) >= 0 &&',
    by: '',
    check: 'two consecutive ballots',
    found: /withdraws a persisted promise|two clusters were bootstrapped/,
  },
  'the model checker finds a violation if a promise is not restored after a restart': {
    file: GENESIS,
    replace: '...(ballot ?? { promised: null, accepted: null }),',
    by: 'promised: null, accepted: ballot?.accepted ?? null,',
    check: 'ballots with a crash',
    found: /withdraws a persisted promise|two clusters were bootstrapped/,
  },
  'the model checker finds a violation if half of the nodes can bootstrap a cluster': {
    file: 'machines/cluster/membership/genesis-ballot.ts',
    replace: 'Math.floor(nodes / 2) + 1',
    by: 'Math.ceil(nodes / 2)',
    check: 'a ballot with two nodes',
    found: /two clusters were bootstrapped/,
  },
  'the model checker finds a violation if the gap between right-of-way leases omits the clock error bounds':
    {
      file: RIGHTS,
      replace: 'const boundsMs = newest.clockBoundMs + timescale.clockBoundMs;',
      by: 'const boundsMs = 0 * (newest.clockBoundMs + timescale.clockBoundMs);',
      check: 'rights of way with clock drift',
      found: TWO_GREENS,
    },
  'the model checker finds a violation if a conflicting lease is granted before the current lease has been released':
    {
      file: RIGHTS,
      replace: 'if (timescale === newest) return interval.untilMs + boundsMs;',
      by: 'if (timescale === newest) return interval.fromMs + boundsMs;',
      check: 'rights of way with clock drift',
      found: TWO_GREENS,
    },
  'the model checker finds a violation if leases ignore the intergreen matrix': {
    file: 'machines/district/commands/lease-gaps.ts',
    replace: 'Math.max(0, statedS - includedS) * 1000',
    by: 'Math.max(0, statedS - includedS) * 0',
    check: 'an intergreen matrix',
    found: TWO_GREENS,
  },
  'the model checker finds a violation if a protected turn is treated as permissive': {
    file: RIGHTS,
    replace: 'table.allows(a.group, a.permissive, b.group, b.permissive)',
    by: 'table.allows(a.group, true, b.group, true)',
    // The scheduler keeps the intergreen by itself, so it must rely on the broken check alone.
    also: {
      file: 'machines/signals/shared-intersection/stage-grant.ts',
      replace: 'const fromMs = dueMs + delayMs;',
      by: `const fromMs = Math.max(
        atMs,
        computeConflictClearMs(input, greenKindOf(stage, group)),
        computeNextGreenStartMs(input, group),
      );`,
    },
    check: 'a protected turn that becomes permissive',
    found: TWO_GREENS,
  },
  'the model checker finds a violation if an override makes a cabinet flash before the greens of other cabinets have ended':
    {
      file: 'machines/district/commands/flash-intervals.ts',
      replace: '.map((one) => computeClearTimeMs(state, one))',
      by: '.map((one) => one.fromMs + 0 * computeClearTimeMs(state, one))',
      check: 'an override to flashing amber and back',
      found: FLASH_AND_GREEN,
    },
  'the model checker finds a violation if an override makes a cabinet flash for longer than the leader granted':
    {
      file: 'machines/signals/shared-intersection/flash-override.ts',
      replace: 'span.untilMs - maxTailMs);',
      by: 'span.untilMs + 9_000 + 0 * maxTailMs);',
      check: 'normal operation after flashing amber',
      found: FLASH_AND_GREEN,
    },
  'the model checker finds a violation if a restarted node relies on its stored state without registering again':
    {
      file: 'machines/signals/shared-intersection/holder-setup.ts',
      replace: 'registeredIncarnationOf(state, id) === incarnation,',
      by: 'registeredIncarnationOf(state, id) <= incarnation,',
      check: 'rights of way released before a crash',
      found: TWO_GREENS,
    },
};

const STATES_MAX = 3_000_000;

const runSearch = async (check: CheckName, { load }: Copy) => {
  const models: CopiedModels = {
    all: (await load('simulation/model-checker/models/all-models.ts')) as CopiedModels['all'],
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
  const createModel = { ...checks, ...shippedChecks }[check];
  return explore(new StateSpace(createModel(models)), { statesMax: STATES_MAX });
};

describe('the unchanged machines', () => {
  test.each(Object.keys(checks) as CheckName[])('pass the search "%s"', async (check) => {
    const { verdict, wrong } = await runSearch(check, original);
    expect({ verdict, wrong }).toEqual({ verdict: 'exhausted', wrong: undefined });
  });
});

describe('mutations of the machines', () => {
  test.each(sampledFaults(3, Object.entries(cases)))(
    '%s',
    async (_, { check, found, ...sabotage }) => {
      const copy = copyOf(sabotage);
      const { verdict, wrong } = await runSearch(check, copy);
      expect(verdict).toBe('violated');
      expect(wrong).toMatch(found);
    },
  );
});

describe('`greenwave check`', () => {
  /** The two minutes are processor time, which a busy machine may take much longer to give. */
  const CPU_SECONDS_MAX = 120;
  const TIMEOUT_MS = 1_200_000;
  const findCase = (fault: string) =>
    cases[`the model checker finds a violation if ${fault}`] as Case;
  const { also: _, ...doubleVote } = findCase('a node votes twice in one term');

  const check = (sabotage: Sabotage, ...args: string[]) =>
    spawnSync(process.execPath, [copyCommands(sabotage), 'check', ...args], {
      encoding: 'utf8',
      timeout: TIMEOUT_MS,
      env: { ...process.env, NO_COLOR: '1' },
    });

  test('prints a counterexample if a node votes twice and keeps its assertion', () => {
    const { status, stdout } = check(doubleVote, 'election');
    expect(stdout).toMatch(/^violation/m);
    expect(status).toBe(1);
  });

  const faults: [string, string, RegExp][] = [
    ['a node votes twice in one term', 'election', /had persisted a vote|are both leaders/],
    ['a vote is not restored after a restart', 'election', /had persisted a vote|are both leaders/],
    ['a vote is sent before it is persisted', 'election', /but its persisted vote is/],
    ['logs are not compared before voting', 'election', /whose log ends at 2@1, votes for c/],
    ['an entry is acknowledged before it is durable', 'replica', /which is not on its disk/],
    ['an entry of an older term is committed by counting replicas', 'replica', /by counting/],
  ];

  test.each(faults.slice(0, sized(1, Infinity)))(
    'prints a counterexample within two minutes if %s',
    (fault, model, found) => {
      const { status, stdout } = check(findCase(fault), model);
      expect(/^violation.*/m.exec(stdout)?.[0], stdout).toMatch(found);
      expect(Number(/in (\S+) CPU-seconds/.exec(stdout)?.[1])).toBeLessThan(CPU_SECONDS_MAX);
      expect(status).toBe(1);
    },
  );
});
