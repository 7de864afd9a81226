/**
 * Reads the lamp driver and the nodes of one intersection through their Unix sockets. Neither ever
 * waits for this process: both disconnect a reader that is too slow. At most one request to each is
 * outstanding.
 */
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { cabinetSocket, forecastSocket, statusSocket } from '../../cabinet/address.ts';
import { hostClock } from '../../cabinet/host-clock.ts';
import { readSocketLines } from '../../cabinet/lines.ts';
import { connectLocal } from '../../cabinet/local-socket.ts';
import {
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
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
  readonly #driverPath: string;
  readonly #forecastPaths: ReadonlyMap<string, string>;
  #driver: Socket | undefined;
  #report: DriverReport | undefined;
  #connectedMs = -Infinity;
  /** When the unanswered request for the driver's time was sent. */
  #askedMs: number | undefined;
  readonly #requests = new Map<string, Socket>();
  readonly #lines = new Map<string, ForecastLine>();
  /** The nodes that have been seen on this host. */
  readonly #localNodes = new Set<string>();

  constructor(district: District, intersection: Intersection) {
    this.#district = district;
    this.#intersection = intersection;
    this.#driverPath = cabinetSocket(district, intersection.id);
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
    for (const socket of [this.#driver, ...this.#requests.values()]) socket?.destroy();
  }

  /**
   * The driver reports only changes, so silence proves nothing. It answers in order, so its answer
   * to a request proves that every change before that request has arrived.
   */
  #pollDriver(): void {
    const nowMs = hostClock.now();
    if (!this.#driver && nowMs - this.#connectedMs >= RECONNECT_DELAY_MS) this.#connect(nowMs);
    if (!this.#driver || this.#askedMs !== undefined) return;
    this.#askedMs = nowMs;
    this.#driver.write(serialiseLampLine({ type: 'lamps.time', id: 0 }));
  }

  #connect(nowMs: number): void {
    const socket = connectLocal({ path: this.#driverPath });
    this.#driver = socket;
    this.#connectedMs = nowMs;
    socket.write(serialiseLampLine({ type: 'lamps.watch', intersection: this.#intersection.id }));
    readSocketLines(socket, (text) => this.#receive(text));
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#driver = undefined;
      this.#report = undefined;
      this.#askedMs = undefined;
    });
  }

  #receive(text: string): void {
    const line = parseLineFromDriver(text);
    // An unreadable line may have been a lamp change.
    if (!line) this.#driver?.destroy();
    else if (line.type === 'lamps.showing') {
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
