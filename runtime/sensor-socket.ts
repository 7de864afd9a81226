/**
 * The socket between the sensors of an intersection and its nodes.
 *
 * The process that reads the sensors listens on one socket per intersection, and sends each
 * connected node one line of readings per step. The socket is separate from the lamp driver, whose
 * safety must not depend on traffic data. It also works for nodes that were not started by
 * `greenwave up`.
 *
 * An intersection may have no sensors, or they may start late or restart, so nodes retry the
 * connection periodically.
 */
import { connect, createServer, type Socket } from 'node:net';
import type { OpenSensors } from '../actors/sensors.ts';
import { CabinetError, makeSocketFolder, sensorSocket } from '../cabinet/address.ts';
import { KeptSocket } from '../cabinet/kept-socket.ts';
import { hearLines } from '../cabinet/lines.ts';
import { type Read, readSchema } from '../protocol/cabinet/sensor-readings.ts';
import type { District } from '../protocol/district/whole-district.ts';
import { schemaCheck } from '../protocol/schema-check.ts';
import { OperatorError } from './files/operator-error.ts';

/** Delay between connection attempts. */
const AGAIN_MS = 2000;
/** Maximum length of a line, which holds the readings of one intersection for one step. */
const LINE_BYTES_MAX = 1_000_000;

const isRead = schemaCheck(readSchema);

/**
 * Connects a node to the sensors at the socket `path`. `report` is called at most once per
 * connection, on the first malformed reading.
 */
export const sensorsAt =
  (path: string, refused: (reason: string) => void): OpenSensors =>
  (_, hear) => {
    let isClosed = false;
    let socket: Socket | undefined;
    let timer: NodeJS.Timeout | undefined;
    const look = () => {
      socket = connect({ path });
      let hasRefused = false;
      hearLines(
        socket,
        (line) => {
          const read = readIn(line);
          if (read && !isClosed) hear(read);
          else if (!read && !hasRefused) {
            hasRefused = true;
            refused('malformed sensor reading');
          }
        },
        LINE_BYTES_MAX,
      );
      socket.on('error', () => {});
      socket.on('close', () => {
        if (!isClosed) timer = setTimeout(look, AGAIN_MS).unref();
      });
    };
    look();
    return {
      close: () => {
        isClosed = true;
        clearTimeout(timer);
        socket?.destroy();
      },
    };
  };

const readIn = (line: string) => {
  try {
    const value: unknown = JSON.parse(line);
    return isRead.isValid(value) ? value : undefined;
  } catch {
    return undefined;
  }
};

/** Maximum number of bytes buffered for a slow node. Further readings for that node are dropped. */
const WAITING_BYTES_MAX = 1_000_000;

export class SensorSockets {
  readonly #district: District;
  readonly #report: (message: string) => void;
  readonly #nodes = new Map<string, Set<Socket>>();
  readonly #closes: (() => void)[] = [];

  /** `report` receives warnings for the operator. */
  constructor(district: District, report: (message: string) => void) {
    this.#district = district;
    this.#report = report;
  }

  /** Opens the sensor socket of every intersection. */
  async open(): Promise<void> {
    try {
      await this.#listen();
    } catch (error) {
      this.close();
      throw error instanceof CabinetError ? new OperatorError(error.message) : error;
    }
  }

  async #listen(): Promise<void> {
    for (const { id } of this.#district.intersections) {
      const nodes = new Set<Socket>();
      const server = createServer((socket) => {
        nodes.add(socket);
        socket.on('close', () => nodes.delete(socket));
        // Errors need no handling, because `close` follows. Nodes send no data on this socket.
        socket.on('error', () => {});
        socket.resume();
      });
      const path = sensorSocket(this.#district, id);
      makeSocketFolder(path);
      const served = `the sensors of ${id}`;
      const socket = await KeptSocket.open({
        server,
        door: { path },
        served,
        report: this.#report,
      });
      this.#nodes.set(id, nodes);
      this.#closes.push(() => {
        void socket.close();
        for (const socket of nodes) socket.destroy();
      });
    }
  }

  /** Sends the readings of one step to all nodes of an intersection. */
  tell = (intersection: string, read: Read): void => {
    const nodes = this.#nodes.get(intersection);
    if (!nodes?.size) return;
    const line = `${JSON.stringify(read)}\n`;
    for (const socket of nodes) {
      if (socket.writableLength <= WAITING_BYTES_MAX) socket.write(line);
    }
  };

  close(): void {
    for (const close of this.#closes) close();
  }
}
