/**
 * Runs a node on this host with a real network, the host's clock and a store on disk, and restarts
 * it as a new incarnation when necessary. Used by `greenwave node` and by applications that embed a
 * node. Unless the caller provides lamps, the node connects to the intersection's lamp driver.
 */

import { type Clock, realClock } from '../../actors/bus/clock.ts';
import type { OpenLamps } from '../../actors/io/lamps.ts';
import type { OpenSensors } from '../../actors/io/sensors.ts';
import type { Store } from '../../actors/io/storage.ts';
import type { GreenwaveNode, NodeOptions } from '../../actors/node/node.ts';
import { ConfigError } from '../../protocol/assert.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { Transport } from '../../transport/transport.ts';
import { createNode } from '../create-node.ts';
import { watchDistrictFile } from '../district-watch.ts';
import { isSupervised } from '../io/supervision.ts';
import type { KeyOptions } from '../keys/keyring.ts';
import { serveStartup } from '../sockets/startup-socket.ts';
import { checkStoreLocation } from '../store/store-location.ts';
import { CabinetIo } from './cabinet-io.ts';
import { createCabinetMonitoring } from './cabinet-monitoring.ts';
import { openHost, startNode } from './node-host.ts';
import { watchTimeZoneRules } from './time-zone-rules.ts';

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
 * process.on('SIGTERM', () => void running.stop());
 * ```
 */
export const runNode = async (options: RunNodeOptions): Promise<RunningNode> => {
  const { district, id, data, journal, began, ended } = options;
  const intersection = intersectionOf(district, id);
  if (!intersection) {
    const message = `${id} is not a node of any intersection in ${district.name}`;
    throw new ConfigError([{ path: ['id'], message }]);
  }
  const host = await openHost({
    ...options,
    warn: (message) => journal?.({ t: Date.now(), node: id, kind: 'error', message }),
  });
  const { keyring, reporter } = host;
  // `greenwave up` warns once for all of its nodes.
  const locationWarning =
    data === undefined || isSupervised() ? undefined : checkStoreLocation(data);
  if (locationWarning !== undefined) reporter.report(locationWarning);
  reporter.setAlarm('descriptionDiffers', options.fileProblem);
  const io = new CabinetIo(host, options, intersection);
  const monitoring = createCabinetMonitoring(host, options, intersection.id);
  const running = await startNode(host, {
    create: createNode,
    lateness: monitoring.lateness,
    configure: (incarnation) => ({
      ...io.connect(incarnation),
      ...monitoring.configure(),
      signalControl: options.signalControl,
      lacks: options.lacks ?? [],
      waitForDistrict: options.waitForDistrict === true,
    }),
    onCreated: (node, { store }) => {
      monitoring.attach(node);
      node.watch((event) => {
        if (event.type === 'lamps.lost' && event.code === 'missingFeatures')
          ended({ why: 'refused', reason: `${id} cannot run: ${event.reason}` });
      });
      began?.(node, store);
    },
  });
  const getNode = () => running.currentNode;
  const unwatchFile = watchDistrictFile(options.file, {
    node: id,
    district,
    onChange: (changed) => {
      io.district = changed;
      reporter.setAlarm('descriptionDiffers', undefined);
      getNode().description?.updateFile(changed);
    },
    onError: (message) => reporter.setAlarm('descriptionDiffers', message),
  });
  const unwatchTimeZone = watchTimeZoneRules({
    timeZone: district.timeZone,
    clock: options.clock ?? realClock,
    wall: () => Date.now(),
    onChange: (reason) => reporter.setAlarm('timeZoneRulesDiffer', reason),
  });
  monitoring.serve(getNode);
  const startup = serveStartup({
    district,
    node: id,
    intersection: intersection.id,
    keyring,
    current: getNode,
    awaitsAddress: () => io.awaitsAddress,
    report: reporter.report,
  });
  return {
    get currentNode() {
      return getNode();
    },
    stop: async () => {
      startup.close();
      unwatchFile();
      unwatchTimeZone();
      await monitoring.closeAround(running.stop);
      io.close();
    },
  };
};
