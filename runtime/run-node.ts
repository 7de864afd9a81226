/**
 * Runs a node on this host with a real network, the host's clock and a store on disk, and restarts
 * it as a new incarnation when necessary. Used by `greenwave node` and by applications that embed a
 * node. Unless the caller provides lamps, the node connects to the intersection's lamp driver.
 */

import { type Clock, realClock } from '../actors/bus/clock.ts';
import type { OpenLamps } from '../actors/lamps.ts';
import type { GreenwaveNode, NodeOptions } from '../actors/node.ts';
import { InspectorFeed } from '../actors/observability/inspector-feed.ts';
import { LiveFeed } from '../actors/observability/live-feed.ts';
import type { OpenSensors } from '../actors/sensors.ts';
import type { Store } from '../actors/storage.ts';
import { cabinetSocket, sensorSocket, statusSocket } from '../cabinet/address.ts';
import type { AlarmKind } from '../protocol/alarms.ts';
import { ConfigError } from '../protocol/assert.ts';
import { intersectionOf } from '../protocol/district/queries.ts';
import type { District } from '../protocol/district/resolved-district.ts';
import type { JournalLine } from '../protocol/journal/journal.ts';
import { validateUnicastAddress } from '../transport/host-addresses.ts';
import { udpTcp } from '../transport/sockets/udp-tcp.ts';
import type { Transport } from '../transport/transport.ts';
import { createNode } from './create-node.ts';
import { watchDistrictFile } from './district-watch.ts';
import { hasWiringTable, withExpectedSensors } from './expected-sensors.ts';
import { OperatorError } from './files/operator-error.ts';
import { serveForecast } from './forecast-socket.ts';
import {
  createStoreOpener,
  type NodeFactory,
  type OpenStore,
  runIncarnations,
} from './incarnations.ts';
import { InspectorStream } from './inspector-client.ts';
import { isSupervised } from './io/supervision.ts';
import type { Keyring } from './keys/authentication/keyring.ts';
import {
  assertKeyOfNode,
  INSECURE_WARNING,
  isInsecure,
  type KeyOptions,
  loadKeyring,
  watchKeyFile,
} from './keys/keyring.ts';
import { persistRegistry } from './keys/registry-file.ts';
import { lampsAt } from './lamp-driver-client.ts';
import { canRunCutOff, withLateAddress } from './late-address.ts';
import { feedSocket } from './live-feed/feed-address.ts';
import { serveFeed } from './live-feed/feed-server.ts';
import { MissingNodes } from './missing-nodes.ts';
import { assertSeeds } from './network-options.ts';
import { NodeStatusCollector } from './node-status.ts';
import { sensorsAt } from './sensor-socket.ts';
import { serveStartup } from './startup-socket.ts';
import { serveStatus } from './status-socket.ts';
import { openKnownPeers } from './store/known-peers.ts';
import { findPinnedRecordsFault, pinKeyRecords, pinOperatorKey } from './store/operator-key-pin.ts';
import { StoreInUseError } from './store/store-errors.ts';
import { hasStore } from './store/store-files.ts';
import { checkStoreLocation } from './store/store-location.ts';
import { describeSlowDisk, monitorWrites } from './store/write-monitor.ts';
import { hostUptimeMs, watchSuspension } from './suspend-detector.ts';

