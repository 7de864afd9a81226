/**
 * Runs a private NATS server on 127.0.0.1 for benchmarks and tests, with its store in a given
 * directory.
 */
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { MeasuredProcess } from '../processes/measured-process.ts';

const START_MS_MAX = 30_000;

export class NatsServer {
  readonly url: string;
  readonly #port: number;
  readonly #file: string;
  #process: MeasuredProcess | undefined;

  /**
   * `config` is the complete content of the configuration file. It must make the server listen on
   * `port`.
   */
  constructor(port: number, folder: string, settings = simple(port, folder)) {
    this.#port = port;
    this.url = `nats://127.0.0.1:${port}`;
    this.#file = join(folder, `nats-${port}.conf`);
    writeFileSync(this.#file, settings);
  }

  /** Starts the server and resolves when it accepts connections. */
  async start(): Promise<MeasuredProcess> {
    this.#process = new MeasuredProcess('nats-server', ['-c', this.#file]);
    const untilMs = Date.now() + START_MS_MAX;
    while (!(await isOpen(this.#port))) {
      if (Date.now() > untilMs) throw new Error(`nats-server is not reachable at ${this.url}`);
      await wait(50);
    }
    return this.#process;
  }

  /** Kills the server. Its stored data is retained, so it can be restarted. */
  async stop(): Promise<void> {
    await this.#process?.kill();
    this.#process = undefined;
  }
}

/** Returns a server configuration without authentication and without a JetStream domain. */
const simple = (port: number, folder: string): string =>
  `listen: "127.0.0.1:${port}"\njetstream { store_dir: "${folder}" }\n`;

const isOpen = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    const done = (isThere: boolean) => {
      socket.destroy();
      resolve(isThere);
    };
    socket.on('connect', () => done(true)).on('error', () => done(false));
  });
