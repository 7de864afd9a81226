/**
 * Tests the sequence diagram in a real browser: filters, selection by mouse and keyboard, and the
 * causes and effects of messages.
 */
import type { Locator, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { formatTimestamp } from '../../../visualizer/view-model/format.ts';
import {
  BrowserFixture,
  type OpenedPage,
  open,
  openPaused,
  selectMessage,
  waitForLeader,
} from './chromium.ts';

const fixture = new BrowserFixture();

/** The simulation's actions for the URL: 20 % packet loss, after which the leader is killed. */
const ACTIONS = encodeURIComponent(
  JSON.stringify([
    { atMs: 7_000, deed: { kind: 'weather', lossRatio: 0.2, latencyMsMax: 20 } },
    { atMs: 8_000, deed: { kind: 'kill', node: 'n1' } },
  ]),
);

const openMessages = (atMs = 10_000): Promise<OpenedPage> =>
  openPaused(fixture.browser, `${fixture.url}?seed=5&t=${atMs}&done=${ACTIONS}#view=messages`);

const exchanges = (page: Page, type: string) => page.locator(`[data-type="${type}"]`);
const details = (page: Page) => page.getByRole('complementary', { name: 'Selected message' });

const waitForWinningClaim = async (page: Page): Promise<Locator> => {
  const hasText = `from ${await waitForLeader(page, 'n1')} (the leader) to all`;
  const claim = exchanges(page, 'election.claim').filter({ hasText }).first();
  await claim.waitFor({ state: 'attached' });
  return claim;
};

test('the diagram of an election shows vote requests, lost messages and the effects of votes', async () => {
  const { page, errors } = await openMessages();
  const leader = await waitForLeader(page, 'n1');
  await page.locator('.node-heads .leader', { hasText: leader }).waitFor();
  await page.locator('.lifeline[data-node=n1] .ends').waitFor({ state: 'attached' });
  const won = await waitForWinningClaim(page);
  expect(await page.locator('.message .lost').count()).toBeGreaterThan(0);

  await selectMessage(page, (await won.getAttribute('data-exchange')) ?? '');
  await details(page).locator('pre', { hasText: '"lastIndex"' }).waitFor();
  await details(page).getByText('sends election.vote (RequestVote response) to').first().click();
  await details(page).getByRole('heading', { name: 'election.vote' }).waitFor();
  await details(page).getByText(`election.claim (RequestVote) from ${leader}`).waitFor();
  // A pre-vote that was granted late has no message as its cause, so the chain may begin there.
  const chain = await page.locator('.message-label.of-chain').allTextContents();
  expect(
    chain
      .join()
      .match(/election\.(lean|claim|vote)/g)
      ?.sort(),
  ).toEqual(['election.claim', 'election.lean', 'election.vote']);
  expect(await page.locator('.message.of-chain').count()).toBe(chain.length);

  // Rewind to the time of the vote request, before any vote was sent.
  await details(page).getByText(`election.claim (RequestVote) from ${leader}`).click();
  await details(page).locator('time').click();
  await page.locator('.message.of-chain').first().waitFor({ state: 'attached' });
  await details(page).getByText('sends election.vote (RequestVote response) to').first().click();
  await details(page).getByText(`election.claim (RequestVote) from ${leader}`).waitFor();
  expect(errors).toEqual([]);
}, 120_000);

test('messages can be filtered by type and selected with the keyboard', async () => {
  const { page, errors } = await openMessages();
  const filter = page.getByRole('toolbar', { name: 'Message types' });
  expect(await filter.getByRole('button').count()).toBe(4);
  await filter.getByRole('button', { name: 'More filters' }).click();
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

test('a filter for one type also hides the types that first appear later', async () => {
  const { page } = await openPaused(fixture.browser, `${fixture.url}?seed=5&t=300#view=messages`);
  const filter = page.getByRole('toolbar', { name: 'Message types' });
  expect(await filter.getByRole('button').count()).toBe(4);
  await filter.getByRole('button', { name: 'More filters' }).click();
  const votes = filter.getByRole('button', { name: /^election.vote/ });
  await filter.getByRole('button', { name: /^membership.announce/ }).dblclick();
  expect(await votes.count()).toBe(0);
  await page.getByRole('button', { name: 'Resume', exact: true }).click();
  expect(await votes.getAttribute('aria-pressed')).toBe('false');
  await votes.click();
  await exchanges(page, 'election.vote').first().waitFor({ state: 'attached' });
}, 120_000);

test('the clock shows the progress of a simulation towards the time of a link', async () => {
  const { page } = await open(fixture.browser, `${fixture.url}?seed=5&t=900000#view=messages`);
  const shown = await page.locator('.clock', { hasText: ':' }).innerText();
  expect(shown).not.toBe(formatTimestamp(900_000));
}, 120_000);

/** Returns the key and the send time of a vote request that won the election. */
const findWinningClaim = async (): Promise<{ key: string; sentAtMs: number }> => {
  const { page } = await openMessages();
  const key = (await (await waitForWinningClaim(page)).getAttribute('data-exchange')) ?? '';
  await selectMessage(page, key);
  const [minutes, seconds] = (await details(page).locator('time').innerText()).split(':');
  await page.close();
  return { key, sentAtMs: Math.round((Number(minutes) * 60 + Number(seconds)) * 1000) };
};

test('the effects of a message in transit appear as time advances', async () => {
  // Any new message type changes the random latencies and losses, so the time cannot be a constant.
  const { key, sentAtMs } = await findWinningClaim();
  const { page, errors } = await openMessages(sentAtMs);
  await selectMessage(page, key);
  const inTransit = details(page).getByText(/In transit to n\d/);
  await inTransit.waitFor();
  await details(page).getByText('None in this journal.').waitFor();
  for (let k = 0; k < 40 && (await inTransit.count()) > 0; k += 1) {
    await page.keyboard.press('ArrowRight');
    await page.waitForTimeout(50);
  }
  await inTransit.waitFor({ state: 'detached' });
  await details(page).getByText('sends election.vote (RequestVote response) to').first().waitFor();
  expect(await page.getByRole('button', { name: 'Resume', exact: true }).isVisible()).toBe(true);
  expect(errors).toEqual([]);
}, 120_000);
