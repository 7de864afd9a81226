/**
 * Tests the statechart view in a real browser: the layout engine loads, and the highlighted state
 * matches the node's state.
 */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { PRINCIPAL_MACHINES } from '../../../actors/district/observability/principal-machines.ts';
import {
  BrowserFixture,
  open,
  openPaused,
  WAIT_MS,
  waitForActiveState,
  waitForLeader,
} from './chromium.ts';

const fixture = new BrowserFixture();

const machine = (page: Page, name: string) => page.locator(`[data-machine=${name}]`);

test('the leader’s statechart highlights its active state, and rewinding shows the previous state', async () => {
  const { page, errors } = await open(fixture.browser, `${fixture.url}?seed=5`);
  const leader = await waitForLeader(page);
  await page.getByRole('tab', { name: 'Statecharts' }).click();
  // No node is selected, so the view opens with the leader's election statechart.
  await waitForActiveState(page, 'leader');
  expect(await page.locator('.chart-node select').inputValue()).toBe(leader);
  // The statechart must highlight the transition by which the node became leader, which is guarded
  // by `hasMajority`.
  const taken = page.locator('.edge-label.taken');
  expect(await taken.locator('text').textContent()).toBe('majority of votes');
  const engine = page.waitForResponse((response) => response.url().includes('elk-worker'));
  await page.getByRole('checkbox', { name: 'details' }).check();
  await engine;
  await taken.locator('.guard').waitFor();
  expect(await taken.allInnerTexts()).toHaveLength(1);
  expect(await taken.textContent()).toContain('hasMajority');
  // Every other node is a follower (state `following`).
  const nodes = await page
    .locator('.chart-node option')
    .evaluateAll((all) => all.map((one) => (one as HTMLOptionElement).value));
  await page.locator('.chart-node select').selectOption(nodes.find((id) => id !== leader) ?? '');
  await waitForActiveState(page, 'follower.following');
  await page.locator('.chart-node select').selectOption(leader);
  await waitForActiveState(page, 'leader');
  // Rewind to the node's last transition, which made it the leader.
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  const step = page.getByRole('region', { name: 'Last transition' }).getByRole('button');
  const at = await step.innerText();
  await step.click();
  await page.waitForFunction((then) => document.querySelector('.clock')?.textContent === then, at);
  await waitForActiveState(page, 'leader');
  await page.keyboard.press('Shift+ArrowLeft');
  await page.locator('.chart [data-state=leader][data-active=false]').waitFor();
  await page.keyboard.press('l');
  await waitForActiveState(page, 'leader');
  expect(errors).toEqual([]);
});

test('the keyboard selects a machine and zooms its statechart, and the context is shown in live mode', async () => {
  const { page, errors } = await openPaused(
    fixture.browser,
    `${fixture.url}?district=shared&seed=5&t=20000`,
  );
  await waitForLeader(page);
  await page.getByRole('tab', { name: 'Statecharts' }).click();
  await machine(page, 'reload').click();
  await machine(page, 'reload').press('ArrowDown');
  await waitForActiveState(page, 'shared.driver.present');
  await waitForActiveState(page, 'shared.knowledge');
  const moved = page.locator('.chart > g');
  const before = await moved.getAttribute('transform');
  await page.getByRole('img', { name: /^demand of / }).focus();
  await page.keyboard.press('+');
  await page.waitForFunction(
    (was) => document.querySelector('.chart > g')?.getAttribute('transform') !== was,
    before,
  );
  await page.getByText('Context').click();
  await page.getByText('The context is available only in live mode').waitFor();
  await page.keyboard.press('l');
  await page.locator('.value-tree').getByText('calls:').first().waitFor();
  expect(errors).toEqual([]);
});

test('a statechart opens at its active state, and keys fit it to the pane and zoom to that state', async () => {
  const { page, errors } = await openPaused(
    fixture.browser,
    `${fixture.url}?district=shared&t=3000#view=charts`,
  );
  await waitForActiveState(page, 'leader');
  const isInPane = (state: string) =>
    page.locator(`.chart [data-state="${state}"]`).evaluate((element) => {
      const box = element.getBoundingClientRect();
      const pane = element.closest('.chart-pane')?.getBoundingClientRect() ?? new DOMRect();
      const fitsWidth = box.left >= pane.left && box.right <= pane.right;
      return fitsWidth && box.top >= pane.top && box.bottom <= pane.bottom;
    });
  await expect.poll(() => isInPane('leader'), { timeout: WAIT_MS }).toBe(true);
  await page.locator('.chart-pane').press('0');
  expect(await isInPane('')).toBe(true);
  await page.locator('.chart-pane').press('a');
  expect([await isInPane(''), await isInPane('leader')]).toEqual([false, true]);
  await page.setViewportSize({ width: 390, height: 844 });
  await expect.poll(() => isInPane(''), { timeout: WAIT_MS }).toBe(true);
  expect(errors).toEqual([]);
});

