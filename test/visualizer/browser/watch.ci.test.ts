/** Tests the steps of the README in a real browser: three bare nodes, and `greenwave watch`. */
import type { Page } from 'playwright-core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PRINCIPAL_MACHINES } from '../../../actors/observability/principal-machines.ts';
import { discoveryPort, type Process, Sandbox } from '../../e2e/processes.ts';
import { expectTakeover } from '../replay/journal-claims.ts';
import { BrowserFixture, open, WAIT_MS, waitForLeader } from './chromium.ts';
import { readReplaySteps, waitForOpenedTerm } from './replay-steps.ts';

const fixture = new BrowserFixture();
let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

/** Commands with different temporary directories share no sockets, as if on different hosts. */
const start = (args: readonly string[], tmp = sandbox.folder) =>
  sandbox.launch(args, { env: { TMPDIR: tmp, GREENWAVE_AD_HOC_PORT: `${discoveryPort(11)}` } });

const watch = async (tmp?: string) => {
  const command = start(['watch', '--page-port', '0'], tmp);
  const url = await command.until('the URL', () => /Web UI: (\S+)/.exec(command.stdout)?.[1]);
  const opened = await open(fixture.browser, `${url}#view=charts`);
  await opened.page.setViewportSize({ width: 1366, height: 768 });
  return opened;
};

const waitForChart = (page: Page, name: string | RegExp) =>
  page.getByRole('img', { name }).waitFor();

test('watch shows the machines of three bare nodes, and replays the election after the leader is killed', async () => {
  const nodes = new Map<string, Process>();
  for (const id of ['n1', 'n2', 'n3']) {
    nodes.set(id, start(['node', '--json']));
    await nodes.get(id)?.fact('election.elected');
  }
  await nodes
    .get('n3')
    ?.fact('replica.configured', (one) => one.voters.length === 3 && !one.former);
  const { page, errors } = await watch();
  const former = await waitForLeader(page);
  await waitForChart(page, `election of ${former}: leader`);

  for (const [k, machine] of PRINCIPAL_MACHINES.entries()) {
    await page.locator('[data-machine]').nth(k).click();
    await waitForChart(page, new RegExp(`^${machine} of ${former}: (?!not running)`));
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
  await page.getByText(`"leader": "${former}"`).waitFor();
  const killedMs = Date.now();
  nodes.get(former)?.signal('SIGKILL');
  await waitForChart(page, new RegExp(`^election of (?!${former})n\\d: leader$`));

  await page.getByRole('tab', { name: 'Cluster' }).click();
  await waitForOpenedTerm(page, await waitForLeader(page, former));
  const alarms = await page.getByRole('region', { name: 'Active alarms' }).boundingBox();
  const timeBar = await page.locator('.time-bar').boundingBox();
  expect(alarms?.width).toBeGreaterThan(1300);
  expect((alarms?.y ?? 0) + (alarms?.height ?? 0)).toBeLessThan(timeBar?.y ?? 0);
  const steps = await readReplaySteps(page, `loss of ${former}`);
  const lines = [...nodes.values()].flatMap((node) => node.lines).filter(({ t }) => t >= killedMs);
  expectTakeover(
    steps,
    lines.sort((a, b) => a.t - b.t),
    former,
  );
  expect(errors).toEqual([]);

  const remote = await watch(sandbox.path('another-host'));
  await remote.page.getByRole('status').getByText('ssh -L').waitFor();
  await remote.page.getByText('Context', { exact: true }).click();
  await remote.page.getByText('the node is not running on this host').waitFor();
});
