/** The `children` benchmark: a replicated actor with thousands of children of 1 kB, beside etcd. */
import { ActorCluster } from '../actor-cluster.ts';
import { mapSamples } from '../figure-table.ts';
import { EtcdCluster } from '../peers/etcd.ts';
import { type LoadedSystem, measureThroughput, VOTERS } from './consensus.ts';
import { type BenchRun, log, sampleAlternately, selectPeers } from './run.ts';

const CHILD_COUNTS = [1_000, 10_000];
const VALUE_BYTES = 1_000;
const SPAWNS = 50;

const startEtcd = async (run: BenchRun): Promise<(LoadedSystem & { etcd: EtcdCluster })[]> => {
  if (selectPeers(run, 'etcd').length === 0) return [];
  const etcd = await EtcdCluster.start(VOTERS, true);
  const values = { keyCount: Math.max(...CHILD_COUNTS), valueBytes: VALUE_BYTES };
  const cluster = {
    load: (count: number, inFlight: number) => etcd.load(count, inFlight, 'leader', values),
    cpuMicros: () => etcd.cpuMicros(),
  };
  return [{ name: 'etcd', cluster, etcd }];
};

export const benchChildren = async (run: BenchRun): Promise<void> => {
  const actors = CHILD_COUNTS.map((count, k) => {
    const options = { port: run.port + k, valueCount: 1, hasKeys: false, childBytes: VALUE_BYTES };
    return {
      name: `${count} children`,
      count,
      cluster: new ActorCluster(VOTERS, run.current, options),
    };
  });
  for (const { name, count, cluster } of actors) {
    log(`spawning ${name} …`);
    await cluster.spawn(count, 64);
  }
  const peers = await startEtcd(run);
  const loads = await measureThroughput(run, [...actors, ...peers]);
  await Promise.all(peers.map(({ etcd }) => etcd.close()));
  const add = (label: string, unit: string, samples: ReadonlyMap<string, readonly number[]>) =>
    run.table.addEach({ label, unit }, samples);
  const sample = (rounds: number, measure: (cluster: ActorCluster) => Promise<number>) =>
    sampleAlternately(actors, rounds, ({ cluster }) => measure(cluster));
  add(
    'throughput, 64 in flight',
    'commits/s',
    mapSamples(loads, ({ commitsPerS }) => commitsPerS),
  );
  add(
    'CPU time per commit, 64 in flight',
    'µs',
    mapSamples(loads, ({ cpuMicros }) => cpuMicros),
  );
  add(
    'resident memory of the largest member',
    'MB',
    await sample(1, async (one) => one.residentMB),
  );
  add(
    'spawn latency',
    'ms',
    await sample(SPAWNS, async (one) => (await one.spawn(1, 1)).seconds * 1000),
  );
  log('failovers …');
  const replacements = await sampleAlternately(actors, run.options.loads, ({ cluster }) =>
    cluster.replaceLeader(),
  );
  add(
    'failover time, crash',
    'ms',
    mapSamples(replacements, ({ failoverMs }) => failoverMs),
  );
  add(
    'start and catch-up of an empty member',
    'ms',
    mapSamples(replacements, ({ catchUpMs }) => catchUpMs),
  );
  await Promise.all(actors.map(({ cluster }) => cluster.close()));
};
