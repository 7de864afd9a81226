/**
 * Measures the time and memory of `greenwave retime` on generated Synchro files with 10 and 100
 * signals, as whole processes. Exits with code 1 if a limit is exceeded.
 *
 * Usage: node dist/tools/bench/retime-utdf.js [ROUNDS]
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quantile } from '../../protocol/quantile.ts';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { FigureTable } from './figure-table.ts';
import { generateUtdfStreet } from './utdf-street.ts';

const TIMEOUT_MS = 600_000;
/** Loaded into the measured process, to print what it has used. */
const USAGE_HOOK =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';

const measure = (signals: number) => {
  const cwd = mkdtempSync(join(tmpdir(), 'greenwave-retime-'));
  writeFileSync(join(cwd, 'street.csv'), generateUtdfStreet(signals));
  const command = [
    '--import',
    USAGE_HOOK,
    resolvePackagePath('dist/bin/greenwave.js'),
    'retime',
    'street.csv',
    '--json',
  ];
  const startMs = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd,
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    maxBuffer: 1e8,
  });
  const elapsedS = (performance.now() - startMs) / 1000;
  rmSync(cwd, { recursive: true });
  if (status !== 0 || JSON.parse(stdout).outcome !== 'improved')
    throw new Error(`${signals} signals were not retimed: ${stderr}`);
  const usage: NodeJS.ResourceUsage = JSON.parse(stderr);
  return {
    elapsedS,
    processorS: (usage.userCPUTime + usage.systemCPUTime) / 1e6,
    memoryMb: (usage.maxRSS * 1024) / 1e6,
  };
};

const rounds = Array.from({ length: Number(process.argv[2]) || 3 }, () => ({
  small: measure(10),
  large: measure(100),
}));
const table = new FigureTable();
const add = (
  label: string,
  unit: string,
  read: (round: (typeof rounds)[number]) => number,
  limit?: number,
) => {
  table.add({ label, unit, limit: limit?.toString() }, rounds.map(read));
  if (limit && quantile(rounds.map(read), 0.5) > limit) process.exitCode = 1;
};
add('10 signals', 's', ({ small }) => small.elapsedS, 15);
add('100 signals', 's', ({ large }) => large.elapsedS);
add('100 signals relative to 10', '×', ({ small, large }) => large.elapsedS / small.elapsedS, 15);
add('processor time, 10 signals', 's', ({ small }) => small.processorS);
add('processor time, 100 signals', 's', ({ large }) => large.processorS);
add('peak memory, 100 signals', 'MB', ({ large }) => large.memoryMb, 500);
console.log(table.text());
