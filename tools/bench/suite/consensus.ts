/** Starts and loads clusters of three voters, and has the `failover` benchmark. */
import { Cluster } from '../cluster.ts';
import type { Samples } from '../figure-table.ts';
import { EtcdCluster } from '../peers/etcd.ts';
import { HashicorpRaftCluster } from '../peers/hashicorp-raft.ts';
import type { Failure, LoadedCluster, MeasuredCluster } from '../processes/measured-cluster.ts';
import { type BenchRun, log, sampleAlternately, selectPeers } from './run.ts';

export const VOTERS = 3;
const WARM_UP_COMMANDS = 500;
const THROUGHPUT_COMMANDS = 4000;
const IN_FLIGHT = 64;

interface NamedCluster {
  readonly name: string;
  readonly cluster: MeasuredCluster;
}

/**
 * Starts one cluster per Greenwave revision and one per installed third-party system, calls
 * `measure`, and then stops the clusters.
 */
export const withVoters = async <Result>(
  run: BenchRun,
  storage: 'memory' | 'disk',
  measure: (clusters: readonly NamedCluster[]) => Promise<Result>,
): Promise<Result> => {
  const isDurable = storage === 'disk';
  const clusters: NamedCluster[] = [];
  for (const [index, revision] of run.revisions.entries()) {
    const cluster = new Cluster(VOTERS, { port: run.port + index, isDurable, revision });
    await cluster.waitForFullPlan();
    clusters.push({ name: revision.name, cluster });
  }
  for (const name of selectPeers(run, 'etcd', 'hashicorp/raft')) {
    const peer = name === 'etcd' ? EtcdCluster : HashicorpRaftCluster;
    clusters.push({ name, cluster: await peer.start(VOTERS, isDurable) });
  }
  const result = await measure(clusters);
  await Promise.all(clusters.map(({ cluster }) => cluster.close()));
  return result;
};

export interface LoadedSystem {
  readonly name: string;
  readonly cluster: LoadedCluster;
}

export interface LoadSample {
  readonly commitsPerS: number;
  readonly latenciesMs: readonly number[];
  /** CPU time per commit, summed over all nodes. */
  readonly cpuMicros: number;
}

export const measureLoad = (
  run: BenchRun,
  systems: readonly LoadedSystem[],
  { count, inFlight }: { readonly count: number; readonly inFlight: number },
): Promise<Samples<LoadSample>> =>
  sampleAlternately(systems, run.options.loads, async ({ cluster }) => {
    const cpuBefore = await cluster.cpuMicros();
    const { seconds, latenciesMs } = await cluster.load(count, inFlight);
    const cpuMicros = ((await cluster.cpuMicros()) - cpuBefore) / count;
    return { commitsPerS: count / seconds, latenciesMs, cpuMicros };
  });

export const measureThroughput = async (
  run: BenchRun,
  systems: readonly LoadedSystem[],
): Promise<Samples<LoadSample>> => {
  log('commit throughput …');
  for (const { cluster } of systems) await cluster.load(WARM_UP_COMMANDS, 8);
  return measureLoad(run, systems, { count: THROUGHPUT_COMMANDS, inFlight: IN_FLIGHT });
};

/** Measures the time from the leader's failure to the next commit, in milliseconds. */
export const measureFailover = (run: BenchRun, failure: Failure): Promise<Samples<number>> => {
  log(`${run.options.kills} failovers (${failure}) …`);
  return withVoters(run, 'disk', (clusters) =>
    sampleAlternately(clusters, run.options.kills, ({ cluster }) => cluster.replaceLeader(failure)),
  );
};

export const benchFailover = async (run: BenchRun): Promise<void> => {
  for (const failure of ['crash', 'silent'] as const) {
    const samples = await measureFailover(run, failure);
    run.table.addEach({ label: `failover time, ${failure}`, unit: 'ms' }, samples);
  }
};
