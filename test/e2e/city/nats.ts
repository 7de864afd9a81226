/** Runs a real NATS server for tests, on a free local port and with its own storage directory. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type JsMsg, jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { nextPort } from '../../ports.ts';
import type { Sandbox } from '../processes.ts';

const isInstalled = (): boolean => {
  try {
    execFileSync('nats-server', ['--version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
};

/** Returns true if `nats-server` is installed. Otherwise logs which tests are skipped. */
export const hasNats = (description: string): boolean => {
  const isAvailable = isInstalled();
  if (!isAvailable) console.log(`skipping ${description}: nats-server is not installed`);
  return isAvailable;
};

export class NatsServer {
  readonly url: string;
  readonly #arguments: readonly string[];
  #process: ChildProcess | undefined;
  #connection: NatsConnection | undefined;

  static async open(sandbox: Sandbox, name = 'nats'): Promise<NatsServer> {
    const server = new NatsServer(nextPort(), sandbox.path(name));
    await server.start();
    return server;
  }

  private constructor(port: number, folder: string) {
    this.url = `nats://127.0.0.1:${port}`;
    this.#arguments = ['--addr', '127.0.0.1', '--port', `${port}`, '--jetstream', '-sd', folder];
  }

  async start(): Promise<void> {
    this.#process = spawn('nats-server', this.#arguments, { stdio: 'ignore' });
    this.#connection = await connect({
      servers: this.url,
      waitOnFirstConnect: true,
      reconnectTimeWait: 100,
      maxReconnectAttempts: -1,
    });
  }

  /** Kills the server with SIGKILL. Messages that it has acknowledged are already on disk. */
  async kill(): Promise<void> {
    // Do not await `close()`, which would block if the server is unreachable.
    void this.#connection?.close().catch(() => {});
    const process = this.#process;
    if (!process || process.exitCode !== null) return;
    process.kill('SIGKILL');
    await once(process, 'exit');
  }

  /**
   * Returns all messages in a stream, parsed as JSON. It skips the empty messages with which a
   * gateway leaves a gap in the sequence numbers. They remain if the gateway stops meanwhile.
   */
  async contentOf<T>(stream: string): Promise<T[]> {
    if (!this.#connection) return [];
    const manager = await jetstreamManager(this.#connection);
    const { state } = await manager.streams.info(stream).catch(() => ({ state: { messages: 0 } }));
    if (state.messages === 0) return [];
    const consumer = await jetstream(this.#connection).consumers.get(stream, {});
    const found: JsMsg[] = [];
    for await (const message of await consumer.fetch({
      max_messages: state.messages,
      expires: 5_000,
    })) {
      if (!message.subject.startsWith('greenwave_gap.')) found.push(message);
    }
    return found.map((message) => message.json<T>());
  }
}
