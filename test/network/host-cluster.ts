/**
 * A cluster of real processes. Each node runs on a host of its own, with its lamp driver beside it.
 * The clocks of the hosts always differ by minutes and days, because nothing may depend on them.
 */

import { EventEmitter, once } from 'node:events';
import { appendFileSync, cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { makeKeys } from '../../runtime/keys/key-creation.ts';
import { Process } from '../e2e/processes.ts';
import type { Kind } from './districts.ts';
import { HeldPipe } from './held-pipe.ts';
import { LampRecord, machineMs } from './lamp-record.ts';
import { type Clocks, Network } from './network.ts';
import { NodeState } from './node-state.ts';
import { realTimePriority } from './prerequisites.ts';

const wallClock = fileURLToPath(new URL('./wall-clock.mjs', import.meta.url));
/** Generous, because test machines are busy. Every wait ends as soon as its condition is met. */
const WAIT_MS_MAX = 90_000;
/** The committed commands that the recorder needs. */
const RECORDED_COMMANDS = ['timescale.open', 'right.grant', 'right.release'];
/** A host without a node, from which the cluster is observed. */
const OBSERVER = 'observer';

/** How far the time of day is set back when a disk is lost. */
const SET_BACK_MS = 600_000;
/** From minutes behind to minutes ahead. */
const wallAheadOf = (host: number): number => (host - 2) * 157_000;

/** A process that runs a node, with the state that its journal shows. */
type Incarnation = Pick<Host, 'process' | 'watch' | 'data'>;

/** A host, with what runs on it. */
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
  /** When its driver last lit a green, on the machine's clock. */
  greenMs: number;
}

export class HostCluster {
  readonly kind: Kind;
  readonly folder: string;
  readonly network: Network;
  readonly record: LampRecord;
  readonly #hosts = new Map<string, Host>();
  readonly #news = new EventEmitter();
  /** The district file with which nodes are started. */
  #file: string;
  /** Nodes on different hosts need a key. */
  readonly #keyFile: string;

