/**
 * A cluster of real processes. Each node runs with its lamp driver on a separate host (a network
 * namespace). The hosts' wall clocks differ by minutes and their monotonic clocks by days, because
 * no behaviour may depend on synchronised clocks.
 */

import { EventEmitter, once } from 'node:events';
import { appendFileSync, cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createKeys } from '../../runtime/district/keys/administration/shared-key-creation.ts';
import { Process } from '../e2e/processes.ts';
import type { DistrictVariant } from './districts.ts';
import { HeldPipe } from './held-pipe.ts';
import { LampRecord, machineMs } from './lamp-record.ts';
import { type Clocks, Network } from './network.ts';
import { NodeState } from './node-state.ts';
import { realTimePriority } from './prerequisites.ts';

const wallClock = fileURLToPath(new URL('./wall-clock.mjs', import.meta.url));
/**
 * Default timeout for waits. It is generous because test machines may be overloaded; a wait ends as
 * soon as its condition is met.
 */
const WAIT_MS_MAX = 90_000;
/**
 * The kinds of committed log commands that the independent lamp checker (`recorder.py`) needs as
 * input.
 */
const RECORDED_COMMANDS = ['timescale.open', 'right.grant', 'right.release'];
/** Name of the host that runs no node and is used to observe the cluster. */
const OBSERVER = 'observer';

/**
 * Time for which `greenwave status` listens. On a busy machine, the freshness challenges take half
 * a second, and a heartbeat of every node must arrive after them.
 */
const LISTEN_S = 2;

/** Amount by which a host's wall clock is set back when its disk is lost. */
const SET_BACK_MS = 600_000;
/** Returns the wall clock offset of a host, which ranges from minutes behind to minutes ahead. */
const wallAheadOf = (host: number): number => (host - 2) * 157_000;

/** A node's process, its data directory and the state derived from its journal. */
type Incarnation = Pick<Host, 'process' | 'watch' | 'data'>;

/** A host with its node and lamp driver processes. */
interface Host {
  readonly node: string;
  clocks: Clocks;
  driver: Process;
  driverStarts: number;
  pipe: HeldPipe;
  process: Process | undefined;
  watch: NodeState;
  data: string;
  copies: number;
  /**
   * Time at which the host's lamp driver last reported a green, on the test machine's monotonic
   * clock.
   */
  greenMs: number;
}

export class HostCluster {
  readonly kind: DistrictVariant;
  readonly folder: string;
  readonly network: Network;
  readonly record: LampRecord;
  readonly #hosts = new Map<string, Host>();
  readonly #lineEvents = new EventEmitter();
  /** Path of the district file that nodes are started with. */
  #file: string;
  /** Path of the district key, which is required when nodes run on different hosts. */
  readonly #keyFile: string;

  static async open(kind: DistrictVariant, seed: number): Promise<HostCluster> {
    const folder = mkdtempSync(join(tmpdir(), 'greenwave-network-'));
    const network = await Network.open([...kind.nodes, OBSERVER], folder, seed);
    const cluster = new HostCluster(kind, folder, network);
    try {
      await cluster.#build();
    } catch (error) {
      await network.close();
      throw error;
    }
    return cluster;
  }

