/**
 * Tracks the active cluster configuration (`contract`: the timing parameters that all nodes share)
 * and changes it in two phases through the log, so that two nodes of a cluster never reject each
 * other.
 *
 * - *Prepare* (`contract.prepare`): each node starts to accept announcements that carry the next
 *   configuration. Once the node has persisted the pending change, it reports readiness through the
 *   log (`contract.ready`).
 * - *Switch* (`contract.switch`): the new timing takes effect. The leader proposes this entry when
 *   every member in its view is ready, and lists the members that are not ready. Each node switches
 *   when it applies the entry.
 *
 * The order in which nodes apply the phases does not matter, and a new leader resumes where its
 * predecessor stopped. If a live node never becomes ready, the old configuration stays active, and
 * an operator can withdraw the change.
 *
 * Rejected alternatives:
 * - Restarting the machines with a new input. Nodes without persistent storage would lose the
 *   leader, the view and the log at the same time.
 * - Switching at a fixed time, which depends on clocks.
 * - A single phase, after which nodes that have applied the change reject those that have not.
 *
 * Readiness is a log entry rather than a heartbeat field, because in a large cluster the leader
 * does not receive heartbeats from every node, and because readiness must survive a leader change.
 * The cost is one entry per member.
 *
 * The log determines the active configuration; the district file only provides the initial one. A
 * node that missed a change rejoins with a former configuration. Its peers recognise that
 * configuration and admit the node, which then learns the active one from the log or a snapshot.
 * The node persists it with the cluster name and uses it on the next start, regardless of its file.
 * Until then the node uses the old timing, which can cause a false suspicion but affects neither
 * consensus nor the leases to show green. A configuration that the cluster never had is rejected.
 *
 * Rejected alternatives:
 * - Rejecting every node with an outdated file. After a change, each crash would take a node out of
 *   service until an operator edits its file.
 * - Adopting a peer's configuration without confirmation from the log.
 *
 * `contract.changed` passes the new timing to the other machines. Timers that are already running
 * keep their original duration.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import type { Emitted, Fact, FactOf, Only } from '../../../protocol/cluster/event.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import { findUnreadyMembers } from '../../../protocol/cluster/roster.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { type ContractState, listTimingChanges } from '../../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../../collections/immutable-map.ts';
import { createInitialState, readState } from '../commands/cluster-commands.ts';

export interface ContractInput {
  readonly id: string;
  readonly store: string;
  /** Timing parameters that this node starts with. */
  readonly timing: Timing;
  /** Timing parameters from the district file. */
  readonly filed: Timing;
  readonly isObserver: boolean;
  /** The persisted cluster configuration, or null if the configuration has never changed. */
  readonly agreed: ContractState | null;
}

export interface Context {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly isObserver: boolean;
  readonly filed: Timing;
  readonly group: string;
  readonly state: State;
  /**
   * The newest cluster configuration that this node has seen. It is stored separately from the
   * replicated state, which can hold an older configuration while the log is being replayed.
   */
  readonly latestContract: ContractState | null;
  /** Store id of each peer in the membership view. */
  readonly peers: Pairs<string>;
  /** Request ids of the most recently requested disk write and the most recently completed one. */
  readonly ticket: number;
  readonly writtenTicket: number;
  /**
   * Local time at which this leader started waiting for the members to become ready for the pending
   * configuration change.
   */
  readonly pendingSinceAt: number;
}

export type Events =
  | FactOf<'genesis.formed' | 'storage.written' | 'membership.joined' | 'membership.left'>
  | FactOf<'replica.committed' | 'replica.restored' | 'detector.storeChanged'>
  | FactOf<'election.elected' | 'election.lost' | 'clock.due'>;

const TIMER_ID = 'contract:look';
const TICKET = 1;

/**
 * Builds the `contract.changed` event that notifies the node's other machines of a new
 * configuration.
 */
