/** Checks every view, and the page of the control centre, with axe-core and by keyboard. */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import type { CentreMessage } from '../../../gateways/city/centre/page-messages.ts';
import { map, NOW_MS, summary } from '../../gateways/city/centre/district-messages.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, waitForActiveState } from './chromium.ts';

const fixture = new BrowserFixture();

const SCREENS = [
  { colorScheme: 'light', width: 1440, height: 860 },
  { colorScheme: 'dark', width: 390, height: 844 },
] as const;

const useScreen = async (page: Page, { colorScheme, ...size }: (typeof SCREENS)[number]) => {
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize(size);
};

const expectAccessible = async (page: Page, name: string): Promise<void> => {
  expect.soft(await findSeriousViolations(page), name).toEqual([]);
  const overflowPx = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  expect.soft(overflowPx, `${name} is wider than the screen`).toBeLessThanOrEqual(0);
};

test('the arrow keys reach every view, and none has a serious violation on a desktop or a phone', async () => {
  const done = JSON.stringify([{ atMs: 12_000, deed: { kind: 'kill', node: 'n1' } }]);
  const query = new URLSearchParams({ district: 'arterial', t: '15000', done });
  const { page, errors } = await open(fixture.browser, `${fixture.url}?${query}`);
  await page.getByText('5 of 6 nodes').waitFor();
  const titles = await page.getByRole('tab').allInnerTexts();
  expect(titles).toContain('Intersection');
  await page.getByRole('tab', { selected: true }).focus();
  for (const screen of SCREENS) {
    await useScreen(page, screen);
    for (const name of titles) {
      await page.getByRole('tab', { name, selected: true }).waitFor();
      if (name === 'Statecharts') await waitForActiveState(page, 'leader');
      await expectAccessible(page, `${name} at ${screen.width} px`);
      await page.keyboard.press('ArrowRight');
    }
  }
  expect(errors).toEqual([]);
  await page.close();
});

test('the control centre has no serious violation, and keeps the keyboard focus', async () => {
  const message: CentreMessage = {
    nowMs: NOW_MS,
    districts: [
      {
        name: 'harbour',
        seenMs: NOW_MS,
        summary: summary('harbour', { latched: ['x2'], plan: { id: 'morning-peak', cycleS: 80 } }),
        map: map('harbour', [
          [0, 0],
          [400, 100],
        ]),
        deliveryAlarms: [
          { alarm: 'streamsUnreachable', text: 'events do not arrive', sinceMs: NOW_MS },
        ],
      },
    ],
  };
  const { page, errors } = await open(fixture.browser, 'about:blank');
  await page.routeWebSocket(/stream/, (socket) => socket.send(JSON.stringify(message)));
  await page.goto(`${fixture.url}centre.html`);
  await page.getByRole('button', { name: 'harbour' }).focus();
  for (const screen of SCREENS) {
    await useScreen(page, screen);
    await expectAccessible(page, `the list at ${screen.width} px`);
    await page.keyboard.press('Enter');
    await page.getByRole('region', { name: 'Delivery alarms' }).waitFor();
    await expectAccessible(page, `the district at ${screen.width} px`);
    await page.keyboard.press('Escape');
    await page.locator('[data-district=harbour] button:focus').waitFor();
  }
  expect(errors).toEqual([]);
  await page.close();
});
