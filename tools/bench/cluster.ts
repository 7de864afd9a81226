/**
 * Controls a cluster of benchmark node processes: starts them, waits for them to commit a plan,
 * applies load and kills nodes.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { BenchNodeOptions, BenchReport, BenchRequest } from './bench-node.ts';
import { createBenchDistrict } from './processes/bench-district.ts';
import type {
  Failure,
  IdleCluster,
  IdleUsage,
  LoadResult,
  MeasuredCluster,
} from './processes/measured-cluster.ts';
import { createTempFolder, removeTempFolder } from './processes/scratch.ts';
import type { Revision } from './revision.ts';

const REPORT_TIMEOUT_MS = 60_000;
/** Time allowed for a restarted node to rejoin the cluster. */
const REJOIN_MS = 1500;

export interface ClusterOptions {
  readonly port: number;
  readonly isDurable: boolean;
  /** URL of the inspector that all nodes stream to. */
  readonly inspect?: string;
  readonly keys?: BenchNodeOptions['keys'];
  readonly revision: Revision;
}

/**
 * The CPU time that a node has used and the number of events that it has dispatched since it
 * started.
 */
export interface NodeCost {
  readonly cpuMicros: number;
  readonly events: number;
}

export class Cluster implements MeasuredCluster, IdleCluster {
  readonly #program: string;
  readonly #inspect: string | undefined;
  readonly #keys: BenchNodeOptions['keys'];
  readonly #district: DistrictFile;
  readonly #folder: string | undefined;
  readonly #children = new Map<string, ChildProcess>();
  readonly #reports = new EventEmitter();
  /** A node exits when its parent does, but not while it is still loading or is suspended. */
  readonly #killAll = () => {
    for (const id of this.ids) this.kill(id);
  };
  leader = '';
  term = 0;

  constructor(count: number, { port, isDurable, inspect, keys, revision }: ClusterOptions) {
    this.#program = revision.benchNode;
    this.#inspect = inspect;
    this.#keys = keys;
    this.#district = createBenchDistrict(count, port);
    this.#folder = isDurable ? createTempFolder(true) : undefined;
    this.#reports.setMaxListeners(0);
    process.on('exit', this.#killAll);
    for (const { node = '' } of this.#district.intersections) this.start(node);
  }

  start(id: string): void {
    const data = this.#folder === undefined ? {} : { data: join(this.#folder, id) };
    const inspect = this.#inspect === undefined ? {} : { inspect: this.#inspect };
    const keys = this.#keys === undefined ? {} : { keys: this.#keys };
    const options: BenchNodeOptions = {
      id,
      district: this.#district,
      ...data,
      ...inspect,
      ...keys,
    };
    // Linux shares the processor between sessions, and each `MeasuredProcess` has its own too.
    const child = fork(this.#program, [JSON.stringify(options)], { detached: true });
    this.#children.set(id, child);
    child.on('message', (report: BenchReport) => {
      if (report.kind === 'elected' && report.term >= this.term) {
        this.leader = report.leader;
        this.term = report.term;
      }
      this.#reports.emit('report', report);
    });
  }

  /** Resolves with the first report of the given kind that satisfies `predicate`. */
  waitForReport<K extends BenchReport['kind']>(
    kind: K,
    predicate: (report: Extract<BenchReport, { kind: K }>) => boolean = () => true,
  ): Promise<Extract<BenchReport, { kind: K }>> {
    return new Promise((resolve, reject) => {
      const timeout = setTimeout(
        () => reject(new Error(`timed out waiting for a "${kind}" report`)),
        REPORT_TIMEOUT_MS,
      );
      const onReport = (report: BenchReport) => {
        if (report.kind !== kind || !predicate(report as Extract<BenchReport, { kind: K }>)) return;
        clearTimeout(timeout);
        this.#reports.off('report', onReport);
        resolve(report as Extract<BenchReport, { kind: K }>);
      };
      this.#reports.on('report', onReport);
    });
  }

  /**
   * Waits until a plan that covers all intersections is committed, which implies that every node
   * has joined the cluster.
   */
  async waitForFullPlan(): Promise<void> {
    const count = this.#district.intersections.length;
    await this.waitForReport('committed', ({ planned }) => planned === count);
  }

  /** The plan that is proposed repeatedly to generate load. It covers every intersection. */
  get plan(): Plan {
    const splits = ['s', 't'].map((stage) => ({ stage, splitS: 20 }));
    const intersections = this.#district.intersections.map(({ id }) => ({
      id,
      offsetS: 0,
      splits,
    }));
    return { id: 'load', cycleS: 40, intersections };
  }

  send(id: string, request: BenchRequest): void {
    this.#children.get(id)?.send(request);
  }

  kill(id: string): void {
    this.#children.get(id)?.kill('SIGKILL');
    this.#children.delete(id);
  }

  get ids(): string[] {
    return [...this.#children.keys()];
  }

  load(count: number, inFlight: number): Promise<LoadResult> {
    const loaded = this.waitForReport('loaded');
    this.send(this.leader, { kind: 'load', plan: this.plan, count, inFlight });
    return loaded;
  }

  /** Queries the CPU time and event count of each node. */
  async costs(): Promise<Map<string, NodeCost>> {
    const costs = new Map<string, NodeCost>();
    for (const id of this.ids) {
      const report = this.waitForReport('cost', (cost) => cost.id === id);
      this.send(id, { kind: 'cost' });
      costs.set(id, await report);
    }
    return costs;
  }

  async cpuMicros(): Promise<number> {
    return [...(await this.costs()).values()].reduce((sum, { cpuMicros }) => sum + cpuMicros, 0);
  }

  async replaceLeader(failure: Failure): Promise<number> {
    const { leader: victim, term } = this;
    const committed = this.waitForReport('committed', (report) => report.term > term);
    const startMs = performance.now();
    const child = this.#children.get(victim) as ChildProcess;
    const exited = once(child, 'exit');
    child.kill(failure === 'crash' ? 'SIGKILL' : 'SIGSTOP');
    await committed;
    const gapMs = performance.now() - startMs;
    this.kill(victim);
    await exited;
    this.start(victim);
    await this.waitForReport('committed', ({ id }) => id === victim);
    await wait(REJOIN_MS);
    return gapMs;
  }

  async measureIdle(seconds: number): Promise<IdleUsage[]> {
    const read = async () => ({ sent: await this.#bytesSent(), costs: await this.costs() });
    const before = await read();
    await wait(seconds * 1000);
    const after = await read();
    const followers = this.ids.filter((id) => id !== this.leader);
    return followers.map((id) => {
      const sent = (after.sent.get(id) ?? 0) - (before.sent.get(id) ?? 0);
      const micros = (after.costs.get(id)?.cpuMicros ?? 0) - (before.costs.get(id)?.cpuMicros ?? 0);
      return { bytesPerS: sent / seconds, cpuMsPerS: micros / 1000 / seconds };
    });
  }

  /** Queries the number of bytes that each node has sent since it started. */
  async #bytesSent(): Promise<Map<string, number>> {
    const sent = new Map<string, number>();
    for (const id of this.ids) {
      const report = this.waitForReport('bytes', (bytes) => bytes.id === id);
      this.send(id, { kind: 'bytes' });
      sent.set(id, (await report).said);
    }
    return sent;
  }

  async close(): Promise<void> {
    process.off('exit', this.#killAll);
    await Promise.all(
      [...this.#children.values()].map(
        (child) => new Promise((resolve) => child.on('exit', resolve).kill('SIGKILL')),
      ),
    );
    if (this.#folder !== undefined) removeTempFolder(this.#folder);
  }
}
