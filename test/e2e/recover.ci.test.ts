/** Recovers a district of real processes that has lost its voters from a single store. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { crossroads } from './crossroads.ts';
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
