/** Runs every command that reaches a cluster without a district file, beside ad hoc nodes. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ClusterCommand } from '../../cli/options/cluster-command.ts';
import { namedCommands } from '../cli/all-commands.ts';
import { discoveryPort, type Process, Sandbox } from '../e2e/processes.ts';

const NOTICE = 'Using the ad hoc nodes';
const sandbox = new Sandbox();
const start = (line: string, port = discoveryPort(0)) =>
  sandbox.launch(line.split(' '), {
    env: { TMPDIR: sandbox.folder, GREENWAVE_AD_HOC_PORT: `${port}` },
  });
const waitForOutput = (run: Process, pattern: RegExp) =>
  run.until(`${pattern}`, () => pattern.test(run.stdout + run.stderr));

/** These wait for the whole search, so they run beside the other tests. */
let unanswered: Record<'nothingRuns' | 'bundledIsStopped', Process>;

beforeAll(async () => {
  const leader = start('node');
  await waitForOutput(leader, /leader n1/);
  start('node');
  await waitForOutput(leader, /members n1, n2;/);
  const last = start('node');
  await waitForOutput(leader, /tolerates 1 failure/);
  last.signal('SIGKILL');
  unanswered = {
    nothingRuns: start('history', discoveryPort(1)),
    bundledIsStopped: start('order a3 flash'),
  };
  sandbox.file('timing.json', { timing: { announceMs: 6000 } });
  await Promise.all(['key init --ad-hoc', 'key lab.key'].map((line) => start(line).ended()));
  await waitForOutput(leader, /n3 \(down\)/);
}, 60_000);
afterAll(async () => {
  for (const run of sandbox.processes) run.signal('SIGKILL');
  await sandbox.clear();
});

/** The command, its arguments, and what it prints. A row may depend on those before it. */
const SERVED: [string, string, RegExp][] = [
  ['status', '--for 2', /n3 +│ x3 +│ unreachable/],
  ['watch', '--json --page-port 0', /"peer":"n2"/],
  ['metrics', '--port 0', /\/metrics/],
  ['acknowledge', 'n3 --by ann', /ann acknowledged n3: nodeLost/],
  ['history', '', /ann/],
  ['retire', 'x3', /retired intersection x3/],
  ['plan', '--cycle 60', /committed as entry/],
  ['priority', 'x1 NS', /x1 NS: committed/],
  ['preempt', 'x1 EW --for 5', /x1 EW: committed/],
  ['order', 'x2 fixed', /x2 .*: committed/],
  ['call', 'x2 NS', /x2 NS: call placed/],
  ['clear', 'x1', /x1 is not latched/],
  ['flash', 'x1', /x1: the greens are ending|x1 flashes/],
  ['key add', '--person ann --offline --key-file admin.key', /ann\.key/],
  ['key list', '--offline --key-file admin.key', /ann/],
  ['key revoke', 'ann --offline --key-file admin.key', /Revoked the key of person ann/],
];

const REFUSED: [string, string][] = [
  ['timetable', ''],
  ['contract', 'timing.json'],
  ['change', 'x1'],
  ['event-log', 'x1'],
  ['rsmp', '--supervisor 127.0.0.1:1'],
  ['spat', ''],
  ['city', '--nats nats://127.0.0.1:1'],
  ['key migrate', '--key-file lab.operator.key'],
  ['key disable-shared', '--key-file admin.key'],
];

test('the tables list every ClusterCommand', () => {
  const declared = namedCommands.filter(({ command }) => command instanceof ClusterCommand);
  const listed = [...SERVED, ...REFUSED].map(([name]) => name);
  expect(listed.sort()).toEqual(declared.map(({ name }) => name).sort());
});

test.each(SERVED)('%s %s addresses the ad hoc nodes, and says so', async (name, args, output) => {
  const run = start(`${name} ${args}`.trim());
  await waitForOutput(run, output);
  await run.until('the notice', () => run.stderr.includes(NOTICE));
  run.signal('SIGKILL');
});

test.concurrent.each(REFUSED)(
  '%s %s says that it does not apply to ad hoc nodes',
  async (name, args) => {
    const run = start(`${name} ${args}`.trim());
    expect(await run.ended()).toBe(2);
    expect(run.stderr).toMatch(new RegExp(`^greenwave: ${name} does not apply to ad hoc nodes`));
  },
);

test('without any node, a command blames neither the network nor the bundled district', async () => {
  const run = unanswered.nothingRuns;
  expect(await run.ended()).toBe(2);
  expect(run.stderr).toContain('no node of `greenwave up` or `greenwave node` responded');
  expect(run.stderr).not.toMatch(/network|arterial/);
});

test('a command for an intersection of the bundled district never goes to ad hoc nodes', async () => {
  const [order, clear] = [unanswered.bundledIsStopped, start('clear a3')];
  expect(await order.ended()).toBe(2);
  expect(order.stderr).toContain('no node of `greenwave up` responded');
  await waitForOutput(clear, /no lamp driver for a3/);
  expect(order.stderr + clear.stderr).not.toContain(NOTICE);
});
