/** The link of an operator command to the lamp driver on this host, which needs no district. */
import { realClock } from '../../../actors/bus/clock.ts';
import { readSocketLines } from '../../../cabinet/host/lines.ts';
import { connectLocal } from '../../../platform/local-socket.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import {
  type LampsStatus,
  type LineFromDriver,
  type LineFromNode,
  parseLineFromDriver,
  serialiseLampLine,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
import { OperatorError } from '../../files/operator-error.ts';

const RESPONSE_TIMEOUT_MS = 5_000;
const STATUS_INTERVAL_MS = 250;

interface Request {
  readonly type: LineFromNode['type'];
  readonly timer: unknown;
  readonly resolve: (response: LineFromDriver) => void;
  readonly reject: (error: Error) => void;
}

export class DriverLink {
  lamps: Lamps = {};
  /** Undefined until the driver has responded, and for a driver that reports no status. */
  status: LampsStatus['intersections'][number] | undefined;
  readonly #path: string;
  readonly #intersection: string;
  /** The driver responds to requests in order. */
  readonly #requests: Request[] = [];
  #socket: ReturnType<typeof connectLocal> | undefined;
  #error: Error | undefined;
  #statusTimer: unknown;

  constructor(path: string, intersection: string) {
    this.#path = path;
    this.#intersection = intersection;
  }

  /** Runs `action` with this link, and then closes it. */
  use = (action: (link: DriverLink) => Promise<void>): Promise<void> =>
    action(this).finally(() => this.close());

  join(): Promise<void> {
    const id = this.#intersection;
    const socket = connectLocal({ path: this.#path });
    this.#socket = socket;
    socket.on('error', ({ message }) =>
      this.close(
        `no lamp driver for ${id} is running on this host (${message}). Run this command at the ` +
          'cabinet, as the user of its lamp driver and with the same TMPDIR',
      ),
    );
    socket.on('close', () => this.close(`the lamp driver of ${id} closed the connection`));
    readSocketLines(socket, (text) => this.#receive(parseLineFromDriver(text)));
    return new Promise((resolve, reject) =>
      socket.once('connect', resolve).once('close', () => reject(this.#error)),
    );
  }

  /** Resolves to the driver's response, which may be a refusal. Rejects if the link fails. */
  request(line: LineFromNode): Promise<LineFromDriver> {
    return new Promise((resolve, reject) => {
      this.assertOpen();
      const silence = `the lamp driver of ${this.#intersection} is not responding; its process may be suspended; restart it, then run the command again`;
      const timer = realClock.setTimeout(() => this.close(silence), RESPONSE_TIMEOUT_MS);
      this.#requests.push({ type: line.type, timer, resolve, reject });
      this.#socket?.write(serialiseLampLine(line));
    });
  }

  /** Keeps `status` up to date. A failure shows in `assertOpen`. */
  pollStatus = (): void => {
    const repeat = ({ type }: LineFromDriver) => {
      if (type === 'lamps.status' && !this.#error)
        this.#statusTimer = realClock.setTimeout(this.pollStatus, STATUS_INTERVAL_MS);
    };
    this.request({ type: 'lamps.status' }).then(repeat, () => {});
  };

  assertOpen(): void {
    if (this.#error) throw this.#error;
  }

  close(reason = 'the command has ended'): void {
    this.#error ??= new OperatorError(reason);
    realClock.clearTimeout(this.#statusTimer);
    this.#socket?.destroy();
    for (const { timer, reject } of this.#requests.splice(0)) {
      realClock.clearTimeout(timer);
      reject(this.#error);
    }
  }

  #receive(line: LineFromDriver | undefined): void {
    if (!line) return;
    if (line.type === 'lamps.status')
      this.status = line.intersections.find((one) => one.intersection === this.#intersection);
    if (line.type === 'lamps.showing') this.lamps = line.lamps;
    // The lamps are the response to an input, and afterwards arrive with every change.
    if (line.type === 'lamps.showing' && this.#requests[0]?.type !== 'lamps.input') return;
    const request = this.#requests.shift();
    realClock.clearTimeout(request?.timer);
    request?.resolve(line);
  }
}
