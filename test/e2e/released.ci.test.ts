/**
 * Checks that a program of the previous release, and the stores and event logs of earlier releases,
 * work with the built package.
 */

import { execFile, execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { PREVIOUS_RELEASE } from '../../tools/releases/previous-release.ts';
import { PROGRAM } from '../program.ts';
import { releasedFile, unpackKeys } from '../released/releases.ts';
import { sized } from '../size.ts';
import { ROOT } from '../source-text.ts';
import { discoveryPort, Sandbox } from './processes.ts';
import { expectResumedFlash, resume, samePlanAt, unpackStores } from './released-stores.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const runNode = async (...args: string[]) =>
  (await promisify(execFile)(process.execPath, args)).stdout;

/** Runs a program of a release in a project that has installed this one. */
const runReleased = (release: string, name: string, argument: string) => {
  const modules = sandbox.path('node_modules');
  mkdirSync(modules);
  symlinkSync(ROOT, join(modules, 'greenwave'));
  symlinkSync(join(ROOT, 'node_modules/xstate'), join(modules, 'xstate'));
  copyFileSync(releasedFile(release, name), sandbox.path(name));
  return runNode(sandbox.path(name), argument);
};

describe('earlier releases', () => {
  test('a program written against the previous release runs', async () => {
    const { commit } = PREVIOUS_RELEASE;
    const output = await runReleased(commit, 'client.mjs', releasedFile(commit, 'arterial.json'));
    expect(output).toMatch(/^ran: \d+ changes of lamps/);
  });

  test('a replicated actor resumes from the stores of abded2e with its whole state', async () => {
    execFileSync('tar', ['xzf', releasedFile('abded2e', 'actor-store.tgz'), '-C', sandbox.folder]);
    const output = await runReleased('abded2e', 'actor.mjs', sandbox.path('actor-store'));
    expect(output).toMatch(/^ran: the context, the deadline/);
  });

  test('the bundled district resumes from the stores of 98450e7 with its plan', async () => {
    const file = join(ROOT, 'districts/arterial.json');
    const { firstPlans } = await resume(sandbox, { release: '98450e7', file, count: 6 });
    expect(firstPlans).toEqual(samePlanAt(['n1', 'n2', 'n3', 'n4', 'n5', 'n6'], 'kept-by-98450e7'));
  });

  test.each(
    [
      { release: '29cc434', plan: 'progression+1' },
      { release: '9f78aa0', plan: 'progression.t1.2', district: 'arterial-changed.json' },
      { release: 'b24fcc5', plan: 'progression' },
      { release: '9414486', plan: 'progression' },
      { release: 'ca671f8', plan: 'progression' },
    ].slice(0, sized(1, Infinity)),
  )(
    'a district resumes from the stores of $release with its plan and its flash override',
    (stored) => expectResumedFlash(sandbox, stored),
  );

  test('a district resumes from the stores of the previous release with its plan and its flash override', () =>
    expectResumedFlash(sandbox, { release: PREVIOUS_RELEASE.commit, plan: 'progression' }));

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
    unpackStores(sandbox, '29cc434');
    const output = await runNode(
      PROGRAM,
      'event-log',
      'a3',
      releasedFile('29cc434', 'arterial.json'),
      '--event-log',
      sandbox.path('event-log'),
    );
    expect(output).toBe(readFileSync(releasedFile('29cc434', 'a3-events.csv'), 'utf8'));
  });
});
