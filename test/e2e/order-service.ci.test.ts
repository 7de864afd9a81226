/** Takes the example's orders through SIGKILL, a deploy and a recovery, in real processes. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { blocksOf } from '../docs/blocks.ts';
import { discoveryPort, firstNodePort, nextPort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';
import { sized } from '../size.ts';
import { ROOT } from '../source-text.ts';

const IDS = ['a', 'b', 'c'];
const ORDER_COUNT = sized(100, 2_000);
const CLIENT_COUNT = 12;
const WAIT = { timeout: 120_000, interval: 100 };

const discovery = JSON.stringify({ port: discoveryPort(0), tcpPort: firstNodePort });
const first = readFileSync(join(ROOT, 'examples/order-service.js'), 'utf8').replace(
  'expect: 3',
  `expect: 3, discovery: ${discovery}`,
);
/** The version that the manual deploys. */
const second = first
  .replace("version: '1'", "version: '2'")
  .replace("pay: 'charging'", "pay: 'paying'")
  .replace('charging: {', 'paying: {')
  .replace(/^const actor = .*$/m, blocksOf('docs/start/order-service.md', 'js')[0] ?? '');

const createService = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-orders-'));
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(ROOT, join(folder, 'node_modules/greenwave'));
  symlinkSync(join(ROOT, 'node_modules/xstate'), join(folder, 'node_modules/xstate'));
  const ports = new Map(IDS.map((id) => [id, nextPort()]));
  const processes = new Map<string, ChildProcess>();
  let isClosed = false;
  const start = (id: string, program: string) => {
    writeFileSync(join(folder, `${id}.mjs`), program);
    const args = [`${id}.mjs`, id, String(ports.get(id))];
    processes.set(
      id,
      spawn(process.execPath, args, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] }),
    );
  };
  const end = async (id: string, signal: NodeJS.Signals) => {
    const child = processes.get(id);
    if (child?.kill(signal)) await once(child, 'exit');
  };
  onTestFinished(async () => {
    isClosed = true;
    for (const id of IDS) await end(id, 'SIGKILL');
    removeFolder(folder);
  });
  /** Tries the members in turn until one succeeds, as a load balancer does. */
  const call = async (ids: readonly string[], method: string, path: string, body?: object) => {
    for (let attempt = 0; attempt < 1_000 && !isClosed; attempt += 1) {
      const url = `http://127.0.0.1:${ports.get(ids[attempt % ids.length] ?? '')}${path}`;
      const init = { method, body: JSON.stringify(body), signal: AbortSignal.timeout(2_000) };
      const response = await fetch(url, init).catch(() => undefined);
      const text = await response?.text().catch(() => undefined);
      if (response?.ok && text) return JSON.parse(text);
      // A lost order gives 404.
      expect(response?.status ?? 503, text).toBeOneOf([200, 409, 503]);
      await sleep(100);
    }
    throw new Error(`no response to ${method} ${path}`);
  };
  return { folder, start, end, call };
};

test('no order is lost or stuck', { tags: 'posix', timeout: 600_000 }, async () => {
  const { folder, start, end, call } = createService();
  const awaitReady = (id: string) => call([id], 'GET', '/ready');
  const restart = async (id: string, signal: NodeJS.Signals, program: string) => {
    await end(id, signal);
    start(id, program);
    await awaitReady(id);
  };
  let placedCount = 0;
  /** Places and pays a quarter of the orders, and causes the fault among them. */
  const order = async (cause: () => Promise<unknown>) => {
    const [from, to] = [placedCount, placedCount + ORDER_COUNT / 4];
    let fault: Promise<unknown> | undefined;
    const runClient = async (k: number) => {
      const ids = [...IDS.slice(k % 3), ...IDS.slice(0, k % 3)];
      while (placedCount < to) {
        const path = `/orders/o${++placedCount}`;
        if (placedCount > (from + to) / 2) fault ??= cause();
        await call(ids, 'PUT', path, { cents: 100 });
        await call(ids, 'POST', `${path}/pay`);
      }
    };
    await Promise.all(Array.from({ length: CLIENT_COUNT }, (_, k) => runClient(k)));
    await fault;
  };
  for (const id of IDS) start(id, first);
  const [{ leader }] = await Promise.all(IDS.map(awaitReady));
  await order(() => restart(leader, 'SIGKILL', first));
  for (const id of IDS) await order(() => restart(id, id === 'b' ? 'SIGKILL' : 'SIGTERM', second));
  const listStates = async () => Object.values(await call(['a'], 'GET', '/orders'));
  await expect.poll(listStates, WAIT).toEqual(Array(ORDER_COUNT).fill('paid'));

  for (const id of IDS) await end(id, 'SIGKILL');
  for (const id of ['b', 'c']) removeFolder(join(folder, 'data', id));
  const recover = [
    join(ROOT, 'dist/bin/greenwave.js'),
    'recover',
    '--data',
    'data/a',
    '--yes',
    '--json',
  ];
  const printed = execFileSync(process.execPath, recover, { cwd: folder, encoding: 'utf8' });
  expect(JSON.parse(printed).state.descendants).toHaveLength(ORDER_COUNT);
  for (const id of IDS) start(id, second);
  expect(await listStates()).toEqual(Array(ORDER_COUNT).fill('paid'));
});
