/** Reads a replay from the Cluster view, as a user steps through it. */
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { ShownStep } from '../replay/journal-claims.ts';

/** Starts the replay with the given title, and leaves it open at its last step. */
export const readReplaySteps = async (page: Page, title: string): Promise<ShownStep[]> => {
  await page.getByRole('button', { name: `Replay the ${title}` }).click();
  return readOpenReplay(page);
};

export const readOpenReplay = async (page: Page): Promise<ShownStep[]> => {
  await page.getByRole('button', { name: 'Before' }).click();
  const steps: ShownStep[] = [];
  while (steps.at(-1)?.kind !== 'signals') {
    // An episode that is still going on is read again, and may then have fewer steps.
    const step = page
      .locator('.replay-step', { hasText: `step ${steps.length + 1} of` })
      .or(page.locator('[data-step=signals]'));
    const kind = (await step.getAttribute('data-step')) ?? '';
    steps.push({ kind, text: await step.locator('.replay-text').innerText() });
    await page.keyboard.press('ArrowRight');
  }
  return steps;
};

/** Returns the nodes of each group in the drawing of a partition. */
export const readGroups = (page: Page): Promise<string[]> =>
  page
    .locator('[data-group]')
    .evaluateAll((groups) => groups.map((group) => group.getAttribute('data-group') ?? ''));

/** Waits until the log of `leader` shows a committed entry of its own term. */
export const waitForOpenedTerm = async (page: Page, leader: string): Promise<void> => {
  const term = await page.locator(`tr[data-node=${leader}] [data-label=term]`).innerText();
  const name = `term ${term}, committed`;
  await page.locator(`[data-log=${leader}]`).getByRole('img', { name }).first().waitFor();
};

/** Goes to the start of a chapter, and from there to the next step of the given kind. */
export const seekStep = async (page: Page, chapter: string, kind: string): Promise<void> => {
  await page.locator('.replay-chapters').getByRole('button', { name: chapter }).first().click();
  for (let count = 0; count < 60; count += 1) {
    if ((await page.locator('.replay-step').getAttribute('data-step')) === kind) return;
    await page.getByRole('button', { name: 'Next step' }).click();
  }
  throw new Error(`no step of the kind ${kind} follows the start of the chapter ${chapter}`);
};

/** Downloads the page's journal, and returns its lines from `fromMs` on. */
export const saveJournal = async (page: Page, fromMs: number): Promise<JournalLine[]> => {
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save' }).click();
  const rows = readFileSync(await (await download).path(), 'utf8')
    .trim()
    .split('\n');
  return rows.map((row) => JSON.parse(row) as JournalLine).filter(({ t }) => t >= fromMs);
};
