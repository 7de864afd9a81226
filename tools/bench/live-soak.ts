/**
 * Measures the memory of the web UI and of `greenwave up` while the shipped district runs with real
 * processes and traffic. Every view is opened once in each sampling interval.
 *
 * The web UI first fills its history, which takes a quarter of an hour. After that, its heap, DOM
 * nodes and event listeners must stay flat. A shorter run can only check the memory per journal
 * line.
 *
 *     npm run soak -- --only live --page-minutes 60
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import Table from 'cli-table3';
import { readDistrict, shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { launchBrowser } from './browser.ts';
import { createMemoryReader, cycleViews, hasGrown, type PageMemory } from './page-soak.ts';

/**
 * Maximum memory that the web UI may use per journal line. A line holds only a few short strings
 * and numbers.
 */
const LINE_BYTES_MAX = 600;

const SAMPLE_MINUTES = 3;
/** Time by which the history of the web UI is full. */
const FILLED_MINUTES = 18;
/** Number of samples with a full history that are needed to see a trend. */
const TREND_SAMPLES_MIN = 3;

interface Sample extends PageMemory {
  readonly minute: number;
  readonly lines: number;
  readonly upMb: number;
}

const program = resolvePackagePath('dist/bin/greenwave.js');

/**
 * Writes a copy of the bundled district with different ports, so that it does not interfere with
 * other districts on this host.
 */
const writeDistrictCopy = (folder: string): string => {
  const port = 30_000 + (process.pid % 20_000);
  const { discovery, ...rest } = readDistrict(shippedDistrict);
  const file = join(folder, 'live.json');
  writeFileSync(
    file,
    JSON.stringify({ ...rest, discovery: { ...discovery, port, tcpPort: port } }),
  );
  return file;
};

/** Returns the resident memory of a process in MB, or NaN on systems other than Linux. */
const readResidentMb = (pid: number): number => {
  try {
    const [, kb] = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return Number(kb ?? Number.NaN) / 1e3;
  } catch {
    return Number.NaN;
  }
};

const formatSample = ({ minute, lines, pageMb, nodes, listeners, upMb }: Sample) => [
  minute,
  lines,
  pageMb.toFixed(1),
  nodes,
  listeners,
  upMb.toFixed(0),
];

const isWithinLimits = (samples: readonly Sample[]): boolean => {
  const filled = samples.filter(({ minute }) => minute >= FILLED_MINUTES);
  if (filled.length >= TREND_SAMPLES_MIN) {
    const keys = ['pageMb', 'nodes', 'listeners'] as const;
    return !keys.some((key) => hasGrown(filled.map((sample) => sample[key])));
  }
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || !last) return false;
  return ((last.pageMb - first.pageMb) * 1e6) / (last.lines - first.lines) <= LINE_BYTES_MAX;
};

/** Runs the live soak test and prints the results. Returns true if memory is within its limits. */
export const soakLive = async (minutes: number): Promise<boolean> => {
  process.stderr.write(`streaming a live district to the web UI for ${minutes} minutes …\n`);
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-soak-'));
  const args = ['up', writeDistrictCopy(folder), '--json', '--page-port', '0'];
  const up = spawn(process.execPath, [program, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let lines = 0;
  createInterface({ input: up.stdout }).on('line', () => {
    lines += 1;
  });
  const exited = once(up, 'exit');
  const browser = await launchBrowser();
  try {
    const url = await new Promise<string>((resolve, reject) => {
      createInterface({ input: up.stderr }).on('line', (line) => {
        const [, found] = /(http:\/\/\S+)/.exec(line) ?? [];
        if (found) resolve(found);
      });
      void exited.then(() =>
        reject(new Error('greenwave up exited before it printed the URL of the web UI')),
      );
    });
    const page = await browser.newPage({ viewport: { width: 800, height: 600 } });
    await page.goto(url);
    await page.locator('[data-leader]:not([data-leader=""])').waitFor();
    const readMemory = await createMemoryReader(page);
    const samples: Sample[] = [];
    for (
      let minute = SAMPLE_MINUTES;
      minute <= Math.max(minutes, 2 * SAMPLE_MINUTES);
      minute += SAMPLE_MINUTES
    ) {
      await cycleViews(page, SAMPLE_MINUTES * 60_000);
      const sample = { minute, lines, ...(await readMemory()), upMb: readResidentMb(up.pid ?? 0) };
      samples.push(sample);
      process.stderr.write(`  ${formatSample(sample).join('  ')}\n`);
    }
    const table = new Table({
      head: ['minute', 'lines', 'web UI MB', 'DOM nodes', 'listeners', 'greenwave up MB'],
      style: { head: [], border: [], compact: true },
    });
    table.push(...samples.map(formatSample));
    process.stdout.write(`${table}\n`);
    return isWithinLimits(samples);
  } finally {
    await browser.close();
    up.kill('SIGTERM');
    await exited.catch(() => {});
    rmSync(folder, { recursive: true, force: true });
  }
};
