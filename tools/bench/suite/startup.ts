/**
 * The `startup` benchmark: measures the start-up time and memory of one node, and the start-up time
 * of `greenwave up`.
 */
import { mapSamples, type Samples } from '../figure-table.ts';
import { startEtcd } from '../peers/etcd.ts';
import { startRaftNode } from '../peers/hashicorp-raft.ts';
import { type DistrictStart, startDistrict } from '../processes/district-start.ts';
import type { StartupCost } from '../processes/measured-cluster.ts';
import { startNode } from '../processes/node-start.ts';
import { type BenchRun, log, sampleAlternately, selectPeers } from './run.ts';

/**
 * Measures the time and resources that a single-node cluster needs from process start to its first
 * commit.
 */
export const measureNodeStart = (run: BenchRun): Promise<Samples<StartupCost>> => {
  log('start-up of one node …');
  const startPeer = { etcd: startEtcd, 'hashicorp/raft': startRaftNode };
  const systems = [
    ...run.revisions.map(({ name, cli }) => ({ name, start: () => startNode(cli) })),
    ...selectPeers(run, 'etcd', 'hashicorp/raft').map((name) => ({ name, start: startPeer[name] })),
  ];
  return sampleAlternately(systems, run.options.loads, ({ start }) => start());
};

/** Measures `greenwave up` until all lamps are lit and a leader is elected. */
export const measureDistrictStart = (run: BenchRun): Promise<Samples<DistrictStart>> => {
  log('greenwave up …');
  return sampleAlternately(run.revisions, run.options.loads, ({ cli }) => startDistrict(cli));
};

export const benchStartup = async (run: BenchRun): Promise<void> => {
  const { table } = run;
  const starts = await measureNodeStart(run);
  table.addEach(
    { label: 'one node, time to first commit', unit: 'ms' },
    mapSamples(starts, ({ ms }) => ms),
  );
  table.addEach(
    { label: 'one node, CPU time to first commit', unit: 'ms' },
    mapSamples(starts, ({ cpuMs }) => cpuMs),
  );
  table.addEach(
    { label: 'one node, resident memory at first commit', unit: 'MB' },
    mapSamples(starts, ({ residentMB }) => residentMB),
  );
  table.addEach(
    { label: 'greenwave up, time to first leader', unit: 'ms' },
    mapSamples(await measureDistrictStart(run), ({ ms }) => ms),
  );
};
