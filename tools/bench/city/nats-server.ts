/** A NATS server of our own, for measurements and tests: on 127.0.0.1, with its store in a folder. */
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

  /** `settings`: its whole configuration file, in which it listens at `port`. */
  constructor(port: number, folder: string, settings = simple(port, folder)) {
    this.#port = port;
    this.url = `nats://127.0.0.1:${port}`;
    this.#file = join(folder, `nats-${port}.conf`);
    writeFileSync(this.#file, settings);
  }

  /** Resolves when it can be reached. */
  async start(): Promise<MeasuredProcess> {
    this.#process = new MeasuredProcess('nats-server', ['-c', this.#file]);
    const untilMs = Date.now() + START_MS_MAX;
    while (!(await isOpen(this.#port))) {
      if (Date.now() > untilMs) throw new Error(`nats-server cannot be reached at ${this.url}`);
      await wait(50);
    }
    return this.#process;
  }

  /** Ends it. What it has stored stays, and it can start again. */
  async stop(): Promise<void> {
    await this.#process?.kill();
    this.#process = undefined;
  }
}

/** Anybody on this host may use it, and it has no domain. */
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
