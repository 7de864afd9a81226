/**
 * Reads the lamp driver and the nodes of one intersection through their Unix sockets. Neither ever
 * waits for this process: both disconnect a reader that is too slow. At most one request to each is
 * outstanding.
 */
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { cabinetSocket, forecastSocket, statusSocket } from '../../cabinet/host/address.ts';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { DriverSubscription } from '../../cabinet/subscription.ts';
import { hostClock } from '../../platform/host-clock.ts';
import { connectLocal } from '../../platform/local-socket.ts';
import type { LineFromDriver } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { type ForecastLine, parseForecastLine } from '../../protocol/cabinet/state-forecast.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { applyLamps } from './shown-lamps.ts';
import type { DriverReport, Observation } from './spat-builder.ts';

const RECONNECT_DELAY_MS = 500;
const FORECAST_TIMEOUT_MS = 2000;

export class CabinetReader {
  readonly #district: District;
  readonly #intersection: Intersection;
  readonly #forecastPaths: ReadonlyMap<string, string>;
  readonly #driver: DriverSubscription;
  #report: DriverReport | undefined;
  /** When the unanswered request for the driver's time was sent. */
  #askedMs: number | undefined;
  readonly #requests = new Map<string, Socket>();
  readonly #lines = new Map<string, ForecastLine>();
  /** The nodes that have been seen on this host. */
  readonly #localNodes = new Set<string>();

  constructor(district: District, intersection: Intersection) {
    this.#district = district;
    this.#intersection = intersection;
    this.#driver = new DriverSubscription({
      path: cabinetSocket(district, intersection.id),
      intersection: intersection.id,
      reconnectDelayMs: RECONNECT_DELAY_MS,
      onLine: (line) => this.#receive(line),
      onDisconnect: () => {
        this.#report = undefined;
        this.#askedMs = undefined;
      },
    });
    this.#forecastPaths = new Map(
      nodesOf(intersection).map((node) => [node, forecastSocket(district, node)]),
    );
  }

  /** Requests fresh data, which normally arrives within a few milliseconds. */
  poll(): void {
    this.#pollDriver();
    for (const [node, path] of this.#forecastPaths) {
      if (!this.#localNodes.has(node) && !existsSync(statusSocket(this.#district, node))) continue;
      this.#localNodes.add(node);
      if (!this.#requests.has(node)) this.#requestForecast(node, path);
    }
  }

  read(): Pick<Observation, 'driver' | 'lines' | 'isLocal'> {
    const { nodes } = this.#intersection;
    return {
      driver: this.#report,
      lines: [...this.#lines.values()],
      // A lamp driver reports red for the signal groups of other cabinets.
      isLocal: (group) => !nodes || this.#localNodes.has(nodes[group] ?? ''),
    };
  }

  close(): void {
    this.#driver.disconnect();
    for (const socket of this.#requests.values()) socket.destroy();
  }

  /**
   * The driver reports only changes, so silence proves nothing. It answers in order, so its answer
   * to a request proves that every change before that request has arrived.
   */
  #pollDriver(): void {
    const nowMs = hostClock.now();
    this.#driver.poll(nowMs);
    if (this.#askedMs !== undefined) return;
    if (this.#driver.send({ type: 'lamps.time', id: 0 })) this.#askedMs = nowMs;
  }

  #receive(line: LineFromDriver): void {
    if (line.type === 'lamps.showing') {
      const { states = new Map(), confirmedMs = -Infinity } = this.#report ?? {};
      const isOrdered = line.byOrder === true;
      this.#report = { states: applyLamps(states, line.lamps, line.nowMs), isOrdered, confirmedMs };
    } else if (line.type === 'lamps.time' && this.#askedMs !== undefined) {
      if (this.#report) this.#report = { ...this.#report, confirmedMs: this.#askedMs };
      this.#askedMs = undefined;
    }
  }

  #requestForecast(node: string, path: string): void {
    const socket = connectLocal({ path });
    this.#requests.set(node, socket);
    socket.setTimeout(FORECAST_TIMEOUT_MS, () => socket.destroy());
    readSocketLines(socket, (text) => {
      const line = parseForecastLine(text);
      if (line) this.#lines.set(node, line);
    });
    socket.on('error', () => this.#lines.delete(node));
    socket.on('close', () => this.#requests.delete(node));
  }
}
