/**
 * The `client` benchmark: measures how long one event blocks a page, with `greenwave/inspect` and
 * with `@statelyai/inspect`. Each sends to a real inspector from Chromium.
 *
 * Stately's client works in an idle callback. The page runs those callbacks directly after the event,
 * so that their time is counted. So is XState's own work. Stately's client has its default depth, and
 * the element has a graph of 80 linked objects.
 *
 * For Greenwave 0.10.0 in Chromium 156 on two otherwise idle cores, `npm run bench -- --only client`
 * gives these medians and ranges (n = 20 for each):
 *
 * | Case                    | `greenwave/inspect` | `@statelyai/inspect` |
 * |-------------------------|---------------------|----------------------|
 * | A small context         | 0.5 ms (0.2–1.1)    | 0.2 ms (0.0–1.5)     |
 * | A context of 5 MB       | 0.8 ms (0.6–2.5)    | 104 ms (96–164)      |
 * | An element in the event | 0.3 ms (0.2–1.3)    | 4.8 ms (4.6–17)      |
 */
import { rolldown } from 'rolldown';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { startLocalInspector } from '../../../visualizer/server/local-inspector.ts';
import { launchBrowser, type StaticSite, serveOnLoopback } from '../browser.ts';
import { type BenchRun, log } from './run.ts';

const CLIENTS = ['greenwave/inspect', '@statelyai/inspect'];
const LOADS = ['small context', 'context of 5 MB', 'element in the event'];
const SAMPLES = 20;
const BLOCKING_MS_MAX = 50;

/** The element has a graph of linked nodes in an own field, as React's elements have. */
const PAGE_PROGRAM = `
import { createWebSocketInspector } from '@statelyai/inspect';
import { createInspector } from 'greenwave/inspect';
import { assign, createActor, createMachine } from 'xstate';

const createElement = () => {
  const nodes = Array.from({ length: 40 }, (_, index) => ({ index }));
  for (const [k, node] of nodes.entries())
    Object.assign(node, {
      parent: nodes[Math.floor((k - 1) / 3)],
      child: nodes[3 * k + 1],
      sibling: nodes[k + 1],
      owner: nodes[0],
    });
  for (const node of nodes) node.alternate = { ...node, alternate: node };
  return Object.assign(document.createElement('button'), { fiber: nodes[20] });
};
globalThis.measure = async (client, load, url) => {
  const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const callbacks = [];
  globalThis.requestIdleCallback = (callback) => callbacks.push(callback);
  const runCallbacks = () => { for (const callback of callbacks.splice(0)) callback(); };
  const inspect = client === '${CLIENTS[0]}'
    ? createInspector({ url })
    : createWebSocketInspector({ url }).inspect;
  const createRow = (_, id) => ({ id, title: 'x'.repeat(60), tags: ['new', 'sale'] });
  const rows = Array.from({ length: load === '${LOADS[1]}' ? 50000 : 3 }, createRow);
  const count = assign({ count: ({ context }) => context.count + 1 });
  const machine = createMachine({
    context: () => ({ rows, count: 0 }),
    on: { next: { actions: count } },
  });
  const actor = createActor(machine, { inspect }).start();
  const payload = load === '${LOADS[2]}' ? { element: createElement() } : {};
  runCallbacks();
  await wait(500);
  const samples = [];
  for (let k = 0; k < ${SAMPLES}; k += 1) {
    const startMs = performance.now();
    actor.send({ type: 'next', ...payload });
    runCallbacks();
    samples.push(performance.now() - startMs);
    await wait(Math.max(20, 2 * samples[k]));
  }
  return samples;
};`;

const bundleProgram = async (): Promise<string> => {
  const input = resolvePackagePath('page-program.js');
  const plugin = {
    name: 'page-program',
    resolveId: (id: string) => (id === input ? id : null),
    load: (id: string) => (id === input ? PAGE_PROGRAM : null),
  };
  const bundle = await rolldown({ input, platform: 'browser', plugins: [plugin] });
  return (await bundle.generate({ format: 'iife' })).output[0].code;
};

/** Chromium lets a page connect to the loopback address only if the page came from a local server. */
const serveEmptyPage = (): Promise<StaticSite> =>
  serveOnLoopback((_, response) => {
    response.writeHead(200, { 'content-type': 'text/html' }).end();
  });

export const benchInspectorClients = async ({ table }: BenchRun): Promise<void> => {
  log('inspector clients …');
  const program = await bundleProgram();
  const [browser, site] = await Promise.all([launchBrowser(), serveEmptyPage()]);
  const server = await startLocalInspector(0, {
    listPaths: () => [],
    selection: {},
    frame: new URL('http://127.0.0.1'),
    acceptsApplications: true,
    onEvent: () => {},
  });
  try {
    for (const load of LOADS) {
      for (const client of CLIENTS) {
        const page = await browser.newPage();
        await page.goto(site.url);
        await page.evaluate(program);
        const samples: number[] = await page.evaluate(
          `measure(...${JSON.stringify([client, load, server.stream])})`,
        );
        // A client that cannot connect does less work, and its failure shows only in the console.
        const error = (await page.consoleMessages()).find((message) => message.type() === 'error');
        if (error) throw new Error(`${client} failed in the page: ${error.text()}`);
        const limit = client === CLIENTS[0] ? `${BLOCKING_MS_MAX}` : '';
        table.add({ label: `${load}: one event (${client})`, unit: 'ms', limit }, samples);
        await page.close();
      }
    }
  } finally {
    await browser.close();
    site.close();
    server.close();
  }
};