const buildChangedEvent = (
  { timing, former, next }: Pick<ContractState, 'timing' | 'former' | 'next'>,
  before: Timing,
): Only<Fact, 'contract.changed'> => ({
  type: 'contract.changed',
  timing,
  former,
  ...(next && { next: next.timing }),
  changes: listTimingChanges(before, timing),
});

/**
 * Returns the pending configuration change, or undefined if there is none or the log replay has not
 * reached it yet.
 */
const pendingChangeOf = ({ state: { contract }, latestContract }: Context) =>
  contract?.version === latestContract?.version ? contract?.next : undefined;

/**
 * True if this member has persisted a pending configuration change, but the log does not yet record
 * that the member is ready for the change.
 */
const mustReportReady = (context: Context): boolean =>
  !context.isObserver &&
  pendingChangeOf(context) !== undefined &&
  context.writtenTicket >= context.ticket &&
  findUnreadyMembers(context.state).includes(context.id);

const buildRequest = (command: Command) => ({
  type: 'replica.request' as const,
  owner: 'contract',
  ticket: TICKET,
  command,
});

/**
 * Returns the `contract.switch` command once all live members are ready and the grace period for
 * unreachable members (`settleMs`) has elapsed.
 */
const buildSwitchCommand = (context: Context, now: number): Command | undefined => {
  const { id, state, peers, timing, pendingSinceAt } = context;
  const next = pendingChangeOf(context);
  if (!next || now - pendingSinceAt < timing.settleMs) return undefined;
  const absent = findUnreadyMembers(state);
  if (absent.some((node) => node === id || valueAt(peers, node) !== undefined)) return undefined;
  return { kind: 'contract.switch', next: digestOf(next.timing), absent };
};

/**
 * Tracks the active cluster configuration (`contract`) and changes it in two phases through the
 * replicated log. Emits `contract.changed` when a change is prepared, withdrawn or takes effect.
 */
