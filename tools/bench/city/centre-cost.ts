/**
 * Measures the CPU time, memory and event latency of `greenwave centre` while simulated districts
 * publish messages at realistic rates.
 */
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { createTempFolder, findFreePorts, removeTempFolder } from '../processes/scratch.ts';
import { NatsServer } from './nats-server.ts';
import { SimulatedCity } from './simulated-city.ts';

/**
 * Warm-up time, long enough for every intersection to publish one batch of controller log events.
 */
const WARM_UP_MS = 65_000;
const SAMPLE_MS = 10_000;

export interface CentreCost {
  /** CPU usage of the control centre in each sample, as a percentage of one core. */
  readonly cpuPercent: number[];
  readonly serverCpuPercent: number[];
  readonly memoryMB: number[];
  /** Latency of each event, from its creation until the control centre prints it. */
  readonly delaysMs: number[];
}

interface CitySize {
  readonly districts: number;
  readonly intersections: number;
  readonly samples: number;
}

export const measureCentreCost = async (dist: string, size: CitySize): Promise<CentreCost> => {
  const folder = createTempFolder(true);
  const [port = 0] = await findFreePorts(1);
  const server = new NatsServer(port, folder);
  const serverProcess = await server.start();
  const connection = await connect({ servers: server.url });
  const city = new SimulatedCity(connection, size.districts, size.intersections);
  const delaysMs: number[] = [];
  const program = join(dist, 'bin/greenwave.js');
  const options = ['--nats', server.url, '--json', '--page-port', '0'];
  const centre = new MeasuredProcess(process.execPath, [program, 'centre', ...options], (text) => {
    const line = JSON.parse(text) as { t: number; happening?: { atMs: number } };
    if (line.happening) delaysMs.push(line.t - line.happening.atMs);
  });
  city.start();
  await wait(WARM_UP_MS);
  delaysMs.length = 0;
  const cost: CentreCost = { cpuPercent: [], serverCpuPercent: [], memoryMB: [], delaysMs };
  for (let sample = 0; sample < size.samples; sample += 1) {
    const before = [performance.now(), centre.cpuMs, serverProcess.cpuMs] as const;
    await wait(SAMPLE_MS);
    const toPercent = (cpuMs: number) => (100 * cpuMs) / (performance.now() - before[0]);
    cost.cpuPercent.push(toPercent(centre.cpuMs - before[1]));
    cost.serverCpuPercent.push(toPercent(serverProcess.cpuMs - before[2]));
    cost.memoryMB.push(centre.residentMB);
  }
  city.stop();
  await centre.kill();
  void connection.close().catch(() => {});
  await server.stop();
  removeTempFolder(folder);
  return cost;
};
