/**
 * Counts down the preemption and transit priority calls that arrive over the network, and publishes
 * each with its age (`calls.started`) to the machines that serve it. A cabinet's own contact does not
 * pass through here.
 *
 * *Expiry.* A call's time runs from when the leader appended it. As for a timed override, every node
 * counts on its monotonic clock (`countdowns.ts`), and no countdown ends early. The leader clears an
 * expired preemption at once, and the intersection's node after a grace period. The command names
 * the proposer's commit index, and the leader refuses it if the call was renewed since. An expiry only
 * removes the call, so minimum greens and clearances run as after any other end.
 *
 * *Age.* An override may outlast its time, but a preemption stops all other traffic. A call's
 * countdown is therefore not resumed from the store, and a node serves no call of unknown age:
 * - A node knows the age of an entry that it received before the commit (`isTimed` in `state-machine.ts`).
 * - After a restart, a partition or a snapshot, it asks the leader.
 * - The intersection's node and the voters always ask, because a stalled process reads old messages
 *   as if they were new. That costs one round trip. A node that keeps hearing a leader but gets no
 *   answer, as behind a firewall, relies on its own countdown.
 * - A new leader asks its peers about the calls that it inherits. If nobody knows the age, as after
 *   a power cut of the district or a merge, it drops the call and reports that.
 *
 * *Renewal.* A renewed preemption keeps its start (`active-calls.ts`), which decides among equal ranks.
 * The replicated state holds only the last renewal, so each node remembers the start beside the
 * countdown, and a node that has missed it gets it with the age.
 *
 * Rejected alternative: a deadline in cluster time. A node that has just started does not know
 * cluster time, and it jumps when no node that knew it remains.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { isNetworkCall } from '../../../protocol/district/log/calls.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import { skipReplay } from '../replicated-state/log-replay.ts';
import { ANSWER_TIMEOUT_MS } from './call-starts.ts';
import {
  advanceAsFollower,
  advanceAsLeader,
  buildStartEvent,
  CALLS_TIMER_ID,
  type CallsView,
  listCounters,
} from './call-steps.ts';
import {
  ageCall,
  applyEntry,
  applyReport,
  applySnapshot,
  describeCalls,
  isPreemption,
} from './counted-calls.ts';

export interface CallsInput {
  readonly id: string;
  /** The id of the node's intersection. */
  readonly intersection: string | null;
  readonly isObserver?: boolean;
  /** The end of the stored log. The calls before it have been superseded. */
  readonly storedEnd?: LogPosition;
}

export interface Context extends CallsInput, CallsView {
  /** True once the node has applied the log that it loaded from its store. */
  readonly isCaughtUp: boolean;
  /** The term of `leader`. */
  readonly term: number;
}

export type Events =
  | InboundMessageOf<'calls.ask' | 'calls.tell'>
  | FactOf<'replica.committed' | 'replica.restored' | 'election.elected' | 'election.lost'>
  | FactOf<'clock.due' | 'clock.jumped'>;