  private constructor(kind: DistrictVariant, folder: string, network: Network) {
    this.kind = kind;
    this.folder = folder;
    this.network = network;
    this.#lineEvents.setMaxListeners(0);
    this.#file = join(folder, 'district.json');
    [this.#keyFile = ''] = createKeys(join(folder, 'district.key'), true).files;
    this.record = new LampRecord(folder, this.#file);
    writeFileSync(this.#file, JSON.stringify(kind.district));
  }

  get nodes(): readonly string[] {
    return this.kind.nodes;
  }

  /** Starts a node with its current data directory. */
  start(node: string): Process {
    const host = this.#host(node);
    const watch = new NodeState();
    host.watch = watch;
    const address = [...this.#networkArguments(node), '--key-file', this.#keyFile];
    const files = ['--data', this.dataOf(node), '--lamps', join(this.folder, `${node}.sock`)];
    host.process = this.#launch(host, ['node', this.#file, node, ...address, ...files], (line) => {
      watch.apply(line);
      if (line.kind !== 'fact' || line.event.type !== 'replica.committed') return;
      const { command } = line.event;
      if (RECORDED_COMMANDS.includes(command.kind)) this.record.addCommand(watch.group, command);
    });
    return host.process;
  }

  /**
   * Starts a second instance of a node with a separate data directory, like a process supervisor
   * that considers the first instance dead.
   */
  startCopy(node: string): { former: Process; copy: Process; adoptSurvivor: () => void } {
    const host = this.#host(node);
    const before: Incarnation = { ...host };
    const former = this.detachProcess(node);
    host.copies += 1;
    host.data = `${before.data}-copy-${host.copies}`;
    this.#resetWallClock(node);
    const copy = this.start(node);
    /**
     * After one of the two instances has exited, registers the remaining instance as the node of
     * this host.
     */
    const adoptSurvivor = () => {
      if (copy.code !== undefined) Object.assign(host, before);
    };
    return { former, copy, adoptSurvivor };
  }

  /**
   * Stops tracking a node's suspended process and returns it, so that a second instance can be
   * started.
   */
  detachProcess(node: string): Process {
    const host = this.#host(node);
    const { process } = host;
    if (!process) throw new Error(`${node} is not running`);
    host.process = undefined;
    return process;
  }

  /** Sends a signal to the node's process only. Its lamp driver keeps running. */
  signal(node: string, name: NodeJS.Signals): void {
    this.#host(node).process?.signal(name);
  }

  /**
   * Terminates nodes and waits for them to exit. The default signal allows no graceful shutdown.
   */
  async end(nodes: readonly string[], name: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    for (const node of nodes) {
      this.signal(node, name);
      if (name === 'SIGKILL') this.record.addDeath(node);
    }
    for (const node of nodes) {
      const host = this.#host(node);
      await host.process?.ended();
      host.process = undefined;
    }
  }

  /**
   * Simulates a power failure: kills all nodes and lamp drivers, then restarts only the lamp
   * drivers.
   */
  async cutPower(): Promise<void> {
    for (const node of this.nodes) {
      const host = this.#host(node);
      host.driver.signal('SIGKILL');
      // Record the lamps as dark from the time of the kill, because the lamp driver's exit may be
      // detected later.
      this.#recordDriver(host, machineMs());
    }
    await this.end(this.nodes);
    const restarted = this.nodes.map(async (node) => {
      const host = this.#host(node);
      await host.driver.ended();
      await this.#startDriver(host);
    });
    await Promise.all(restarted);
  }

  dataOf(node: string): string {
    return this.#host(node).data;
  }

  /**
   * Deletes the node's data directory and sets its wall clock back, so that neither can be used to
   * derive a higher incarnation number.
   */
  loseDisk(node: string): void {
    rmSync(this.dataOf(node), { recursive: true, force: true });
    this.setWallClock(node, this.#host(node).clocks.wallAheadMs - SET_BACK_MS);
  }

  /**
   * Deletes all data directories and sets `expect` in the district file to 1. Restarted
   * nodes then bootstrap a cluster with whichever peers they discover.
   */
  loseEverything(): void {
    for (const node of this.nodes) this.loseDisk(node);
    this.#file = join(this.folder, 'unexpected.json');
    writeFileSync(this.#file, JSON.stringify({ ...this.kind.district, expect: 1 }));
  }

  watch(node: string): NodeState {
    return this.#host(node).watch;
  }

  isUp(node: string): boolean {
    return this.#host(node).process !== undefined;
  }

  pipe(node: string): HeldPipe {
    return this.#host(node).pipe;
  }

  setWallClock(node: string, wallAheadMs: number): void {
    const host = this.#host(node);
    host.clocks = { ...host.clocks, wallAheadMs };
  }

  /**
   * Restores a host's initial wall clock offset. A node without stored state derives its
   * incarnation number from the wall clock alone.
   */
  #resetWallClock(node: string): void {
    this.setWallClock(node, wallAheadOf(this.nodes.indexOf(node)));
  }

  driverLines(node: string): readonly JournalLine[] {
    return this.#host(node).driver.lines;
  }

  nodeLines(node: string): readonly JournalLine[] {
    return this.#host(node).process?.lines ?? [];
  }

  /** Waits until the lamp driver of each node has shown a green after `sinceMs`. */
  waitForGreen(nodes: readonly string[], sinceMs: number): Promise<void> {
    const isGreen = (node: string) => this.#host(node).greenMs > sinceMs;
    return this.until(
      () => nodes.every(isGreen),
      () => `greens at ${nodes.filter((node) => !isGreen(node)).join(', ')}`,
    );
  }

  /** Waits for a condition, which is re-evaluated whenever a process writes a journal line. */
  async until(
    condition: () => boolean,
    describeCondition: () => string,
    limitMs = WAIT_MS_MAX,
  ): Promise<void> {
    const deadline = AbortSignal.timeout(limitMs);
    while (!condition()) {
      try {
        await once(this.#lineEvents, 'line', { signal: deadline });
      } catch {
        throw new Error(`timed out after ${limitMs} ms waiting for ${describeCondition()}`);
      }
    }
  }

  /** Runs `greenwave status` on the observer host and returns its parsed output. */
  async observeStatus(): Promise<unknown> {
    const clocks = { monotonicAheadS: 0 };
    const address = this.#networkArguments(OBSERVER);
    const keys = ['--key-file', this.#keyFile];
    const args = ['status', this.#file, ...address, ...keys, '--for', `${LISTEN_S}`, '--json'];
    const process = new Process(args, this.folder, { via: this.network.enter(OBSERVER, clocks) });
    await process.ended();
    return JSON.parse(process.stdout);
  }

  /** Saves a copy of all files of a failed run and returns the directory of the copy. */
  saveArtefacts(): string {
    for (const { node, process } of this.#hosts.values()) {
      if (process) writeFileSync(join(this.folder, `journal-${node}.jsonl`), process.stdout);
    }
    const copyFolder = `${this.folder}-kept`;
    cpSync(this.folder, copyFolder, { recursive: true, filter: (path) => !path.endsWith('.sock') });
    return copyFolder;
  }

  /** Removes all hosts with their processes and files. */
  async close(): Promise<void> {
    for (const { pipe } of this.#hosts.values()) await pipe.close();
    await this.network.close();
  }

  #networkArguments(host: string): string[] {
    const { seedNode } = this.kind;
    const own = ['--interface', this.network.addressOf(host)];
    if (seedNode === undefined) return own;
    const seed = this.network.addressOf(seedNode);
    const missingSeed = seed.replace(/\d+$/, '200');
    return [...own, '--peers', `${missingSeed},${seed}`];
  }

  async #build(): Promise<void> {
    if (this.kind.seedNode !== undefined) await this.network.dropMulticast();
    const started = this.nodes.map(async (node, k) => {
      const clocks = { wallAheadMs: wallAheadOf(k), monotonicAheadS: k * 86_400 };
      const path = join(this.folder, `${node}.driver.sock`);
      const pipe = await HeldPipe.open(join(this.folder, `${node}.sock`), path);
      const fresh = {
        driverStarts: 0,
        process: undefined,
        watch: new NodeState(),
        greenMs: 0,
        copies: 0,
      };
      const data = join(this.folder, `data-${node}`);
      const host = { node, clocks, pipe, data, driver: undefined as unknown as Process, ...fresh };
      this.#hosts.set(node, host);
      await this.#startDriver(host);
    });
    await Promise.all(started);
  }

  async #startDriver(host: Host): Promise<void> {
    const { node } = host;
    host.driverStarts += 1;
    const file = this.#recordDriver(host);
    const intersection = this.kind.district.intersections.find(
      (one) => one.node === node || Object.values(one.nodes ?? {}).includes(node),
    );
    const socket = join(this.folder, `${node}.driver.sock`);
    const district = join(this.folder, 'district.json');
    const args = ['lamps', district, intersection?.id ?? '', '--socket', socket];
    const onLine = (line: JournalLine, text: string) => {
      appendFileSync(file, `${text}\n`);
      if (line.kind !== 'lamps') return;
      if (Object.values(line.lamps).includes('green')) host.greenMs = machineMs();
    };
    host.driver = this.#launch(host, args, onLine, realTimePriority);
    await this.until(
      () => existsSync(socket) && host.driver.lines.length > 0,
      () => `the lamp driver of ${node} to start`,
    );
  }

  #recordDriver({ node, clocks, driverStarts }: Host, endedMs?: number): string {
    const file = join(this.folder, `lamps-${node}-${driverStarts}.jsonl`);
    const clockMs = clocks.monotonicAheadS * 1000;
    this.record.addDriver({ node, file, clockMs, ...(endedMs !== undefined && { endedMs }) });
    return file;
  }

  #launch(
    { node, clocks }: Host,
    args: readonly string[],
    onLine: (line: JournalLine, text: string) => void,
    commandPrefix: readonly string[] = [],
  ): Process {
    return new Process([...args, '--json'], this.folder, {
      via: [...this.network.enter(node, clocks), ...commandPrefix],
      flags: ['--import', `file://${wallClock}?aheadMs=${clocks.wallAheadMs}`],
      onLine: (line, text) => {
        onLine(line, text);
        this.#lineEvents.emit('line');
      },
    });
  }

  #host(node: string): Host {
    const host = this.#hosts.get(node);
    if (!host) throw new Error(`unknown node ${node}`);
    return host;
  }
}