/** Options for {@link runNode}. The defaults match those of `greenwave node`. */
export interface RunNodeOptions extends KeyOptions {
  /** The district that the node belongs to. */
  readonly district: District;
  /** The path of the district file. If set, the node follows changes to its intersection there. */
  readonly file?: string;
  /** A known problem of `file`. It raises `descriptionDiffers` until the file is corrected. */
  readonly fileProblem?: string | undefined;
  /** The node's id, which must appear in the district. */
  readonly id: string;
  /**
   * The IPv4 address of the network interface to use. Defaults to 127.0.0.1. A non-loopback address
   * requires `keyFile` or `insecure`. If the host does not have the address yet, the node waits for
   * it. Meanwhile it runs its signals only if its store has the district's log, if the
   * district has no other node, or if a technician has ended its wait.
   */
  readonly interface?: string;
  /**
   * The multicast time to live: the number of routers that a packet may cross, plus one. Defaults
   * to 1.
   */
  readonly ttl?: number;
  /**
   * Seed peers for a network without multicast, each an IPv4 address or a DNS name with an optional
   * `:PORT`. One reachable seed is enough. Every node of the district then needs this option.
   */
  readonly peers?: readonly string[] | undefined;
  /** The first TCP port to try. Defaults to the district's `discovery.tcpPort`. */
  readonly tcpPort?: number;
  /**
   * The directory of the node's store. If omitted, the node loses its state when the process exits,
   * and rejoins as a new voter.
   */
  readonly data?: string;
  /**
   * If true, the node offers no file and shows no green until it has once compared its file with the
   * running district, and never bootstraps a cluster. Set it on a replacement board. By default, a
   * node that reaches nobody follows its file.
   */
  readonly waitForDistrict?: boolean;
  /**
   * Connects the node to its lamps. By default, the node connects to the lamp driver (`runLamps` or
   * `greenwave lamps`) on the intersection's socket, and retries until the driver is available.
   */
  readonly lamps?: OpenLamps;
  /**
   * Connects the node to its sensors. By default, the node uses the intersection's sensor socket,
   * if it exists.
   */
  readonly sensors?: OpenSensors;
  /**
   * If true, a silent sensor socket is a failure from the start. By default, it is one only if sensors
   * have reported before, which the node remembers in `data`, or if `INTERSECTION.wiring.json` lies
   * beside `file`.
   */
  readonly expectSensors?: boolean;
  /** Replaces the stage controller, for an intersection with an external signal controller. */
  readonly signalControl?: NodeOptions['signalControl'];
  /** Features that the node's cabinet lacks. The district refuses commands that need them. */
  readonly lacks?: NodeOptions['lacks'];
  /** Called with each journal line. */
  readonly journal?: (line: JournalLine) => void;
  /** If true, the journal includes message payloads. */
  readonly hasContents?: boolean;
  /** Called before each incarnation starts, so that you can subscribe to its events. */
  readonly began?: (node: GreenwaveNode, store: Store) => void;
  /**
   * Called when the node exits without a call to `stop`. Its lamps are left at red. You must still
   * call `stop` to release the node's resources.
   */
  readonly ended: (end: ExitReason) => void;
  /** The node's clock. Defaults to the host's clock. */
  readonly clock?: Clock;
  /** Wraps the node's transport. Called again each time the node restarts. */
  readonly through?: (transport: Transport) => Transport;
  /** The WebSocket URL of an inspector to which the node streams its statecharts. */
  readonly inspect?: string;
  /** @deprecated Has no effect: a node always runs on XState's own interpreter. */
  readonly reference?: boolean;
}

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

/** A handle to a node that {@link runNode} started. It stays valid across incarnations. */
export interface RunningNode {
  /**
   * Returns the running instance (incarnation) of the node. Do not cache the result: the node
   * restarts as a new incarnation when its cluster merges into another, or when peers have seen a
   * newer incarnation.
   */
  readonly currentNode: GreenwaveNode;
  /** @deprecated Use {@link currentNode}. */
  now(): GreenwaveNode;
  /**
   * Stops the node gracefully: transfers leadership, leaves the district and brings the lamps to
   * red. Resolves when the node has stopped.
   */
  stop(): Promise<void>;
}

/**
 * Starts a node on this host, as `greenwave node` does. The node restarts within the process when
 * its cluster merges into another or its incarnation is superseded. If this function throws,
 * nothing was started.
 *
 * @param options The district, the node's id and the host's settings.
 * @returns A handle for accessing and stopping the node.
 * @throws `ConfigError` if the district does not contain the node.
 * @throws `OperatorError` if the interface, the seed peers, the store or the keys cannot be used.
 * @example
 * ```ts
 * const running = await runNode({
 *   district: readDistrict('district.json'),
 *   id: 'n1',
 *   data: 'data/n1',
 *   ended: ({ reason }) => console.error(reason),
 * });
 * process.once('SIGTERM', () => void running.stop());
 * ```
 */
