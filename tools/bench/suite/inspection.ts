/**
 * The `inspect` benchmark: measures the CPU time that streaming to the inspector adds to each
 * event. Two clusters run at the same time, and only one of them streams.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { InspectorServer } from '../../../visualizer/inspector/server.ts';
import { Cluster } from '../cluster.ts';
import { formatTwoDigits, summariseSamples } from '../statistics.ts';
import { type BenchRun, log } from './run.ts';

const WORKLOADS: Readonly<Record<string, (cluster: Cluster) => Promise<unknown>>> = {
  idle: () => wait(5000),
  'under load': (cluster) => cluster.load(300, 2),
};

/** Returns each node's CPU time per event during the workload, in microseconds. */
const measureEventCosts = async (
  cluster: Cluster,
  workload: (cluster: Cluster) => Promise<unknown>,
): Promise<number[]> => {
  const before = await cluster.costs();
  await workload(cluster);
  return [...(await cluster.costs())].map(([id, { cpuMicros, events }]) => {
    const start = before.get(id) ?? { cpuMicros: 0, events: 0 };
    return (cpuMicros - start.cpuMicros) / (events - start.events);
  });
};

export const benchInspection = async (run: BenchRun): Promise<void> => {
  log('inspection …');
  const { current: revision, port, table } = run;
  const server = new InspectorServer({
    bytesMax: 64 * 2 ** 20,
    frame: new URL('http://127.0.0.1'),
    onEvent: () => {},
  });
  const inspect = `ws://127.0.0.1:${await server.listen(0)}`;
  const plain = new Cluster(5, { port: port + 40, isDurable: false, revision });
  const inspected = new Cluster(5, { port: port + 41, isDurable: false, revision, inspect });
  await Promise.all([plain.waitForFullPlan(), inspected.waitForFullPlan()]);
  for (const [name, workload] of Object.entries(WORKLOADS)) {
    const plainCosts: number[] = [];
    const inspectedCosts: number[] = [];
    for (let round = 0; round < run.options.loads; round += 1) {
      const costs = await Promise.all([
        measureEventCosts(plain, workload),
        measureEventCosts(inspected, workload),
      ]);
      plainCosts.push(...costs[0]);
      inspectedCosts.push(...costs[1]);
    }
    const label = `CPU time per event, ${name}`;
    const limit = `${formatTwoDigits(2 * summariseSamples(plainCosts).median)} (2 × not inspected)`;
    table.add({ label, unit: 'µs' }, plainCosts);
    table.add({ label: `${label}, inspected`, unit: 'µs', limit }, inspectedCosts);
  }
  await Promise.all([plain.close(), inspected.close()]);
  server.close();
};
