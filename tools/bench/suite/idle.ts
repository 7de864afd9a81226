/**
 * The `idle` benchmark: measures the CPU time and network traffic of followers while nothing is
 * committed.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from '../cluster.ts';
import { mapSamples, type Samples } from '../figure-table.ts';
import { EtcdCluster } from '../peers/etcd.ts';
import { SerfCluster } from '../peers/serf.ts';
import type { IdleCluster, IdleUsage } from '../processes/measured-cluster.ts';
import { type BenchRun, log, selectPeers } from './run.ts';

const SETTLE_MS = 5000;
/**
 * Duration of the measurement, long enough to include one of Serf's periodic full state
 * synchronisations.
 */
const IDLE_S = 30;

/**
 * Measures the idle resource usage of each follower once. All clusters run at the same time, so
 * that they are subject to the same host load.
 */
export const measureIdle = async (
  run: BenchRun,
  nodes: number,
  peers: readonly ('etcd' | 'Serf')[],
  settleMs = SETTLE_MS,
): Promise<Samples<IdleUsage>> => {
  log(`${nodes} idle nodes …`);
  const clusters = new Map<string, IdleCluster>();
  for (const [index, revision] of run.revisions.entries()) {
    const cluster = new Cluster(nodes, { port: run.port + 10 + index, isDurable: false, revision });
    await cluster.waitForFullPlan();
    clusters.set(revision.name, cluster);
  }
  for (const name of selectPeers(run, ...peers)) {
    const cluster = name === 'etcd' ? EtcdCluster.start(nodes, false) : SerfCluster.start(nodes);
    clusters.set(name, await cluster);
  }
  await wait(settleMs);
  const samples = await Promise.all(
    [...clusters].map(
      async ([name, cluster]) => [name, await cluster.measureIdle(IDLE_S)] as const,
    ),
  );
  await Promise.all([...clusters.values()].map((cluster) => cluster.close()));
  return new Map(samples);
};

export const benchIdle = async (run: BenchRun): Promise<void> => {
  for (const [nodes, peers] of [
    [5, ['etcd', 'Serf']],
    [16, []],
  ] as const) {
    const samples = await measureIdle(run, nodes, peers);
    run.table.addEach(
      { label: `bytes sent by an idle follower, ${nodes} nodes`, unit: 'B/s' },
      mapSamples(samples, ({ bytesPerS }) => bytesPerS),
    );
    run.table.addEach(
      { label: `CPU time of an idle follower, ${nodes} nodes`, unit: 'ms/s' },
      mapSamples(samples, ({ cpuMsPerS }) => cpuMsPerS),
    );
  }
};
