/**
 * The `actors` benchmark: measures the Actors view of `greenwave inspect --accept-actors` in
 * Chromium. A machine of 200 states is sent by the real `@statelyai/inspect`. The benchmark measures
 * when its chart appears, and whether the page lags or grows at 200 events a second.
 *
 * The page has 1366 × 768 pixels and no GPU. The events last 80 s, each changes the state, and the
 * last 60 s are measured. In Chromium 156 on two otherwise idle cores,
 * `npm run bench -- --only actors` gives:
 *
 * | Measurement                                        | n  | Median | Range      |
 * |----------------------------------------------------|----|--------|------------|
 * | From the actor's start to its chart, nested states | 5  | 229 ms | 222–249 ms |
 * | The same with flat states                          | 5  | 228 ms | 225–243 ms |
 * | From an event to the page                          | 61 | 94 ms  | 34–142 ms  |
 * | Processor time of the page's main thread           | 61 | 15 %   | 11–23 %    |
 * | The page's heap, every 20 s                        | 4  | 9.1 MB | 8.8–9.3 MB |
 */
import { setTimeout as wait } from 'node:timers/promises';
import { createWebSocketInspector } from '@statelyai/inspect';
import type { Browser, Page } from 'playwright-core';
import { type AnyActorRef, createActor } from 'xstate';
import { startLocalInspector } from '../../../visualizer/server/local-inspector.ts';
import { launchBrowser } from '../browser.ts';
import { createLargeMachine } from '../large-machine.ts';
import { type BenchRun, log } from './run.ts';

const STATES = 200;
const EVENTS_PER_SECOND = 200;
/** The history is full after 10 s, so memory is sampled only later. */
const WARM_UP_S = 20;
const LOAD_S = 60;
const MEMORY_INTERVAL_S = 20;
const WAIT_MS = 60_000;

interface Scene {
  readonly page: Page;
  readonly actor: AnyActorRef;
}

/** The page's content security policy forbids Playwright's `waitForFunction` with a text. */
const waitUntilPainted = (page: Page, condition: string): Promise<void> =>
  page.evaluate(`new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('the page is not updated')), ${WAIT_MS});
    const check = () => {
      if (!(${condition})) return requestAnimationFrame(check);
      clearTimeout(timer);
      requestAnimationFrame(() => resolve());
    };
    requestAnimationFrame(check);
  })`);

/** Opens a new inspector and page, starts the machine, and returns the time until it is drawn. */
const showMachine = async (
  browser: Browser,
  { isFlat, onShown }: { isFlat: boolean; onShown?: (scene: Scene) => Promise<void> },
): Promise<number> => {
  const server = await startLocalInspector(0, {
    listPaths: () => [],
    selection: {},
    frame: new URL('http://127.0.0.1'),
    acceptsApplications: true,
    onEvent: () => {},
  });
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  const inspector = createWebSocketInspector({ url: server.stream, autoStart: false });
  try {
    await page.goto(server.statecharts ?? '');
    await page.getByRole('tab', { name: 'Actors' }).waitFor();
    const machine = createLargeMachine(STATES, { isFlat });
    const startMs = performance.now();
    inspector.start();
    const actor = createActor(machine, { inspect: inspector.inspect }).start();
    await waitUntilPainted(page, `document.querySelectorAll('[data-state]').length > ${STATES}`);
    const elapsedMs = performance.now() - startMs;
    await onShown?.({ page, actor });
    return elapsedMs;
  } finally {
    inspector.stop();
    await page.close();
    server.close();
  }
};

const measureLoad = async ({ table }: BenchRun, { page, actor }: Scene): Promise<void> => {
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('Performance.enable');
  const readMetric = async (metric: string) =>
    (await devTools.send('Performance.getMetrics')).metrics.find(({ name }) => name === metric)
      ?.value ?? Number.NaN;
  const startMs = performance.now();
  let sentCount = 0;
  const timer = setInterval(() => {
    const dueCount = ((performance.now() - startMs) * EVENTS_PER_SECOND) / 1000;
    for (; sentCount < dueCount; sentCount += 1) actor.send({ type: 'next' });
  }, 1000 / EVENTS_PER_SECOND);
  const lagsMs: number[] = [];
  const busyPercents: number[] = [];
  const heapsMb: number[] = [];
  try {
    await wait(WARM_UP_S * 1000);
    for (let second = 0; second <= LOAD_S; second += 1) {
      if (second % MEMORY_INTERVAL_S === 0) {
        await devTools.send('HeapProfiler.collectGarbage');
        heapsMb.push((await readMetric('JSHeapUsedSize')) / 2 ** 20);
      }
      const [busyBeforeS, sentMs] = [await readMetric('ThreadTime'), performance.now()];
      await waitUntilPainted(
        page,
        `/count: (\\d+)/.exec(document.querySelector('[aria-label=Context]').textContent)[1] >= ${sentCount}`,
      );
      lagsMs.push(performance.now() - sentMs);
      await wait(sentMs + 1000 - performance.now());
      const busyMs = ((await readMetric('ThreadTime')) - busyBeforeS) * 1000;
      busyPercents.push((100 * busyMs) / (performance.now() - sentMs));
    }
  } finally {
    clearInterval(timer);
  }
  const load = `${EVENTS_PER_SECOND} events/s`;
  table.add({ label: `${load}: event to page`, unit: 'ms' }, lagsMs);
  table.add({ label: `${load}: CPU time of the main thread`, unit: '%' }, busyPercents);
  table.add({ label: `${load}: page heap, every ${MEMORY_INTERVAL_S} s`, unit: 'MB' }, heapsMb);
  table.note(`Page heap in order: ${heapsMb.map((mb) => mb.toFixed(2)).join(', ')} MB`);
};

export const benchActorsView = async (run: BenchRun): Promise<void> => {
  log('actors view …');
  const browser = await launchBrowser();
  try {
    for (const isFlat of [false, true]) {
      const samples: number[] = [];
      for (let round = 0; round < run.options.loads; round += 1)
        samples.push(await showMachine(browser, { isFlat }));
      const label = `${STATES} ${isFlat ? 'flat' : 'nested'} states: start to chart`;
      run.table.add({ label, unit: 'ms', limit: '3000' }, samples);
    }
    await showMachine(browser, { isFlat: false, onShown: (scene) => measureLoad(run, scene) });
  } finally {
    await browser.close();
  }
};
