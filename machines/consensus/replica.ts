/**
 * Replicates the district's log: the primary orders commands and multicasts them, backups
 * acknowledge what is on their disks, and a majority of the voters commits. It is primary-backup
 * replication with Raft's log rules (Ongaro and Ousterhout 2014, sections 5.3, 5.4 and 7).
 *
 * Safety:
 * - A backup accepts entries only where their predecessor matches.
 * - It acknowledges only what is on its disk and matches the primary's log.
 * - The term of an acknowledgement is never older than the term this node has voted in: the replica
 *   receives `election.advanced` before the vote is sent and, after a restart, before the first
 *   message.
 *
 * Departures from Raft:
 * - Entries are multicast once. A backup that lacks some requests them (a negative
 *   acknowledgement).
 * - The failure detector's heartbeat serves as the leader's too: it carries term, leader, last and
 *   committed index. Empty prepares with acknowledgements would cost every node one message more.
 * - A node that is far behind fetches the snapshot in parts, at its own pace.
 * - A leader that stops refuses commands and sends the uncommitted entries again. It hands over
 *   when one voter has acknowledged all of them, or after half of the time that membership waits
 *   for it.
 */
import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Ask, Emitted, FactAs, HeardAs, Stamped } from '../../protocol/cluster/event.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { initialState } from '../replicated-state/apply-command.ts';
import {
  acknowledge,
  appendEntries,
  dropPartialSnapshot,
  fetchSnapshot,
  followLeader,
  noteLeaderBeat,
  receiveChunk,
} from './backup.ts';
import { noteFollowerBeat, resendAfter, resendUncommitted, sendChunk } from './catch-up.ts';
import { lastIndexOf } from './log.ts';
import { lossReport, noticeLoss } from './lost-entries.ts';
import {
  flush,
  holdersOf,
  isDrained,
  noteAck,
  noteWritten,
  openTerm,
  propose,
  type Verdict,
  writeUnsent,
} from './primary.ts';
import {
  configurationEvents,
  type Replica,
  reportChanges,
  type Step,
  type StoredLog,
} from './replica-state.ts';

/** Requests of this node that may wait for the primary's answer. */
const ASKED_MAX = 64;

export interface ReplicaInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly stored: StoredLog;
}

export type Events =
  | HeardAs<'replica.prepare' | 'replica.ack' | 'replica.nack' | 'replica.fetch' | 'replica.chunk'>
  | HeardAs<'replica.propose' | 'replica.answer' | 'detector.beat'>
  | FactAs<'genesis.formed' | 'election.advanced' | 'election.elected' | 'election.lost'>
  | FactAs<'storage.written' | 'node.stopping' | 'contract.changed'>
  | Stamped<Ask>;

const contextOf = ({ id, store, timing, stored }: ReplicaInput): Replica => {
  const base = stored.base ?? { index: 0, term: 0, state: initialState([]) };
  const entries = stored.entries.slice(Math.max(0, base.index + 1 - stored.first));
  const log = { offset: base.index, offsetTerm: base.term, entries };
  return {
    id,
    store,
    timing,
    term: entries.at(-1)?.term ?? base.term,
    leader: null,
    base,
    log,
    state: base.state,
    commit: base.index,
    matched: base.index,
    durable: lastIndexOf(log),
    sent: lastIndexOf(log),
    ticket: 0,
    writes: [],
    followers: {},
    asked: [],
    nackedAt: null,
    serving: null,
    fetched: { index: 0, text: '' },
  };
};

const unchanged = (next: Replica): Step => ({ next, emits: [] });

/** Whether there is a state to start from: the founders', or a snapshot. */
const hasBase = ({ base }: Replica) => base.state.voters.length > 0;

/** An action that takes one step and reports what it changed in the log. */
const step = (transition: (replica: Replica, event: Events) => Step) =>
  enqueueActions<Replica, Events, undefined, Events, never, never, never, never, Emitted>(
    ({ context, event, enqueue }) => {
      const { next, emits } = reportChanges(context, transition(context, event));
      if (next !== context) enqueue.assign(next);
      for (const emitted of emits) enqueue.emit(emitted);
    },
  );

