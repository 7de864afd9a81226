/** The events, delays, guards and actions of the statechart in `replica.ts`. */

import { and, assertEvent, assign, type EventObject, emit, enqueueActions, setup } from 'xstate';
import { checkCommandFormat } from '../../../protocol/cluster/command-format.ts';
import type {
  Emitted,
  FactOf,
  InboundMessageOf,
  Stamped,
} from '../../../protocol/cluster/event.ts';
import type { AppendRequest } from '../../../protocol/cluster/requests.ts';
import type { StoredLog } from '../../../protocol/cluster/stored-log.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { createInitialState } from '../commands/cluster-commands.ts';
import type { StateMachine } from '../state-machine.ts';
import { handleFollowerHeartbeat, resendAfter, resendUncommitted, sendChunk } from './catch-up.ts';
import { assertReplicaStep } from './invariants.ts';
import { type LogPosition, lastIndexOf, termAt } from './log.ts';
import {
  detectFork,
  forgetStaleLeader,
  handleLossReport,
  refuseStaleLeader,
  refuseStaleSnapshot,
} from './lost-entries.ts';
import {
  acknowledge,
  appendEntries,
  dropPartialSnapshot,
  fetchSnapshot,
  followLeader,
  handleLeaderHeartbeat,
  receiveChunk,
} from './replica-follower.ts';
import {
  findAppliedIndex,
  findCaughtUpVoters,
  flush,
  handleAck,
  handleWriteCompleted,
  isDrained,
  openTerm,
  type ProposalResult,
  propose,
  writeUnsent,
} from './replica-leader.ts';
import {
  buildVoterEvents,
  type Replica,
  recordProposalTime,
  recordReceiptTimes,
  reportChanges,
  type Step,
} from './replica-state.ts';

/** Maximum number of forwarded requests that can await the leader's response. */
const FORWARDED_MAX = 64;
/** Maximum length of one reason in a response. A longer one would invalidate the message. */
const PROBLEM_CHARS_MAX = 2000;

export interface ReplicaInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly stored: StoredLog;
  /** The last entry that an earlier incarnation knew to be committed. */
  readonly storedCommit?: LogPosition;
  /** Tells this start from that of a copy of the store. */
  readonly incarnation?: number;
  /** True if the node follows the cluster without becoming a member. */
  readonly isObserver?: boolean;
  readonly omitsHistory?: boolean;
}

export type Events =
  | InboundMessageOf<
      'replica.prepare' | 'replica.ack' | 'replica.nack' | 'replica.fetch' | 'replica.chunk'
    >
  | InboundMessageOf<'replica.propose' | 'replica.answer' | 'detector.beat'>
  | FactOf<'genesis.formed' | 'election.advanced' | 'election.elected' | 'election.lost'>
  | FactOf<'node.resigning'>
  | FactOf<'storage.written' | 'node.stopping' | 'contract.changed'>
  | FactOf<'membership.joined' | 'membership.left'>
  | Stamped<AppendRequest>;

