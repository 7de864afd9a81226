/** Creates a member of an application's cluster, which runs only the cluster's machines. */

import type { SnapshotFrom } from 'xstate';
import { clusterWatchers } from '../../machines/cluster/alarms/watchers.ts';
import { lastIndexOf, lastTermOf } from '../../machines/cluster/consensus/log.ts';
import type { Replica } from '../../machines/cluster/consensus/replica-state.ts';
import { votersOf } from '../../machines/cluster/consensus/replica-state.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import { memberMachine, memberMachines } from '../../machines/member.ts';
import { clusterAlarms } from '../../protocol/cluster/alarm-rules.ts';
import { decode, encode } from '../../protocol/cluster/codec.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { clusterCommands, type State } from '../../protocol/cluster/log-commands.ts';
import { type Message, messages } from '../../protocol/cluster/messages.ts';
import { ACTOR_SYSTEMS } from '../../protocol/cluster/replicated-actor.ts';
import { REQUIRED_FEATURES } from '../../protocol/cluster/required-features.ts';
import { AlarmTracker } from '../alarm-list/alarm-tracker.ts';
import type { TimestampedEvent } from '../bus/bus.ts';
import type { Store } from '../io/storage.ts';
import { RequestClient } from '../requests/request-client.ts';
import { CLUSTER_SENDER_RULES } from '../wire/sender-rules.ts';
import type { ReadingOf } from './assembly.ts';
import {
  connectWatchers,
  createClusterInput,
  DEFAULT_EXPECT_MS,
  readUnderLease,
  resolveOptions,
} from './assembly.ts';
import type { ClusterNode, ClusterNodeOptions } from './cluster-node.ts';
import { createLifecycle, reportFailures, watchForRestart } from './node-lifecycle.ts';
import { Wiring } from './wiring.ts';

type MemberMachines = typeof memberMachines;

export interface MemberOptions extends ClusterNodeOptions {
  /**
   * Set if the cluster holds an application's state. It then forms only once this many nodes with
   * empty stores agree, and never merges with another cluster.
   */
  readonly founders?: number;
}

/** One incarnation of a member. */
export interface MemberNode extends ClusterNode {
  /** Returns the snapshot of one of the member's machines, or undefined if it is not running. */
  getSnapshot<Name extends keyof MemberMachines>(
    machine: Name,
  ): SnapshotFrom<MemberMachines[Name]> | undefined;
  /** Reads the committed state under the leader's lease. Any other member rejects the read. */
  read(): Promise<ReadingOf<State>>;
  /** Sends a message to one peer, at most once. */
  send(message: Message, to: string): void;
}

/**
 * Creates a member, which does not run until `start` is called.
 *
 * @param machines The machines to run. Simulations pass compiled copies.
 * @throws A `ConfigError` if the id is invalid.
 */
export const createMember = (
  given: MemberOptions,
  machines: MemberMachines = memberMachines,
): MemberNode => {
  const options = resolveOptions(given);
  const { id, store, wall, founders } = options;
  const input = {
    ...createClusterInput(options, [...REQUIRED_FEATURES, ACTOR_SYSTEMS]),
    ...(founders === undefined
      ? { expect: 0, expectForMs: DEFAULT_EXPECT_MS }
      : { expect: founders, founders }),
  };
  const wiring: Wiring = new Wiring(options, {
    supervisor: memberMachine,
    input,
    machines,
    protocol: { messages, senders: CLUSTER_SENDER_RULES, decode, encode },
    filter: skipApplicationEntries,
    wireHooks: { complete: createLogDescriber(store, () => wiring.stateOf('replica')?.context) },
  });
  const lifecycle = createLifecycle(wiring, options);
  reportFailures(wiring, options);
  watchForRestart(wiring, options);
  const tracker = new AlarmTracker({ node: id, wall, onChange: () => {} });
  connectWatchers(wiring, options, {
    watchers: clusterWatchers,
    rules: clusterAlarms,
    tracker,
    stateMachine: memberStateMachine,
    view: { expect: input.expect },
  });
  const requests = new RequestClient(wiring.sendTimeSensitive);
  wiring.watch(requests.onEvent);
  options.onSupervisorCreated?.(wiring.supervisor);
  return {
    id,
    ...lifecycle,
    alarms: tracker,
    propose: (command) => requests.request({ type: 'replica.request', command }),
    read: () => readUnderLease(requests, () => wiring.stateOf('replica')?.context),
    getSnapshot: wiring.getSnapshot,
    send: wiring.sendMessage,
    watch: wiring.watch,
  };
};

/** These follow only the cluster's commands. `enrolment` and `electorate` also need every index. */
const CLUSTER_STATE_READERS: ReadonlySet<string> = new Set(['contract', 'migration', 'lease']);

/** Saves three steps of statecharts on each member for each of the application's commits. */
const skipApplicationEntries = (receiver: string, event: TimestampedEvent) =>
  CLUSTER_STATE_READERS.has(receiver) && isApplicationEntry(event as BusEvent) ? undefined : event;

const isApplicationEntry = (event: BusEvent): boolean =>
  event.type === 'replica.committed' && !Object.hasOwn(clusterCommands, event.command.kind);

const describeEnd = ({ log, base }: Replica) => {
  const lastIndex = lastIndexOf(log);
  // The founders of a cluster know its voters before their log has an entry.
  const awaitsLog = lastIndex === 0 && base.state.voters.length === 0;
  return { log: { lastIndex, lastTerm: lastTermOf(log) }, ...(awaitsLog && { awaitsLog }) };
};

/** Both the committed voters and the latest ones count, because either can elect a leader. */
const isSoleVoter = (replica: Replica): boolean =>
  [replica.state.voters, votersOf(replica).voters].every(
    (voters) => voters.length === 1 && voters[0]?.store === replica.store,
  );

/**
 * The members of an application's cluster describe their log when they announce themselves and when
 * they leave. From that, the others tell whether their cluster is dead (`machines/cluster/member-lifecycle/rejoin.ts`).
 */
const createLogDescriber =
  ({ isVolatile }: Store, getReplica: () => Replica | undefined) =>
  (message: Message): Message => {
    if (message.type !== 'membership.announce' && message.type !== 'membership.goodbye')
      return message;
    const replica = getReplica();
    if (!replica) return message;
    if (message.type === 'membership.announce') return { ...message, ...describeEnd(replica) };
    return isVolatile && isSoleVoter(replica) ? { ...message, endsCluster: true } : message;
  };
