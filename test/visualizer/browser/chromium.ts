/** Helpers for tests of the page in a real Chromium. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll } from 'vitest';
import { launch, type Site, serveStatic } from '../../../tools/bench/browser.ts';

/** Generous, because test machines are busy and every wait ends as soon as its condition holds. */
export const WAIT_MS = 40_000;

/** A browser for all tests of a file, and the page as a static site. */
export class Stage {
  #browser: Browser | undefined;
  #site: Site | undefined;

  constructor() {
    beforeAll(async () => {
      [this.#browser, this.#site] = await Promise.all([launch(), serveStatic()]);
    });
    afterAll(async () => {
      this.#site?.close();
      await this.#browser?.close();
    });
  }

  get browser(): Browser {
    if (!this.#browser) throw new Error('no test has begun');
    return this.#browser;
  }

  /** The address of the static site. */
  get url(): string {
    if (!this.#site) throw new Error('no test has begun');
    return this.#site.url;
  }
}

export interface Opened {
  readonly page: Page;
  /** All errors of the page. */
  readonly troubles: string[];
}

export const open = async (browser: Browser, url: string): Promise<Opened> => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  context.setDefaultTimeout(WAIT_MS);
  const page = await context.newPage();
  const troubles: string[] = [];
  page.on('pageerror', (error) => troubles.push(String(error.stack)));
  page.on('console', (message) => {
    if (message.type() === 'error') troubles.push(message.text());
  });
  await page.goto(url);
  return { page, troubles };
};

/** The leader that the page shows, as soon as it is another than `not`. */
export const leaderShown = async (page: Page, not = ''): Promise<string> => {
  const shown = await page.waitForFunction((former) => {
    const leader = document.querySelector('[data-leader]')?.getAttribute('data-leader') ?? '';
    return leader !== '' && leader !== former ? leader : undefined;
  }, not);
  return String(await shown.jsonValue());
};

/** Pauses, so that the list stands still, and clicks on a note. */
export const rewindTo = async (page: Page, note: string): Promise<void> => {
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await page.getByRole('button', { name: note }).click();
};

/** Waits until a state of the shown chart is active. */
export const lit = (page: Page, state: string): Promise<void> =>
  page.locator(`.chart [data-state="${state}"][data-active=true]`).waitFor();

/** Chooses a message in the sequence diagram. */
export const choose = async (page: Page, key: string): Promise<void> => {
  const said = page.locator(`[data-key="${key}"] .said`);
  await said.scrollIntoViewIfNeeded();
  await said.click({ force: true });
  await page.locator(`[data-message="${key}"]`).waitFor();
};

/** The text alternative of the map: a line for each intersection. */
export const intersectionsShown = (page: Page): Promise<string[]> =>
  page.locator('[data-intersection]').allInnerTexts();
