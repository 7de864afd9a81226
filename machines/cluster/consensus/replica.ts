/**
 * Log replication: the leader orders commands and multicasts them, followers acknowledge the
 * entries that they have persisted, and an entry commits once a majority of voters has it. This is
 * primary-backup replication with Raft's log rules (Ongaro and Ousterhout 2014, sections 5.3, 5.4
 * and 7). The states `primary` and `backup` correspond to Raft's leader and follower.
 *
 * Safety:
 * - A follower accepts entries only if the preceding entry matches.
 * - A follower never overwrites an entry that it knows to be committed (`lost-entries.ts`), or that
 *   its current leader has sent. Every step is asserted (`invariants.ts`).
 * - A follower acknowledges only entries that are on its disk and match the leader's log.
 * - An acknowledgement never has a lower term than the node's last vote. The replica receives
 *   `election.advanced` before the vote is sent and, after a restart, before the first message.
 *
 * Departures from Raft:
 * - Entries are multicast once. A follower requests missing entries with a negative
 *   acknowledgement.
 * - The failure detector's heartbeat doubles as the leader's heartbeat: it carries the term,
 *   leader, last index and commit index. Empty AppendEntries with acknowledgements would cost every
 *   node an extra message.
 * - A node that is far behind pulls the snapshot in chunks, at its own pace.
 * - A stopping leader rejects new commands and retransmits the uncommitted entries. It transfers
 *   leadership when one voter has acknowledged all of them, or after half of the time that
 *   the membership machine allows for that.
 *
 * The delays, guards and actions are in `replica-setup.ts`.
 */
import { assign } from 'xstate';
import type { StateMachine } from '../state-machine.ts';
import { createInitialContext, createReplicaSetup, type ReplicaInput } from './replica-setup.ts';

/** What a state machine adds to the statechart, for events that only its own nodes know. */
interface Extension {
  /** Returns further fields of the context, which `StateMachine` finds in its `Leader`. */
  context?(input: ReplicaInput): object;
  /** Further transitions in every state, and those of a leader that accepts commands. */
  readonly on?: object;
  readonly onLeader?: object;
  readonly actions?: object;
}

/**
 * Creates the machine for Raft log replication with snapshots. It accepts commands as `replica.request`
 * events, forwards them to the leader if necessary, and emits `replica.committed` for each committed
 * entry, in log order.
 */
