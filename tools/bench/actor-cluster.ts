/** Runs the members of a replicated actor as processes, with their stores on disk. */
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import type { ActorMemberOptions, ActorReport } from './actor-member.ts';
import {
  COMMIT_TIMEOUT_MS,
  type ForwardingCluster,
  type LoadResult,
  type Role,
} from './processes/measured-cluster.ts';
import { MeasuredProcess } from './processes/measured-process.ts';
import { createTempFolder, removeTempFolder } from './processes/scratch.ts';
import type { Revision } from './revision.ts';

export class ActorCluster implements ForwardingCluster {
  readonly #folder = createTempFolder(true);
  readonly #members = new Map<string, MeasuredProcess>();
  readonly #reports = new EventEmitter();
  readonly #start: (id: string) => void;
  #leader: string | undefined;

  constructor(
    count: number,
    { actorMember }: Revision,
    shared: Pick<ActorMemberOptions, 'port' | 'valueCount' | 'hasKeys' | 'childBytes'>,
  ) {
    this.#start = (id) => {
      const options: ActorMemberOptions = {
        ...shared,
        id,
        data: join(this.#folder, id),
        expect: count,
      };
      const args = [actorMember, JSON.stringify(options)];
      const onLine = (line: string) => line.startsWith('{') && this.#receive(JSON.parse(line), id);
      this.#members.set(id, new MeasuredProcess(process.execPath, args, onLine));
    };
    for (let number = 1; number <= count; number += 1) this.#start(`m${number}`);
  }

  get residentMB(): number {
    return Math.max(...[...this.#members.values()].map(({ residentMB }) => residentMB));
  }

  load(count: number, inFlight: number, at: Role = 'leader'): Promise<LoadResult> {
    return this.#request(`${count} ${inFlight}`, at);
  }

  spawn(count: number, inFlight: number): Promise<LoadResult> {
    return this.#request(`${count} ${inFlight} spawn`, 'leader');
  }

  /** Kills the leader, and replaces it by a member with an empty store. */
  async replaceLeader(): Promise<{ failoverMs: number; catchUpMs: number }> {
    const id = this.#leader ?? '';
    const killedMs = performance.now();
    await this.#members.get(id)?.kill();
    this.#members.delete(id);
    await this.load(1, 1, 'follower');
    const startedMs = performance.now();
    const successor = `${id}r`;
    this.#start(successor);
    const awaitReport = async (name: string) => {
      await once(this.#reports, name, { signal: AbortSignal.timeout(COMMIT_TIMEOUT_MS) });
      return performance.now() - startedMs;
    };
    const [catchUpMs = 0] = await Promise.all(
      [`${successor} follows`, `${successor} votes`].map(awaitReport),
    );
    return { failoverMs: startedMs - killedMs, catchUpMs };
  }

  async cpuMicros(): Promise<number> {
    return [...this.#members.values()].reduce((sum, { cpuMs }) => sum + cpuMs * 1000, 0);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#members.values()].map((member) => member.kill()));
    removeTempFolder(this.#folder);
  }

  async #request(line: string, at: Role): Promise<LoadResult> {
    if (this.#leader === undefined)
      await once(this.#reports, 'elected', { signal: AbortSignal.timeout(COMMIT_TIMEOUT_MS) });
    const [, member] =
      [...this.#members].find(([id]) => (id === this.#leader) === (at === 'leader')) ?? [];
    member?.writeLine(line);
    const [result] = await once(this.#reports, 'loaded');
    return result;
  }

  #receive(report: ActorReport, id: string): void {
    if (report.kind !== 'leader')
      this.#reports.emit(report.kind === 'voting' ? `${id} votes` : 'loaded', report);
    else if (report.leader !== null) {
      this.#leader = report.leader;
      this.#reports.emit('elected');
      this.#reports.emit(`${id} follows`);
    }
  }
}
