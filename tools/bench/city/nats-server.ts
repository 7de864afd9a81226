/**
 * Runs a private NATS server on 127.0.0.1 for benchmarks and tests, with its store in a given
 * directory.
 */
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { MeasuredProcess } from '../processes/measured-process.ts';

const START_TIMEOUT_MS = 30_000;

export class NatsServer {
  readonly url: string;
  readonly #port: number;
  readonly #file: string;
  #process: MeasuredProcess | undefined;

  /**
   * `config` is the complete content of the configuration file. It must make the server listen on
   * `port`.
   */
  constructor(port: number, folder: string, config = defaultConfig(port, folder)) {
    this.#port = port;
    this.url = `nats://127.0.0.1:${port}`;
    this.#file = join(folder, `nats-${port}.conf`);
    writeFileSync(this.#file, config);
  }

  /** Starts the server and resolves when it accepts connections. */
  async start(): Promise<MeasuredProcess> {
    this.#process = new MeasuredProcess('nats-server', ['-c', this.#file]);
    const deadlineMs = Date.now() + START_TIMEOUT_MS;
    while (!(await isPortOpen(this.#port))) {
      if (Date.now() > deadlineMs) throw new Error(`nats-server is not reachable at ${this.url}`);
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
const defaultConfig = (port: number, folder: string): string =>
  `listen: "127.0.0.1:${port}"\njetstream { store_dir: "${folder}" }\n`;

const isPortOpen = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    const done = (isConnected: boolean) => {
      socket.destroy();
      resolve(isConnected);
    };
    socket.on('connect', () => done(true)).on('error', () => done(false));
  });