  static async open(kind: Kind, seed: number): Promise<HostCluster> {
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

  private constructor(kind: Kind, folder: string, network: Network) {
    this.kind = kind;
    this.folder = folder;
    this.network = network;
    this.#news.setMaxListeners(0);
    this.#file = join(folder, 'district.json');
    [this.#keyFile = ''] = makeKeys(join(folder, 'district.key'), true).files;
    this.record = new LampRecord(folder, this.#file);
    writeFileSync(this.#file, JSON.stringify(kind.district));
  }

  get nodes(): readonly string[] {
    return this.kind.nodes;
  }

  /** Starts a node on its present disk. */
  start(node: string): Process {
    const host = this.#host(node);
    const watch = new NodeState();
    host.watch = watch;
    const address = ['--interface', this.network.addressOf(node), '--key-file', this.#keyFile];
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
   * Starts a second copy of a node on a disk of its own, as a supervisor does that takes the first
   * one for dead.
   */
  startCopy(node: string): { former: Process; copy: Process; left: () => void } {
    const host = this.#host(node);
    const before: Incarnation = { ...host };
    const former = this.abandonStopped(node);
    host.copies += 1;
    host.data = `${before.data}-copy-${host.copies}`;
    this.#resetWallClock(node);
    const copy = this.start(node);
    /** Call it when one copy has ended. The other one then counts as the node. */
    const left = () => {
      if (copy.code !== undefined) Object.assign(host, before);
    };
    return { former, copy, left };
  }

  /** Leaves a stopped process alone, so that another can be started beside it. */
  abandonStopped(node: string): Process {
    const host = this.#host(node);
    const { process } = host;
    if (!process) throw new Error(`${node} does not run`);
    host.process = undefined;
    return process;
  }

  /** Sends a signal to the node alone. Its lamp driver goes on. */
  signal(node: string, name: NodeJS.Signals): void {
    this.#host(node).process?.signal(name);
  }

  /** Ends nodes, by default with no time for a goodbye. */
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

  /** Cuts the power of all hosts, and restores it to all cabinets. */
  async cutPower(): Promise<void> {
    for (const node of this.nodes) {
      const host = this.#host(node);
      host.driver.signal('SIGKILL');
      // From now on it lights nothing, even if its end is noticed late.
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
   * Gives the node an empty disk and sets its time of day back, so that nothing on its host shows
   * its former incarnations.
   */
  loseDisk(node: string): void {
    rmSync(this.dataOf(node), { recursive: true, force: true });
    this.setWallClock(node, this.#host(node).clocks.wallAheadMs - SET_BACK_MS);
  }

  /** All disks are lost, and from now on nodes found a cluster with whichever nodes they meet. */
  loseEverything(): void {
    for (const node of this.nodes) this.loseDisk(node);
    const { expect: _, ...rest } = this.kind.district;
    this.#file = join(this.folder, 'unexpected.json');
    writeFileSync(this.#file, JSON.stringify(rest));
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

  /** Without a disk, a node's incarnations differ by the time of day alone. */
  #resetWallClock(node: string): void {
    this.setWallClock(node, wallAheadOf(this.nodes.indexOf(node)));
  }

  driverLines(node: string): readonly JournalLine[] {
    return this.#host(node).driver.lines;
  }

  nodeLines(node: string): readonly JournalLine[] {
    return this.#host(node).process?.lines ?? [];
  }

  /** Waits until the driver of each node has lit a green after `sinceMs`. */
  green(nodes: readonly string[], sinceMs: number): Promise<void> {
    const isGreen = (node: string) => this.#host(node).greenMs > sinceMs;
    return this.until(
      () => nodes.every(isGreen),
      () => `greens at ${nodes.filter((node) => !isGreen(node)).join(', ')}`,
    );
  }

  /** Waits for a condition, which is checked whenever a process has written a line. */
  async until(holds: () => boolean, sought: () => string, limitMs = WAIT_MS_MAX): Promise<void> {
    const deadline = AbortSignal.timeout(limitMs);
    while (!holds()) {
      try {
        await once(this.#news, 'news', { signal: deadline });
      } catch {
        throw new Error(`waited ${limitMs} ms in vain for: ${sought()}`);
      }
    }
  }

  /** The status of the cluster, as `greenwave status` shows it on another host. */
  async observeStatus(): Promise<unknown> {
    const clocks = { monotonicAheadS: 0 };
    const address = ['--interface', this.network.addressOf(OBSERVER)];
    const keys = ['--key-file', this.#keyFile];
    const args = ['status', this.#file, ...address, ...keys, '--for', '1', '--json'];
    const process = new Process(args, this.folder, { via: this.network.enter(OBSERVER, clocks) });
    await process.ended();
    return JSON.parse(process.stdout);
  }

  /** Keeps all files of a failed run, and returns their folder. */
  keep(): string {
    for (const { node, process } of this.#hosts.values()) {
      if (process) writeFileSync(join(this.folder, `journal-${node}.jsonl`), process.stdout);
    }
    const kept = `${this.folder}-kept`;
    cpSync(this.folder, kept, { recursive: true, filter: (path) => !path.endsWith('.sock') });
    return kept;
  }

  /** Removes everything. */
  async close(): Promise<void> {
    for (const { pipe } of this.#hosts.values()) await pipe.close();
    await this.network.close();
  }

  async #build(): Promise<void> {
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
    const heard = (line: JournalLine, text: string) => {
      appendFileSync(file, `${text}\n`);
      if (line.kind !== 'lamps') return;
      if (Object.values(line.lamps).includes('green')) host.greenMs = machineMs();
    };
    host.driver = this.#launch(host, args, heard, realTimePriority);
    await this.until(
      () => existsSync(socket) && host.driver.lines.length > 0,
      () => `the lamps of ${node}`,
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
    heard: (line: JournalLine, text: string) => void,
    by: readonly string[] = [],
  ): Process {
    return new Process([...args, '--json'], this.folder, {
      via: [...this.network.enter(node, clocks), ...by],
      flags: ['--import', `file://${wallClock}?aheadMs=${clocks.wallAheadMs}`],
      heard: (line, text) => {
        heard(line, text);
        this.#news.emit('news');
      },
    });
  }

  #host(node: string): Host {
    const host = this.#hosts.get(node);
    if (!host) throw new Error(`no node ${node}`);
    return host;
  }
}
