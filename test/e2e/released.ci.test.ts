/**
 * Checks that programs, stores and event logs from earlier releases work with the built package.
 */
import { execFile, execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { RELEASES, releasedFile, unpackKeys } from '../released/releases.ts';
import { ROOT } from '../source-text.ts';
import { discoveryPort, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const runNode = async (...args: string[]) =>
  (await promisify(execFile)(process.execPath, args)).stdout;

const unpackStores = (release: string) =>
  execFileSync('tar', ['xzf', releasedFile(release, 'store.tgz'), '-C', sandbox.path('.')]);

/**
 * Runs a district from the stores of an earlier release until `count` nodes have started a green,
 * and returns its journal.
 */
const resume = async (release: string, count: number, district?: string) => {
  unpackStores(release);
  const file = district ? releasedFile(release, district) : join(ROOT, 'districts/arterial.json');
  const up = sandbox.start('up', file, '--data', sandbox.path('store'), '--json', '--no-page');
  const events = () =>
    up.lines.flatMap((line) =>
      line.kind === 'fact' ? [{ ...line.event, emitter: line.node }] : [],
    );
  const firstPlans = () => {
    const plans = new Map<string, string | undefined>();
    for (const event of events()) {
      if (event.type === 'phases.changed' && !plans.has(event.emitter))
        plans.set(event.emitter, event.plan);
    }
    return plans;
  };
  await up.until('the first greens', () => firstPlans().size >= count, 90_000);
  up.signal('SIGINT');
  expect(await up.ended(45_000)).toBe(0);
  expect(up.lines.at(-1)).toMatchObject({ kind: 'summary', unsafe: 0 });
  return { firstPlans: Object.fromEntries(firstPlans()), lines: up.lines };
};

const samePlanAt = (nodes: string[], plan: string) =>
  Object.fromEntries(nodes.map((node) => [node, plan]));

describe('earlier releases', () => {
  test.each(RELEASES)('a program written against $release runs', async ({ release }) => {
    const modules = sandbox.path('node_modules');
    mkdirSync(modules);
    symlinkSync(ROOT, join(modules, 'greenwave'));
    symlinkSync(join(ROOT, 'node_modules/xstate'), join(modules, 'xstate'));
    const program = sandbox.path('client.mjs');
    copyFileSync(releasedFile(release, 'client.mjs'), program);
    const output = await runNode(program, releasedFile(release, 'arterial.json'));
    expect(output).toMatch(/^ran: \d+ changes of lamps/);
  });

  test('the bundled district resumes from the stores of 98450e7 with its plan', async () => {
    const { firstPlans } = await resume('98450e7', 6);
    expect(firstPlans).toEqual(samePlanAt(['n1', 'n2', 'n3', 'n4', 'n5', 'n6'], 'kept-by-98450e7'));
  });

  test.each([
    ['29cc434', 'progression+1', 'arterial.json'],
    ['9f78aa0', 'progression.t1.2', 'arterial-changed.json'],
    ['b24fcc5', 'progression', 'arterial.json'],
    ['9414486', 'progression', 'arterial.json'],
    ['ca671f8', 'progression', 'arterial.json'],
    ['6a6060a', 'progression', 'arterial.json'],
  ])(
    'a district resumes from the stores of %s with its plan and its flash override',
    async (release, plan, district) => {
      const { firstPlans, lines } = await resume(release, 5, district);
      expect(firstPlans).toEqual(samePlanAt(['n1', 'n2', 'n4', 'n5', 'n6'], plan));
      const lampsAtA3 = lines.flatMap((line) =>
        line.kind === 'lamps' && line.intersection === 'a3' ? Object.values(line.lamps) : [],
      );
      expect(lampsAtA3).toContain('flashingAmber');
      expect(lampsAtA3).not.toContain('green');
    },
    120_000,
  );

  test.each([
    ['holders', 'n1.key'],
    ['migrated', 'town.key'],
  ] as const)(
    'a cabinet of b24fcc5 (%s) starts with its keys, and stays dark until its order ends',
    async (kind, key) => {
      unpackKeys('b24fcc5', kind, sandbox.folder);
      const district = JSON.parse(readFileSync(sandbox.path('town.json'), 'utf8'));
      sandbox.file('town.json', { ...district, discovery: { port: discoveryPort(0) } });
      const launch = (words: string) =>
        sandbox.launch(words.split(' '), { env: { STATE_DIRECTORY: sandbox.path('state') } });
      const driver = launch(
        `lamps town.json x1 --driver memory --latch latch --key-file ${key} --json`,
      );
      const node = launch(`node town.json n1 --data store --lamps own --key-file ${key} --json`);
      const hasShown = (lamp: string) =>
        driver.lines.some((line) => line.kind === 'lamps' && line.lamps['NS'] === lamp);
      await node.until('the election', () => node.findFact('election.elected'), 60_000);
      await driver.until('dark', () => hasShown('dark'), 60_000);
      expect(hasShown('green')).toBe(false);
      expect(await launch('order x1 normal town.json --key-file admin.key').ended(60_000)).toBe(0);
      await driver.until('a green', () => hasShown('green'), 60_000);
    },
  );

  test('an event log from 29cc434 is printed exactly as that release printed it', async () => {
    unpackStores('29cc434');
    const output = await runNode(
      join(ROOT, 'dist/bin/greenwave.js'),
      'event-log',
      'a3',
      releasedFile('29cc434', 'arterial.json'),
      '--event-log',
      sandbox.path('event-log'),
    );
    expect(output).toBe(readFileSync(releasedFile('29cc434', 'a3-events.csv'), 'utf8'));
  });
});