export const contractMachine = setup({
  types: {} as { input: ContractInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    mustReportReady: ({ context }) => mustReportReady(context),
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isCheckDue: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === TIMER_ID;
    },
    isOwnWrite: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'contract';
    },
    hasPendingChange: ({ context }) => pendingChangeOf(context) !== undefined,
    hasNothingToReport: not('mustReportReady'),
    hasNoPendingChange: not('hasPendingChange'),
  },
  actions: {
    /**
     * Notifies the other machines of the persisted cluster configuration, which takes precedence
     * over the district file.
     */
    emitStoredContract: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'genesis.formed');
      enqueue.assign({ group: event.group });
      if (context.latestContract)
        enqueue.emit(buildChangedEvent(context.latestContract, context.filed));
    }),
    applyEntry: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = readState(context.state, event);
      if (state === context.state) return;
      enqueue.assign({ state });
      const { contract } = state;
      if (!contract || contract.version <= (context.latestContract?.version ?? 0)) return;
      const { timing } = contract;
      const ticket = context.ticket + 1;
      enqueue.assign({ timing, ticket, latestContract: contract });
      enqueue.emit(buildChangedEvent(contract, context.timing));
      enqueue.emit({
        type: 'storage.write',
        owner: 'contract',
        ticket,
        puts: [{ key: 'contract', value: { group: context.group, contract } }],
        removes: [],
      });
    }),
    recordWrite: assign(({ event }) => {
      assertEvent(event, 'storage.written');
      return { writtenTicket: event.ticket };
    }),
    updatePeers: assign(({ context, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left', 'detector.storeChanged']);
      if (event.type === 'membership.joined' || ('canWrite' in event && event.canWrite)) {
        return { peers: withPair(context.peers, event.peer, event.store) };
      }
      return { peers: withoutPair(context.peers, event.peer) };
    }),
    proposeReady: emit(({ context: { id: node, store, state } }) =>
      buildRequest({
        kind: 'contract.ready',
        next: digestOf(state.contract?.next?.timing),
        node,
        store,
      }),
    ),
    recordPendingSince: assign({ pendingSinceAt: ({ event }) => event.at }),
    scheduleCheck: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: TIMER_ID,
      atMs: event.at + context.timing.retryMs,
    })),
    proposeSwitch: enqueueActions(({ context, event, enqueue }) => {
      const command = buildSwitchCommand(context, event.at);
      if (command) enqueue.emit(buildRequest(command));
    }),
  },
}).createMachine({
  id: 'contract',
  description: "Changes the cluster's timing configuration in two phases: prepare and switch.",
  context: ({ input: { agreed, ...input } }) => ({
    ...input,
    group: '',
    state: createInitialState([]),
    latestContract: agreed,
    peers: [],
    ticket: 0,
    writtenTicket: 0,
    pendingSinceAt: 0,
  }),
  type: 'parallel',
  on: {
    'genesis.formed': {
      description: 'Publishes the stored configuration, which overrides the file.',
      actions: 'emitStoredContract',
    },
    'membership.joined': { description: 'Records that the peer is live.', actions: 'updatePeers' },
    'membership.left': { description: 'Records that the peer has left.', actions: 'updatePeers' },
    'detector.storeChanged': {
      description: 'A peer that cannot write is not waited for.',
      actions: 'updatePeers',
    },
    'storage.written': {
      description: 'The configuration is on disk.',
      guard: 'isOwnWrite',
      actions: 'recordWrite',
    },
  },
  states: {
    part: {
      description: "This node's role as a participant in a two-phase change.",
      initial: 'resting',
      on: {
        'replica.committed': {
          description: 'Persists and publishes a newer configuration, if there is one.',
          actions: 'applyEntry',
        },
        'replica.restored': {
          description: 'Persists and publishes a newer configuration, if there is one.',
          actions: 'applyEntry',
        },
      },
      states: {
        resting: {
          description: 'This node has no readiness to report.',
          always: {
            description: 'A prepared change is on disk, but not yet reported.',
            guard: 'mustReportReady',
            target: 'telling',
          },
        },
        telling: {
          description: 'Proposes a log entry that reports this node as ready.',
          entry: 'proposeReady',
          always: {
            description: 'The report is committed, or no longer applies.',
            guard: 'hasNothingToReport',
            target: 'resting',
          },
          after: {
            retry: {
              description: 'Retry interval: repeats the proposal.',
              target: 'telling',
              reenter: true,
            },
          },
        },
      },
    },
    office: {
      description: "The leader's role as the coordinator of a two-phase change.",
      initial: 'following',
      states: {
        following: {
          description: 'This node is not the leader.',
          on: {
            'election.elected': {
              description: 'This node was elected leader.',
              guard: 'isSelfElected',
              target: 'leading',
            },
          },
        },
        leading: {
          description: 'This node is the leader.',
          initial: 'quiet',
          on: {
            'election.elected': [
              { description: 'This node remains the leader.', guard: 'isSelfElected' },
              { description: 'Another node was elected leader.', target: 'following' },
            ],
            'election.lost': { description: 'This node has stepped down.', target: 'following' },
          },
          states: {
            quiet: {
              description: 'No change is pending.',
              always: {
                description: 'A change has been prepared.',
                guard: 'hasPendingChange',
                target: 'changing',
              },
            },
            changing: {
              description: 'Waits until all live members are ready.',
              entry: ['recordPendingSince', 'scheduleCheck'],
              always: {
                description: 'The change took effect or was withdrawn.',
                guard: 'hasNoPendingChange',
                target: 'quiet',
              },
              on: {
                'clock.due': {
                  description: 'Proposes the switch once all live members are ready.',
                  guard: 'isCheckDue',
                  actions: ['proposeSwitch', 'scheduleCheck'],
                },
              },
            },
          },
        },
      },
    },
  },
});
