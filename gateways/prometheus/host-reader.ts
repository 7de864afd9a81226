/**
 * Queries the nodes and lamp drivers of this host over their Unix sockets. Each query is short and
 * has a timeout, so a hung process cannot block the other queries.
 */
import { existsSync } from 'node:fs';
import { cabinetSocket, statusSocket } from '../../cabinet/host/address.ts';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { connectLocal } from '../../platform/local-socket.ts';
import {
  type LampsStatus,
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { type NodeStatus, parseNodeStatus } from '../../protocol/host-status.ts';

/** Maximum time to wait for a response from a node or lamp driver. In milliseconds. */
const RESPONSE_TIMEOUT_MS = 2_000;
/** Maximum size of a status response in bytes, enough for a node in a cluster of 1,000 members. */
const STATUS_BYTES_MAX = 1_000_000;

/** The result of querying a node or lamp driver that runs, or is expected to run, on this host. */
export interface Reading<Status> {
  /** The node id, or the intersection id for a lamp driver. */
  readonly id: string;
  readonly intersection: string;
  readonly isUp: boolean;
  /**
   * The status that the process reported. Undefined if the process is down, or if it is a lamp
   * driver that does not support status requests.
   */
  readonly status?: Status;
}

/** The status of all nodes and lamp drivers on this host at one point in time. */
export interface HostReading {
  readonly district: District;
  readonly nodes: readonly Reading<NodeStatus>[];
  readonly drivers: readonly Reading<LampsStatus>[];
}

export class HostReader {
  readonly #district: District;
  /**
   * The nodes expected on this host: those configured, plus all that have been discovered since. A
   * discovered node that disappears is reported as down.
   */
  readonly #nodes: Set<string>;
  readonly #drivers = new Set<string>();
  /** The intersections that have an external signal controller instead of a lamp driver. */
  readonly #external = new Set<string>();
  #pendingRead: Promise<HostReading> | undefined;

  constructor(district: District, nodes: readonly string[]) {
    this.#district = district;
    this.#nodes = new Set(nodes);
  }

  /** Queries all nodes and lamp drivers. Concurrent calls share one query. */
  read(): Promise<HostReading> {
    this.#pendingRead ??= this.#read().finally(() => {
      this.#pendingRead = undefined;
    });
    return this.#pendingRead;
  }

  async #read(): Promise<HostReading> {
    const district = this.#district;
    const nodes = [];
    const drivers = [];
    for (const intersection of district.intersections) {
      const { id } = intersection;
      const localNodes = nodesOf(intersection).filter((node) => this.#isLocalNode(node));
      nodes.push(...localNodes.map((node) => this.#readNode(node, id)));
      if (this.#isLocalDriver(id) || localNodes.length > 0) drivers.push(this.#readDriver(id));
    }
    const readings = await Promise.all(nodes);
    for (const { intersection, status } of readings) {
      if (status?.hasExternalController) this.#external.add(intersection);
      else if (status) this.#external.delete(intersection);
    }
    const expected = (await Promise.all(drivers)).filter(({ id }) => !this.#external.has(id));
    return { district, nodes: readings, drivers: expected };
  }

  #isLocalNode(node: string): boolean {
    if (existsSync(statusSocket(this.#district, node))) this.#nodes.add(node);
    return this.#nodes.has(node);
  }

  #isLocalDriver(intersection: string): boolean {
    if (existsSync(cabinetSocket(this.#district, intersection))) this.#drivers.add(intersection);
    return this.#drivers.has(intersection);
  }

  async #readNode(node: string, intersection: string): Promise<Reading<NodeStatus>> {
    const path = statusSocket(this.#district, node);
    const status = await exchange<NodeStatus>(path, (text, end) => end(parseNodeStatus(text)));
    return { id: node, intersection, isUp: status !== undefined, ...(status && { status }) };
  }

  /** Queries a lamp driver's PID and then its status, which another driver need not report. */
  async #readDriver(id: string): Promise<Reading<LampsStatus>> {
    const path = cabinetSocket(this.#district, id);
    let isUp = false;
    const status = await exchange<LampsStatus>(
      path,
      (text, end, send) => {
        const line = parseLineFromDriver(text);
        if (line?.type === 'lamps.process') {
          isUp = true;
          send(serialiseLampLine({ type: 'lamps.status' }));
        } else end(line?.type === 'lamps.status' ? line : undefined);
      },
      serialiseLampLine({ type: 'lamps.process' }),
    );
    return { id, intersection: id, isUp, ...(status && { status }) };
  }
}

type LineHandler<T> = (
  text: string,
  end: (result?: T) => void,
  send: (line: string) => void,
) => void;

/**
 * Connects to a Unix socket, and passes each received line to `onLine` until that callback signals
 * completion. Resolves with undefined on a timeout or connection failure.
 */
const exchange = <T>(
  path: string,
  onLine: LineHandler<T>,
  firstLine = '',
): Promise<T | undefined> =>
  new Promise((resolve) => {
    const socket = connectLocal({ path });
    const end = (result?: T) => {
      clearTimeout(timeout);
      resolve(result);
      socket.destroy();
    };
    const timeout = setTimeout(end, RESPONSE_TIMEOUT_MS);
    socket.on('error', () => end());
    socket.on('close', () => end());
    const send = (line: string) => void socket.write(line);
    readSocketLines(socket, (text) => onLine(text, end, send), STATUS_BYTES_MAX);
    if (firstLine !== '') send(firstLine);
  });
