/**
 * The steps by which a member and a district's node are both assembled. Each calls them in its own
 * order, because the bus calls listeners in the order of their registration.
 */

import type { MemberView } from '../../machines/cluster/alarms/watcher.ts';
import type { MemberStored } from '../../machines/cluster/member/member-input.ts';
import type { StateMachine } from '../../machines/cluster/state-machine.ts';
import { ConfigError, type Problem } from '../../protocol/assert.ts';
import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import { ALL } from '../../protocol/cluster/requests.ts';
import { VOLATILE_STORE } from '../../protocol/cluster/roster.ts';
import { AlarmRunner, type AlarmSet } from '../alarm-list/alarm-runner.ts';
import type { AlarmTracker } from '../alarm-list/alarm-tracker.ts';
import { realClock } from '../bus/clock.ts';
import type { Answer, RequestClient } from '../requests/request-client.ts';
import type { ClusterNodeOptions } from './cluster-node.ts';
import { readPeerAddress, readQuorumStatus } from './roster-view.ts';
import type { Resolved, Wiring } from './wiring.ts';

/** Covers a network that starts later than the nodes, such as radio links after a power cut. */
export const DEFAULT_EXPECT_MS = 120_000;

/**
 * Validates the options, and fills in the clocks.
 *
 * @param ownProblems What the user of the cluster has found wrong.
 * @throws A `ConfigError` that lists every problem.
 */
export const resolveOptions = <Options extends ClusterNodeOptions>(
  options: Options,
  ownProblems: readonly Problem[] = [],
): Resolved<Options> => {
  const { id, clock = realClock, wall = Date.now } = options;
  const isValid = typeof id === 'string' && id !== ALL && id.length > 0 && id.length <= 64;
  const invalid = { path: ['id'], message: `${JSON.stringify(id)} is not a valid node id` };
  const problems = [...(isValid ? [] : [invalid]), ...ownProblems];
  if (problems.length > 0) throw new ConfigError(problems);
  return { ...options, clock, wall };
};

/** Derives the part of the supervisor's input that every node has. */
export const createClusterInput = <Stored extends MemberStored>(
  options: ClusterNodeOptions & { readonly store: { readonly recovered: Stored } },
  features: readonly string[],
) => {
  const { id, district, store } = options;
  const recovered: Stored = store.recovered;
  // A stored configuration may belong to another cluster.
  const contract = recovered.contract?.group === recovered.group?.group ? recovered.contract : null;
  return {
    id,
    incarnation: store.incarnation,
    outbids: options.outbids ?? 0,
    store: store.id,
    district: district.name,
    contract: {
      timing: contract?.contract.timing ?? district.timing,
      discovery: district.discovery,
    },
    filed: district.timing,
    versions: [PROTOCOL_VERSION, PROTOCOL_VERSION] as const,
    features: [...features, ...(store.isVolatile ? [VOLATILE_STORE] : [])],
    isObserver: options.isObserver ?? false,
    stored: { ...recovered, contract },
  };
};

interface Watching<View> extends AlarmSet {
  readonly tracker: AlarmTracker;
  readonly stateMachine: StateMachine;
  /** What the watchers see besides what the wiring provides. */
  readonly view: View;
}

/** Connects the watchers of alarms to a node's bus, unless the node is an observer. */
export const connectWatchers = <View extends Pick<MemberView, 'expect'>>(
  wiring: Wiring,
  { id, district, clock, isObserver }: Resolved<ClusterNodeOptions>,
  { tracker, stateMachine, view, ...alarms }: Watching<View>,
): AlarmRunner => {
  const { stateOf } = wiring;
  let { timing } = district;
  const node: MemberView = {
    ...view,
    id,
    get timing() {
      return timing;
    },
    get alarms() {
      return tracker.active;
    },
    readQuorum: () => readQuorumStatus(stateMachine, stateOf),
    listPeers: () => stateOf('membership')?.context.view.map(([peer]) => peer) ?? [],
    readAddress: (peer) => readPeerAddress(stateOf, peer),
  };
  const runner = new AlarmRunner(alarms, tracker, clock, node);
  if (isObserver) return runner;
  wiring.watch((event) => {
    if (event.type === 'contract.changed') ({ timing } = event);
    runner.onEvent(event);
  });
  wiring.onStop(() => runner.stop());
  return runner;
};

/** The replicated state after the entries up to `index`, or the reasons why the read was rejected. */
export type ReadingOf<S> =
  { readonly state: S; readonly index: number } | Pick<Answer, 'problems' | 'transient'>;

export const readUnderLease = async <S>(
  requests: RequestClient,
  getReplica: () => { readonly state: S; readonly commit: number } | undefined,
): Promise<ReadingOf<S>> => {
  const { problems, transient } = await requests.request({ type: 'lease.ask' });
  const replica = getReplica();
  if (problems.length > 0 || !replica) return { problems, transient };
  // The local state machine has already applied every log entry up to the read index that the
  // leader's lease check returned.
  return { state: replica.state, index: replica.commit };
};
