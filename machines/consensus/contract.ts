/**
 * Keeps the contract in force (the timing that all nodes agree on), and changes it in two steps
 * through the log, so that two nodes of a cluster never reject each other.
 *
 * - *Prepared* (`contract.prepare`): from now on each node also accepts announcements under the
 *   next contract. Once that is on its own disk, it reports so through the log (`contract.ready`).
 * - *Switched* (`contract.switch`): the new timing is in force. The leader proposes this step when
 *   every member in its view is ready, and names the members that are not. Each node switches when
 *   it applies the entry.
 *
 * The order in which nodes apply the steps does not matter, and a new leader continues where the
 * last one stopped. If a node that is present never gets ready, the former contract stays in force;
 * an operator can withdraw the change.
 *
 * Rejected: restarting the machines with another input, which drops leader, view and log at once
 * where nodes keep nothing on disk; a fixed instant for the switch, which depends on clocks; a
 * single step, after which nodes that have applied it reject those that have not.
 *
 * Readiness is a log entry and not a field of the heartbeat: in a large view the leader does not
 * receive everybody's heartbeats, and the next leader must know what the last one knew. It costs
 * one entry for each member.
 *
 * The log decides which contract is in force; a district file only decides by which one a node
 * starts. A node that missed a change returns under a former contract. The others recognise it and
 * let it in, and it learns the contract in force from the log or a snapshot. It stores that
 * contract with the name of its cluster and starts by it the next time, whatever its file says.
 * Until then it measures by the old timing, which can cost a wrong suspicion; no agreement and no
 * right of way depends on it. A contract that the cluster never had is rejected. Rejected
 * alternatives: to reject every node with an old file, so that each crash after a change costs a
 * node until somebody edits its file; to believe a peer about the contract without the log.
 *
 * `contract.changed` gives the other machines the new timing. A delay that has already started ends
 * as it began.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import type { Emitted, Fact, FactAs, Only } from '../../protocol/cluster/event.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import { type ContractState, changesBetween } from '../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../collections/immutable-map.ts';
import { initialState, stateAfter } from '../replicated-state/apply-command.ts';
import { unreadyOf } from '../replicated-state/contract-commands.ts';

export interface ContractInput {
  readonly id: string;
  readonly store: string;
  /** The timing by which this node starts. */
  readonly timing: Timing;
  /** The timing in the district file. */
  readonly filed: Timing;
  readonly isObserver: boolean;
  /** The contract in force according to the store; null if it was never changed. */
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
   * The newest contract that this node has known. The log may be replayed from an earlier entry.
   */
  readonly known: ContractState | null;
  /** Peers in the view, with their stores. */
  readonly peers: Pairs<string>;
  /** Number of writes requested, and of writes on disk. */
  readonly ticket: number;
  readonly written: number;
  /** Since when this node has led while the change was pending, on our clock. */
  readonly sinceAt: number;
}

export type Events =
  | FactAs<'genesis.formed' | 'storage.written' | 'membership.joined' | 'membership.left'>
  | FactAs<'replica.committed' | 'replica.restored'>
  | FactAs<'election.elected' | 'election.lost' | 'clock.due'>;

const WAKE = 'contract:look';
const TICKET = 1;

/** The event that tells the other machines of this node about the new contract. */
const changeFact = (
  { timing, former, next }: Pick<ContractState, 'timing' | 'former' | 'next'>,
  before: Timing,
): Only<Fact, 'contract.changed'> => ({
  type: 'contract.changed',
  timing,
  former,
  ...(next && { next: next.timing }),
  changes: changesBetween(before, timing),
});

/** The pending change, as far as this node knows. */
const pendingChange = ({ state: { contract }, known }: Context) =>
  contract?.version === known?.version ? contract?.next : undefined;

/** Whether a change is pending for which this member has not reported yet that it is ready. */
const isToTell = (context: Context): boolean =>
  !context.isObserver &&
  pendingChange(context) !== undefined &&
  context.written >= context.ticket &&
  unreadyOf(context.state).includes(context.id);

const requestFor = (command: Command) => ({
  type: 'replica.request' as const,
  owner: 'contract',
  ticket: TICKET,
  command,
});

/**
 * The second step, once all members in the view are ready and absent ones have had time to return.
 */