export const runNode = async (options: RunNodeOptions): Promise<RunningNode> => {
  const { district, id, journal = () => {}, ended } = options;
  const { interface: address = '127.0.0.1', peers } = options;
  const intersection = intersectionOf(district, id);
  if (!intersection) {
    const message = `${id} is not a node of any intersection in ${district.name}`;
    throw new ConfigError([{ path: ['id'], message }]);
  }
  const fault = validateUnicastAddress(address);
  if (fault !== undefined) throw new OperatorError(`interface ${address}: ${fault}`);
  assertSeeds(peers);
  let current: GreenwaveNode | undefined;
  const report = (message: string, alarm?: AlarmKind) => {
    journal({ t: Date.now(), node: id, kind: 'error', message });
    if (alarm !== undefined) current?.alarms.raise(alarm, message);
  };
  const keyring = loadKeyring(district.name, address, options);
  /** The problems of files, which outlast an incarnation and its alarms. */
  const fileAlarms = new Map<AlarmKind, string>();
  const setFileAlarm = (alarm: AlarmKind, reason: string | undefined) => {
    if (reason === undefined) {
      fileAlarms.delete(alarm);
      current?.alarms.end(alarm);
    } else {
      fileAlarms.set(alarm, reason);
      report(reason, alarm);
    }
  };
  if (keyring) {
    assertKeyOfNode(keyring, id, options);
    const unread = options.data && hasStore(options.data) && findPinnedRecordsFault(options.data);
    if (unread) throw unread;
    persistRegistry(keyring, {
      name: id,
      report: (problem) => setFileAlarm('keysNotStored', problem),
      onRecovered: () => setFileAlarm('keysNotStored', undefined),
    });
    const checkOwnKey = () => {
      const reason = `the key of ${id} is revoked, so its peers refuse it: give it a new key file`;
      const isRevoked = keyring.holder?.isRevoked === true;
      if (isRevoked !== fileAlarms.has('revokedKey'))
        setFileAlarm('revokedKey', isRevoked ? reason : undefined);
    };
    keyring.records.onChange(checkOwnKey);
    checkOwnKey();
  }
  const openStore = createStoreOpener(options.data, (message, alarm) => {
    // The alarm gives the latest cause.
    if (alarm !== undefined) current?.alarms.end(alarm);
    report(message, alarm);
  });
  let unpinRecords: (() => void) | undefined;
  const open: OpenStore = async (previous) => {
    const opened = await openStore(previous);
    // `greenwave recover` checks its key against these files. A store may appear after the start.
    if (!unpinRecords && options.data !== undefined && hasStore(options.data)) {
      pinOperatorKey(options.data, keyring, report);
      unpinRecords = pinKeyRecords(options.data, keyring, report);
    }
    return withSlowDiskAlarm(opened, options, { node: () => current, report });
  };
  const store = await open();
  const knownPeers =
    options.data !== undefined && hasStore(options.data) && peers?.length
      ? await openKnownPeers(options.data, peers, report)
      : undefined;
  // `greenwave up` warns once for all of its nodes.
  const locationWarning =
    options.data === undefined || isSupervised() ? undefined : checkStoreLocation(options.data);
  if (locationWarning !== undefined) report(locationWarning);
  if (isInsecure(address, options)) report(INSECURE_WARNING);
  if (options.fileProblem !== undefined) fileAlarms.set('descriptionDiffers', options.fileProblem);
  const unwatchKeys = watchKeys(keyring, options, report, (problem) =>
    setFileAlarm(
      'keyFileUnusable',
      problem && `correct the key file, or ${id} cannot restart: ${problem}`,
    ),
  );
  const { clock = realClock, through = (transport) => transport, inspect: url, began } = options;
  const name = `${district.name}/${id}`;
  const stream = url === undefined ? undefined : new InspectorStream({ url, name, report });
  const identity = { district: district.name, node: id };
  const feed = new LiveFeed({ ...identity, intersection: intersection.id, clock, wall: Date.now });
  const missing = new MissingNodes({ id, district, interface: address, peers, clock, report });
  const statusCollector = new NodeStatusCollector();
  let latest = district;
  const socketSensors = withExpectedSensors(
    sensorsAt(sensorSocket(district, intersection.id), report),
    {
      // The sensors of `greenwave up` are simulated, and its next run may have none.
      data: isSupervised() || store.isVolatile ? undefined : options.data,
      isExpected:
        options.expectSensors === true ||
        (!isSupervised() && hasWiringTable(options.file, intersection.id)),
      groups: () => (intersectionOf(latest, id) ?? intersection).groups,
      report,
    },
  );
  let addressWait = new AbortController();
  let awaitsAddress = false;
  const create: NodeFactory = (openedStore, next) => {
    addressWait.abort();
    addressWait = new AbortController();
    awaitsAddress = false;
    const transport = withLateAddress(
      createTransport({ ...options, peers: knownPeers?.seeds() ?? peers }, keyring),
      {
        address: { host: address, port: options.tcpPort ?? district.discovery.tcpPort },
        runsCutOff: canRunCutOff(latest, id, openedStore),
        onAddressTaken: next.onConfigurationChanged,
        onBlocked: (isBlocked) => {
          awaitsAddress = isBlocked;
        },
        report,
        signal: addressWait.signal,
      },
    );
    const inspector = stream && new InspectorFeed({ ...identity, output: stream });
    const node = createNode({
      id,
      district: latest,
      store: openedStore,
      clock,
      transport: through(transport),
      seal: keyring,
      lamps:
        options.lamps ??
        lampsAt({ door: { path: cabinetSocket(district, intersection.id) }, now: clock.now }),
      sensors: options.sensors ?? socketSensors,
      signalControl: options.signalControl,
      lacks: options.lacks ?? [],
      waitForDistrict: options.waitForDistrict === true,
      journal: (line) => {
        journal(line);
        feed.record(line);
      },
      onSupervisorCreated: feed.attach,
      hasContents: options.hasContents === true,
      suspension: (onSuspended) =>
        watchSuspension(realClock, hostUptimeMs, onSuspended, statusCollector.lateness),
      failed: (reason) => ended({ why: 'failed', reason: `${id} failed: ${reason}` }),
      ...next,
      ...(inspector && { inspect: inspector.inspect }),
    });
    if (inspector) {
      node.watch(inspector.observe);
      stream?.attach(inspector);
    }
    node.watch(feed.observe);
    missing.reset();
    node.watch((event) => {
      missing.record(event);
      knownPeers?.record(event);
      statusCollector.record(event);
      if (event.type === 'membership.duplicate') ended({ why: 'duplicate', reason: event.reason });
      if (event.type === 'lamps.lost' && event.code === 'missingFeatures')
        ended({ why: 'refused', reason: `${id} cannot run: ${event.reason}` });
    });
    began?.(node, openedStore);
    current = node;
    for (const [alarm, reason] of fileAlarms) report(reason, alarm);
    if (openedStore.isSubstitute) {
      node.alarms.raise('storeFailed', `cannot persist its state in ${options.data}`);
    }
    return node;
  };
  const onRestartError = (error: unknown) => {
    const cause = error instanceof Error ? error.message : String(error);
    const reason = `${id} cannot start its next incarnation: ${cause}`;
    // The store was closed during the restart. If another process has opened it in the meantime,
    // that process is running a duplicate of this node.
    if (error instanceof StoreInUseError) return ended({ why: 'duplicate', reason });
    ended({ why: error instanceof OperatorError ? 'refused' : 'failed', reason });
  };
  const stop = runIncarnations(store, {
    create,
    open,
    mayRepair: () => options.data !== undefined && !findPinnedRecordsFault(options.data),
    now: clock.now,
    onError: onRestartError,
  });
  const now = () => current as GreenwaveNode;
  const unwatchFile = watchDistrictFile(options.file, {
    node: id,
    district,
    onChange: (changed) => {
      latest = changed;
      setFileAlarm('descriptionDiffers', undefined);
      now().description?.updateFile(changed);
    },
    onError: (message) => setFileAlarm('descriptionDiffers', message),
  });
  const status = serveStatus({
    path: statusSocket(district, id),
    node: id,
    status: () => ({
      ...statusCollector.of(now(), intersection.id, clock.now()),
      ...(options.signalControl && { hasExternalController: true }),
    }),
    report,
  });
  const startup = serveStartup({
    district,
    node: id,
    intersection: intersection.id,
    keyring,
    current: now,
    awaitsAddress: () => awaitsAddress,
    report,
  });
  const stateOf: GreenwaveNode['getSnapshot'] = (concern) => now().getSnapshot(concern);
  const forecast = serveForecast({ district, node: id, stateOf, now: clock.now, report });
  const feedServer = serveFeed({ ...identity, path: feedSocket(district, id), feed, report });
  return {
    get currentNode() {
      return now();
    },
    now,
    stop: async () => {
      status.close();
      startup.close();
      forecast.close();
      unwatchKeys();
      unpinRecords?.();
      unwatchFile();
      missing.close();
      await stop();
      addressWait.abort();
      feedServer.close();
      await knownPeers?.flush();
      await stream?.close();
    },
  };
};

