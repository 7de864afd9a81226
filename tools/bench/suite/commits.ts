/** The `commits` benchmark: the rate, latency and CPU time of commits among three voters. */
import { ActorCluster } from '../actor-cluster.ts';
import type { ActorMemberOptions } from '../actor-member.ts';
import { mapSamples } from '../figure-table.ts';
import { EtcdCluster } from '../peers/etcd.ts';
import type { ForwardingCluster } from '../processes/measured-cluster.ts';
import type { Revision } from '../revision.ts';
import {
  type LoadedSystem,
  measureLoad,
  measureThroughput,
  VOTERS,
  withVoters,
} from './consensus.ts';
import { type BenchRun, log, sampleAlternately } from './run.ts';

/** V8 optimises a function only after many calls, and a batch of events makes only one call. */
const WARM_UP_ROUNDS = 5;
const LATENCY_COMMANDS = 200;
/** So many values of 256 bytes make a state of 100 kB. */
const LARGE_VALUE_COUNT = 386;

const atFollower = (name: string, cluster: ForwardingCluster): LoadedSystem => ({
  name: `${name}, at a follower`,
  cluster: {
    load: (count, inFlight) => cluster.load(count, inFlight, 'follower'),
    cpuMicros: () => cluster.cpuMicros(),
  },
});

const compare = async (run: BenchRun, storage: string, systems: readonly LoadedSystem[]) => {
  log(`commit latency, ${storage} …`);
  await sampleAlternately(systems, WARM_UP_ROUNDS, ({ cluster }) =>
    cluster.load(LATENCY_COMMANDS, 1),
  );
  const single = await measureLoad(run, systems, { count: LATENCY_COMMANDS, inFlight: 1 });
  const parallel = await measureThroughput(run, systems);
  const latencies = [...single].map(([name, loads]): [string, number[]] => [
    name,
    loads.flatMap(({ latenciesMs }) => latenciesMs),
  ]);
  const add = (label: string, unit: string, samples: ReadonlyMap<string, readonly number[]>) =>
    run.table.addEach({ label: `${label}, ${storage}`, unit }, samples);
  add('commit latency, 1 in flight', 'ms', new Map(latencies));
  add(
    'CPU time per commit, 1 in flight',
    'µs',
    mapSamples(single, ({ cpuMicros }) => cpuMicros),
  );
  add(
    'throughput, 64 in flight',
    'commits/s',
    mapSamples(parallel, ({ commitsPerS }) => commitsPerS),
  );
  add(
    'CPU time per commit, 64 in flight',
    'µs',
    mapSamples(parallel, ({ cpuMicros }) => cpuMicros),
  );
};

export const benchCommits = async (run: BenchRun): Promise<void> => {
  await withVoters(run, 'memory', (clusters) => compare(run, 'memory', clusters));
  await withVoters(run, 'disk', async (clusters) => {
    const actors: ActorCluster[] = [];
    const start = (revision: Revision, options: Partial<ActorMemberOptions> = {}) => {
      const port = run.port + run.revisions.length + actors.length;
      const cluster = new ActorCluster(VOTERS, revision, {
        port,
        valueCount: 1,
        hasKeys: false,
        ...options,
      });
      actors.push(cluster);
      return cluster;
    };
    const name = 'replicated actor';
    const small = start(run.current);
    await compare(run, 'disk', [
      { name, cluster: small },
      atFollower(name, small),
      { name: `${name}, with keys`, cluster: start(run.current, { hasKeys: true }) },
      {
        name: `${name}, state of 100 kB`,
        cluster: start(run.current, { valueCount: LARGE_VALUE_COUNT }),
      },
      ...(run.baseline
        ? [{ name: `${name}, ${run.baseline.name}`, cluster: start(run.baseline) }]
        : []),
      ...clusters.flatMap(({ name, cluster }) => [
        { name, cluster },
        ...(cluster instanceof EtcdCluster ? [atFollower(name, cluster)] : []),
      ]),
    ]);
    await Promise.all(actors.map((cluster) => cluster.close()));
  });
};
