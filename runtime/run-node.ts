/**
 * Runs a node on this host, one incarnation after another, on a real network, the host's clock and
 * a store in a folder. `greenwave node` uses this, and so does a node inside another program. Its
 * lamps are passed in, or are those of the intersection's lamp driver.
 */

import { type Clock, realClock } from '../actors/bus/clock.ts';
import type { OpenLamps } from '../actors/lamps.ts';
import type { GreenwaveNode } from '../actors/node.ts';
import { InspectorFeed } from '../actors/observability/inspector-feed.ts';
import type { OpenSensors } from '../actors/sensors.ts';
import type { Store } from '../actors/storage.ts';
import { cabinetSocket, sensorSocket, statusSocket } from '../cabinet/address.ts';
import type { AlarmKind } from '../protocol/alarms.ts';
import { ConfigError } from '../protocol/assert.ts';
import { intersectionOf } from '../protocol/district/queries.ts';
import type { District } from '../protocol/district/whole-district.ts';
import type { JournalLine } from '../protocol/journal/journal.ts';
import { addressFault } from '../transport/host-addresses.ts';
import type { Keyring } from '../transport/keyring.ts';
import type { Transport } from '../transport/transport.ts';
import { udpTcp } from '../transport/udp-tcp.ts';
import { createNode } from './create-node.ts';
import { OperatorError } from './files/operator-error.ts';
import { type Create, live, storesIn } from './incarnations.ts';
import { InspectorStream } from './inspector-client.ts';
import { followKeyFile, INSECURE, isInsecure, type KeyOptions, keyringOf } from './keys/keyring.ts';
import { lampsAt } from './lamp-driver-client.ts';
import { MissingNodes } from './missing-nodes.ts';
import { NodeFigures } from './node-status.ts';
import { sensorsAt } from './sensor-socket.ts';
import { serveStatus } from './status-socket.ts';
import { hasStore, StoreInUseError } from './store/level-store.ts';
import { noteOperators } from './store/operator-key-pin.ts';
import { hostUptimeMs, watchSuspension } from './suspend-detector.ts';

/** What a node on this host needs. Defaults are those of `greenwave node`. */
export interface RunNodeOptions extends KeyOptions {
  readonly district: District;
  /** Which node of the district this is. */
  readonly id: string;
  /**
   * The IPv4 address of the interface to use; 127.0.0.1 by default. Any other needs a `keyFile`, or
   * `insecure`.
   */
  readonly interface?: string;
  /** How many routers multicast may pass, plus one; 1 by default. */
  readonly ttl?: number;
  /** The first TCP port to try; the district's by default. */
  readonly tcpPort?: number;
  /**
   * The folder of the node's store. Without one the node forgets everything with its process, and
   * returns as another voter.
   */
  readonly data?: string;
  /**
   * How the lamps are reached: by default through the lamp driver at the intersection's own socket
   * (`runLamps`, or `greenwave lamps`), which the node retries until it is there.
   */
  readonly lamps?: OpenLamps;
  /**
   * How the sensors are reached: by default at the socket beside the lamp driver's, if there is
   * one.
   */
  readonly sensors?: OpenSensors;
  /** Receives the journal, line by line. */
  readonly journal?: (line: JournalLine) => void;
  /** Whether the journal includes the contents of messages. */
  readonly hasContents?: boolean;
  /** Called with each incarnation before it starts, so that you can watch it. */
  readonly began?: (node: GreenwaveNode, store: Store) => void;
  /** Called when the node has ended by itself. Its lamps end in red; call `stop` all the same. */
  readonly ended: (end: End) => void;
  /** The host's clock by default. */
  readonly clock?: Clock;
  /** Wraps the transport of each incarnation. */
  readonly through?: (transport: Transport) => Transport;
  /** The URL of an inspector, which receives all statecharts. */
  readonly inspect?: string;
  /** @deprecated Has no effect: a node always runs on XState's own interpreter. */
  readonly reference?: boolean;
}

/**
 * Why a node ended by itself: it failed; another node answers under its id; a store, a network or a
 * key cannot be used.
 */
export interface End {
  readonly why: 'failed' | 'duplicate' | 'refused';
  readonly reason: string;
}

/** A running node, one incarnation after another. */
export interface RunningNode {
  /**
   * The present incarnation. The next one begins when the node leaves its cluster for another, and
   * when others know a later incarnation of it.
   */
  now(): GreenwaveNode;
  /**
   * Leaves the district, hands leadership over and lets the lamps end in red; resolves when that is
   * done.
   */
  stop(): Promise<void>;
}