const switchCommand = (context: Context, now: number): Command | undefined => {
  const { id, state, peers, timing, sinceAt } = context;
  const next = pendingChange(context);
  if (!next || now - sinceAt < timing.settleMs) return undefined;
  const absent = unreadyOf(state);
  if (absent.some((node) => node === id || valueAt(peers, node) !== undefined)) return undefined;
  return { kind: 'contract.switch', next: digestOf(next.timing), absent };
};

export const contractMachine = setup({
  types: {} as { input: ContractInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    mustReportReady: ({ context }) => isToTell(context),
    isSelf: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isCheck: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE;
    },
    isWritten: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'contract';
    },
    hasPendingChange: ({ context }) => pendingChange(context) !== undefined,
  },
  actions: {
    /**
     * The stored contract stays in force in this cluster, whatever the file says. The other
     * machines must know it.
     */
    announceStored: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'genesis.formed');
      enqueue.assign({ group: event.group });
      if (context.known) enqueue.emit(changeFact(context.known, context.filed));
    }),
    applyEntry: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = stateAfter(context.state, event);
      if (state === context.state) return;
      enqueue.assign({ state });
      const { contract } = state;
      if (!contract || contract.version <= (context.known?.version ?? 0)) return;
      const { timing } = contract;
      const ticket = context.ticket + 1;
      enqueue.assign({ timing, ticket, known: contract });
      enqueue.emit(changeFact(contract, context.timing));
      enqueue.emit({
        type: 'storage.write',
        owner: 'contract',
        ticket,
        puts: [{ key: 'contract', value: { group: context.group, contract } }],
        removes: [],
      });
    }),
    noteWritten: assign(({ event }) => {
      assertEvent(event, 'storage.written');
      return { written: event.ticket };
    }),
    notePeer: assign(({ context, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      if (event.type === 'membership.joined') {
        return { peers: withPair(context.peers, event.peer, event.store) };
      }
      return { peers: withoutPair(context.peers, event.peer) };
    }),
    proposeReady: emit(({ context: { id: node, store, state } }) =>
      requestFor({
        kind: 'contract.ready',
        next: digestOf(state.contract?.next?.timing),
        node,
        store,
      }),
    ),
    noteSince: assign({ sinceAt: ({ event }) => event.at }),
    scheduleCheck: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: WAKE,
      atMs: event.at + context.timing.retryMs,
    })),
    proposeSwitch: enqueueActions(({ context, event, enqueue }) => {
      const command = switchCommand(context, event.at);
      if (command) enqueue.emit(requestFor(command));
    }),
  },
}).createMachine({
  id: 'contract',
  context: ({ input: { agreed, ...input } }) => ({
    ...input,
    group: '',
    state: initialState([]),
    known: agreed,
    peers: [],
    ticket: 0,
    written: 0,
    sinceAt: 0,
  }),
  type: 'parallel',
  on: {
    'genesis.formed': { actions: 'announceStored' },
    'membership.joined': { actions: 'notePeer' },
    'membership.left': { actions: 'notePeer' },
    'storage.written': { guard: 'isWritten', actions: 'noteWritten' },
  },
  states: {
    part: {
      initial: 'resting',
      on: {
        'replica.committed': { actions: 'applyEntry' },
        'replica.restored': { actions: 'applyEntry' },
      },
      states: {
        resting: { always: { guard: 'mustReportReady', target: 'telling' } },
        telling: {
          entry: 'proposeReady',
          always: { guard: not('mustReportReady'), target: 'resting' },
          after: { retry: { target: 'telling', reenter: true } },
        },
      },
    },
    office: {
      initial: 'following',
      states: {
        following: { on: { 'election.elected': { guard: 'isSelf', target: 'leading' } } },
        leading: {
          initial: 'quiet',
          on: {
            'election.elected': [{ guard: 'isSelf' }, { target: 'following' }],
            'election.lost': 'following',
          },
          states: {
            quiet: { always: { guard: 'hasPendingChange', target: 'changing' } },
            changing: {
              entry: ['noteSince', 'scheduleCheck'],
              always: { guard: not('hasPendingChange'), target: 'quiet' },
              on: {
                'clock.due': { guard: 'isCheck', actions: ['proposeSwitch', 'scheduleCheck'] },
              },
            },
          },
        },
      },
    },
  },
});
