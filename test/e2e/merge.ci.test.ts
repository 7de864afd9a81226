/**
 * Tests cluster merging and recovery with real processes. A node that bootstrapped its own cluster
 * joins the larger cluster without restarting its process or losing control of its lamps. A
 * district that lost its voters is recovered from a single store.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { crossroads } from './crossroads.ts';
import { waitForPeers } from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const waitForEnrolment = (node: Process, from = 0) =>
  node.fact('enrolment.enrolled', () => true, from);
const group = async (node: Process, is: RegExp, from = 0) =>
  (await node.fact('genesis.formed', (event) => is.test(event.group), from)).group;

test('a node that bootstrapped its own cluster merges into the larger cluster without being reported as lost', async () => {
  const together = sandbox.file('together.json', {
    ...crossroads(3, discoveryPort(12)),
    expect: 2,
  });
  const apart = sandbox.file('apart.json', { ...crossroads(3, discoveryPort(13)), expect: 1 });
  const start = (file: string, id: string) =>
    sandbox.start(
      'node',
      file,
      id,
      '--json',
      '--data',
      sandbox.path(id),
      '--timing-warnings',
      'none',
    );

  const alone = start(apart, 'n3');
  const lone = await group(alone, /^1\.1\.n3\./);
  await waitForEnrolment(alone);
  alone.signal('SIGTERM');
  expect(await alone.ended()).toBe(0);

  const two = ['n1', 'n2'].map((id) => start(together, id));
  const [n1, n2] = two as [Process, Process];
  const theirs = await group(n1, /^1\.2\.n[12]\./);
  expect(await group(n2, /^1\.2\.n[12]\./)).toBe(theirs);

  const n3 = start(together, 'n3');
  expect(await group(n3, /^1\.1\.n3\./)).toBe(lone);
  const { group: chosen } = await n3.fact('merge.yielded');
  expect(chosen).toBe(theirs);
  const mark = n3.lines.findIndex((l) => l.kind === 'fact' && l.event.type === 'merge.yielded');
  expect(await group(n3, /^1\.2\.n[12]\./, mark)).toBe(theirs);
  await waitForEnrolment(n3, mark);
  for (const node of [n1, n2]) await waitForPeers(node, 2);
  expect(n3.code).toBeUndefined();
  expect(n3.stderr).toBe('');
});

test('other nodes join the cluster of a recovered store', async () => {
  const file = sandbox.file('town.json', crossroads(3, discoveryPort(0)));
  const start = (id: string) =>
    sandbox.start('node', file, id, '--json', '--data', sandbox.path(id));
  const [n1, n2] = ['n1', 'n2'].map(start) as [Process, Process];
  for (const node of [n1, n2]) await waitForEnrolment(node);
  const busy = sandbox.start('recover', file, 'n2', '--data', sandbox.path('n2'));
  expect(await busy.ended()).toBe(2);
  expect(busy.stderr).toMatch(/another process is using it/);
  for (const node of [n1, n2]) node.signal('SIGKILL');
  for (const node of [n1, n2]) await node.ended();

  const recover = sandbox.start(
    'recover',
    file,
    'n2',
    '--data',
    sandbox.path('n2'),
    '--yes',
    '--json',
  );
  expect(await recover.ended()).toBe(0);
  const result = JSON.parse(recover.stdout) as { recovered: { group: string } };
  const restarted = ['n2', 'n1'].map(start) as [Process, Process];
  expect(await group(restarted[0], /^2\.1\.n2\./)).toBe(result.recovered.group);
  expect(await group(restarted[1], /^2\.1\.n2\./)).toBe(result.recovered.group);
  await waitForEnrolment(restarted[1]);
});
