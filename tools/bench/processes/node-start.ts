/**
 * Measures the time and resources that a single-node district needs from process start to its first
 * commit.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createBenchDistrict } from './bench-district.ts';
import type { StartupCost } from './measured-cluster.ts';
import { MeasuredProcess } from './measured-process.ts';
import { createTempFolder, findFreePorts, removeTempFolder } from './scratch.ts';

/**
 * Measures the start-up of `greenwave node` with a store on disk. `cli` is the path of a revision's
 * CLI entry point.
 */
export const startNode = async (cli: string): Promise<StartupCost> => {
  const folder = createTempFolder(true);
  const [port = 0, discovery = 0] = await findFreePorts(2);
  const file = join(folder, 'district.json');
  writeFileSync(file, JSON.stringify(createBenchDistrict(1, discovery)));
  const options = ['--data', join(folder, 'store'), '--port', `${port}`];
  // No lamp driver is started for this benchmark, because the node can commit log entries without
  // one.
  const args = [cli, 'node', file, 'n1', '--json', '--lamps', 'own', ...options];
  const { promise: hasCommitted, resolve: onCommitted } = Promise.withResolvers<void>();
  const startMs = performance.now();
  const node = new MeasuredProcess(process.execPath, args, (text) => {
    if (!text.startsWith('{')) return;
    const line = JSON.parse(text) as JournalLine;
    if (line.kind === 'fact' && line.event.type === 'replica.committed') onCommitted();
  });
  await hasCommitted;
  const ms = performance.now() - startMs;
  const { cpuMs, residentMB } = node;
  await node.kill();
  removeTempFolder(folder);
  return { ms, cpuMs, residentMB };
};
