/**
 * Runs a node on a real host: its keys, its store, its sockets and its restarts. `runNode` adds the
 * lamps, the sensors and the local sockets of a cabinet, and `joinCluster` the events of an
 * application. Whatever both need belongs here.
 */

import { realClock } from '../../actors/bus/clock.ts';
import type { Store } from '../../actors/io/storage.ts';
import type { ClusterNode, ClusterNodeOptions } from '../../actors/node/cluster-node.ts';
import type { NodeFactory, RestartOptions, Succession } from '../../actors/node/incarnations.ts';
import type { TimerLag } from '../../platform/process-metrics.ts';
import { createCause, HOST_CAUSE } from '../../protocol/alarms.ts';
import type { AlarmRules, ClusterAlarmKind } from '../../protocol/cluster/alarm-rules.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { validateUnicastAddress } from '../../transport/host-addresses.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import type { Transport } from '../../transport/transport.ts';
import { OperatorError } from '../files/operator-error.ts';
import { type OpenStore, runIncarnations } from '../incarnations.ts';
import type { Keyring } from '../keys/authentication/keyring.ts';
import {
  INSECURE_WARNING,
  isInsecure,
  isTrial,
  type KeyOptions,
  loadKeyring,
} from '../keys/keyring.ts';
import { loadUserKeys, type UserKeys } from '../keys/user-keys.ts';
import { assertSeeds } from '../network-options.ts';
import { type KnownPeers, openKnownPeers } from '../store/known-peers.ts';
import type { FindUnknown } from '../store/newer-release.ts';
import { findPinnedRecordsFault } from '../store/operator-key-pin.ts';
import { StoreInUseError } from '../store/store-errors.ts';
import { hasStore } from '../store/store-files.ts';
import { hostUptimeMs, watchSuspension } from '../suspend-detector.ts';
import { createNetworkWarnings } from './network-warnings.ts';
import { adoptKeys, watchKeys } from './node-keys.ts';
import { NodeReporter } from './node-reporter.ts';
import { createNodeStores } from './node-stores.ts';

/** Describes why a node exited without being stopped. */
export interface ExitReason {
  /**
   * The category of the exit:
   * - `failed`: the node failed.
   * - `duplicate`: another node is using the same id.
   * - `refused`: the store, the network, a key or the lamp driver cannot be used.
   */
  readonly why: 'failed' | 'duplicate' | 'refused';
  /** A human-readable explanation of why the node exited. */
  readonly reason: string;
}

/** How a node reaches its peers. */
export interface ConnectionOptions {
  /**
   * The IPv4 address of the network interface to use. Defaults to 127.0.0.1. A non-loopback address
   * requires `keyFile` or `insecure`.
   */
  readonly interface?: string;
  /**
   * The multicast time to live: the number of routers that a packet may cross, plus one. Defaults
   * to 1.
   */
  readonly ttl?: number;
  /**
   * Seed peers for a network without multicast, each an IPv4 address or a DNS name with an optional
   * `:PORT`. One reachable seed is enough. Every node of the cluster then needs this option.
   */
  readonly peers?: readonly string[] | undefined;
  /** The first TCP port to try. Defaults to `discovery.tcpPort`. */
  readonly tcpPort?: number;
}

/** The parts of a host that a simulation replaces. */
interface HostSystem extends Pick<ClusterNodeOptions, 'clock' | 'wall'> {
  readonly openStore?: OpenStore;
}

export interface HostOptions<Kind extends string = ClusterAlarmKind>
  extends KeyOptions,
    HostSystem,
    Pick<ClusterNodeOptions, 'id' | 'district' | 'isObserver'>,
    ConnectionOptions {
  readonly ended: (end: ExitReason) => void;
  /** The rules of the alarms that the host may raise. */
  readonly alarmRules: AlarmRules<Kind | ClusterAlarmKind>;
  readonly findUnknown?: FindUnknown;
  /** The directory of the store, if the node has one. */
  readonly data?: string | undefined;
  readonly warn: (message: string) => void;
  /** Tells the user how to get a key, if one is required. Defaults to the advice for a district. */
  readonly keyAdvice?: string | undefined;
  /** If true, the node has the user's own keys unless it has `keyFile` or `insecure`. */
  readonly isPrivate?: boolean;
}

/** What a node has before its first incarnation starts. */
export interface Host<Kind extends string = ClusterAlarmKind> {
  readonly options: HostOptions<Kind>;
  /** The address of the network interface. */
  readonly address: string;
  readonly keyring: Keyring | undefined;
  readonly userKeys: UserKeys | undefined;
  readonly reporter: NodeReporter<Kind | ClusterAlarmKind>;
  readonly stores: ReturnType<typeof createNodeStores>;
  readonly firstStore: Store;
  readonly knownPeers: KnownPeers | undefined;
}

/** What the host provides for one incarnation. */
export interface IncarnationIo {
  readonly store: Store;
  readonly transport: Transport;
  readonly restart: RestartOptions;
}

/** The parts in which the kinds of node differ. */
export interface NodeParts<Node, Legacy> {
  /** Creates an incarnation from the host's options and its own. It may wrap the transport. */
  create(options: ClusterNodeOptions, io: IncarnationIo, legacy: Legacy | undefined): Node;
  /** Called before an incarnation starts. */
  onCreated(node: Node, io: IncarnationIo): void;
  readonly succession?: Succession<Node, Legacy>;
  /** True if the node journals the warnings of its network. Otherwise the host reports them. */
  readonly hasJournal?: boolean;
  /** Records how late the host's timers fire. */
  readonly lateness?: TimerLag;
}

