/** Runs the commands in docs/operate/intersections.md with real processes. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const six = readFileSync(new URL('../../districts/arterial.json', import.meta.url), 'utf8');

/** The arguments of each `npx greenwave` command under "Add an intersection". */
const commands = blocksOf('docs/operate/intersections.md', 'sh')
  .flatMap((block) => block.split('\n'))
  .filter((line) => line.startsWith('npx greenwave '))
  .map((line) => line.split(' ').slice(2))
  .filter(([name]) => name !== 'new' && name !== 'lamps');

test('the merged district file with seven intersections passes a one-minute simulation with heavy faults', async () => {
  mkdirSync(sandbox.path('districts'), { recursive: true });
  sandbox.file(join('districts', 'arterial.json'), six);
  sandbox.file('seventh.json', blocksOf('docs/operate/intersections.md', 'json')[0] ?? '');
  const merge = blocksOf('docs/operate/intersections.md', 'sh').find((text) =>
    text.startsWith('node '),
  );
  execFileSync('sh', ['-c', merge ?? ''], { cwd: sandbox.folder });
  const simulate = sandbox.start(...(commands.find(([name]) => name === 'simulate') ?? []));
  expect(await simulate.ended(60_000)).toBe(0);
  expect(simulate.stdout).toContain('1 run of 7 nodes');
  expect(simulate.stdout).toContain('no violations');
}, 90_000);

test('a seventh node joins six running nodes, and all seven appear in one membership view', async () => {
  const [up = [], node = [], status = []] = commands;
  expect([up[0], node[0], status[0]]).toEqual(['up', 'node', 'status']);
  // Use a discovery port that is unique within this test run.
  const withTestPort = (text: string) =>
    JSON.stringify({ ...JSON.parse(text), discovery: { port: discoveryPort(11) } });
  mkdirSync(sandbox.path('districts'), { recursive: true });
  sandbox.file(join('districts', 'arterial.json'), withTestPort(six));
  sandbox.file(
    'seventh.json',
    withTestPort(blocksOf('docs/operate/intersections.md', 'json')[0] ?? ''),
  );
  const running = sandbox.start(...up, '--no-ui', '--no-traffic', '--json');
  await running.fact('election.elected');
  const seventh = sandbox.start(...node, '--json');
  // Watch the journals of the existing nodes, because the new node may learn of its admission from
  // a snapshot instead of a log entry.
  await running.fact(
    'replica.committed',
    ({ command }) => command.kind === 'district.admit' && command.node === 'n7',
  );
  await seventh.fact('phases.changed');
  const statusCommand = sandbox.start(...status, '--json');
  expect(await statusCommand.ended()).toBe(0);
  const { groups } = JSON.parse(statusCommand.stdout);
  expect(groups).toHaveLength(1);
  expect(groups[0].view).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7']);
  seventh.signal('SIGINT');
  expect(await seventh.ended()).toBe(0);
  const departure = await running.fact('membership.left', ({ peer }) => peer === 'n7');
  expect(departure.how).toBe('goodbye');
}, 120_000);