/** Raises `storeSlow` while the writes of a store on disk are slow. */
const withSlowDiskAlarm = (
  store: Store,
  { data, clock = realClock }: RunNodeOptions,
  {
    node,
    report,
  }: { node(): GreenwaveNode | undefined; report(message: string, alarm?: AlarmKind): void },
): Store => {
  if (data === undefined || store.isVolatile || store.isSubstitute) return store;
  const onChange = (state: 'slow' | 'recovered') => {
    const alarms = node()?.alarms;
    // After a failure, writes never complete, and the more specific alarm is already active.
    if (alarms?.standing().some(({ alarm }) => alarm === 'storeFailed')) return;
    if (state === 'slow') report(describeSlowDisk(data), 'storeSlow');
    else alarms?.end('storeSlow');
  };
  return monitorWrites(store, { clock, onChange });
};

/** Reloads the key file when it changes while the node is running, and reports the result. */
const watchKeys = (
  keyring: Keyring | undefined,
  { keyFile }: KeyOptions,
  report: (message: string) => void,
  onChecked: (problem: string | undefined) => void,
): (() => void) =>
  keyring && keyFile !== undefined ? watchKeyFile(keyring, keyFile, report, onChecked) : () => {};

const createTransport = (options: RunNodeOptions, keys: Keyring | undefined) =>
  udpTcp({
    discovery: options.district.discovery,
    keys,
    peers: options.peers,
    ...(options.interface !== undefined && { interface: options.interface }),
    ...(options.ttl !== undefined && { ttl: options.ttl }),
    ...(options.tcpPort !== undefined && { tcpPort: options.tcpPort }),
  });