export const createReplicaMachine = (stateMachine: StateMachine, extension: Extension = {}) =>
  createReplicaSetup(stateMachine, extension.actions).createMachine({
    id: 'replica',
    description: 'Raft log replication with snapshots.',
    context: ({ input }) => ({ ...createInitialContext(input), ...extension.context?.(input) }),
    initial: 'alone',
    on: {
      'contract.changed': {
        description: 'Applies new timing parameters.',
        actions: assign({ timing: ({ event }) => event.timing }),
      },
      ...extension.on,
      'storage.written': {
        description: 'Entries are on disk: sends the AppendEntries response.',
        guard: 'isOwnWrite',
        actions: ['recordDurableIndex', 'acknowledge'],
      },
      'replica.answer': {
        description: "Passes the leader's response on to the local client.",
        actions: 'forwardResponse',
      },
      'replica.propose': {
        description: 'Client request: rejected, because this node accepts no commands.',
        actions: 'rejectAsFollower',
      },
      'election.advanced': { description: 'Adopts a higher term.', actions: 'advanceTerm' },
      'membership.joined': {
        description: 'A stale leader has returned, possibly with another store.',
        guard: 'isAboutStaleLeader',
        actions: 'forgetStaleLeader',
      },
      'membership.left': {
        description: 'A stale leader has left the cluster.',
        guard: 'isAboutStaleLeader',
        actions: 'forgetStaleLeader',
      },
    },
    states: {
      alone: {
        description: 'The node has not joined a cluster yet, so it has no log.',
        on: {
          'genesis.formed': [
            {
              description: 'Joined an existing cluster, so a snapshot is needed.',
              guard: 'isJoining',
              target: 'catchingUp',
            },
            {
              description: 'Starts from the stored log or the initial voter set.',
              target: 'backup',
              actions: ['adoptBootstrapState', 'emitInitialState'],
            },
          ],
        },
      },
      backup: {
        description: "Raft follower: appends the leader's entries.",
        on: {
          'election.elected': [
            { description: 'Ignores the election result of an older term.', guard: 'isStale' },
            {
              description: 'Elected: appends the first entry of the term.',
              guard: 'isSelfElected',
              target: 'primary',
              actions: 'openTerm',
            },
            { description: 'Follows the new leader.', actions: 'followLeader' },
          ],
          'replica.prepare': {
            description: 'AppendEntries: appends if the preceding entry matches.',
            actions: 'appendEntries',
          },
          'detector.beat': {
            description: 'Leader heartbeat: commits entries, or requests missing ones.',
            guard: 'hasLeaderUpdate',
            actions: 'handleLeaderHeartbeat',
          },
          'replica.chunk': {
            description: "InstallSnapshot: the leader's snapshot is ahead of this log.",
            guard: 'isLeaderSnapshotAhead',
            target: 'catchingUp',
            actions: 'receiveChunk',
          },
          'replica.request': {
            description: 'Client request: forwards it to the leader.',
            actions: 'forwardRequest',
          },
        },
      },
      catchingUp: {
        description: "Fetches the leader's snapshot in chunks (InstallSnapshot).",
        entry: 'fetchSnapshot',
        always: {
          description: 'The snapshot is installed.',
          guard: 'isSnapshotInstalled',
          target: 'backup',
        },
        after: {
          retry: {
            description: 'Retry interval: requests the next chunk again.',
            target: 'catchingUp',
            reenter: true,
          },
        },
        on: {
          'election.elected': [
            { description: 'Ignores the election result of an older term.', guard: 'isStale' },
            {
              description: 'Elected: appends the first entry of the term.',
              guard: 'isSelfElected',
              target: 'primary',
              actions: 'openTerm',
            },
            // Abort the snapshot transfer after a leader change. The new leader may be unable to
            // create a newer snapshot until this node acknowledges log entries.
            {
              description: 'New leader: discards the partial snapshot.',
              guard: 'hasBase',
              target: 'backup',
              actions: ['followLeader', 'dropPartialSnapshot'],
            },
            {
              description: 'Fetches the first snapshot from the new leader.',
              target: 'catchingUp',
              reenter: true,
              actions: 'followLeader',
            },
          ],
          'replica.chunk': {
            description: 'InstallSnapshot: stores a chunk.',
            guard: 'isFromLeader',
            actions: 'receiveChunk',
          },
          'replica.request': {
            description: 'Client request: forwards it to the leader.',
            actions: 'forwardRequest',
          },
        },
      },
      primary: {
        description: 'Raft leader: orders commands and sends AppendEntries.',
        exit: 'writeUnsent',
        on: {
          'election.elected': [
            { description: 'Ignores the election result of an older term.', guard: 'isStale' },
            {
              description: 'Re-elected: appends the first entry of the new term.',
              guard: 'isSelfElected',
              actions: 'openTerm',
            },
            { description: 'Follows the new leader.', target: 'backup', actions: 'followLeader' },
          ],
          'election.lost': { description: 'This node has stepped down.', target: 'backup' },
          'election.advanced': {
            description: "A higher term ends this node's leadership.",
            target: 'backup',
            actions: 'advanceTerm',
          },
          'storage.written': {
            description: 'Entries are on disk, and count towards the majority.',
            guard: 'isOwnWrite',
            actions: ['recordDurableIndex', 'handleWriteCompleted'],
          },
          'replica.propose': {
            description: 'Forwarded client request: validates and appends the command.',
            actions: 'propose',
          },
          'replica.request': {
            description: 'Local client request: validates and appends the command.',
            actions: 'propose',
          },
          ...extension.onLeader,
          'replica.ack': {
            description: 'AppendEntries succeeded: commits what a majority has.',
            guard: 'isCurrentTerm',
            actions: 'handleAck',
          },
          'replica.nack': {
            description: 'AppendEntries failed: resends entries, or reports lost ones.',
            guard: 'isCurrentTerm',
            actions: 'handleNack',
          },
          'replica.fetch': {
            description: 'InstallSnapshot: sends the requested chunk.',
            actions: 'sendChunk',
          },
          'detector.beat': {
            description: 'Follower heartbeat: tracks how far its log matches.',
            actions: 'handleFollowerHeartbeat',
          },
          'node.stopping': { description: 'The node is stopping.', target: 'draining' },
          'node.resigning': {
            description: 'The leader is asked to step down.',
            target: 'draining',
          },
        },
      },
      /**
       * The node is still the leader but accepts no new commands, so that followers can catch up
       * before the leadership transfer (Raft dissertation, section 3.10).
       */
      draining: {
        description: 'Stopping or resigning leader: lets the followers catch up.',
        entry: 'resendUncommitted',
        initial: 'waiting',
        on: {
          'election.elected': [
            { description: 'Ignores the election result of an older term.', guard: 'isStale' },
            {
              description: 'Re-elected: appends the first entry of the new term.',
              guard: 'isSelfElected',
              target: 'draining',
              reenter: true,
              actions: 'openTerm',
            },
            { description: 'Follows the new leader.', target: 'backup', actions: 'followLeader' },
          ],
          'election.lost': { description: 'This node has stepped down.', target: 'backup' },
          'election.advanced': {
            description: "A higher term ends this node's leadership.",
            target: 'backup',
            actions: 'advanceTerm',
          },
          'storage.written': {
            description: 'Entries are on disk, and count towards the majority.',
            guard: 'isOwnWrite',
            actions: ['recordDurableIndex', 'handleWriteCompleted'],
          },
          'replica.request': {
            description: 'Client request: rejected during the leadership transfer.',
            actions: 'rejectAsFollower',
          },
          'replica.ack': {
            description: 'AppendEntries succeeded: commits what a majority has.',
            guard: 'isCurrentTerm',
            actions: 'handleAck',
          },
          'replica.nack': {
            description: 'AppendEntries failed: resends entries, or reports lost ones.',
            guard: 'isCurrentTerm',
            actions: 'handleNack',
          },
          'replica.fetch': {
            description: 'InstallSnapshot: sends the requested chunk.',
            actions: 'sendChunk',
          },
          'detector.beat': {
            description: 'Follower heartbeat: tracks how far its log matches.',
            actions: 'handleFollowerHeartbeat',
          },
        },
        states: {
          waiting: {
            description: 'Waits for a voter to acknowledge all entries.',
            always: {
              description: 'A voter has all entries, or there is no other voter.',
              guard: 'isDrained',
              target: 'drained',
            },
            after: {
              drain: {
                description: 'Catch-up timeout: transfers leadership anyway.',
                target: 'drained',
              },
            },
          },
          drained: { description: 'Requests the leadership transfer.', entry: 'emitDrained' },
        },
      },
    },
  });
