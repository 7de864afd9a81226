/**
 * Measures the memory of the web UI and of `greenwave up` while a live district with real processes
 * and traffic is streamed to the browser for several minutes. Each tab of the web UI is opened in
 * turn.
 * The web UI retains journal lines up to a fixed limit. A small district does not reach that limit
 * during the test, so this test measures the memory per journal line. `page-soak.ts` verifies that
 * memory is bounded, by streaming as much data as 200 nodes produce.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import Table from 'cli-table3';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { launchBrowser } from './browser.ts';
import { createHeapReader, cycleViews } from './page-soak.ts';

/**
 * Maximum memory that the web UI may use per journal line. A line holds only a few short strings
 * and numbers.
 */
const LINE_BYTES_MAX = 600;

const program = fileURLToPath(new URL('../../bin/greenwave.js', import.meta.url));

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

/**
 * Runs the live soak test and prints the results. Returns true if the web UI's memory per journal
 * line is within the limit.
 */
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
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    await page.goto(url);
    await page.locator('[data-leader]:not([data-leader=""])').waitFor();
    const readHeapMb = await createHeapReader(page);
    await cycleViews(page);
    const first = { lines, pageMb: await readHeapMb() };
    let lineBytes = Number.NaN;
    const table = new Table({
      head: ['minute', 'lines', 'web UI MB', 'bytes per line', 'greenwave up MB'],
      style: { head: [], border: [], compact: true },
    });
    for (let minute = 1; minute <= minutes; minute += 1) {
      await cycleViews(page);
      const [pageMb, upMb] = [await readHeapMb(), readResidentMb(up.pid ?? 0)];
      lineBytes = ((pageMb - first.pageMb) * 1e6) / (lines - first.lines);
      table.push([minute, lines, pageMb.toFixed(1), lineBytes.toFixed(0), upMb.toFixed(0)]);
      process.stderr.write(`  ${minute} min, ${lines} lines, web UI ${pageMb.toFixed(1)} MB\n`);
    }
    process.stdout.write(`${table}\n`);
    return lineBytes <= LINE_BYTES_MAX;
  } finally {
    await browser.close();
    up.kill('SIGTERM');
    await exited.catch(() => {});
    rmSync(folder, { recursive: true, force: true });
  }
};
