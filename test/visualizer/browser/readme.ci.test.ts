/**
 * Follows the README as a new user does, in terminals of 80 × 24 and in Chromium. The commands come
 * from its text. Only the ports are set.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterAll, expect, test } from 'vitest';
import { PRINCIPAL_MACHINES } from '../../../actors/district/observability/principal-machines.ts';
import { listTableCommands } from '../../docs/documented-lines.ts';
import { discoveryPort, Sandbox } from '../../e2e/processes.ts';
import { hasTmux, Terminal } from '../../e2e/terminal.ts';
import { ROOT } from '../../source-text.ts';
import { expectFailover } from '../replay/journal-claims.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, WAIT_MS, waitForLeader } from './chromium.ts';
import { readOpenReplay, saveJournal, waitForOpenedTerm } from './replay-steps.ts';

const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 844 };

const fixture = new BrowserFixture();
const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

/** Returns the commands in the code blocks of a section, in their order. */
const readCommands = (heading: string): string[] => {
  const sections = readFileSync(join(ROOT, 'README.md'), 'utf8').split(/^#+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return section.match(/^(npx|kill) .*/gm) ?? [];
};

const [start = '', node = '', watch = '', inspectCommand = ''] = listTableCommands('README.md');
const [kill = '', status = '', ...untested] = readCommands('Try a failure');

const run = (command: string, env: NodeJS.ProcessEnv = {}) =>
  new Terminal(sandbox, command, {
    TMPDIR: sandbox.folder,
    GREENWAVE_AD_HOC_PORT: `${discoveryPort(11)}`,
    // npm must not rebuild the checkout while other tests use it, or contact its registry.
    npm_config_ignore_scripts: 'true',
    npm_config_offline: 'true',
    npm_config_update_notifier: 'false',
    npm_config_cache: sandbox.path('npm'),
    ...env,
  });

const runToEnd = async (command: string): Promise<Terminal> => {
  const terminal = run(command);
  expect(await terminal.ended(), terminal.output).toBe(0);
  return terminal;
};

const openPrintedUrl = async (terminal: Terminal) => {
  const [url = ''] = await terminal.waitFor(/^(?:Web UI: )?(http:\S+)/m);
  const opened = await open(fixture.browser, url);
  await opened.page.setViewportSize(LAPTOP);
  return opened;
};

const selectView = (page: Page, name: string) => page.getByRole('tab', { name }).click();

const waitForChart = (page: Page, name: string | RegExp) =>
  page.getByRole('img', { name }).waitFor();

const expectAccessible = async (page: Page) => {
  for (const size of [PHONE, LAPTOP]) {
    await page.setViewportSize(size);
    await expect
      .poll(() => page.evaluate(() => document.documentElement.scrollWidth))
      .toBeLessThanOrEqual(size.width);
    expect.soft(await findSeriousViolations(page), `${page.url()} at ${size.width} px`).toEqual([]);
  }
};

const expectReplayedElection = async (
  page: Page,
  { cause, former, killedMs }: { cause: string; former: string; killedMs: number },
) => {
  await selectView(page, 'Cluster');
  await waitForOpenedTerm(page, await waitForLeader(page, former));
  const title = `${cause} of ${former}`;
  const offer = page.getByRole('button', { name: 'Replay the' });
  const offered = await offer.innerText();
  if (offered.includes(title)) await offer.click();
  else {
    // A busy host may have caused another election since then.
    expect(offered).toMatch(/election|loss|step-down/);
    const earlier = page.getByLabel('Replay an earlier episode');
    await earlier.selectOption(await earlier.getByText(title).first().innerText());
  }
  const steps = await readOpenReplay(page);
  expectFailover(steps, await saveJournal(page, killedMs), former);
};

const expectLiveCharts = async (page: Page) => {
  await selectView(page, 'Statecharts');
  const leader = await waitForLeader(page);
  await waitForChart(page, `election of ${leader}: leader`);
  for (const [k, machine] of PRINCIPAL_MACHINES.entries()) {
    await page.locator('[data-machine]').nth(k).click();
    await waitForChart(page, new RegExp(`^${machine} of ${leader}: (?!not running)`));
    const readLabelPx = () =>
      page
        .locator('.edge-label text')
        .first()
        .evaluate(
          (text: SVGTextElement) =>
            Number.parseFloat(getComputedStyle(text).fontSize) * (text.getScreenCTM()?.a ?? 0),
        );
    await expect.poll(readLabelPx).toBeGreaterThan(11);
  }
  await page.locator('[data-machine=detector]').click();
  await expect
    .poll(() => page.locator('[data-peer]').allInnerTexts(), { timeout: WAIT_MS })
    .toEqual(Array(2).fill(expect.stringMatching(/^n\d\s+\d+\.\d\s+trusted$/)));

  await page.locator('[data-machine=election]').click();
  await page.getByText('Context', { exact: true }).click();
  await page.getByText(`leader: "${leader}"`).waitFor();
};

const expectInspection = async () => {
  const inspect = run(`${inspectCommand} -- --port 0`);
  const { page } = await openPrintedUrl(inspect);
  await waitForChart(page, /^election of n\d: leader$/);
  await expectAccessible(page);
  await page.close();
  await inspect.pressCtrlC();
};

test('the district gives way to a fire engine, and shows the failure of its leader', async ({
  skip,
}) => {
  skip(!hasTmux, 'tmux is not installed');
  expect(untested).toEqual([]);
  const up = run(start);
  await up.waitFor(/(^n\d +\d+ .* s\d \(.*\n){6}/m);
  await expect
    .poll(() => up.output, { timeout: 4 * WAIT_MS })
    .toMatch(/#\d+ leader: selects plan /);
  const screens: string[] = [];
  for (const command of readCommands('Give way to a fire engine'))
    screens.push((await runToEnd(command)).screen);
  expect(screens).toEqual([expect.stringContaining('green'), expect.stringContaining('cleared')]);

  // Within a second, the last command and the crash would be replayed as one episode.
  await wait(1_500);
  const [former = '', pid = '', intersection] = await up.waitFor(/^(n\d) +(\d+) +(a\d) +leader/m);
  const killedMs = Date.now();
  await runToEnd(kill.replace(/ \d+/, ` ${pid}`));
  await up.waitFor(new RegExp(`^(?!${former})n\\d +\\d+ +a\\d +leader`, 'm'));
  const { screen, output } = await runToEnd(status);
  // A busy host may cause further alarms and warnings, which take rows of their own.
  const hasOthers = /^Summary.*: (?!nodeLost, fallbackActive$)/m.test(screen);
  const shown = hasOthers ? output : screen;
  if (!hasOthers) expect(screen).not.toContain('Summary');
  expect(shown).toMatch(new RegExp(`^Cluster .*leader (?!${former})n\\d`, 'm'));
  expect(shown).toMatch(/│ n\d +│ a\d +│ leader/);
  expect(shown).toMatch(new RegExp(`${former} +│ ${intersection} +│ unreachable`));
  expect(shown).toContain(`nodeLost ${former}, fallbackActive ${intersection}`);
  expect(shown).toContain(`cannot reach ${intersection}. Its signals should still cycle`);

  const { page, errors } = await openPrintedUrl(up);
  await expectReplayedElection(page, { cause: 'crash', former, killedMs });
  await expectAccessible(page);
  expect(errors).toEqual([]);
  await page.close();

  await expect.poll(() => up.output).toMatch(new RegExp(`${former} .*playing the fallback cycle`));
  await up.pressCtrlC();
  await up.waitFor(/No safety violations/);
  const ending = up.output.slice(up.output.search(/^node +process/m)).replace(/\s+/g, ' ');
  expect(ending).toContain(`${former} was killed`);
  expect(ending).toMatch(new RegExp(`${intersection} .*ran (its|their) fallback cycle`));
  expect(ending).toContain(`${former} down`);
  expect(ending).toMatch(/n\d stopped/);
  expect(ending).not.toMatch(/Web UI|Error: \S+ n\d no commands/);
  expect(up.output).not.toMatch(/\b(n\d) \1\b|\b1\s+(errors|messages|leader\s+changes)/);
  expect(up.output.match(/admits n\d/g)).toHaveLength(6);
});

test('three bare nodes show their green wave, their machines and an election', async ({ skip }) => {
  skip(!hasTmux, 'tmux is not installed');
  const nodes = new Map<string, Terminal>();
  for (const id of ['n1', 'n2', 'n3']) {
    nodes.set(id, run(node));
    await nodes.get(id)?.waitFor(/^leader n\d/m);
  }
  for (const one of nodes.values()) await one.waitFor(/^tolerates 1 failure/m);
  await expectInspection();

  const local = run(watch);
  const { page, errors } = await openPrintedUrl(local);
  await selectView(page, 'Time-space');
  await page.locator('[data-way=eastbound]', { hasText: /band [1-9]/ }).waitFor();
  await expectAccessible(page);
  await selectView(page, 'Messages');
  await page.locator('[data-exchange]').first().waitFor({ state: 'attached' });
  await expectLiveCharts(page);

  const former = await waitForLeader(page);
  const [pid] = (await nodes.get(former)?.waitFor(/process (\d+)/)) ?? [];
  const killedMs = Date.now();
  await runToEnd(kill.replace(/ \d+/, ` ${pid}`));
  nodes.delete(former);
  await waitForChart(page, new RegExp(`^election of (?!${former})n\\d: leader$`));
  await selectView(page, 'Cluster');
  const alarms = await page.getByRole('region', { name: 'Active alarms' }).boundingBox();
  const timeBar = await page.locator('.time-bar').boundingBox();
  expect(alarms?.width).toBeGreaterThan(1300);
  expect((alarms?.y ?? 0) + (alarms?.height ?? 0)).toBeLessThan(timeBar?.y ?? 0);
  await expectReplayedElection(page, { cause: 'loss', former, killedMs });
  expect(errors).toEqual([]);
  await page.close();
  await local.pressCtrlC();

  // Commands with different temporary directories share no sockets, as if on different hosts.
  const elsewhere = run(watch, { TMPDIR: sandbox.path('another-host') });
  const remote = await openPrintedUrl(elsewhere);
  await selectView(remote.page, 'Statecharts');
  await remote.page.getByRole('status').getByText('ssh -L').waitFor();
  await remote.page.getByText('Context', { exact: true }).click();
  await remote.page.getByText('the node is not running on this host').waitFor();
  await Promise.all([elsewhere, ...nodes.values()].map((one) => one.pressCtrlC()));
});
