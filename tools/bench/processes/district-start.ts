/**
 * Measures the time from starting `greenwave up` until all lamps are lit and a leader is elected.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { readTreeCpuMs } from './measured-process.ts';
import { createTempFolder, findFreePorts, removeTempFolder } from './scratch.ts';

/** Long enough for a busy host, on which the CPU time is still meaningful. */
const TIMEOUT_S = 120;

export interface DistrictStart {
  readonly ms: number;
  /** CPU time of all processes of the district. It is available only on Linux. */
  readonly cpuMs: number;
}

/** Starts the bundled six-node district on a free port. A red lamp counts as lit. */
export const startDistrict = async (cli: string): Promise<DistrictStart> => {
  const folder = createTempFolder(true);
  const file = join(folder, 'district.json');
  // Each revision runs its own file, because an earlier one rejects newer keys.
  const bundled = join(dirname(cli), '../../districts/arterial.json');
  const district = JSON.parse(readFileSync(bundled, 'utf8')) as DistrictFile;
  const [port] = await findFreePorts(1);
  writeFileSync(file, JSON.stringify({ ...district, name: 'bench', discovery: { port } }));
  const dark = new Set(district.intersections.map(({ id }) => id));
  const args = [cli, 'up', file, '--json', '--for', `${TIMEOUT_S}`];
  const startMs = performance.now();
  const up = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let hasLeader = false;
  let cost: DistrictStart | undefined;
  createInterface({ input: up.stdout }).on('line', (text) => {
    const line = JSON.parse(text) as JournalLine;
    if (line.kind === 'lamps') dark.delete(line.intersection);
    hasLeader ||= line.kind === 'fact' && line.event.type === 'election.elected';
    if (!hasLeader || dark.size > 0 || cost !== undefined) return;
    cost = { ms: performance.now() - startMs, cpuMs: readTreeCpuMs(up.pid ?? 0) };
    up.kill('SIGTERM');
  });
  await once(up, 'close');
  removeTempFolder(folder);
  if (cost === undefined)
    throw new Error(
      `greenwave up did not light all lamps and elect a leader within ${TIMEOUT_S} s`,
    );
  return cost;
};
