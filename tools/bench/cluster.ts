/**
 * Controls a cluster of benchmark node processes: starts them, waits for them to commit a plan,
 * applies load and kills nodes.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { BenchNodeOptions, Order, Report } from './bench-node.ts';
import { benchDistrict } from './processes/bench-district.ts';
import type { Load, MeasuredCluster, Rest, RestingCluster } from './processes/measured-cluster.ts';
import { newFolder, removeFolder } from './processes/scratch.ts';
import type { Revision } from './revision.ts';

const WAIT_MS = 60_000;
/** Time allowed for a restarted node to rejoin the cluster. */
const REJOIN_MS = 1500;

export interface ClusterOptions {
  readonly port: number;
  readonly isDurable: boolean;
  /** URL of the inspector that all nodes stream to. */
  readonly inspect?: string;
  readonly revision: Revision;
}

/** CPU time and number of bus events of a node since it started. */
export interface NodeCost {
  readonly cpuMicros: number;
  readonly events: number;
}

export class Cluster implements MeasuredCluster, RestingCluster {
  readonly #program: string;
  readonly #inspect: string | undefined;
  readonly #district: DistrictFile;
  readonly #folder: string | undefined;
  readonly #children = new Map<string, ChildProcess>();
  readonly #reports = new EventEmitter();
  leader = '';
  term = 0;

  constructor(count: number, { port, isDurable, inspect, revision }: ClusterOptions) {
    this.#program = revision.benchNode;
    this.#inspect = inspect;
    this.#district = benchDistrict(count, port);
    this.#folder = isDurable ? newFolder(true) : undefined;
    this.#reports.setMaxListeners(0);
    for (const { node = '' } of this.#district.intersections) this.start(node);
  }

  start(id: string): void {
    const data = this.#folder === undefined ? {} : { data: join(this.#folder, id) };
    const inspect = this.#inspect === undefined ? {} : { inspect: this.#inspect };
    const options: BenchNodeOptions = { id, district: this.#district, ...data, ...inspect };
    const child = fork(this.#program, [JSON.stringify(options)]);
    this.#children.set(id, child);
    child.on('message', (report: Report) => {
      if (report.kind === 'elected' && report.term >= this.term) {
        this.leader = report.leader;
        this.term = report.term;
      }
      this.#reports.emit('report', report);
    });
  }

  /** Resolves with the first report of the given kind that satisfies `predicate`. */
  report<K extends Report['kind']>(
    kind: K,
    is: (report: Extract<Report, { kind: K }>) => boolean = () => true,
  ): Promise<Extract<Report, { kind: K }>> {
    return new Promise((resolve, reject) => {
      const limit = setTimeout(
        () => reject(new Error(`timed out waiting for a "${kind}" report`)),
        WAIT_MS,
      );
      const hear = (report: Report) => {
        if (report.kind !== kind || !is(report as Extract<Report, { kind: K }>)) return;
        clearTimeout(limit);
        this.#reports.off('report', hear);
        resolve(report as Extract<Report, { kind: K }>);
      };
      this.#reports.on('report', hear);
    });
  }

  /**
   * Waits until a plan that covers all intersections is committed, which implies that every node
   * has joined the cluster.
   */
  async agreed(): Promise<void> {
    const count = this.#district.intersections.length;
    await this.report('committed', ({ planned }) => planned === count);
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

  order(id: string, order: Order): void {
    this.#children.get(id)?.send(order);
  }

  kill(id: string): void {
    this.#children.get(id)?.kill('SIGKILL');
    this.#children.delete(id);
  }

  get ids(): string[] {
    return [...this.#children.keys()];
  }

  load(count: number, inFlight: number): Promise<Load> {
    const loaded = this.report('loaded');
    this.order(this.leader, { kind: 'load', plan: this.plan, count, inFlight });
    return loaded;
  }

  /** Queries the CPU time and event count of each node. */
  async costs(): Promise<Map<string, NodeCost>> {
    const costs = new Map<string, NodeCost>();
    for (const id of this.ids) {
      const report = this.report('cost', (cost) => cost.id === id);
      this.order(id, { kind: 'cost' });
      costs.set(id, await report);
    }
    return costs;
  }

  async cpuMicros(): Promise<number> {
    return [...(await this.costs()).values()].reduce((sum, { cpuMicros }) => sum + cpuMicros, 0);
  }

  async replaceLeader(): Promise<number> {
    const { leader: victim, term } = this;
    const committed = this.report('committed', (report) => report.term > term);
    const startMs = performance.now();
    this.kill(victim);
    await committed;
    const gapMs = performance.now() - startMs;
    this.start(victim);
    await this.report('committed', ({ id }) => id === victim);
    await wait(REJOIN_MS);
    return gapMs;
  }

  async rest(seconds: number): Promise<Rest[]> {
    const read = async () => ({ sent: await this.#bytesSent(), costs: await this.costs() });
    const before = await read();
    await wait(seconds * 1000);
    const after = await read();
    const backups = this.ids.filter((id) => id !== this.leader);
    return backups.map((id) => {
      const sent = (after.sent.get(id) ?? 0) - (before.sent.get(id) ?? 0);
      const micros = (after.costs.get(id)?.cpuMicros ?? 0) - (before.costs.get(id)?.cpuMicros ?? 0);
      return { bytesPerS: sent / seconds, cpuMsPerS: micros / 1000 / seconds };
    });
  }

  /** Queries the number of bytes that each node has sent since it started. */
  async #bytesSent(): Promise<Map<string, number>> {
    const sent = new Map<string, number>();
    for (const id of this.ids) {
      const report = this.report('bytes', (bytes) => bytes.id === id);
      this.order(id, { kind: 'bytes' });
      sent.set(id, (await report).said);
    }
    return sent;
  }

  async close(): Promise<void> {
    await Promise.all(
      [...this.#children.values()].map(
        (child) => new Promise((resolve) => child.on('exit', resolve).kill('SIGKILL')),
      ),
    );
    if (this.#folder !== undefined) removeFolder(this.#folder);
  }
}