test('the active states are described, and so is any state or transition that is selected', async () => {
  const { page, errors } = await openPaused(
    fixture.browser,
    `${fixture.url}?district=shared&t=3000#view=charts`,
  );
  const descriptions = page.getByRole('region', { name: 'Descriptions' });
  await page.locator('summary', { hasText: 'Descriptions' }).click();
  await descriptions.getByText('Raft leader of the current term').waitFor();
  expect(await descriptions.innerText()).toContain('canVoteForPeer = isFromPeer and canGrantVote');
  await page.getByRole('button', { name: 'Fit to view' }).click();
  await page.locator('.chart [data-state=prospective]').click();
  await descriptions.getByText('PreVote response: counts the grant').waitFor();
  const label = page.locator('.edge-label', { hasText: 'election timeout' });
  expect(await label.locator('title').textContent()).toContain('after place [canCampaign]');
  await label.click();
  await descriptions.getByText('Election timeout, staggered by rank').waitFor();
  await page.getByLabel('Described state').selectOption({ label: 'candidate.asking' });
  await descriptions.getByText('Sends RequestVote').waitFor();
  await machine(page, 'contract').click();
  await descriptions.getByText('part.resting This node has no readiness to report').waitFor();
  expect(errors).toEqual([]);
});

test('at 1366 × 768 the principal charts fit, and one chart follows every node through an election', async () => {
  const { page, errors } = await openPaused(
    fixture.browser,
    `${fixture.url}?district=arterial&seed=7&t=12000#view=charts`,
  );
  await page.setViewportSize({ width: 1366, height: 768 });
  const listUnreadable = () =>
    page.locator('.chart-pane').evaluate((element) => {
      const pane = element.getBoundingClientRect();
      const isReadable = (text: SVGTextElement) => {
        const { left, right, top, bottom } = text.getBoundingClientRect();
        const px =
          Number.parseFloat(getComputedStyle(text).fontSize) * (text.getScreenCTM()?.a ?? 0);
        const fitsWidth = left >= pane.left && right <= pane.right;
        return px >= 11 && fitsWidth && top >= pane.top && bottom <= pane.bottom;
      };
      const texts = [...element.querySelectorAll('text')];
      return texts.filter((text) => !isReadable(text)).map(({ textContent }) => textContent);
    });
  for (const name of PRINCIPAL_MACHINES) {
    await machine(page, name).click();
    await page.getByRole('img', { name: `${name} of ` }).waitFor();
    await expect.poll(listUnreadable, { timeout: WAIT_MS }).toEqual([]);
  }

  await machine(page, 'election').click();
  const expectNodes = (state: string, nodes: readonly string[]) =>
    expect
      .poll(() => page.locator(`[data-occupied="${state}"] text`).allTextContents(), {
        timeout: WAIT_MS,
      })
      .toEqual(nodes);
  const former = await waitForLeader(page);
  const others = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].filter((node) => node !== former);
  await expectNodes('leader', [former]);
  await expectNodes('follower.following', others);
  // The guided actions remain while a node is selected.
  await page.locator(`[data-token=${others[0]}]`).click();
  const details = page.getByRole('region', { name: `Node ${others[0]}` });
  await details.waitFor();
  await page.getByRole('button', { name: /^Kill the leader/ }).click();
  const leader = await waitForLeader(page, former);
  await expectNodes('leader', [leader]);
  await expectNodes(
    'follower.following',
    others.filter((node) => node !== leader),
  );
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  expect(await page.locator('[data-trail]', { hasText: 'voting' }).count()).toBeGreaterThan(1);
  await page
    .locator(`[data-trail=${leader}]`)
    .getByRole('button', { name: 'pre-candidate' })
    .click();
  await expectNodes('prospective', [leader]);
  await expectNodes('leader', []);
  await page.keyboard.press('Escape');
  await details.waitFor({ state: 'detached' });

  await page.getByRole('tab', { name: 'Messages' }).click();
  await page.keyboard.press('l');
  await page.locator('.message-label', { hasText: 'election.poll (PreVote)' }).first().waitFor();
  await page.getByRole('button', { name: 'More filters' }).click();
  const report = page.getByRole('button', { name: /^arrivals\.forecast/ });
  expect(await report.getAttribute('aria-pressed')).toBe('false');
  expect(errors).toEqual([]);
});

test('the layout engine and the statecharts are not loaded until a statechart is opened', async () => {
  const context = await fixture.browser.newContext();
  const page = await context.newPage();
  const urls: string[] = [];
  page.on('response', (response) => urls.push(response.url()));
  await page.goto(fixture.url);
  await waitForLeader(page);
  expect(urls.filter((url) => /elk|statecharts/.test(url))).toEqual([]);
});

test('coverage is loaded on demand, and colours states and transitions', async () => {
  const { page, errors } = await open(fixture.browser, `${fixture.url}?seed=5`);
  await waitForLeader(page);
  await page.getByRole('tab', { name: 'Statecharts' }).click();
  await waitForActiveState(page, 'leader');
  expect(await page.locator('.chart .whole').count()).toBe(0);
  await page.getByRole('checkbox', { name: 'coverage' }).check();
  await page.locator('.chart [data-state=leader].whole').waitFor();
  await page.getByRole('button', { name: 'Unfold' }).click();
  await page.locator('.edge-label', { hasText: 'Heartbeat timeout' }).waitFor();
  expect(await page.locator('.chart .edge.whole').count()).toBeGreaterThan(10);
  const facts = page.getByRole('region', { name: 'Coverage' });
  expect(await facts.innerText()).toMatch(/(\d+) of \1 states/);
  await page.getByRole('checkbox', { name: 'coverage' }).uncheck();
  await page.locator('.chart .edge.whole').first().waitFor({ state: 'detached' });
  expect(errors).toEqual([]);
});
