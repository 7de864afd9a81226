/** Runs the commands in docs/add-an-intersection.md with real processes. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.ts';
import { Bench, discoveryPort } from './processes.ts';

const bench = new Bench();
afterAll(() => bench.clear());

const six = readFileSync(new URL('../../districts/arterial.json', import.meta.url), 'utf8');

/** The arguments of each `npx greenwave` command in the document. */
const commands = blocksOf('docs/add-an-intersection.md', 'sh')
  .flatMap((block) => block.split('\n'))
  .filter((line) => line.startsWith('npx greenwave '))
  .map((line) => line.split(' ').slice(2));

test('the merged district file with seven intersections passes a one-minute simulation with heavy faults', async () => {
  mkdirSync(bench.path('districts'), { recursive: true });
  bench.file(join('districts', 'arterial.json'), six);
  bench.file('seventh.json', blocksOf('docs/add-an-intersection.md', 'json')[0] ?? '');
  const merge = blocksOf('docs/add-an-intersection.md', 'sh').find((text) =>
    text.startsWith('node '),
  );
  execFileSync('sh', ['-c', merge ?? ''], { cwd: bench.folder });
  const simulate = bench.start(...(commands.find(([name]) => name === 'simulate') ?? []));
  expect(await simulate.ended(60_000)).toBe(0);
  expect(simulate.stdout).toContain('1 run of 7 nodes');
  expect(simulate.stdout).toContain('no violations');
}, 90_000);

test('a seventh node joins six running nodes, and all seven appear in one membership view', async () => {
  const [up = [], node = [], status = []] = commands;
  expect([up[0], node[0], status[0]]).toEqual(['up', 'node', 'status']);
  // Use a discovery port that is unique within this test run.
  const here = (text: string) =>
    JSON.stringify({ ...JSON.parse(text), discovery: { port: discoveryPort(11) } });
  mkdirSync(bench.path('districts'), { recursive: true });
  bench.file(join('districts', 'arterial.json'), here(six));
  bench.file('seventh.json', here(blocksOf('docs/add-an-intersection.md', 'json')[0] ?? ''));
  const running = bench.start(...up, '--no-page', '--no-traffic', '--json');
  await running.fact('election.elected');
  const seventh = bench.start(...node, '--json');
  // Wait on the existing nodes, because the new node may receive its own admission in a snapshot.
  await running.fact(
    'replica.committed',
    ({ command }) => command.kind === 'district.admit' && command.node === 'n7',
  );
  await seventh.fact('phases.changed');
  const asked = bench.start(...status, '--json');
  expect(await asked.ended()).toBe(0);
  const { groups } = JSON.parse(asked.stdout);
  expect(groups).toHaveLength(1);
  expect(groups[0].view).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7']);
  seventh.signal('SIGINT');
  expect(await seventh.ended()).toBe(0);
  const gone = await running.fact('membership.left', ({ peer }) => peer === 'n7');
  expect(gone.how).toBe('goodbye');
  // Other tests cover the clean shutdown of six nodes, so force a quick exit with a second signal.
  running.signal('SIGINT');
  running.signal('SIGTERM');
}, 120_000);
