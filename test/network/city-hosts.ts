/**
 * Runs a city as real processes in network namespaces. Each district has its own host with a NATS
 * server, a gateway, one node and its lamp driver. The control centre runs on a separate host.
 */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { crossroads } from '../e2e/crossroads.ts';
import { Process } from '../e2e/processes.ts';
import { removeFolder } from '../remove-folder.ts';
import { Network } from './network.ts';

const execute = promisify(execFile);
const reader = fileURLToPath(new URL('./read-stream.mjs', import.meta.url));
const flooder = fileURLToPath(new URL('./lie-to-city.mjs', import.meta.url));
const CLIENT_PORT = 4222;
const LEAF_NODE_PORT = 7422;
const LOCAL_NATS_URL = `nats://127.0.0.1:${CLIENT_PORT}`;
const CLOCKS = { monotonicAheadS: 0 };

export class CityHosts {
  readonly districts: readonly DistrictFile[];
  readonly network: Network;
  /** Recorded lamp changes, by district name. */
  readonly lamps = new Map<string, Extract<JournalLine, { kind: 'lamps' }>[]>();
  readonly gateways = new Map<string, Process>();
  centre: Process | undefined;
  readonly #folder: string;
  readonly #servers = new Map<string, ChildProcess>();
  readonly #mounted: string[] = [];

  static async open(count: number, seed: number): Promise<CityHosts> {
    const folder = mkdtempSync(join(tmpdir(), 'greenwave-city-'));
    const names = Array.from({ length: count }, (_, k) => `d${k + 1}`);
    const network = await Network.open(['hub', ...names], folder, seed);
    const hosts = new CityHosts(names, folder, network);
    try {
      await hosts.startServer('hub');
      hosts.startCentre();
      for (const name of names) await hosts.#startDistrict(name);
    } catch (error) {
      await hosts.close();
      throw error;
    }
    return hosts;
  }

  private constructor(names: readonly string[], folder: string, network: Network) {
    this.districts = names.map((name) => crossroads(1, 5007, name));
    this.network = network;
    this.#folder = folder;
  }

  /** Starts the NATS server of a host, reusing its existing store directory. */
  async startServer(host: string): Promise<void> {
    const folder = join(this.#folder, `nats-${host}`);
    mkdirSync(folder, { recursive: true });
    const leaves =
      host === 'hub'
        ? `listen: "0.0.0.0:${LEAF_NODE_PORT}"`
        : `remotes: [{ url: "nats-leaf://${this.network.addressOf('hub')}:${LEAF_NODE_PORT}" }]`;
    const file = join(this.#folder, `${host}.conf`);
    writeFileSync(
      file,
      `listen: "127.0.0.1:${CLIENT_PORT}"
ping_interval: "2s"
jetstream { store_dir: "${folder}", domain: "${host}" }
leafnodes { ${leaves} }
`,
    );
    const server = this.#spawn(host, ['nats-server', '-c', file]);
    this.#servers.set(host, server);
    await once(server.stderr ?? server, 'data');
  }

  async killServer(host: string): Promise<void> {
    const server = this.#servers.get(host);
    // `ip netns exec` replaces itself with the server process, so the signal reaches the server.
    server?.kill('SIGKILL');
    if (server && server.exitCode === null) await once(server, 'exit');
  }

  startCentre(): void {
    this.centre = this.#start('hub', ['centre', '--nats', LOCAL_NATS_URL, '--json']);
  }

  /**
   * Restarts a district's NATS server on a small, empty tmpfs that soon fills up. Call it before
   * the server has stored any data.
   */
  async mountSmallDisk(host: string, kilobytes: number): Promise<void> {
    await this.killServer(host);
    const folder = join(this.#folder, `nats-${host}`);
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${kilobytes}k`, 'none', folder]);
    this.#mounted.push(folder);
    await this.startServer(host);
  }

  /** Returns all messages of a stream on a host's NATS server, parsed as JSON. */
  async readStream<T>(host: string, stream: string): Promise<T[]> {
    const [command = '', ...more] = this.network.enter(host, CLOCKS);
    const { stdout } = await execute(
      command,
      [...more, process.execPath, reader, LOCAL_NATS_URL, stream],
      { maxBuffer: 1 << 28 },
    );
    return stdout
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as T);
  }

  /**
   * Publishes malformed and forged messages to every subject from the control centre's host.
   * Resolves when all have been sent.
   */
  async publishForgedMessages(): Promise<void> {
    const [command = '', ...more] = this.network.enter('hub', CLOCKS);
    const names = this.districts.map(({ name }) => name);
    await execute(command, [...more, process.execPath, flooder, LOCAL_NATS_URL, ...names]);
  }

  async close(): Promise<void> {
    await this.network.close();
    for (const folder of this.#mounted) execFileSync('umount', ['-l', folder]);
    await removeFolder(this.#folder);
  }

  async #startDistrict(name: string): Promise<void> {
    await this.startServer(name);
    const district = this.districts.find((one) => one.name === name);
    const file = join(this.#folder, `${name}.json`);
    writeFileSync(file, JSON.stringify(district));
    const shown: Extract<JournalLine, { kind: 'lamps' }>[] = [];
    this.lamps.set(name, shown);
    const driver = this.#start(name, ['lamps', file, '--json'], (line) => {
      if (line.kind === 'lamps') shown.push(line);
    });
    await driver.until('lamps', () => shown.length > 0);
    const data = join(this.#folder, `data-${name}`);
    this.#start(name, ['node', file, 'n1', '--json', '--data', data]);
    this.gateways.set(name, this.#start(name, ['city', file, '--nats', LOCAL_NATS_URL, '--json']));
  }

  #start(
    host: string,
    args: readonly string[],
    onLine: (line: JournalLine) => void = () => {},
  ): Process {
    return new Process(args, this.#folder, {
      via: this.network.enter(host, CLOCKS),
      env: { XDG_STATE_HOME: join(this.#folder, `state-${host}`) },
      onLine,
    });
  }

  #spawn(host: string, argv: readonly string[]): ChildProcess {
    const [command = '', ...more] = this.network.enter(host, CLOCKS);
    return spawn(command, [...more, ...argv], { stdio: ['ignore', 'ignore', 'pipe'] });
  }
}
