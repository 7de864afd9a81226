/** Helpers for testing the web UI in a real Chromium browser. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import {
  CHROMIUM_MISSING,
  findChromium,
  launchBrowser,
  type StaticSite,
  serveStatic,
} from '../../../tools/bench/browser.ts';
import { formatTimestamp } from '../../../visualizer/view-model/format.ts';

/**
 * Default timeout for waits. It is generous because test machines are busy, and a wait ends as soon
 * as its condition holds.
 */
export const WAIT_MS = 40_000;

/**
 * Provides one browser for all tests in a file, and serves the web UI as a static site. Without
 * Chromium, it skips the tests.
 */
export class BrowserFixture {
  #browser: Browser | undefined;
  #site: StaticSite | undefined;

  constructor() {
    if (findChromium() === undefined) {
      console.log(`skipping the browser tests: ${CHROMIUM_MISSING}`);
      beforeEach(({ skip }) => skip());
      return;
    }
    beforeAll(async () => {
      [this.#browser, this.#site] = await Promise.all([launchBrowser(), serveStatic()]);
    });
    // A page that stays open would keep simulating, and slow down the later tests.
    beforeEach(() => {
      const earlier = new Set(this.browser.contexts());
      return async () => {
        const opened = this.browser.contexts().filter((context) => !earlier.has(context));
        await Promise.all(opened.map((context) => context.close()));
      };
    });
    afterAll(async () => {
      this.#site?.close();
      await this.#browser?.close();
    });
  }

  get browser(): Browser {
    if (!this.#browser) throw new Error('the browser is only available while tests run');
    return this.#browser;
  }

  /** The URL of the static site. */
  get url(): string {
    if (!this.#site) throw new Error('the static site is only available while tests run');
    return this.#site.url;
  }
}

export interface OpenedPage {
  readonly page: Page;
  /** All uncaught exceptions and console errors of the page. */
  readonly errors: string[];
}

export const open = async (browser: Browser, url: string): Promise<OpenedPage> => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  context.setDefaultTimeout(WAIT_MS);
  const page = await context.newPage();
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(String(error.stack)));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  await page.goto(url);
  return { page, errors };
};

/** Opens a link to a simulation, and waits until it has paused at the link's time. */
export const openPaused = async (browser: Browser, url: string): Promise<OpenedPage> => {
  const opened = await open(browser, url);
  const hasText = formatTimestamp(Number(new URL(url).searchParams.get('t')));
  await opened.page.locator('.clock', { hasText }).waitFor({ timeout: 2 * WAIT_MS });
  return opened;
};

/** Waits until the web UI shows a leader other than `not`, and returns its id. */
export const waitForLeader = async (page: Page, not = ''): Promise<string> => {
  const shown = await page.waitForFunction((former) => {
    const leader = document.querySelector('[data-leader]')?.getAttribute('data-leader') ?? '';
    return leader !== '' && leader !== former ? leader : undefined;
  }, not);
  return String(await shown.jsonValue());
};

/** Pauses playback so that the history list stops moving, then clicks the given entry. */
export const rewindTo = async (page: Page, note: string): Promise<void> => {
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await page.getByRole('button', { name: note }).click();
};

/** Waits until the given state is active in the displayed statechart. */
export const waitForActiveState = (page: Page, state: string): Promise<void> =>
  page.locator(`.chart [data-state="${state}"][data-active=true]`).waitFor();

/** Selects a message in the sequence diagram. */
export const selectMessage = async (page: Page, key: string): Promise<void> => {
  const marker = page.locator(`[data-key="${key}"] .send-marker`);
  await marker.scrollIntoViewIfNeeded();
  await marker.click({ force: true });
  await page.locator(`[data-message="${key}"]`).waitFor();
};

/** Returns the text alternative of the map, with one line per intersection. */
export const readIntersections = (page: Page): Promise<string[]> =>
  page.locator('[data-intersection]').allInnerTexts();
