/**
 * Replays a crashed leader and a partition in a real browser, in simulation and with real nodes,
 * and compares the steps with the journal. `readme.ci.test.ts` does the same for bare nodes.
 */
import type { Page } from 'playwright-core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { crossroads, relaxedTiming } from '../../e2e/crossroads.ts';
import { discoveryPort, Sandbox } from '../../e2e/processes.ts';
import { expectFailover } from '../replay/journal-claims.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, openPaused, waitForLeader } from './chromium.ts';
import {
  readGroups,
  readReplaySteps,
  saveJournal,
  seekStep,
  waitForOpenedTerm,
} from './replay-steps.ts';

const fixture = new BrowserFixture();
let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const FAULT_MS = 6000;

const simulate = (deed: object) => {
  const done = JSON.stringify([{ atMs: FAULT_MS, deed }]);
  const query = new URLSearchParams({ district: 'arterial', seed: '5', t: '10000', done });
  return openPaused(fixture.browser, `${fixture.url}?${query}#view=cluster`);
};

const countMovingMessages = (page: Page) =>
  page
    .locator('.flight circle')
    .evaluateAll(
      (dots) => dots.filter((dot) => getComputedStyle(dot).animationName !== 'none').length,
    );

test('a simulated crash of the leader is replayed as the journal records it, and plays by itself', async () => {
  const { page, errors } = await simulate({ kind: 'kill', node: 'n1' });
  const steps = await readReplaySteps(page, 'crash of n1');
  expectFailover(steps, await saveJournal(page, FAULT_MS), 'n1');

  await page.getByRole('button', { name: 'Play the replay' }).click();
  await page.locator('[data-step=before]').waitFor();
  await page.locator('[data-step=fault]').waitFor();
  await seekStep(page, 'Election', 'votes');
  expect(await page.locator('[data-card][data-look=candidate]').count()).toBe(1);
  expect(await countMovingMessages(page)).toBe(3);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  expect(await countMovingMessages(page)).toBe(0);
  expect(await page.locator('.flight text').allTextContents()).toContain('vote');

  await page.getByRole('tab', { name: 'Statecharts' }).click();
  await seekStep(page, 'Election', 'candidacy');
  await page.getByRole('img', { name: /^election of n\d: candidate.writing/ }).waitFor();
  const listBoldLabels = () =>
    page
      .locator('.edge-label text:first-of-type tspan')
      .evaluateAll((spans) =>
        spans
          .filter((span) => getComputedStyle(span).fontWeight === '650')
          .map((span) => span.textContent),
      );
  expect(await listBoldLabels()).toEqual(['majority of pre-votes']);
  await seekStep(page, 'Election', 'votes');
  await page.locator('.chart .spotlight .edge.taken').waitFor();
  await page
    .locator('.chart-facts .spotlight')
    .getByText(/^The vote is on disk/)
    .waitFor();
  await seekStep(page, 'Election', 'elected');
  await page.getByRole('img', { name: /^election of n[2-6]: leader/ }).waitFor();
  expect(await listBoldLabels()).toEqual(['majority of votes']);
  expect(await page.locator('.replay-rule').innerText()).toContain('at most one leader');
  await page.keyboard.press('Shift+ArrowRight');
  await page.locator('.replay-chapters [aria-current]', { hasText: 'Replication' }).waitFor();
  await page.keyboard.press('Escape');
  await page.locator('.replay-bar').waitFor({ state: 'detached' });
  expect(errors).toEqual([]);
});

test('a simulated partition is drawn as two groups, and replayed as the journal records it', async () => {
  const { page, errors } = await simulate({ kind: 'partition', sides: [['n1', 'n2']] });
  await expect.poll(() => readGroups(page)).toEqual(['n3 n4 n5 n6', 'n1 n2']);
  expect(await page.locator('[data-log=n2]').innerText()).toContain('1 behind');
  expect(await page.locator('.node-table caption').innerText()).not.toContain('down');
  const steps = await readReplaySteps(page, 'network cut');
  expectFailover(steps, await saveJournal(page, FAULT_MS), 'n1');

  await seekStep(page, 'Replication', 'store');
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize({ width: 360, height: 740 });
  const measureOverflowPx = () =>
    page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  await expect.poll(measureOverflowPx).toBeLessThanOrEqual(0);
  expect(await findSeriousViolations(page, '.replay-bar, .cluster-picture')).toEqual([]);
  expect(errors).toEqual([]);
});

test('a partition and a crash of real nodes are replayed as their journals record them', async () => {
  const district = { ...crossroads(3, discoveryPort(16)), timing: relaxedTiming };
  const up = sandbox.start(
    'up',
    sandbox.file('district.json', district),
    '--json',
    '--page-port',
    '0',
  );
  const url = await up.until('the web UI URL', () => /Web UI: (\S+)/.exec(up.stderr)?.[1]);
  const { page, errors } = await open(fixture.browser, url);
  await page.getByRole('tab', { name: 'Cluster' }).click();
  await up.fact('phases.changed');

  const replayFault = async (button: string | RegExp, title: (former: string) => string) => {
    await page.getByText('Voters: n1, n2, n3; tolerates 1 failure').waitFor();
    const former = await waitForLeader(page);
    const from = up.lines.length;
    await page.getByRole('button', { name: button }).click();
    const next = await waitForLeader(page, former);
    await waitForOpenedTerm(page, next);
    const steps = await readReplaySteps(page, title(former));
    expectFailover(steps, up.lines.slice(from), former);
    return former;
  };

  const cutOff = await replayFault('Cut the network', () => 'network cut');
  expect((await readGroups(page))[1]).toBe(cutOff);
  expect(await page.getByRole('button', { name: /^Kill the leader/ }).count()).toBe(0);
  expect(await page.locator('.node-table caption').innerText()).not.toContain('Voters');
  await page.getByRole('button', { name: 'Return to the present' }).click();
  await page.getByRole('button', { name: 'Reconnect the network' }).click();
  await page.locator(`tr[data-node=${cutOff}][data-role=backup]`).waitFor();
  // Faults within a second of each other would be one episode.
  await page.waitForTimeout(1500);
  await replayFault(/^Kill the leader \(/, (former) => `crash of ${former}`);
  expect(errors).toEqual([]);
});
