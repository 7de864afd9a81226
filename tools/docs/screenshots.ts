/**
 * `npm run screenshots`: takes the screenshots in docs/. Each uses a simulation with a fixed seed
 * and virtual time, so that it is reproducible.
 */
import { mkdirSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import type { PastAction } from '../../visualizer/sources/simulation-messages.ts';
import { launchBrowser, serveStatic } from '../bench/browser.ts';

const WIDTH = 1440;
const HEIGHT = 860;
const FIRE_ENGINE_ROUTE = [
  { intersection: 'a1', group: 'W-s' },
  { intersection: 'a2', group: 'W-sr' },
  { intersection: 'a3', group: 'W-sr' },
];

interface Screenshot {
  readonly name: string;
  readonly district: string;
  readonly seed: number;
  readonly atMs: number;
  readonly view: string;
  readonly actions?: readonly PastAction[];
  /** Interacts with the web UI before the screenshot is taken. */
  readonly prepare?: (page: Page) => Promise<void>;
}

const SCREENSHOTS: readonly Screenshot[] = [
  {
    name: 'streets',
    district: 'arterial',
    seed: 5,
    atMs: 75_000,
    view: 'map',
    actions: [{ atMs: 69_000, deed: { kind: 'preempt', route: FIRE_ENGINE_ROUTE, forS: 15 } }],
  },
  {
    name: 'cluster',
    district: 'arterial',
    seed: 5,
    atMs: 40_000,
    view: 'cluster',
    actions: [{ atMs: 20_000, deed: { kind: 'partition', sides: [['n1', 'n2']] } }],
  },
  { name: 'intersection', district: 'arterial', seed: 5, atMs: 200_000, view: 'intersection' },
  {
    name: 'time-space',
    district: 'arterial',
    seed: 5,
    atMs: 300_000,
    view: 'time-space',
  },
  {
    name: 'statechart',
    district: 'town9',
    seed: 5,
    atMs: 20_000,
    view: 'charts',
    prepare: (page) => page.locator('.chart [data-active=true]').first().waitFor(),
  },
  {
    name: 'messages',
    district: 'arterial',
    seed: 5,
    atMs: 10_000,
    view: 'messages',
    actions: [{ atMs: 8_000, deed: { kind: 'kill', node: 'n1' } }],
    prepare: async (page) => {
      await page.locator('[data-type="election.claim"]').first().waitFor({ state: 'attached' });
      const key = await page
        .locator('[data-type="election.claim"]')
        .first()
        .getAttribute('data-exchange');
      const sendMarker = page.locator(`[data-key="${key}"] .send-marker`);
      await sendMarker.evaluate((dot) => dot.scrollIntoView({ block: 'center' }));
      await sendMarker.click({ force: true });
    },
  },
];

/** Waits until the simulation has reached the given virtual time. */
const waitForVirtualTime = async (page: Page, atMs: number): Promise<void> => {
  const track = page.locator('.track input');
  while (Number(await track.getAttribute('max')) < atMs) await page.waitForTimeout(100);
};

const folder = resolvePackagePath('docs/pictures/');
mkdirSync(folder, { recursive: true });
/** Names of the screenshots to take. If none are given, all are taken. */
const requestedNames = process.argv.slice(2);
const selected = SCREENSHOTS.filter(
  ({ name }) => requestedNames.length === 0 || requestedNames.includes(name),
);
const [browser, site] = await Promise.all([launchBrowser(), serveStatic()]);
try {
  for (const { name, district, seed, atMs, view, actions = [], prepare } of selected) {
    const context = await browser.newContext({
      viewport: { width: WIDTH, height: HEIGHT },
      colorScheme: 'light',
    });
    context.setDefaultTimeout(300_000);
    const page = await context.newPage();
    const query = new URLSearchParams({ district, seed: `${seed}`, t: `${atMs}` });
    if (actions.length > 0) query.set('done', JSON.stringify(actions));
    await page.goto(`${site.url}?${query}#view=${view}`);
    await waitForVirtualTime(page, atMs);
    await prepare?.(page);
    await page.waitForTimeout(1_000);
    await page.screenshot({ path: `${folder}${name}.png` });
    process.stdout.write(`docs/pictures/${name}.png\n`);
    await context.close();
  }
} finally {
  await browser.close();
  site.close();
}
