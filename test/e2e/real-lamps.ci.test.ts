/** Tests that a driver of simulated lamps never takes the place of a real one, and what real lamps remember. */
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { acceptAllTimes } from '../cabinet/accepted-times.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
  sandbox.file('town.json', { ...acceptAllTimes(crossroads(1, discoveryPort(0))), expect: 1 });
});
afterEach(() => sandbox.clear());

const start = (words: string) => sandbox.start(...words.split(' '));
const startReal = () => start('lamps town.json --driver files:pins --latch latch --json');
const startNode = () => start('node town.json n1 --insecure --data store --json');
const listShown = ({ lines }: Process) =>
  lines.flatMap((line) => (line.kind === 'lamps' ? Object.values(line.lamps) : []));
const waitForLamp = (child: Process, lamp: string) =>
  child.until(lamp, () => listShown(child).some((one) => one === lamp), 60_000);
const LINUX = { tags: 'linux' };

const driveOnce = async () => {
  const driver = startReal();
  await waitForLamp(driver, 'red');
  driver.signal('SIGTERM');
  await driver.ended();
};

test(
  'a node that starts first waits for the real lamps, and no order is shown meanwhile',
  LINUX,
  async () => {
    await driveOnce();
    const node = startNode();
    await node.fact('enrolment.enrolled');
    expect(node.stdout).toContain('x1 has real lamps on this host');
    const order = start('order x1 dark town.json');
    expect(await order.ended(90_000)).toBe(1);
    expect(order.stdout).not.toContain('shown after');
    expect(listShown(node)).toEqual([]);
    await waitForLamp(startReal(), 'dark');
  },
);

test('simulated lamps give way to the first driver of real ones', LINUX, async () => {
  await waitForLamp(startNode(), 'green');
  await waitForLamp(startReal(), 'green');
});

test('without a key or --insecure, a node sends real lamps no command', LINUX, async () => {
  const driver = startReal();
  await waitForLamp(driver, 'red');
  const refused = start('node town.json n1');
  expect(await refused.ended(60_000)).toBe(2);
  expect(refused.stderr).toMatch(/a key is required because the lamps are real.*--key-file/s);
  expect(listShown(driver)).not.toContain('green');
  // The lamps still count as new, so a node with an empty store does not wait.
  startNode();
  await waitForLamp(driver, 'green');
});

test('where real lamps have run, simulated ones need another socket', LINUX, async () => {
  await driveOnce();
  const refused = start('lamps town.json --driver memory');
  expect(await refused.ended()).toBe(2);
  expect(refused.stderr).toMatch(/x1 has real lamps.*delete .*x1\.real/s);
  await waitForLamp(start('lamps town.json --driver memory --socket trial.sock --json'), 'red');
});

test('real lamps that have run show no green once their store is gone', LINUX, async () => {
  const first = [
    startReal(),
    start('node town.json n1 --insecure --data store --lamps own --json'),
  ] as const;
  await waitForLamp(first[0], 'green');
  for (const child of first) child.signal('SIGTERM');
  await Promise.all(first.map((child) => child.ended(60_000)));
  const driver = startReal();
  const node = start('node town.json n1 --insecure --data empty --lamps own --json');
  await node.until('the wait', () => node.stdout.includes('damagedStore'), 60_000);
  // A node that does not wait shows its first green well within this time.
  const endMs = Date.now() + 15_000;
  await node.until('15 s', () => node.lines.some(({ t }) => t > endMs), 60_000);
  expect(listShown(driver)).not.toContain('green');
  expect(await start('clear x1 town.json --accept-lost-orders').ended(60_000)).toBe(0);
  await waitForLamp(driver, 'green');
});

test('an older copy of the store does not end a dark order', LINUX, async () => {
  const driver = startReal();
  await waitForLamp(driver, 'red');
  const first = startNode();
  await waitForLamp(driver, 'green');
  first.signal('SIGSTOP');
  cpSync(sandbox.path('store'), sandbox.path('copy'), { recursive: true });
  first.signal('SIGCONT');
  expect(await start('order x1 dark town.json').ended(90_000)).toBe(0);
  first.signal('SIGKILL');
  await first.ended();
  rmSync(sandbox.path('store'), { recursive: true });
  cpSync(sandbox.path('copy'), sandbox.path('store'), { recursive: true });
  const second = startNode();
  await second.until('the wait', () => second.stdout.includes('ordersUnknown'), 60_000);
  const order = start('order x1 dark town.json');
  expect(await order.ended(90_000)).toBe(1);
  expect(order.stdout + order.stderr).toContain('damagedStore');
  expect(new Set(listShown(second))).toEqual(new Set(['dark']));
});

test('real lamps that are ordered dark stay dark while their driver restarts', LINUX, async () => {
  const listLit = () =>
    readdirSync(sandbox.path('pins'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('value'))
      .filter((path) => readFileSync(sandbox.path(`pins/${path}`), 'utf8').includes('1'));
  const first = startReal();
  await waitForLamp(first, 'red');
  await expect.poll(listLit, { timeout: 30_000 }).not.toEqual([]);
  await start('node town.json n1 --insecure --lamps own --json').fact('enrolment.enrolled');
  expect(await start('order x1 dark town.json').ended(90_000)).toBe(0);
  first.signal('SIGTERM');
  await first.ended();
  expect(listLit()).toEqual([]);
  const second = startReal();
  await waitForLamp(second, 'dark');
  expect(await start('order x1 dark town.json').ended(90_000)).toBe(0);
  expect(new Set(listShown(second))).toEqual(new Set(['dark']));
  await start('order x1 normal town.json').ended(90_000);
  await waitForLamp(second, 'green');
});

test('a new discovery port does not end a dark order', LINUX, async () => {
  const startCabinet = () =>
    [
      start('lamps town.json --driver files:pins --json'),
      start('node town.json n1 --insecure --lamps own --json'),
    ] as const;
  const first = startCabinet();
  await waitForLamp(first[0], 'green');
  expect(await start('order x1 dark town.json').ended(90_000)).toBe(0);
  for (const child of first) child.signal('SIGTERM');
  await Promise.all(first.map((child) => child.ended(60_000)));
  sandbox.file('town.json', { ...acceptAllTimes(crossroads(1, discoveryPort(1))), expect: 1 });
  const [driver, node] = startCabinet();
  await node.until('the wait', () => node.stdout.includes('damagedStore'), 60_000);
  await waitForLamp(driver, 'dark');
  expect(new Set(listShown(driver))).toEqual(new Set(['dark']));
  expect(await start('clear x1 town.json --accept-lost-orders').ended(60_000)).toBe(0);
  await waitForLamp(driver, 'green');
});
