/** Runs etcd clusters, by default with their own settings, for comparison in benchmarks. */
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import {
  COMMIT_TIMEOUT_MS,
  type Failure,
  type ForwardingCluster,
  type IdleCluster,
  type IdleUsage,
  type LoadResult,
  type MeasuredCluster,
  type Role,
  type StartupCost,
} from '../processes/measured-cluster.ts';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { createTempFolder, findFreePorts, removeTempFolder } from '../processes/scratch.ts';
import { buildGoProgram } from './go-program.ts';

/** Interval between write attempts while the cluster has no leader. */
const RETRY_INTERVAL_MS = 10;

/**
 * Parses the total number of bytes that a member has sent to its peers from the output of
 * `/metrics`.
 */
export const parseEtcdBytesSent = (metrics: string): number =>
  [...metrics.matchAll(/^etcd_network_peer_sent_bytes_total\{.*\} (\S+)$/gm)].reduce(
    (sum, [, bytes]) => sum + Number(bytes),
    0,
  );

interface Member {
  readonly url: string;
  readonly args: readonly string[];
  process: MeasuredProcess;
}

const startMembers = async (
  folder: string,
  count: number,
  flags: readonly string[] = [],
): Promise<Member[]> => {
  const ports = await findFreePorts(2 * count);
  const endpoints = Array.from({ length: count }, (_, index) => ({
    name: `e${index + 1}`,
    url: `http://127.0.0.1:${ports[2 * index]}`,
    peers: `http://127.0.0.1:${ports[2 * index + 1]}`,
  }));
  const initialCluster = endpoints.map(({ name, peers }) => `${name}=${peers}`).join(',');
  return endpoints.map(({ name, url, peers }) => {
    const args = [
      '--name',
      name,
      '--data-dir',
      join(folder, name),
      '--initial-cluster',
      initialCluster,
      '--listen-client-urls',
      url,
      '--advertise-client-urls',
      url,
      '--listen-peer-urls',
      peers,
      '--initial-advertise-peer-urls',
      peers,
      ...flags,
    ];
    return { url, args, process: new MeasuredProcess('etcd', args) };
  });
};

const PUT_REQUEST = {
  method: 'POST',
  body: JSON.stringify({ key: btoa('plan'), value: btoa('x') }),
};

/** Resolves when a write that was issued after this call is committed. */
const waitForCommit = async ({ url }: Member): Promise<void> => {
  const deadlineMs = performance.now() + COMMIT_TIMEOUT_MS;
  let isCommitted = false;
  while (!isCommitted) {
    if (performance.now() > deadlineMs)
      throw new Error('timed out waiting for etcd to commit a write');
    // While the cluster has no leader, a write may block for a long time or be lost. Each retry is
    // therefore sent without waiting for the previous response.
    fetch(`${url}/v3/kv/put`, PUT_REQUEST).then(
      ({ ok }) => {
        isCommitted ||= ok;
      },
      () => {},
    );
    await wait(RETRY_INTERVAL_MS);
  }
};

export class EtcdCluster implements MeasuredCluster, ForwardingCluster, IdleCluster {
  readonly #folder: string;
  readonly #members: readonly Member[];

  private constructor(folder: string, members: readonly Member[]) {
    this.#folder = folder;
    this.#members = members;
  }

  /** Starts a cluster and resolves when the first write is committed. */
  static async start(
    count: number,
    isDurable: boolean,
    flags?: readonly string[],
  ): Promise<EtcdCluster> {
    const folder = createTempFolder(isDurable);
    const members = await startMembers(folder, count, flags);
    await Promise.all(members.map(waitForCommit));
    return new EtcdCluster(folder, members);
  }

  /** @param values Each write replaces the value of a random one of `keyCount` keys. */
  async load(
    count: number,
    inFlight: number,
    at: Role = 'leader',
    values = { keyCount: 1, valueBytes: 256 },
  ): Promise<LoadResult> {
    const program = await buildGoProgram('etcd-client');
    const leader = await this.#findLeader();
    const { url } = this.#members.find((one) => (one === leader) === (at === 'leader')) ?? leader;
    return new Promise((resolve) => {
      const args = [new URL(url).host, `${values.keyCount}`, `${values.valueBytes}`];
      const client = new MeasuredProcess(program, args, (line) => {
        if (line.startsWith('{')) client.kill().then(() => resolve(JSON.parse(line) as LoadResult));
      });
      client.writeLine(`${count} ${inFlight}`);
    });
  }

  async cpuMicros(): Promise<number> {
    return this.#members.reduce((sum, { process }) => sum + process.cpuMs * 1000, 0);
  }

  async replaceLeader(failure: Failure): Promise<number> {
    const leader = await this.#findLeader();
    const survivors = this.#members.filter((member) => member !== leader);
    const startMs = performance.now();
    const end = leader.process.fail(failure);
    await Promise.race(survivors.map(waitForCommit));
    const gapMs = performance.now() - startMs;
    await end();
    leader.process = new MeasuredProcess('etcd', leader.args);
    await waitForCommit(leader);
    return gapMs;
  }

  async measureIdle(seconds: number): Promise<IdleUsage[]> {
    const leader = await this.#findLeader();
    const followers = this.#members.filter((member) => member !== leader);
    const readBytesSent = () =>
      Promise.all(followers.map(async (one) => parseEtcdBytesSent(await fetchMetrics(one))));
    const readCpuMs = () => followers.map(({ process }) => process.cpuMs);
    // Fetching etcd's metrics consumes CPU time. To exclude that cost, measure CPU time only
    // between the two fetches.
    const sentBefore = await readBytesSent();
    const cpuBefore = readCpuMs();
    await wait(seconds * 1000);
    const cpuAfter = readCpuMs();
    const sentAfter = await readBytesSent();
    const rate = (after: readonly number[], before: readonly number[], index: number) =>
      ((after[index] ?? 0) - (before[index] ?? 0)) / seconds;
    return followers.map((_, index) => ({
      bytesPerS: rate(sentAfter, sentBefore, index),
      cpuMsPerS: rate(cpuAfter, cpuBefore, index),
    }));
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map(({ process }) => process.kill()));
    removeTempFolder(this.#folder);
  }

  async #findLeader(): Promise<Member> {
    for (;;) {
      for (const member of this.#members) {
        if (/^etcd_server_is_leader 1$/m.test(await fetchMetrics(member))) return member;
      }
      await wait(RETRY_INTERVAL_MS);
    }
  }
}

const fetchMetrics = async ({ url }: Member): Promise<string> =>
  (await fetch(`${url}/metrics`)).text();

/** Measures the start-up of a single etcd member with its store on disk. */
export const startEtcd = async (): Promise<StartupCost> => {
  const folder = createTempFolder(true);
  const startMs = performance.now();
  const [member] = await startMembers(folder, 1);
  if (!member) throw new Error('no etcd member was started');
  await waitForCommit(member);
  const { cpuMs, residentMB } = member.process;
  const start = { ms: performance.now() - startMs, cpuMs, residentMB };
  await member.process.kill();
  removeTempFolder(folder);
  return start;
};
