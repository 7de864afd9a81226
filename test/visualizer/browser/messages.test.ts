/**
 * Tests the sequence diagram in a real browser: filters, selection by mouse and keyboard, and the
 * causes and effects of messages.
 */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { BrowserFixture, open, selectMessage, waitForLeader } from './chromium.ts';

const fixture = new BrowserFixture();

/**
 * Encodes the simulation's actions for the URL: 20 % packet loss, after which the leader is killed.
 */
const encodeActions = (latencyMsMax: number) =>
  encodeURIComponent(
    JSON.stringify([
      { atMs: 7_000, deed: { kind: 'weather', lossRatio: 0.2, latencyMsMax } },
      { atMs: 8_000, deed: { kind: 'kill', node: 'n1' } },
    ]),
  );
const openMessages = () =>
  open(fixture.browser, `${fixture.url}?seed=5&t=10000&done=${encodeActions(20)}#view=messages`);

const exchanges = (page: Page, type: string) => page.locator(`[data-type="${type}"]`);
const details = (page: Page) => page.getByRole('complementary', { name: 'Selected message' });

test('the diagram of an election shows vote requests, lost messages and the effects of votes', async () => {
  const { page, errors } = await openMessages();
  const leader = await waitForLeader(page, 'n1');
  await page.locator('.node-heads .leader', { hasText: leader }).waitFor();
  await page.locator('.lifeline[data-node=n1] .ends').waitFor({ state: 'attached' });
  const claims = exchanges(page, 'election.claim');
  const won = claims.filter({ hasText: `from ${leader} (the leader) to all` }).first();
  await won.waitFor({ state: 'attached' });
  expect(await page.locator('.message .lost').count()).toBeGreaterThan(0);

  await selectMessage(page, (await won.getAttribute('data-exchange')) ?? '');
  await details(page).locator('pre', { hasText: '"lastIndex"' }).waitFor();
  await details(page).getByText('sends election.vote to').first().click();
  await details(page).getByRole('heading', { name: 'election.vote' }).waitFor();
  await details(page).getByText(`election.claim from ${leader}`).waitFor();
  expect(await page.locator('.message.of-chain').count()).toBeGreaterThan(3);

  // Rewind to the time of the vote request, before any vote was sent.
  await details(page).getByText(`election.claim from ${leader}`).click();
  await details(page).locator('time').click();
  await page.locator('.message.of-chain').first().waitFor({ state: 'attached' });
  await details(page).getByText('sends election.vote to').first().click();
  await details(page).getByText(`election.claim from ${leader}`).waitFor();
  expect(errors).toEqual([]);
}, 120_000);

test('messages can be filtered by type and selected with the keyboard', async () => {
  const { page, errors } = await openMessages();
  const filter = page.getByRole('toolbar', { name: 'Message types' });
  await filter.getByRole('button', { name: /^election.claim/ }).dblclick();
  await page.waitForFunction(() => {
    const types = [...document.querySelectorAll('[data-type]')].map(
      (one) => one.getAttribute('data-type') ?? '',
    );
    return types.length > 0 && types.every((type) => type === 'election.claim');
  });
  await filter.getByRole('button', { name: /^detector.beat/ }).click();
  await exchanges(page, 'detector.beat').first().waitFor({ state: 'attached' });
  const drawing = page.getByRole('group', { name: /^Messages/ });
  await drawing.focus();
  await page.keyboard.press('ArrowUp');
  const last = await page.locator('[data-message]').getAttribute('data-message');
  await page.keyboard.press('ArrowUp');
  await page.waitForFunction(
    (key) => document.querySelector('[data-message]')?.getAttribute('data-message') !== key,
    last,
  );
  await page.keyboard.press('Escape');
  await details(page).waitFor({ state: 'detached' });
  expect(errors).toEqual([]);
}, 120_000);

test('the effects of a message in transit appear as time advances', async () => {
  const url = `${fixture.url}?seed=5&t=9050&done=${encodeActions(100)}#view=messages`;
  const { page, errors } = await open(fixture.browser, url);
  const drawing = page.getByRole('group', { name: /^Messages/ });
  await page.locator('.clock', { hasText: '00:09.050' }).waitFor();
  // Selects the last message. The caller polls this until all messages have been drawn.
  const countInTransit = async () => {
    await drawing.focus();
    await page.keyboard.press('Escape');
    await page.keyboard.press('ArrowUp');
    return details(page)
      .getByText(/In transit to n\d/)
      .count();
  };
  await expect.poll(countInTransit, { timeout: 20_000 }).toBe(1);
  await details(page).getByText('None in this journal.').waitFor();
  const effect = details(page).getByText(/^sends replica/);
  for (let k = 0; k < 40 && (await effect.count()) === 0; k += 1) {
    await page.keyboard.press('ArrowRight');
    await page.waitForTimeout(50);
  }
  await effect.first().waitFor();
  await details(page)
    .getByText(/In transit to/)
    .waitFor({ state: 'detached' });
  expect(await page.getByRole('button', { name: 'Resume', exact: true }).isVisible()).toBe(true);
  expect(errors).toEqual([]);
}, 60_000);