export const createInitialContext = (input: ReplicaInput): Replica => {
  const { id, store, timing, stored, isObserver, incarnation, storedCommit } = input;
  const base = stored.base ?? { index: 0, term: 0, state: createInitialState([]) };
  const entries = stored.entries.slice(Math.max(0, base.index + 1 - stored.first));
  const log = { offset: base.index, offsetTerm: base.term, entries };
  return {
    id,
    store,
    timing,
    ...(incarnation !== undefined && { incarnation }),
    ...(isObserver && { isObserver }),
    ...(isObserver && input.omitsHistory && { omitsHistory: true }),
    term: entries.at(-1)?.term ?? base.term,
    leader: null,
    base,
    log,
    state: base.state,
    commit: base.index,
    ...(storedCommit &&
      termAt(log, storedCommit.index) === storedCommit.term && {
        storedCommit: storedCommit.index,
      }),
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

/**
 * True if the replica has an initial state to apply log entries to, from either the cluster
 * bootstrap or a snapshot.
 */
const hasBase = ({ base }: Replica) => base.state.voters.length > 0;

/**
 * Wraps a pure replica transition as an XState action that also asserts Raft's invariants, and emits
 * the resulting log changes.
 */
export const replicaAction = <
  R extends Replica = Replica,
  E extends EventObject = Events,
  Out extends EventObject = Emitted,
>(
  transition: (replica: R, event: E) => Step<Out>,
) =>
  enqueueActions<Replica, E, undefined, E, never, never, never, never, Emitted | Out>(
    ({ context, event, enqueue }) => {
      const { next, emits } = reportChanges(context, transition(context as R, event));
      if (next !== context) {
        assertReplicaStep(context, next);
        // Given an object, XState would copy it once more, key by key.
        enqueue.assign(() => next);
      }
      for (const emitted of emits) enqueue.emit(emitted);
    },
  );

const withDurable = (replica: Replica, event: FactOf<'storage.written'>): Replica => {
  const completed = replica.writes.filter(({ ticket }) => ticket <= event.ticket);
  return {
    ...replica,
    durable: Math.max(replica.durable, ...completed.map(({ index }) => index)),
    writes: replica.writes.filter(({ ticket }) => ticket > event.ticket),
  };
};

/** Builds the response to a local or forwarded request. */
const buildResponse = (
  request: InboundMessageOf<'replica.propose'> | Stamped<AppendRequest>,
  result: ProposalResult,
): Emitted[] => {
  const { ticket } = request;
  const { problems, transient, index, code } = result;
  const response = {
    ticket,
    problems: problems.slice(0, 100).map((problem) => problem.slice(0, PROBLEM_CHARS_MAX)),
    transient,
    ...(index !== undefined && { index }),
    ...(code !== undefined && { code }),
  };
  if (request.type === 'replica.request') {
    return [{ type: 'replica.answered', owner: request.owner, ...response }];
  }
  const message = { type: 'replica.answer' as const, ...response };
  const emits: Emitted[] = [{ type: 'wire.send', to: request.from, message }];
  const reason = `${request.command.kind}: ${problems.join('; ')}`;
  return problems.length === 0 || transient
    ? emits
    : [...emits, { type: 'replica.refused', peer: request.from, reason }];
};

/** Forwards a local request to the leader. The response is matched to the request by request id. */
const forwardRequest = (
  stateMachine: StateMachine,
  replica: Replica,
  { owner, ticket, command }: Stamped<AppendRequest>,
): Step => {
  const { leader, id, commit } = replica;
  // The leader would drop a malformed message without a response.
  const problems = checkCommandFormat(stateMachine.commands, command);
  if (problems.length > 0) {
    const refusal = { problems, transient: false };
    return { next: replica, emits: [{ type: 'replica.answered', owner, ticket, ...refusal }] };
  }
  if (leader === null || leader === id) {
    const noLeader = { problems: ['no leader is known'], transient: true };
    return { next: replica, emits: [{ type: 'replica.answered', owner, ticket, ...noLeader }] };
  }
  const sent = replica.ticket + 1;
  const asked = [...replica.asked.slice(1 - FORWARDED_MAX), { sent, owner, ticket }];
  const message = { type: 'replica.propose' as const, ticket: sent, command, commit };
  return {
    next: { ...replica, ticket: sent, asked },
    emits: [{ type: 'wire.send', to: leader, message }],
  };
};

export const createReplicaSetup = (stateMachine: StateMachine, moreActions: object = {}) =>
  setup({
    types: {} as { input: ReplicaInput; context: Replica; events: Events; emitted: Emitted },
    delays: {
      retry: ({ context }) => context.timing.retryMs,
      /**
       * Draining the log before a leadership transfer may take up to half of that transfer's timeout.
       * The other half is reserved for the election.
       */
      drain: ({ context }) => context.timing.probeTimeoutMs / 2,
    },
    guards: {
      isSelfElected: ({ context, event }) => {
        assertEvent(event, 'election.elected');
        return event.leader === context.id;
      },
      /** True if the election result is for an older term than the replica's current term. */
      isStale: ({ context, event }) => {
        assertEvent(event, 'election.elected');
        return event.term < context.term;
      },
      /**
       * True if this node is joining an existing cluster, in which case it has no state until it
       * receives a snapshot.
       */
      isJoining: ({ context, event }) => {
        assertEvent(event, 'genesis.formed');
        return !hasBase(context) && !event.voters;
      },
      hasBase: ({ context }) => hasBase(context),
      /**
       * True if a leader's heartbeat carries a new term, leader, commit index or last index, or if no
       * entry of its term has arrived. Most heartbeats change nothing.
       */
      hasLeaderUpdate: ({ context: { term, leader, commit, matched, log }, event }) => {
        assertEvent(event, 'detector.beat');
        const isBehind = event.index > matched || termAt(log, matched) !== term;
        return (
          event.leader === event.from &&
          (event.term > term ||
            (event.term === term && (event.from !== leader || event.commit > commit || isBehind)))
        );
      },
      isCurrentTerm: ({ context, event }) => {
        assertEvent(event, ['replica.ack', 'replica.nack']);
        return event.term === context.term;
      },
      isOwnWrite: ({ event }) => {
        assertEvent(event, 'storage.written');
        return event.owner === 'replica';
      },
      isSnapshotAhead: ({ context, event }) => {
        assertEvent(event, 'replica.chunk');
        return event.index > context.commit;
      },
      /**
       * Snapshot chunks are accepted only from the current leader, because any other node could send
       * a forged state.
       */
      isFromLeader: ({ context, event }) => {
        assertEvent(event, 'replica.chunk');
        return event.from === context.leader && event.term === context.term;
      },
      isAboutStaleLeader: ({ context, event }) => {
        assertEvent(event, ['membership.joined', 'membership.left']);
        return context.staleLeaders?.includes(event.peer) === true;
      },
      isDrained: ({ context }) => isDrained(context),
      isSnapshotInstalled: ({ context }) => context.fetched.text === '' && hasBase(context),
      isLeaderSnapshotAhead: and(['isFromLeader', 'isSnapshotAhead']),
    },
    actions: {
      ...moreActions,
      adoptBootstrapState: assign(({ context: { base }, event }) => {
        assertEvent(event, 'genesis.formed');
        const initialVoters = event.voters ?? [];
        const state = base.state.voters.length > 0 ? base.state : createInitialState(initialVoters);
        return { base: { ...base, state }, state };
      }),
      emitInitialState: enqueueActions(({ context, enqueue }) => {
        const { base, log, matched, commit } = context;
        enqueue.emit({ type: 'replica.restored', ...base });
        enqueue.emit({
          type: 'replica.appended',
          index: lastIndexOf(log),
          term: log.entries.at(-1)?.term ?? log.offsetTerm,
          matched,
          commit,
        });
        for (const emitted of buildVoterEvents(context)) enqueue.emit(emitted);
      }),
      openTerm: replicaAction((replica, event) => {
        assertEvent(event, 'election.elected');
        return openTerm(stateMachine, replica, event.term);
      }),
      /** Persists the unflushed entries without sending them, so that the stored log has no gaps. */
      writeUnsent: replicaAction((replica) => writeUnsent(replica)),
      followLeader: replicaAction((replica, event) => {
        assertEvent(event, 'election.elected');
        return { next: followLeader(replica, event.term, event.leader), emits: [] };
      }),
      appendEntries: replicaAction((replica, event) => {
        assertEvent(event, 'replica.prepare');
        const { next, emits } =
          refuseStaleLeader(replica, event) ?? appendEntries(stateMachine, replica, event);
        return { next: recordReceiptTimes(stateMachine, replica, next, event), emits };
      }),
      forgetStaleLeader: replicaAction((replica, event) => {
        assertEvent(event, ['membership.joined', 'membership.left']);
        return forgetStaleLeader(replica, event.peer);
      }),
      handleLeaderHeartbeat: replicaAction((replica, event) => {
        assertEvent(event, 'detector.beat');
        return handleLeaderHeartbeat(stateMachine, replica, event);
      }),
      handleFollowerHeartbeat: replicaAction((replica, event) => {
        assertEvent(event, 'detector.beat');
        return detectFork(replica, event) ?? handleFollowerHeartbeat(stateMachine, replica, event);
      }),
      handleAck: replicaAction((replica, event) => {
        assertEvent(event, 'replica.ack');
        return handleAck(stateMachine, replica, event);
      }),
      handleNack: replicaAction((replica, event) => {
        assertEvent(event, 'replica.nack');
        return (
          handleLossReport(replica, event) ?? resendAfter(stateMachine, replica, event.from, event)
        );
      }),
      sendChunk: replicaAction((replica, event) => {
        assertEvent(event, 'replica.fetch');
        return sendChunk(stateMachine, replica, event.from, event);
      }),
      fetchSnapshot: replicaAction((replica) => fetchSnapshot(replica)),
      dropPartialSnapshot: replicaAction((replica) => unchanged(dropPartialSnapshot(replica))),
      receiveChunk: replicaAction((replica, event) => {
        assertEvent(event, 'replica.chunk');
        const step = receiveChunk(stateMachine, replica, event);
        return (
          (step.isComplete && refuseStaleSnapshot(stateMachine, replica, step.next.base)) || step
        );
      }),
      recordDurableIndex: replicaAction((replica, event) => {
        assertEvent(event, 'storage.written');
        return { next: withDurable(replica, event), emits: [] };
      }),
      handleWriteCompleted: replicaAction((replica) => handleWriteCompleted(stateMachine, replica)),
      acknowledge: replicaAction((replica) => acknowledge(replica)),
      propose: replicaAction((replica, event) => {
        assertEvent(event, ['replica.propose', 'replica.request']);
        const applied =
          event.type === 'replica.propose' ? findAppliedIndex(replica, event) : replica.commit;
        const { next, result } = propose(stateMachine, replica, event.command, applied);
        const flushed = flush(recordProposalTime(stateMachine, replica, next, event.at));
        return { next: flushed.next, emits: [...flushed.emits, ...buildResponse(event, result)] };
      }),
      forwardRequest: replicaAction((replica, event) => {
        assertEvent(event, 'replica.request');
        return forwardRequest(stateMachine, replica, event);
      }),
      forwardResponse: replicaAction((replica, event) => {
        assertEvent(event, 'replica.answer');
        const request = replica.asked.find(({ sent }) => sent === event.ticket);
        if (!request) return unchanged(replica);
        const { owner, ticket } = request;
        const { index, problems, transient, code } = event;
        const optional = {
          ...(index !== undefined && { index }),
          ...(code !== undefined && { code }),
        };
        return {
          next: { ...replica, asked: replica.asked.filter((other) => other !== request) },
          emits: [{ type: 'replica.answered', owner, ticket, problems, transient, ...optional }],
        };
      }),
      resendUncommitted: replicaAction((replica) => resendUncommitted(replica)),
      emitDrained: emit(({ context }) => ({
        type: 'replica.drained' as const,
        holders: findCaughtUpVoters(context),
      })),
      rejectAsFollower: replicaAction((replica, event) => {
        assertEvent(event, ['replica.propose', 'replica.request']);
        return {
          next: replica,
          emits: buildResponse(event, {
            problems: ['this node is not the leader'],
            transient: true,
          }),
        };
      }),
      advanceTerm: replicaAction((replica, event) => {
        assertEvent(event, 'election.advanced');
        return event.term > replica.term
          ? unchanged({ ...replica, term: event.term, leader: null, matched: replica.commit })
          : unchanged(replica);
      }),
    },
  });
