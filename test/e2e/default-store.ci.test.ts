/** Tests that a dark order is done only if the node would follow it again after a power cut. */
import { mkdtempSync } from 'node:fs';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { acceptAllTimes } from '../cabinet/accepted-times.ts';
import { removeFolder } from '../remove-folder.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
  sandbox.file('town.json', { ...acceptAllTimes(crossroads(1, discoveryPort(0))), expect: 1 });
});
afterEach(() => sandbox.clear());

const start = (words: string) => sandbox.start(...words.split(' '));
const startNode = async (options = '') => {
  const node = start(`node town.json n1 --lamps own --json ${options}`.trim());
  await node.fact('enrolment.enrolled');
  return node;
};
const expectPending = async () => {
  const order = start('order x1 dark town.json --json');
  expect(await order.ended(90_000)).toBe(1);
  expect(JSON.parse(order.stdout).orders).toMatchObject([{ reason: 'store', unstoredAt: ['n1'] }]);
};

test('a node keeps a dark order across a crash without any option', async () => {
  start('lamps town.json');
  const node = await startNode();
  expect(await start('order x1 dark town.json').ended(90_000)).toBe(0);
  node.signal('SIGKILL');
  await node.ended();
  const recover = start('recover town.json n1');
  expect(await recover.ended()).toBe(0);
  await startNode();
  const list = start('order town.json');
  await list.ended(60_000);
  expect(list.stdout).toMatch(/x1.*dark/);
});

test('a trial without keys does not share the default store of the real node', async () => {
  const listOrders = async () => {
    const list = start('order town.json');
    expect(await list.ended(60_000)).toBe(0);
    return list.stdout;
  };
  start('lamps town.json');
  const real = await startNode('--insecure');
  expect(await start('order x1 dark town.json').ended(90_000)).toBe(0);
  real.signal('SIGKILL');
  await real.ended();
  expect(await start('recover town.json n1').ended()).toBe(2);
  expect(await start('recover town.json n1 --insecure').ended()).toBe(0);
  const trial = await startNode();
  expect(await listOrders()).not.toMatch(/x1.*dark/);
  trial.signal('SIGKILL');
  await trial.ended();
  await startNode('--insecure');
  expect(await listOrders()).toMatch(/x1.*dark/);
});

test('a dark order stays pending at a node without a store', async () => {
  start('lamps town.json');
  await startNode('--no-data');
  await expectPending();
});

test('a dark order stays pending at real lamps whose store is in memory', {
  tags: 'linux',
}, async () => {
  const folder = mkdtempSync('/dev/shm/greenwave-test-');
  onTestFinished(() => removeFolder(folder));
  start('lamps town.json --driver files:pins');
  await startNode(`--data ${folder} --insecure`);
  await expectPending();
});