/** Counts calls down, emits `calls.started` once a call's age is known, and clears expired ones. */
export const callsMachine = setup({
  types: {} as { input: CallsInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isObserver: ({ context }) => context.isObserver === true,
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    /** Skips the entries that cannot affect calls, which are most. */
    affectsCalls: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      return !context.isCaughtUp || context.calls.length > 0 || isNetworkCall(event.command);
    },
    /** A response that has waited in a buffer understates the age. */
    isTimely: ({ event }) => {
      assertEvent(event, 'calls.tell');
      return event.sentMs <= event.at && event.at - event.sentMs <= ANSWER_TIMEOUT_MS;
    },
  },
  actions: {
    updateFromLog: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const current = context.isCaughtUp ? event : skipReplay(event, context.storedEnd);
      if (!current) return {};
      const ledTerm = context.leader === context.id ? context.term : null;
      const calls =
        current.type === 'replica.restored'
          ? applySnapshot(context.calls, current, context.commit)
          : applyEntry(context.calls, current, ledTerm);
      const counters = calls.length > 0 && current.state ? listCounters(current.state) : [];
      const isVoter = current.state?.voters.some(({ node }) => node === context.id) === true;
      return { calls, counters, isVoter, commit: current.index, isCaughtUp: true };
    }),
    /** The timer fires after a whole batch of entries, so a call that the batch ends never starts. */
    scheduleStep: enqueueActions(({ context, event, enqueue }) => {
      if (context.calls.length > 0)
        enqueue.emit({ type: 'clock.wake', id: CALLS_TIMER_ID, atMs: event.at });
    }),
    recordLeader: assign(({ context, event }) => {
      assertEvent(event, 'election.elected');
      const calls = context.calls.map((call) =>
        call.status === 'unconfirmed' ? { ...call, waitsSince: event.at } : call,
      );
      return { calls, leader: event.leader, term: event.term, askedAt: null };
    }),
    forgetLeader: assign({ leader: null }),
    answer: emit(({ context: { id, leader, calls, commit }, event }) => {
      assertEvent(event, 'calls.ask');
      const described = describeCalls(calls, { at: event.at, isLeader: leader === id });
      const message = {
        type: 'calls.tell' as const,
        sentMs: event.sentMs,
        commit,
        calls: described,
      };
      return { type: 'wire.send' as const, to: event.from, message };
    }),
    recordReport: assign(({ context: { calls, commit, leader }, event }) => {
      assertEvent(event, 'calls.tell');
      return { calls: applyReport(calls, event, { commit, isFromLeader: event.from === leader }) };
    }),
    /** The monotonic clock stands still while the host is suspended. */
    subtractSuspension: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'clock.jumped');
      const calls = context.calls.map((call) => ageCall(call, Math.max(0, event.byMs)));
      enqueue.assign({ calls });
      const served = calls.filter((call) => call.status === 'started' && isPreemption(call));
      for (const start of served.flatMap((call) => buildStartEvent(call, event.at)))
        enqueue.emit(start);
    }),
    stepAsFollower: enqueueActions(({ context, event, enqueue }) => {
      const { next, emits } = advanceAsFollower(context, event.at);
      enqueue.assign(next);
      for (const emitted of emits) enqueue.emit(emitted);
    }),
    stepAsLeader: enqueueActions(({ context, event, enqueue }) => {
      const { next, emits } = advanceAsLeader(context, event.at);
      enqueue.assign(next);
      for (const emitted of emits) enqueue.emit(emitted);
    }),
  },
}).createMachine({
  id: 'calls',
  description: 'Counts down preemption and priority calls, and clears expired ones.',
  context: ({ input }) => ({
    ...input,
    calls: [],
    commit: 0,
    isCaughtUp: false,
    leader: null,
    term: 0,
    isVoter: false,
    counters: [],
    askedAt: null,
  }),
  initial: 'starting',
  states: {
    starting: {
      description: 'Checks whether the node is a member.',
      always: [
        { description: 'The node is an observer.', guard: 'isObserver', target: 'idle' },
        { description: 'The node is a member.', target: 'counting' },
      ],
    },
    counting: {
      description: 'Follows the calls in the log.',
      initial: 'leaderless',
      on: {
        'replica.committed': {
          description: 'Adds, renews or removes a call.',
          guard: 'affectsCalls',
          actions: ['updateFromLog', 'scheduleStep'],
        },
        'replica.restored': {
          description: 'Reads the preemptions from a snapshot.',
          actions: ['updateFromLog', 'scheduleStep'],
        },
        'election.elected': [
          {
            description: 'This node was elected.',
            guard: 'isSelfElected',
            target: '.leading',
            actions: ['recordLeader', 'scheduleStep'],
          },
          {
            description: 'Another node was elected.',
            target: '.following',
            actions: ['recordLeader', 'scheduleStep'],
          },
        ],
        'election.lost': {
          description: 'No leader is known any more.',
          target: '.leaderless',
          actions: 'forgetLeader',
        },
        'calls.ask': { description: 'Responds with the remaining times.', actions: 'answer' },
        'calls.tell': {
          description: "Adopts a peer's remaining times.",
          guard: 'isTimely',
          actions: ['recordReport', 'scheduleStep'],
        },
        'clock.jumped': {
          description: 'The host was suspended: shortens the countdowns.',
          actions: ['subtractSuspension', 'scheduleStep'],
        },
      },
      states: {
        leaderless: { description: 'Starts no call. Those that have started run to their end.' },
        following: {
          description: 'Asks the leader for the age of calls.',
          on: {
            'clock.due': {
              description: 'Starts the calls whose age is known, and asks about the others.',
              actions: 'stepAsFollower',
            },
          },
        },
        leading: {
          description: 'Settles the age of calls, and clears expired ones.',
          on: {
            'clock.due': {
              description: 'Starts, drops and clears calls, and asks about inherited ones.',
              actions: 'stepAsLeader',
            },
          },
        },
      },
    },
    idle: { description: 'An observer serves no calls.' },
  },
});
