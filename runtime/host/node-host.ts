/**
 * Assembles a node on a real host: its keys, its store, its sockets and its restarts. `runNode` adds
 * the lamps, the sensors and the local sockets of a cabinet, and `joinCluster` the events of an
 * application. Whatever both need belongs here.
 */

import { realClock } from '../../actors/bus/clock.ts';
import type { GreenwaveNode, NodeOptions } from '../../actors/district/node/node.ts';
import type { Store, StoreOrigin } from '../../actors/io/storage.ts';
import type { NodeFactory, RestartOptions } from '../../actors/node/incarnations.ts';
import type { TimerLag } from '../../platform/process-metrics.ts';
import { createCause, HOST_CAUSE } from '../../protocol/alarms.ts';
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
import { findPinnedRecordsFault } from '../store/operator-key-pin.ts';
import { StoreInUseError } from '../store/store-errors.ts';
import { hasStore } from '../store/store-files.ts';
import { hostUptimeMs, watchSuspension } from '../suspend-detector.ts';
import { createNetworkWarnings } from './network-warnings.ts';
import { adoptKeys, watchKeys } from './node-keys.ts';
import { NodeReporter } from './node-reporter.ts';
import { createNodeStores } from './node-stores.ts';
import type { ExitReason, RunNodeOptions } from './run-node-options.ts';

export type CreateNode = (options: NodeOptions) => GreenwaveNode;

/** The parts of a host that a simulation replaces. */
export interface HostSystem extends Pick<NodeOptions, 'clock' | 'wall'> {
  readonly openStore?: OpenStore;
  readonly openOrigin?: (directory: string, store: string) => StoreOrigin;
  readonly createNode?: CreateNode;
}

export interface HostOptions
  extends KeyOptions,
    HostSystem,
    Pick<NodeOptions, 'id' | 'district' | 'isObserver'>,
    Pick<RunNodeOptions, 'interface' | 'ttl' | 'peers' | 'tcpPort' | 'ended'> {
  /** The directory of the store, if the node has one. */
  readonly data?: string | undefined;
  readonly warn: (message: string) => void;
  /** Tells the user how to get a key, if one is required. Defaults to the advice for a district. */
  readonly keyAdvice?: string | undefined;
  /** If true, the node has the user's own keys unless it has `keyFile` or `insecure`. */
  readonly isPrivate?: boolean;
}

/** What a node has before its first incarnation starts. */
export interface Host {
  readonly options: HostOptions;
  /** The address of the network interface. */
  readonly address: string;
  readonly keyring: Keyring | undefined;
  readonly userKeys: UserKeys | undefined;
  readonly reporter: NodeReporter;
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
export interface NodeParts {
  readonly create: CreateNode;
  /** Returns the further options of an incarnation. It may wrap the transport. */
  configure(io: IncarnationIo): Partial<NodeOptions> & Pick<NodeOptions, 'lamps'>;
  /** Called before an incarnation starts. */
  onCreated(node: GreenwaveNode, io: IncarnationIo): void;
  /** Records how late the host's timers fire. */
  readonly lateness?: TimerLag;
}

/** A handle to a node from `runNode` or `joinCluster`. It stays valid across incarnations. */
export interface RunningNode {
  /**
   * Returns the running instance (incarnation) of the node. Do not cache the result: the node
   * restarts as a new incarnation when its cluster merges into another, or when peers have seen a
   * newer incarnation.
   */
  readonly currentNode: GreenwaveNode;
  /**
   * Stops the node gracefully: transfers leadership, leaves the district and brings the lamps to
   * red. Resolves when the node has stopped.
   */
  stop(): Promise<void>;
}

/**
 * Checks the options, loads the keys and opens the store. Pass the result to {@link startNode}.
 *
 * @throws `OperatorError` if the interface, the seed peers, the store or the keys cannot be used.
 */
export const openHost = async (options: HostOptions): Promise<Host> => {
  const { district, interface: address = '127.0.0.1', peers, data, clock = realClock } = options;
  const fault = validateUnicastAddress(address);
  if (fault !== undefined) throw new OperatorError(`interface ${address}: ${fault}`);
  assertSeeds(peers);
  const reporter = new NodeReporter(options.warn);
  const keyring = loadKeyring(district.name, address, options, options.keyAdvice);
  if (keyring) adoptKeys(keyring, options, reporter);
  const userKeys = options.isPrivate && isTrial(options) ? loadUserKeys() : undefined;
  const stores = createNodeStores({ data, keyring, clock, reporter, openStore: options.openStore });
  const firstStore = await stores.open();
  const knownPeers =
    data !== undefined && hasStore(data) && peers?.length
      ? await openKnownPeers(data, peers, reporter.report)
      : undefined;
  if (isInsecure(address, options)) reporter.report(INSECURE_WARNING);
  return { options, address, keyring, userKeys, reporter, stores, firstStore, knownPeers };
};

/** Runs the incarnations of a node until it is stopped. If this throws, the store is closed. */
export const startNode = async (host: Host, parts: NodeParts): Promise<RunningNode> => {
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

const createNodeFactory = (host: Host, parts: NodeParts): NodeFactory => {
  const { options, keyring, userKeys, reporter, knownPeers } = host;
  const { id, district, data, clock = realClock, ended } = options;
  const warnings = createNetworkWarnings(reporter.report);
  return (store, restart) => {
    const io = { store, transport: createTransport(host), restart };
    const { transport = io.transport, ...own } = parts.configure(io);
    const node = (options.createNode ?? parts.create)({
      id,
      district,
      store,
      clock,
      transport: own.journal ? transport : warnings.wrap(transport),
      seal: keyring ?? userKeys?.seal,
      isObserver: options.isObserver === true,
      suspension: (onSuspended) =>
        watchSuspension(realClock, hostUptimeMs, onSuspended, parts.lateness),
      failed: (reason) => ended({ why: 'failed', reason: `${id} failed: ${reason}` }),
      ...restart,
      ...own,
    });
    if (!own.journal) node.watch(warnings.record);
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

const createTransport = ({ options, address, keyring, userKeys, knownPeers }: Host): Transport =>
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
