/** The steps by which a user gives a command in the page. */
import type { Locator, Page } from 'playwright-core';

export const rowOf = (page: Page, signal: string): Locator =>
  page.locator(`tr[data-signal="${signal}"]`);

/** Confirms the open confirmation, which must ask `title`, and returns the line of its outcome. */
export const confirm = async (page: Page, title: string, reason = ''): Promise<Locator> => {
  const dialog = page.getByRole('dialog', { name: `${title}?`, exact: true });
  await dialog.getByLabel('Reason').fill(reason);
  await dialog.getByRole('button', { name: 'Confirm' }).click();
  return outcomeOf(page, title);
};

export const outcomeOf = (page: Page, title: string): Locator =>
  page.locator('.outcome', { hasText: title }).first();

/** Waits until a command has ended, and returns its line, such as `Done Set x1 to flash …`. */
export const readOutcome = async (outcome: Locator): Promise<string> => {
  await outcome.getByRole('button', { name: 'Dismiss' }).waitFor({ timeout: 90_000 });
  return (await outcome.innerText()).replace(/\s+/g, ' ').trim();
};

/** Returns the labels of all buttons that give a command. */
export const listCommands = (page: Page): Promise<string[]> =>
  page.locator('[aria-haspopup=dialog]').allInnerTexts();
