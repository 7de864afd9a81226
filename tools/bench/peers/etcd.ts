/** Runs etcd clusters with default settings, for comparison in benchmarks. */
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import {
  COMMIT_MS_MAX,
  type Load,
  type MeasuredCluster,
  type Rest,
  type RestingCluster,
  type Start,
} from '../processes/measured-cluster.ts';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { freePorts, newFolder, removeFolder } from '../processes/scratch.ts';
import { goProgram } from './go-program.ts';

/** Interval between attempts while the cluster has no leader. */
const TRY_MS = 10;

/**
 * Parses the total number of bytes that a member has sent to its peers from the output of
 * `/metrics`.
 */
export const bytesSentIn = (metrics: string): number =>
  [...metrics.matchAll(/^etcd_network_peer_sent_bytes_total\{.*\} (\S+)$/gm)].reduce(
    (sum, [, bytes]) => sum + Number(bytes),
    0,
  );

interface Member {
  readonly url: string;
  readonly args: readonly string[];
  process: MeasuredProcess;
}

const membersIn = async (folder: string, count: number): Promise<Member[]> => {
  const ports = await freePorts(2 * count);
  const places = Array.from({ length: count }, (_, place) => ({
    name: `e${place + 1}`,
    url: `http://127.0.0.1:${ports[2 * place]}`,
    peers: `http://127.0.0.1:${ports[2 * place + 1]}`,
  }));
  const all = places.map(({ name, peers }) => `${name}=${peers}`).join(',');
  return places.map(({ name, url, peers }) => {
    const args = [
      '--name',
      name,
      '--data-dir',
      join(folder, name),
      '--initial-cluster',
      all,
      '--listen-client-urls',
      url,
      '--advertise-client-urls',
      url,
      '--listen-peer-urls',
      peers,
      '--initial-advertise-peer-urls',
      peers,
    ];
    return { url, args, process: new MeasuredProcess('etcd', args) };
  });
};

const PUT = { method: 'POST', body: JSON.stringify({ key: btoa('plan'), value: btoa('x') }) };

/** Resolves when a write that was issued after this call is committed. */
const firstCommit = async ({ url }: Member): Promise<void> => {
  const untilMs = performance.now() + COMMIT_MS_MAX;
  let isCommitted = false;
  while (!isCommitted) {
    if (performance.now() > untilMs)
      throw new Error('timed out waiting for etcd to commit a write');
    // Without a leader, a write may block for a long time or be lost, so the next attempt does not
    // wait for the response.
    fetch(`${url}/v3/kv/put`, PUT).then(
      ({ ok }) => {
        isCommitted ||= ok;
      },
      () => {},
    );
    await wait(TRY_MS);
  }
};

export class EtcdCluster implements MeasuredCluster, RestingCluster {
  readonly #folder: string;
  readonly #members: readonly Member[];

  private constructor(folder: string, members: readonly Member[]) {
    this.#folder = folder;
    this.#members = members;
  }

  /** Starts a cluster and resolves when the first write is committed. */
  static async start(count: number, isDurable: boolean): Promise<EtcdCluster> {
    const folder = newFolder(isDurable);
    const members = await membersIn(folder, count);
    await Promise.all(members.map(firstCommit));
    return new EtcdCluster(folder, members);
  }

  async load(count: number, inFlight: number): Promise<Load> {
    const program = await goProgram('etcd-client');
    const { url } = await this.#leader();
    return new Promise((resolve) => {
      const client = new MeasuredProcess(program, [new URL(url).host], (line) => {
        if (line.startsWith('{')) client.kill().then(() => resolve(JSON.parse(line) as Load));
      });
      client.order(`${count} ${inFlight}`);
    });
  }

  async cpuMicros(): Promise<number> {
    return this.#members.reduce((sum, { process }) => sum + process.cpuMs * 1000, 0);
  }

  async replaceLeader(): Promise<number> {
    const leader = await this.#leader();
    const survivors = this.#members.filter((member) => member !== leader);
    const startMs = performance.now();
    const killed = leader.process.kill();
    await Promise.race(survivors.map(firstCommit));
    const gapMs = performance.now() - startMs;
    await killed;
    leader.process = new MeasuredProcess('etcd', leader.args);
    await firstCommit(leader);
    return gapMs;
  }

  async rest(seconds: number): Promise<Rest[]> {
    const leader = await this.#leader();
    const backups = this.#members.filter((member) => member !== leader);
    const sent = () => Promise.all(backups.map(async (one) => bytesSentIn(await metricsOf(one))));
    const cpu = () => backups.map(({ process }) => process.cpuMs);
    // Fetching the metrics consumes CPU time, so the CPU readings are taken between the two
    // fetches.
    const sentBefore = await sent();
    const cpuBefore = cpu();
    await wait(seconds * 1000);
    const cpuAfter = cpu();
    const sentAfter = await sent();
    const rate = (after: readonly number[], before: readonly number[], place: number) =>
      ((after[place] ?? 0) - (before[place] ?? 0)) / seconds;
    return backups.map((_, place) => ({
      bytesPerS: rate(sentAfter, sentBefore, place),
      cpuMsPerS: rate(cpuAfter, cpuBefore, place),
    }));
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map(({ process }) => process.kill()));
    removeFolder(this.#folder);
  }

  async #leader(): Promise<Member> {
    for (;;) {
      for (const member of this.#members) {
        if (/^etcd_server_is_leader 1$/m.test(await metricsOf(member))) return member;
      }
      await wait(TRY_MS);
    }
  }
}

const metricsOf = async ({ url }: Member): Promise<string> =>
  (await fetch(`${url}/metrics`)).text();

/** Measures the start-up of a single etcd member with its store on disk. */
export const startEtcd = async (): Promise<Start> => {
  const folder = newFolder(true);
  const startMs = performance.now();
  const [member] = await membersIn(folder, 1);
  if (!member) throw new Error('no etcd member was started');
  await firstCommit(member);
  const { cpuMs, residentMB } = member.process;
  const start = { ms: performance.now() - startMs, cpuMs, residentMB };
  await member.process.kill();
  removeFolder(folder);
  return start;
};
