/**
 * Measures the time from starting `greenwave up` until all lamps are lit and a leader is elected.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { shippedDistrict } from '../../../runtime/files/district-file.ts';
import { freePorts, newFolder, removeFolder } from './scratch.ts';

const LIMIT_S = 30;

/**
 * Starts the bundled six-node district on a free port and returns the start-up time in
 * milliseconds. A red lamp counts as lit.
 */
export const startDistrict = async (cli: string): Promise<number> => {
  const folder = newFolder(true);
  const file = join(folder, 'district.json');
  const district = JSON.parse(readFileSync(shippedDistrict, 'utf8')) as DistrictFile;
  const [port] = await freePorts(1);
  writeFileSync(file, JSON.stringify({ ...district, name: 'bench', discovery: { port } }));
  const dark = new Set(district.intersections.map(({ id }) => id));
  const args = [cli, 'up', file, '--json', '--for', `${LIMIT_S}`];
  const startMs = performance.now();
  const up = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let isLed = false;
  let tookMs: number | undefined;
  createInterface({ input: up.stdout }).on('line', (text) => {
    const line = JSON.parse(text) as JournalLine;
    if (line.kind === 'lamps') dark.delete(line.intersection);
    isLed ||= line.kind === 'fact' && line.event.type === 'election.elected';
    if (!isLed || dark.size > 0 || tookMs !== undefined) return;
    tookMs = performance.now() - startMs;
    up.kill('SIGTERM');
  });
  await once(up, 'close');
  removeFolder(folder);
  if (tookMs === undefined)
    throw new Error(`greenwave up did not light all lamps and elect a leader within ${LIMIT_S} s`);
  return tookMs;
};
