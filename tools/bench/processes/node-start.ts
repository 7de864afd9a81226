/**
 * Measures starts: of a node alone in its district, until its first commit, and of the program that
 * only says its version, beside Node.js that does nothing.
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { benchDistrict } from './bench-district.ts';
import type { Start } from './measured-cluster.ts';
import { MeasuredProcess } from './measured-process.ts';
import { freePorts, newFolder, removeFolder } from './scratch.ts';

/** Starts `greenwave node` of a built revision alone, with a store on disk. */
export const startNode = async (dist: string): Promise<Start> => {
  const folder = newFolder(true);
  const [port = 0, discovery = 0] = await freePorts(2);
  const file = join(folder, 'district.json');
  writeFileSync(file, JSON.stringify(benchDistrict(1, discovery)));
  const options = ['--data', join(folder, 'store'), '--port', `${port}`];
  // Nobody is there to drive its lamps, and it agrees without them.
  const args = [
    join(dist, 'bin/greenwave.js'),
    'node',
    file,
    'n1',
    '--json',
    '--lamps',
    'own',
    ...options,
  ];
  const times = new Map<string, number>();
  let committed = () => {};
  const hasCommitted = new Promise<void>((resolve) => {
    committed = resolve;
  });
  const startMs = performance.now();
  const node = new MeasuredProcess(process.execPath, args, (text) => {
    if (!text.startsWith('{')) return;
    const line = JSON.parse(text) as JournalLine;
    if (line.kind !== 'fact') return;
    const { type } = line.event;
    if (!times.has(type)) times.set(type, line.t);
    if (type === 'replica.committed') committed();
  });
  await hasCommitted;
  const ms = performance.now() - startMs;
  const { cpuMs, residentMB } = node;
  await node.kill();
  removeFolder(folder);
  // It must look for others before it may found a district, and the contract says how long.
  const waitedMs = (times.get('genesis.formed') ?? 0) - (times.get('wire.opened') ?? 0);
  return { ms, cpuMs, residentMB, waitedMs };
};

/** How long Node.js takes with these arguments, from start to end. In milliseconds. */
export const durationOf = (...args: string[]): number => {
  const startMs = performance.now();
  const { status } = spawnSync(process.execPath, args);
  if (status !== 0) throw new Error(`node ${args.join(' ')} failed`);
  return performance.now() - startMs;
};
