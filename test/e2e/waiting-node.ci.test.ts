/** Tests what commands say about a node that waits at start-up, and how they end its wait. */
import { readdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openLevelStore } from '../../runtime/district/store/district-store.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
let serial = 0;
beforeEach(() => {
  sandbox = new Sandbox();
  // The lamp driver of the previous test may still be playing its fallback cycle.
  serial += 1;
  const district = crossroads(2, discoveryPort(serial), `waiting-${serial}`);
  sandbox.file('town.json', { ...district, expect: 1, fallbackCycle: true });
});
afterEach(() => sandbox.clear());

/** An address for documentation, which no host has. The node binds no socket. */
const NO_LINK = ['--interface', '192.0.2.1', '--insecure'];

const startNode = (id: string, ...options: string[]) =>
  sandbox.start('node', 'town.json', id, '--data', id, '--json', ...options);
const run = async (...args: string[]) => {
  const command = sandbox.start(...args);
  return { code: await command.ended(), text: command.stdout + command.stderr };
};
const hasShownGreen = ({ lines }: Process) =>
  lines.some((line) => line.kind === 'lamps' && Object.values(line.lamps).includes('green'));
const hasFact = ({ lines }: Process, type: string) =>
  lines.some((line) => line.kind === 'fact' && line.event.type === type);
/** `clear` talks to the lamp driver, which may start listening after the node has looked for a link. */
const waitForMissingAddress = async (node: Process) => {
  await node.until('the missing address', () => node.stdout.includes('no interface of this host'));
  await node.until('its lamp driver', () => node.lines.some(({ kind }) => kind === 'lamps'));
};

const damageStore = async () => {
  await (await openLevelStore(sandbox.path('n2'), () => {})).close();
  const manifest = readdirSync(sandbox.path('n2')).find((name) => name.startsWith('MANIFEST'));
  writeFileSync(sandbox.path(`n2/${manifest}`), Buffer.alloc(50));
};

test.each([
  ['damagedStore', damageStore],
  ['emptyStore', async () => {}],
])('clear ends the wait of a node with %s that has no link', async (status, prepare) => {
  await prepare();
  const node = startNode('n2', ...NO_LINK);
  await waitForMissingAddress(node);
  expect((await run('clear', 'x2', 'town.json')).text).toMatch(/no green.*lacks the address/s);
  expect(hasShownGreen(node)).toBe(false);
  expect(await run('clear', 'x2', 'town.json', '--accept-lost-orders')).toMatchObject({
    code: 0,
    text: expect.stringContaining(`was waiting with the status ${status}`),
  });
  await node.until('a green', () => hasShownGreen(node));
});

test('clear does not override --wait-for-district without a link either', async () => {
  await damageStore();
  const node = startNode('n2', ...NO_LINK, '--wait-for-district');
  await waitForMissingAddress(node);
  const { text } = await run('clear', 'x2', 'town.json', '--accept-lost-orders');
  expect(text).toMatch(/awaitingDistrict.*x2 still shows no green/s);
  await node.until('the end of discovery', () => node.stdout.includes('descriptionUnchecked'));
  expect(hasShownGreen(node)).toBe(false);
});

test('commands name a node that waits outside the cluster, and what ends its wait', async () => {
  // The log of a bench test keeps n2 out of a cluster that lacks its intersection.
  const bench = startNode('n2');
  await bench.until('its registration', () => hasFact(bench, 'enrolment.enrolled'));
  bench.signal('SIGKILL');
  await bench.ended();
  const leader = startNode('n1');
  await leader.until('a green', () => hasShownGreen(leader));
  const waiting = startNode('n2', '--wait-for-district');
  await waiting.until('its cluster', () => hasFact(waiting, 'genesis.formed'));
  const wait = /n2 is running, but waits with the status awaitingDistrict.*To end the wait/;
  const order = await run('order', 'x2', 'dark', 'town.json');
  expect(order).toMatchObject({ code: 1, text: expect.stringMatching(wait) });
  expect(order.text).not.toMatch(/is stopped|still cycle/);
  expect((await run('priority', 'x2', 'NS', 'town.json', '--for', '1')).text).toMatch(wait);
  expect((await run('status', 'town.json')).text).toMatch(
    /awaitingDistrict.*To\s+end\s+the\s+wait/s,
  );
});