const withDurable = (replica: Replica, event: FactAs<'storage.written'>): Replica => {
  const done = replica.writes.filter(({ ticket }) => ticket <= event.ticket);
  return {
    ...replica,
    durable: Math.max(replica.durable, ...done.map(({ index }) => index)),
    writes: replica.writes.filter(({ ticket }) => ticket > event.ticket),
  };
};

/** Answers a request of this node or of another one. */
const answerRequest = (
  asked: HeardAs<'replica.propose'> | Stamped<Ask>,
  verdict: Verdict,
): Emitted[] => {
  const { ticket } = asked;
  const { problems, transient, index } = verdict;
  const said = {
    ticket,
    problems: problems.slice(0, 100),
    transient,
    ...(index !== undefined && { index }),
  };
  if (asked.type === 'replica.request') {
    return [{ type: 'replica.answered', owner: asked.owner, ...said }];
  }
  const message = { type: 'replica.answer' as const, ...said };
  const emits: Emitted[] = [{ type: 'wire.send', to: asked.from, message }];
  const reason = `${asked.command.kind}: ${problems.join('; ')}`;
  return problems.length === 0 || transient
    ? emits
    : [...emits, { type: 'replica.refused', peer: asked.from, reason }];
};

/** Forwards a request of this node to the primary, whose answer carries the ticket. */
const forwardRequest = (replica: Replica, { owner, ticket, command }: Stamped<Ask>): Step => {
  const { leader, id } = replica;
  if (leader === null || leader === id) {
    const unled = { problems: ['no leader is known'], transient: true };
    return { next: replica, emits: [{ type: 'replica.answered', owner, ticket, ...unled }] };
  }
  const sent = replica.ticket + 1;
  const asked = [...replica.asked.slice(1 - ASKED_MAX), { sent, owner, ticket }];
  const message = { type: 'replica.propose' as const, ticket: sent, command };
  return {
    next: { ...replica, ticket: sent, asked },
    emits: [{ type: 'wire.send', to: leader, message }],
  };
};

