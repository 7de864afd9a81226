/** `greenwave node` without arguments, as a user sees it in several terminals. */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { bootstrapAlone } from '../../runtime/district/ad-hoc/id-claim.ts';
import { discoveryPort, type Process, Sandbox } from '../e2e/processes.ts';

const AGREEMENT_MS = 5_000;
const env = { GREENWAVE_AD_HOC_PORT: `${discoveryPort(0)}` };

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(async () => {
  await kill(...sandbox.processes);
  await sandbox.clear();
});

const start = (...args: string[]) => sandbox.launch(args, { env });
const kill = (...nodes: Process[]) => {
  for (const node of nodes) node.signal('SIGKILL');
  return Promise.all(nodes.map((node) => node.ended()));
};
const idOf = (node: Process) => /(n\d+) serves/.exec(node.stdout)?.[1];
const clusterOf = (node: Process) => node.stdout.match(/members .*/g)?.at(-1) ?? '';

/** Waits until all nodes show the same cluster, and returns it. */
const agree = async (nodes: readonly Process[], pattern: RegExp, timeout = 20_000) => {
  const read = () => [...new Set(nodes.map(clusterOf))];
  await expect.poll(read, { timeout }).toEqual([expect.stringMatching(pattern)]);
  return read().join();
};

test('three nodes agree within 5 s, survive their leader, grow, and regain a lost majority', async () => {
  const first = [start('node'), start('node'), start('node')];
  await agree(first, /members n1, n2, n3; leader n\d/, AGREEMENT_MS);
  const cluster = await agree(first, /leader n\d.*tolerates 1 failure/);
  const survivors = first.filter((node) => !cluster.includes(`leader ${idOf(node)}`));
  expect(survivors).toHaveLength(2);
  await kill(...first.filter((node) => !survivors.includes(node)));
  await agree(survivors, new RegExp(`\\(down\\).*leader (${survivors.map(idOf).join('|')})`));

  const added = [start('node'), start('node')];
  const whole = /members n1, n2, n3, n4; leader n\d.*tolerates 1 failure/;
  const voters = (await agree([...survivors, ...added], whole)).split('voters')[1] ?? '';
  const all = [...survivors, ...added];
  const majority = all.filter((node) => voters.includes(`${idOf(node)}`)).slice(1);
  const rest = all.filter((node) => !majority.includes(node));
  await kill(...majority);
  await agree(rest, /leader none.*no majority/);
  await agree([...rest, start('node'), start('node')], whole);

  await kill(...sandbox.processes);
  await agree([start('node')], /members n1; leader n1/);
});

test('with a key, commands find the nodes, and Ctrl-C retires one', {
  tags: ['posix'],
}, async () => {
  expect(await start('key', 'lab.key').ended()).toBe(0);
  const key = ['--key-file', 'lab.key'];
  const leader = start('node', ...key);
  await agree([leader], /leader n1/);
  const follower = start('node', ...key);
  const keyless = start('node');
  await agree([leader, follower], /members n1, n2;/);
  expect(await keyless.ended()).toBe(2);
  await keyless.until('the remedy', () => keyless.stderr.includes('give each a --key-file'));

  const status = start('status', '--for', '1', ...key);
  const watch = start('watch', '--json', '--page-port', '0', ...key);
  const preempt = start('preempt', 'x1', 'NS', '--key-file', 'lab.operator.key');
  await status.until('the cluster', () => status.stdout.includes('greenwave-ad-hoc: 2 nodes'));
  await watch.fact('membership.joined', ({ peer }) => peer === 'n2');

  // npm forwards the signal that the terminal has already sent.
  follower.signal('SIGINT');
  await follower.until('the first signal', () => follower.stdout.includes('leaving'));
  follower.signal('SIGINT');
  await agree([leader], /members n1; leader n1/);
  expect(await follower.ended()).toBe(0);
  expect(await preempt.ended()).toBe(0);
  await leader.until('green', () => leader.stdout.includes('signal EW red  NS green'));
});

test('status selects a district on this host whose nodes respond late', {
  tags: ['posix'],
}, async () => {
  const node = start('node');
  await agree([node], /leader n1/);
  node.signal('SIGSTOP');
  const status = start('status', '--for', '2');
  // This is longer than the first probes of both districts.
  await wait(4_000);
  node.signal('SIGCONT');
  await status.until('the cluster', () => status.stdout.includes('greenwave-ad-hoc: 1 node'));
});

test('a node that has lost the only vote of its cluster brings the others a leader', async () => {
  const voter = start('node');
  await agree([voter], /leader n1/);
  const learner = start('node');
  await agree([voter, learner], /members n1, n2;/);
  await kill(voter);
  // This is what a duplicate does, whose collision cannot be timed from outside.
  const state = sandbox.path('state');
  const store = readdirSync(state, { recursive: true, encoding: 'utf8' }).find((path) =>
    path.endsWith(join('stores', 'n1')),
  );
  const data = join(state, `${store}`);
  rmSync(data, { recursive: true });
  await bootstrapAlone({ id: 'n1', data });
  await agree([learner, start('node')], /members n1, n2; leader n1/);
});

test.each([
  ['--lamps own', '--lamps does not apply to an ad hoc node'],
  ['town.json', 'give a district file and a node id, or neither'],
])('node %s is refused with a remedy', async (args, message) => {
  const node = start('node', ...args.split(' '));
  expect(await node.ended()).toBe(2);
  await node.until(message, () => node.stderr.includes(message));
});
