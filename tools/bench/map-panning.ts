/**
 * Measures the main-thread time of each frame while the mouse drags the map, at three zoom levels.
 * Chromium's trace gives the CPU time of every task, including input, journal lines, the other
 * panels, and rasterising the canvas without a GPU.
 *
 *     greenwave import UTDF.csv -o tempe.json
 *     node dist/tools/bench/map-panning.js tempe.json
 *
 * Exits with 1 if the 95th percentile exceeds the budget at any level.
 */
import Table from 'cli-table3';
import type { Browser, Page } from 'playwright-core';
import { quantile } from '../../protocol/quantile.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { launchBrowser } from './browser.ts';
import { serveStagedDistrict } from './staged-district.ts';

const FRAME_BUDGET_MS = 16;
const MOVES = 200;
const WARM_UP_MOVES = 60;
/** The keys that lead from each zoom level to the next. */
const LEVELS = {
  'whole district': [],
  neighbourhood: ['+', '+', '+', '+', '+'],
  lanes: ['n', 'z', '-', '-', '-', '-'],
};

interface TraceEvent {
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  /** Start, duration and CPU time of the thread, in microseconds. */
  readonly ts: number;
  readonly dur?: number;
  readonly tdur?: number;
}

const drag = async (page: Page, moves: number): Promise<void> => {
  const at = (k: number) => [440 + 100 * Math.cos(k / 10), 430 + 100 * Math.sin(k / 10)] as const;
  await page.mouse.move(...at(0));
  await page.mouse.down();
  for (let k = 1; k <= moves; k += 1) await page.mouse.move(...at(k));
  await page.mouse.move(...at(0));
  await page.mouse.up();
};

/** Returns the CPU time of each frame: that of its own task, and of all since the previous frame. */
const measureFramesMs = async (browser: Browser, page: Page): Promise<number[]> => {
  const categories = ['devtools.timeline', 'disabled-by-default-devtools.timeline'];
  await browser.startTracing(page, { categories });
  await drag(page, MOVES);
  const trace: { traceEvents: TraceEvent[] } = JSON.parse(`${await browser.stopTracing()}`);
  const events = trace.traceEvents.sort((a, b) => a.ts - b.ts);
  const callbacks = events.filter(({ name }) => name === 'FireAnimationFrame');
  const { pid, tid } = callbacks[0] ?? {};
  const framesMs: number[] = [];
  let sumMs = 0;
  for (const { name, ts, dur = 0, tdur = 0, ...thread } of events) {
    if (name !== 'RunTask' || thread.pid !== pid || thread.tid !== tid) continue;
    sumMs += tdur / 1000;
    const isFrame = callbacks.some((callback) => callback.ts >= ts && callback.ts < ts + dur);
    if (!isFrame) continue;
    framesMs.push(sumMs);
    sumMs = 0;
  }
  // A frame in which the mouse has not moved draws nothing, and would flatter the result. There is
  // one frame for each move, so only that many of the slowest are kept.
  return framesMs.sort((a, b) => b - a).slice(0, MOVES);
};

const [file] = process.argv.slice(2);
if (file === undefined) throw new Error('usage: map-panning.js DISTRICT.json');
const district = readDistrict(file);
const staged = await serveStagedDistrict(district);
const browser = await launchBrowser();
try {
  const page = await browser.newPage({ viewport: { width: 1440, height: 860 } });
  await page.goto(staged.url);
  await page.locator('.traffic').waitFor();
  await page.locator('.map canvas').focus();
  const table = new Table({
    head: ['zoom', 'frames', 'median ms', 'p95 ms', 'max ms'],
    style: { head: [], border: [], compact: true },
  });
  for (const [level, keys] of Object.entries(LEVELS)) {
    for (const key of keys) await page.keyboard.press(key);
    await drag(page, WARM_UP_MOVES);
    const framesMs = await measureFramesMs(browser, page);
    const figures = [0.5, 0.95, 1].map((fraction) => quantile(framesMs, fraction).toFixed(1));
    table.push([level, framesMs.length, ...figures]);
    if (!(quantile(framesMs, 0.95) <= FRAME_BUDGET_MS)) process.exitCode = 1;
  }
  const count = district.intersections.length;
  process.stdout.write(`${count} intersections, ${staged.countVehicles()} vehicles\n${table}\n`);
} finally {
  await browser.close();
  staged.close();
}
