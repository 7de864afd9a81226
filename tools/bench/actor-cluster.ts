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
  #leader: string | undefined;

  constructor(
    count: number,
    { actorMember }: Revision,
    shared: Pick<ActorMemberOptions, 'port' | 'valueCount' | 'hasKeys'>,
  ) {
    for (let number = 1; number <= count; number += 1) {
      const id = `m${number}`;
      const data = join(this.#folder, id);
      const options: ActorMemberOptions = { ...shared, id, data, expect: count };
      const args = [actorMember, JSON.stringify(options)];
      const onLine = (line: string) => line.startsWith('{') && this.#receive(JSON.parse(line));
      this.#members.set(id, new MeasuredProcess(process.execPath, args, onLine));
    }
  }

  async load(count: number, inFlight: number, at: Role = 'leader'): Promise<LoadResult> {
    if (this.#leader === undefined)
      await once(this.#reports, 'elected', { signal: AbortSignal.timeout(COMMIT_TIMEOUT_MS) });
    const [, member] =
      [...this.#members].find(([id]) => (id === this.#leader) === (at === 'leader')) ?? [];
    member?.writeLine(`${count} ${inFlight}`);
    const [result] = await once(this.#reports, 'loaded');
    return result;
  }

  async cpuMicros(): Promise<number> {
    return [...this.#members.values()].reduce((sum, { cpuMs }) => sum + cpuMs * 1000, 0);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#members.values()].map((member) => member.kill()));
    removeTempFolder(this.#folder);
  }

  #receive(report: ActorReport): void {
    if (report.kind === 'loaded') this.#reports.emit('loaded', report);
    else if (report.leader !== null) {
      this.#leader = report.leader;
      this.#reports.emit('elected');
    }
  }
}
