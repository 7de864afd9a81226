/**
 * Runs Serf clusters for comparison in benchmarks. Serf provides membership and failure detection
 * like a Greenwave node, but no consensus.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { IdleCluster, IdleUsage } from '../processes/measured-cluster.ts';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { findFreePorts } from '../processes/scratch.ts';

/**
 * Length of the intervals in which Serf aggregates its metrics. Serf keeps one minute of these
 * metrics.
 */
const INTERVAL_S = 10;
/** Time allowed for an agent to print its metrics. */
const DUMP_WAIT_MS = 1000;

/**
 * Sums the bytes that an agent sent in the intervals starting at or after `sinceMs`. `lines` is the
 * metrics dump that the agent prints on SIGUSR1.
 */
export const parseSerfBytesSent = (sinceMs: number, lines: readonly string[]): number => {
  const pattern = /^\[(\S+ \S+) .*\]\[C\] '\S+\.memberlist\.(?:udp|tcp)\.sent': .*\bSum: ([\d.]+)/;
  let sum = 0;
  for (const line of lines) {
    const [, time, bytes] = pattern.exec(line) ?? [];
    if (time !== undefined && Date.parse(`${time}Z`) >= sinceMs) sum += Number(bytes);
  }
  return sum;
};

interface Agent {
  readonly process: MeasuredProcess;
  readonly lines: string[];
}

export class SerfCluster implements IdleCluster {
  readonly #agents: readonly Agent[];

  private constructor(agents: readonly Agent[]) {
    this.#agents = agents;
  }

  static async start(count: number): Promise<SerfCluster> {
    const ports = await findFreePorts(2 * count);
    const agents = Array.from({ length: count }, (_, index) => {
      const [bind, rpc] = ports.slice(2 * index).map((port) => `127.0.0.1:${port}`);
      const args = [`-node=s${index + 1}`, `-bind=${bind}`, `-rpc-addr=${rpc}`];
      const join = [`-retry-join=127.0.0.1:${ports[0]}`, '-retry-interval=1s'];
      const lines: string[] = [];
      const onLine = (line: string) => void lines.push(line);
      return { process: new MeasuredProcess('serf', ['agent', ...args, ...join], onLine), lines };
    });
    return new SerfCluster(agents);
  }

  /**
   * Serf aggregates its metrics in fixed intervals. This function measures only complete intervals,
   * so it first waits for the next one to start.
   */
  async measureIdle(seconds: number): Promise<IdleUsage[]> {
    const intervalMs = INTERVAL_S * 1000;
    await wait(intervalMs - (Date.now() % intervalMs));
    const sinceMs = Math.round(Date.now() / intervalMs) * intervalMs;
    const measuredS = Math.ceil(seconds / INTERVAL_S) * INTERVAL_S;
    const before = this.#agents.map(({ process }) => process.cpuMs);
    await wait(measuredS * 1000);
    const after = this.#agents.map(({ process }) => process.cpuMs);
    for (const { process } of this.#agents) process.signal('SIGUSR1');
    await wait(DUMP_WAIT_MS);
    return this.#agents.map(({ lines }, index) => ({
      bytesPerS: parseSerfBytesSent(sinceMs, lines) / measuredS,
      cpuMsPerS: ((after[index] ?? 0) - (before[index] ?? 0)) / measuredS,
    }));
  }

  async close(): Promise<void> {
    await Promise.all(this.#agents.map(({ process }) => process.kill()));
  }
}