export const replicaMachine = setup({
  types: {} as { input: ReplicaInput; context: Replica; events: Events; emitted: Emitted },
  delays: {
    retry: ({ context }) => context.timing.retryMs,
    /**
     * Half of the time that membership waits for the handover. The other half is for the election.
     */
    drain: ({ context }) => context.timing.probeTimeoutMs / 2,
  },
  guards: {
    isSelf: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    /** The term is over: this replica has received a newer one since. */
    isStale: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.term < context.term;
    },
    /** A node that joins an existing cluster has no state until it has the snapshot. */
    isJoining: ({ context, event }) => {
      assertEvent(event, 'genesis.formed');
      return !hasBase(context) && !event.voters;
    },
    hasBase: ({ context }) => hasBase(context),
    /** Whether a leader's heartbeat carries anything new. Most do not. */
    isNews: ({ context: { term, leader, commit, matched }, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        event.leader === event.from &&
        (event.term > term ||
          (event.term === term &&
            (event.from !== leader || event.commit > commit || event.index > matched)))
      );
    },
    isCurrent: ({ context, event }) => {
      assertEvent(event, ['replica.ack', 'replica.nack']);
      return event.term === context.term;
    },
    isWritten: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'replica';
    },
    isBehindLog: ({ context, event }) => {
      assertEvent(event, 'replica.chunk');
      return event.index > context.commit;
    },
    /** Any other node could send an invented state. */
    isOfLeader: ({ context, event }) => {
      assertEvent(event, 'replica.chunk');
      return event.from === context.leader && event.term === context.term;
    },
    isDrained: ({ context }) => isDrained(context),
    isWhole: ({ context }) => context.fetched.text === '' && hasBase(context),
  },
  actions: {
    adoptFoundingState: assign(({ context: { base }, event }) => {
      assertEvent(event, 'genesis.formed');
      const founded = event.voters ?? [];
      const state = base.state.voters.length > 0 ? base.state : initialState(founded);
      return { base: { ...base, state }, state };
    }),
    announceStart: enqueueActions(({ context, enqueue }) => {
      const { base, log, matched, commit } = context;
      enqueue.emit({ type: 'replica.restored', ...base });
      enqueue.emit({
        type: 'replica.appended',
        index: lastIndexOf(log),
        term: log.entries.at(-1)?.term ?? log.offsetTerm,
        matched,
        commit,
      });
      for (const emitted of configurationEvents(context)) enqueue.emit(emitted);
    }),
    openTerm: step((replica, event) => {
      assertEvent(event, 'election.elected');
      return openTerm(replica, event.term);
    }),
    /** Writes waiting entries although they are not sent: a log on disk has no gaps. */
    writeUnsent: step((replica) => writeUnsent(replica)),
    followLeader: step((replica, event) => {
      assertEvent(event, 'election.elected');
      return { next: followLeader(replica, event.term, event.leader), emits: [] };
    }),
    appendEntries: step((replica, event) => {
      assertEvent(event, 'replica.prepare');
      return noticeLoss(replica, event, appendEntries(replica, event));
    }),
    noteLeaderBeat: step((replica, event) => {
      assertEvent(event, 'detector.beat');
      return noteLeaderBeat(replica, event);
    }),
    noteFollowerBeat: step((replica, event) => {
      assertEvent(event, 'detector.beat');
      return noteFollowerBeat(replica, event);
    }),
    noteAck: step((replica, event) => {
      assertEvent(event, 'replica.ack');
      return noteAck(replica, event);
    }),
    resend: step((replica, event) => {
      assertEvent(event, 'replica.nack');
      const { from, index, lost } = event;
      if (lost === undefined) return resendAfter(replica, from, index);
      return { next: replica, emits: [lossReport(lost, from, replica.id)] };
    }),
    sendChunk: step((replica, event) => {
      assertEvent(event, 'replica.fetch');
      return sendChunk(replica, event.from, event);
    }),
    fetchSnapshot: step((replica) => fetchSnapshot(replica)),
    dropPartialSnapshot: step((replica) => unchanged(dropPartialSnapshot(replica))),
    receiveChunk: step((replica, event) => {
      assertEvent(event, 'replica.chunk');
      return receiveChunk(replica, event);
    }),
    noteDurable: step((replica, event) => {
      assertEvent(event, 'storage.written');
      return { next: withDurable(replica, event), emits: [] };
    }),
    noteWritten: step((replica) => noteWritten(replica)),
    acknowledge: step((replica) => acknowledge(replica)),
    propose: step((replica, event) => {
      assertEvent(event, ['replica.propose', 'replica.request']);
      const { next, verdict } = propose(replica, event.command);
      const flushed = flush(next);
      return { next: flushed.next, emits: [...flushed.emits, ...answerRequest(event, verdict)] };
    }),
    forward: step((replica, event) => {
      assertEvent(event, 'replica.request');
      return forwardRequest(replica, event);
    }),
    forwardAnswer: step((replica, event) => {
      assertEvent(event, 'replica.answer');
      const asked = replica.asked.find(({ sent }) => sent === event.ticket);
      if (!asked) return unchanged(replica);
      const { owner, ticket } = asked;
      const { index, problems, transient } = event;
      const place = index !== undefined && { index };
      return {
        next: { ...replica, asked: replica.asked.filter((other) => other !== asked) },
        emits: [{ type: 'replica.answered', owner, ticket, problems, transient, ...place }],
      };
    }),
    resendUncommitted: step((replica) => resendUncommitted(replica)),
    announceDrained: emit(({ context }) => ({
      type: 'replica.drained' as const,
      holders: holdersOf(context),
    })),
    rejectAsFollower: step((replica, event) => {
      assertEvent(event, ['replica.propose', 'replica.request']);
      return {
        next: replica,
        emits: answerRequest(event, { problems: ['this node does not lead'], transient: true }),
      };
    }),
    advance: step((replica, event) => {
      assertEvent(event, 'election.advanced');
      return event.term > replica.term
        ? unchanged({ ...replica, term: event.term, leader: null, matched: replica.commit })
        : unchanged(replica);
    }),
  },
}).createMachine({
  id: 'replica',
  context: ({ input }) => contextOf(input),
  initial: 'alone',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'storage.written': { guard: 'isWritten', actions: ['noteDurable', 'acknowledge'] },
    'replica.answer': { actions: 'forwardAnswer' },
    'replica.propose': { actions: 'rejectAsFollower' },
    'election.advanced': { actions: 'advance' },
  },
  states: {
    /** Without a cluster there is no log. */
    alone: {
      on: {
        'genesis.formed': [
          { guard: 'isJoining', target: 'catchingUp' },
          { target: 'backup', actions: ['adoptFoundingState', 'announceStart'] },
        ],
      },
    },
    backup: {
      on: {
        'election.elected': [
          { guard: 'isStale' },
          { guard: 'isSelf', target: 'primary', actions: 'openTerm' },
          { actions: 'followLeader' },
        ],
        'replica.prepare': { actions: 'appendEntries' },
        'detector.beat': { guard: 'isNews', actions: 'noteLeaderBeat' },
        'replica.chunk': {
          guard: and(['isOfLeader', 'isBehindLog']),
          target: 'catchingUp',
          actions: 'receiveChunk',
        },
        'replica.request': { actions: 'forward' },
      },
    },
    catchingUp: {
      entry: 'fetchSnapshot',
      always: { guard: 'isWhole', target: 'backup' },
      after: { retry: { target: 'catchingUp', reenter: true } },
      on: {
        'election.elected': [
          { guard: 'isStale' },
          { guard: 'isSelf', target: 'primary', actions: 'openTerm' },
          // The next leader may need our acknowledgement before it has a newer snapshot for us.
          { guard: 'hasBase', target: 'backup', actions: ['followLeader', 'dropPartialSnapshot'] },
          { target: 'catchingUp', reenter: true, actions: 'followLeader' },
        ],
        'replica.chunk': { guard: 'isOfLeader', actions: 'receiveChunk' },
        'replica.request': { actions: 'forward' },
      },
    },
    primary: {
      exit: 'writeUnsent',
      on: {
        'election.elected': [
          { guard: 'isStale' },
          { guard: 'isSelf', actions: 'openTerm' },
          { target: 'backup', actions: 'followLeader' },
        ],
        'election.lost': 'backup',
        'election.advanced': { target: 'backup', actions: 'advance' },
        'storage.written': { guard: 'isWritten', actions: ['noteDurable', 'noteWritten'] },
        'replica.propose': { actions: 'propose' },
        'replica.request': { actions: 'propose' },
        'replica.ack': { guard: 'isCurrent', actions: 'noteAck' },
        'replica.nack': { guard: 'isCurrent', actions: 'resend' },
        'replica.fetch': { actions: 'sendChunk' },
        'detector.beat': { actions: 'noteFollowerBeat' },
        'node.stopping': 'draining',
      },
    },
    /**
     * Still the primary, but accepts no more commands, so that others can catch up (thesis section
     * 3.10).
     */
    draining: {
      entry: 'resendUncommitted',
      initial: 'waiting',
      on: {
        'election.elected': [
          { guard: 'isStale' },
          { guard: 'isSelf', target: 'draining', reenter: true, actions: 'openTerm' },
          { target: 'backup', actions: 'followLeader' },
        ],
        'election.lost': 'backup',
        'election.advanced': { target: 'backup', actions: 'advance' },
        'storage.written': { guard: 'isWritten', actions: ['noteDurable', 'noteWritten'] },
        'replica.request': { actions: 'rejectAsFollower' },
        'replica.ack': { guard: 'isCurrent', actions: 'noteAck' },
        'replica.nack': { guard: 'isCurrent', actions: 'resend' },
        'replica.fetch': { actions: 'sendChunk' },
        'detector.beat': { actions: 'noteFollowerBeat' },
      },
      states: {
        waiting: { always: { guard: 'isDrained', target: 'drained' }, after: { drain: 'drained' } },
        drained: { entry: 'announceDrained' },
      },
    },
  },
});