/** A handle to a node. It stays valid across incarnations. */
export interface NodeHandle<Node> {
  /**
   * Returns the running instance (incarnation) of the node. Do not cache the result: the node
   * restarts as a new incarnation when its cluster merges into another, or when peers have seen a
   * newer incarnation.
   */
  readonly currentNode: Node;
  /**
   * Stops the node gracefully: transfers leadership, leaves the cluster and brings any lamps to
   * red. Resolves when the node has stopped.
   */
  stop(): Promise<void>;
}

/**
 * Checks the options, loads the keys and opens the store. Pass the result to {@link startNode}.
 *
 * @throws `OperatorError` if the interface, the seed peers, the store or the keys cannot be used.
 */
export const openHost = async <Kind extends string>(
  options: HostOptions<Kind>,
): Promise<Host<Kind>> => {
  const { district, interface: address = '127.0.0.1', peers, data, clock = realClock } = options;
  const fault = validateUnicastAddress(address);
  if (fault !== undefined) throw new OperatorError(`interface ${address}: ${fault}`);
  assertSeeds(peers);
  const reporter = new NodeReporter(options.warn, options.alarmRules);
  const keyring = loadKeyring(district.name, address, options, options.keyAdvice);
  if (keyring) adoptKeys(keyring, options, reporter);
  const userKeys = options.isPrivate && isTrial(options) ? loadUserKeys() : undefined;
  const stores = createNodeStores({ ...options, data, keyring, clock, reporter });
  const firstStore = await stores.open();
  const knownPeers =
    data !== undefined && hasStore(data) && peers?.length
      ? await openKnownPeers(data, peers, reporter.report)
      : undefined;
  if (isInsecure(address, options)) reporter.report(INSECURE_WARNING);
  return { options, address, keyring, userKeys, reporter, stores, firstStore, knownPeers };
};

/** Runs the incarnations of a node until it is stopped. If this throws, the store is closed. */
export const startNode = async <Kind extends string, Node extends ClusterNode, Legacy = never>(
  host: Host<Kind>,
  parts: NodeParts<Node, Legacy>,
): Promise<NodeHandle<Node>> => {
  const { options, keyring, reporter, stores, firstStore } = host;
  const { id, data, clock = realClock, ended } = options;
  let unwatchKeys = () => {};
  const release = () => {
    unwatchKeys();
    stores.close();
  };
  try {
    unwatchKeys = watchKeys(keyring, options, reporter);
    const incarnations = runIncarnations(firstStore, {
      create: createNodeFactory(host, parts),
      succession: parts.succession,
      open: stores.open,
      mayRepair: () => data !== undefined && !findPinnedRecordsFault(data),
      clock,
      onError: (error) => ended(describeRestartError(id, error)),
    });
    return {
      get currentNode() {
        return incarnations.current.node;
      },
      stop: async () => {
        release();
        await incarnations.stop();
        await host.knownPeers?.flush();
      },
    };
  } catch (error) {
    release();
    await firstStore.close();
    throw error;
  }
};

const createNodeFactory = <Kind extends string, Node extends ClusterNode, Legacy>(
  host: Host<Kind>,
  parts: NodeParts<Node, Legacy>,
): NodeFactory<Node, Legacy> => {
  const { options, keyring, userKeys, reporter, knownPeers } = host;
  const { id, district, data, clock = realClock, ended } = options;
  const warnings = createNetworkWarnings(reporter.report);
  return (store, restart, legacy) => {
    const io = { store, transport: createTransport(host), restart };
    const shared: ClusterNodeOptions = {
      id,
      district,
      store,
      clock,
      transport: parts.hasJournal ? io.transport : warnings.wrap(io.transport),
      seal: keyring ?? userKeys?.seal,
      isObserver: options.isObserver === true,
      suspension: (onSuspended) =>
        watchSuspension(realClock, hostUptimeMs, onSuspended, parts.lateness),
      failed: (reason) => ended({ why: 'failed', reason: `${id} failed: ${reason}` }),
      ...restart,
    };
    const node = parts.create(shared, io, legacy);
    if (!parts.hasJournal) node.watch(warnings.record);
    parts.onCreated(node, io);
    node.watch((event) => {
      knownPeers?.record(event);
      if (event.type === 'membership.duplicate') ended({ why: 'duplicate', reason: event.reason });
    });
    reporter.attach(node);
    if (store.isSubstitute) {
      const reason = `cannot persist its state in ${data}`;
      node.alarms.raise('storeFailed', reason, undefined, createCause(HOST_CAUSE, reason));
    }
    return node;
  };
};

const createTransport = <Kind extends string>({
  options,
  address,
  keyring,
  userKeys,
  knownPeers,
}: Host<Kind>): Transport =>
  udpTcp({
    discovery: options.district.discovery,
    keys: keyring ?? userKeys?.links,
    peers: knownPeers?.seeds() ?? options.peers,
    interface: address,
    ...(options.ttl !== undefined && { ttl: options.ttl }),
    ...(options.tcpPort !== undefined && { tcpPort: options.tcpPort }),
  });

const describeRestartError = (id: string, error: unknown): ExitReason => {
  const reason = `${id} cannot start its next incarnation: ${messageOf(error)}`;
  // The store was closed during the restart. If another process has opened it in the meantime,
  // that process is running a duplicate of this node.
  if (error instanceof StoreInUseError) return { why: 'duplicate', reason };
  return { why: error instanceof OperatorError ? 'refused' : 'failed', reason };
};