/**
 * Starts a node. Throws a `ConfigError` when the district does not name it, and an `OperatorError`
 * when its interface, store or keys cannot be used; then nothing was started.
 */
export const runNode = async (options: RunNodeOptions): Promise<RunningNode> => {
  const { district, id, journal = () => {}, ended } = options;
  const { interface: address = '127.0.0.1' } = options;
  const intersection = intersectionOf(district, id);
  if (!intersection) {
    const message = `no intersection of ${district.name} names ${id} as its node`;
    throw new ConfigError([{ path: ['id'], message }]);
  }
  const fault = addressFault(address);
  if (fault !== undefined) throw new OperatorError(`interface ${address}: ${fault}`);
  let current: GreenwaveNode | undefined;
  const trouble = (message: string, alarm?: AlarmKind) => {
    journal({ t: Date.now(), node: id, kind: 'error', message });
    if (alarm !== undefined) current?.alarms.raise(alarm, message);
  };
  const keyring = keyringOf(district.name, address, options);
  const open = storesIn(options.data, trouble);
  const store = await open();
  // Where no store could be opened, which was reported, there is none to recover.
  if (options.data !== undefined && hasStore(options.data)) {
    noteOperators(options.data, keyring, trouble);
  }
  if (isInsecure(address, options)) trouble(INSECURE);
  const unfollow = followKeys(keyring, options, trouble);
  const { clock = realClock, through = (transport) => transport, inspect: url, began } = options;
  const name = `${district.name}/${id}`;
  const stream = url === undefined ? undefined : new InspectorStream({ url, name, trouble });
  const missing = new MissingNodes({ id, district, interface: address, clock, report: trouble });
  const figures = new NodeFigures();
  const create: Create = (opened, next) => {
    const inspector =
      stream && new InspectorFeed({ district: district.name, node: id, outlet: stream });
    const node = createNode({
      id,
      district,
      store: opened,
      clock,
      transport: through(transportOf(options, keyring)),
      seal: keyring,
      lamps:
        options.lamps ??
        lampsAt({ door: { path: cabinetSocket(district, intersection.id) }, now: clock.now }),
      sensors: options.sensors ?? sensorsAt(sensorSocket(district, intersection.id), trouble),
      journal,
      hasContents: options.hasContents === true,
      suspension: (jumped) => watchSuspension(realClock, hostUptimeMs, jumped, figures.lateness),
      failed: (reason) => ended({ why: 'failed', reason: `${id} failed: ${reason}` }),
      ...next,
      ...(inspector && { inspect: inspector.step }),
    });
    if (inspector) {
      node.watch(inspector.observe);
      stream?.show(inspector);
    }
    missing.restarted();
    node.watch((event) => {
      missing.see(event);
      figures.see(event);
      if (event.type === 'membership.duplicate') ended({ why: 'duplicate', reason: event.reason });
    });
    began?.(node, opened);
    current = node;
    if (options.data !== undefined && opened.isVolatile) {
      node.alarms.raise('storeFailed', `keeps nothing in ${options.data}`);
    }
    return node;
  };
  const failed = (error: unknown) => {
    const cause = error instanceof Error ? error.message : String(error);
    const reason = `${id} cannot begin its next life: ${cause}`;
    // Our own store was closed for it. Who has opened it meanwhile runs in our place.
    if (error instanceof StoreInUseError) return ended({ why: 'duplicate', reason });
    ended({ why: error instanceof OperatorError ? 'refused' : 'failed', reason });
  };
  const stop = live(store, { create, open, failed });
  const now = () => current as GreenwaveNode;
  const status = serveStatus({
    path: statusSocket(district, id),
    node: id,
    status: () => figures.of(now(), intersection.id, clock.now()),
    report: trouble,
  });
  return {
    now,
    stop: async () => {
      status.close();
      unfollow();
      missing.close();
      await stop();
      await stream?.close();
    },
  };
};

/** Reads a changed key file while the node runs, and reports it. */
const followKeys = (
  keyring: Keyring | undefined,
  { keyFile }: KeyOptions,
  trouble: (message: string) => void,
): (() => void) =>
  keyring && keyFile !== undefined ? followKeyFile(keyring, keyFile, trouble) : () => {};

const transportOf = (options: RunNodeOptions, keys: Keyring | undefined) =>
  udpTcp({
    discovery: options.district.discovery,
    keys,
    ...(options.interface !== undefined && { interface: options.interface }),
    ...(options.ttl !== undefined && { ttl: options.ttl }),
    ...(options.tcpPort !== undefined && { tcpPort: options.tcpPort }),
  });
