/**
 * The socket between the sensors of an intersection and its nodes.
 *
 * The process that reads the sensors listens on one socket per intersection, and sends each
 * connected node one line of readings at a time. The socket is separate from the lamp driver, whose
 * safety must not depend on traffic data. It also works for nodes that were not started by
 * `greenwave up`.
 *
 * An intersection may have no sensors, or they may start late or restart, so nodes retry the
 * connection periodically.
 */
import { createServer, type Socket } from 'node:net';
import type { OpenSensors } from '../../../actors/district/io/sensors.ts';
import {
  CabinetError,
  createSocketDirectory,
  sensorSocket,
} from '../../../cabinet/host/address.ts';
import { readSocketLines } from '../../../cabinet/host/lines.ts';
import { MonitoredSocket } from '../../../cabinet/host/monitored-socket.ts';
import { connectLocal } from '../../../platform/local-socket.ts';
import { type SensorFrame, sensorFrameSchema } from '../../../protocol/cabinet/sensor-readings.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { parseValidJson } from '../../../protocol/json.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { OperatorError } from '../../files/operator-error.ts';

/** Delay between connection attempts. */
const RETRY_DELAY_MS = 2000;
/**
 * Maximum length of a line, which holds one intersection's sensor readings for one sampling
 * interval.
 */
const LINE_BYTES_MAX = 1_000_000;

const frameCheck = schemaCheck(sensorFrameSchema);

/**
 * Connects a node to the sensors at the socket `path`. `report` is called at most once per
 * connection, on the first malformed reading.
 */
export const sensorsAt =
  (path: string, report: (reason: string) => void): OpenSensors =>
  (_, onFrame) => {
    let isClosed = false;
    let socket: Socket | undefined;
    let timer: NodeJS.Timeout | undefined;
    const openConnection = () => {
      socket = connectLocal({ path });
      let hasReported = false;
      readSocketLines(
        socket,
        (line) => {
          const frame = parseValidJson(line, frameCheck.isValid);
          if (frame && !isClosed) onFrame(frame);
          else if (!frame && !hasReported) {
            hasReported = true;
            report('malformed sensor reading');
          }
        },
        LINE_BYTES_MAX,
      );
      socket.on('error', () => {});
      socket.on('close', () => {
        if (!isClosed) timer = setTimeout(openConnection, RETRY_DELAY_MS).unref();
      });
    };
    openConnection();
    return {
      close: () => {
        isClosed = true;
        clearTimeout(timer);
        socket?.destroy();
      },
    };
  };

/** Maximum number of bytes buffered for a slow node. Further readings for that node are dropped. */
const BUFFERED_BYTES_MAX = 1_000_000;

export class SensorSockets {
  readonly #district: District;
  readonly #report: (message: string) => void;
  readonly #nodes = new Map<string, Set<Socket>>();
  readonly #sockets = new DisposableStack();

  /** @param report Callback that receives warnings for the operator. */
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
        // Socket errors need no handling, because a `close` event always follows. Nodes send no
        // data on this socket.
        socket.on('error', () => {});
        socket.resume();
      });
      const path = sensorSocket(this.#district, id);
      createSocketDirectory(path);
      const served = `the sensors of ${id}`;
      const socket = await MonitoredSocket.open({
        server,
        address: { path },
        served,
        report: this.#report,
      });
      this.#nodes.set(id, nodes);
      this.#sockets.defer(() => {
        void socket.close();
        for (const socket of nodes) socket.destroy();
      });
    }
  }

  /** Sends the sensor readings of one sampling interval to all nodes of an intersection. */
  publish = (intersection: string, frame: SensorFrame): void => {
    const nodes = this.#nodes.get(intersection);
    if (!nodes?.size) return;
    const line = `${JSON.stringify(frame)}\n`;
    for (const socket of nodes) {
      if (socket.writableLength <= BUFFERED_BYTES_MAX) socket.write(line);
    }
  };

  close(): void {
    this.#sockets.dispose();
  }
}
