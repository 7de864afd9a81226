/**
 * Runs a hub and a leaf server for the district `north` from the files that `greenwave city-config`
 * writes. Only the store directories and the leaf's client port are substituted, because both
 * servers share this host.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { jetstream } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { runCityConfig } from '../../../cli/commands/city-config.ts';
import { connectToNats, type NatsOptions } from '../../../gateways/city/client/connection.ts';
import { isStreamMissing, readStored } from '../../../gateways/city/client/streams.ts';
import type { CityEvent } from '../../../gateways/city/messages.ts';
import { NatsServer } from '../../../tools/bench/city/nats-server.ts';
import { nextPort } from '../../ports.ts';
import { crossroads } from '../crossroads.ts';
import type { Sandbox } from '../processes.ts';

type Host = 'hub' | 'leaf';
type ConfigOptions = Partial<Parameters<typeof runCityConfig>[1]>;

const STORE_DIR = '/var/lib/nats';
const silent = { writeResult: () => {}, writeMessage: () => {} };

export class ConfiguredCity {
  /** The output directory of the command. */
  readonly folder: string;
  readonly #ports: Record<Host, number>;
  readonly #servers = new Map<Host, NatsServer>();
  readonly #connections: NatsConnection[] = [];
  readonly #tlsCa: string | undefined;

  /** Writes the configuration and starts both servers. */
  static async open(sandbox: Sandbox, options: ConfigOptions = {}): Promise<ConfiguredCity> {
    const hub = nextPort();
    const [leafPort, leaf] = [hub + 1, hub + 2];
    const city = new ConfiguredCity(sandbox.path(`city-${hub}`), { hub, leaf }, options.tlsCa);
    const files = ['north', 'south'].map((name) =>
      sandbox.file(`${name}-${hub}.json`, crossroads(1, 5007, name)),
    );
    const addresses = { hub: '127.0.0.1', listen: '127.0.0.1', port: hub, leafPort };
    const paths = { output: city.folder, storeDir: STORE_DIR };
    runCityConfig(files, { ...addresses, ...paths, ...options }, silent);
    await city.start('hub');
    await city.start('leaf');
    return city;
  }

  private constructor(folder: string, ports: Record<Host, number>, tlsCa: string | undefined) {
    this.folder = folder;
    this.#ports = ports;
    this.#tlsCa = tlsCa;
  }

  /** The connection options for a server. On the hub, they log in as the given user. */
  optionsFor(host: Host, user = 'centre'): NatsOptions {
    const nats = `nats://127.0.0.1:${this.#ports[host]}`;
    if (host === 'leaf')
      return { nats, natsCreds: join(this.folder, 'districts/north/city.creds') };
    const natsCreds = join(this.folder, 'passwords', `${user}.creds`);
    return { nats, natsCreds, ...(this.#tlsCa !== undefined && { natsCa: this.#tlsCa }) };
  }

  /** The same options, for a command line. */
  argumentsFor(host: Host, user?: string): string[] {
    const { nats, natsCreds, natsCa } = this.optionsFor(host, user);
    return [
      ...['--nats', nats],
      ...(natsCreds === undefined ? [] : ['--nats-creds', natsCreds]),
      ...(natsCa === undefined ? [] : ['--nats-ca', natsCa]),
    ];
  }

  async connect(host: Host, user?: string): Promise<NatsConnection> {
    const connection = await connectToNats(this.optionsFor(host, user), { name: 'test' });
    this.#connections.push(connection);
    return connection;
  }

  /** Starts or restarts a server. `edit` introduces a mistake into its configuration. */
  async start(host: Host, edit = (text: string) => text): Promise<void> {
    await this.stop(host);
    const store = join(this.folder, `store-${host}`);
    mkdirSync(store, { recursive: true });
    const path = host === 'hub' ? 'centre' : 'districts/north';
    const text = readFileSync(join(this.folder, path, 'nats-server.conf'), 'utf8')
      .replace(STORE_DIR, store)
      .replace(
        `listen: "127.0.0.1:${this.#ports.hub}"`,
        `listen: "127.0.0.1:${this.#ports[host]}"`,
      );
    const server = new NatsServer(this.#ports[host], this.folder, edit(text));
    this.#servers.set(host, server);
    await server.start();
  }

  async stop(host: Host): Promise<void> {
    await this.#servers.get(host)?.stop();
  }

  /** Restarts a server with an empty store. */
  async loseStore(host: Host): Promise<void> {
    await this.stop(host);
    rmSync(join(this.folder, `store-${host}`), { recursive: true });
    await this.start(host);
  }

  /** Copies a server's store, and returns a function that restarts the server with that copy. */
  async backUp(host: Host): Promise<() => Promise<void>> {
    await this.stop(host);
    const restore = this.copyStore(host);
    await this.start(host);
    return restore;
  }

  /** The same for a server that keeps running: the copy is what a power cut could leave. */
  copyStore(host: Host): () => Promise<void> {
    const store = join(this.folder, `store-${host}`);
    const copy = mkdtempSync(`${store}-`);
    cpSync(store, copy, { recursive: true });
    return async () => {
      await this.stop(host);
      rmSync(store, { recursive: true });
      cpSync(copy, store, { recursive: true });
      await this.start(host);
    };
  }

  /** Returns the ids of the events in a stream, in order. A missing stream has none. */
  async readEventIds(host: Host, stream: string): Promise<string[]> {
    const connection = await this.connect(host);
    const ids: string[] = [];
    try {
      for await (const message of readStored(jetstream(connection), { stream })) {
        const { id } = message.json<Partial<CityEvent>>();
        if (id !== undefined) ids.push(id);
      }
    } catch (error) {
      if (!isStreamMissing(error)) throw error;
    }
    await connection.close();
    return ids;
  }

  /** Publishes 1.3 MB of log chunks, which evict all else from a stream with `--keep 1`. */
  async floodWithLogs(): Promise<void> {
    const client = jetstream(await this.connect('leaf'));
    const rows = Array.from({ length: 10_000 }, (_, row) => [row, 82, 1]);
    const header = { district: 'north', gateway: 'g', atMs: Date.now(), intersection: 'x9' };
    const chunk = JSON.stringify({ ...header, fromMs: 0, untilMs: 10_000, rows });
    for (let count = 0; count < 10; count += 1) {
      await client.publish('greenwave.north.log.x9', chunk);
      await wait(100);
    }
  }

  async close(): Promise<void> {
    for (const connection of this.#connections) void connection.close().catch(() => {});
    for (const server of this.#servers.values()) await server.stop();
  }
}
