/** Tests the intersection view in a real browser. */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { serialiseJournal } from '../../../visualizer/sources/file-source.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, openPaused, waitForLeader } from './chromium.ts';

const fixture = new BrowserFixture();

const findPicker = (page: Page) => page.getByLabel('Intersection to show');

test('the keyboard leads from the map to the view, whose address opens it again', async () => {
  const { page, errors } = await openPaused(
    fixture.browser,
    `${fixture.url}?district=arterial&t=45000`,
  );
  await waitForLeader(page);
  await page.locator('.map canvas[tabindex]').focus();
  for (const key of ['n', 'n', 'Enter']) await page.keyboard.press(key);
  await page.waitForURL(/intersection=a2.*#view=intersection/);
  await page.reload();
  expect(await findPicker(page).inputValue()).toBe('a2');
  await page.getByText('Time from 00:45 (s)').waitFor();
  expect(await page.locator('.timing-plot [data-row]').count()).toBe(5);
  expect(await page.locator('.timing-plot .likely').count()).toBeGreaterThan(0);
  // The first green was timed before the district had a plan.
  expect(await page.locator('.green-list').innerText()).toContain('20.0 s\tfixed time');
  expect(await page.locator('.present-green').innerText()).toMatch(/stays? green |are changing/);
  await page.locator('.green-label').first().click();
  const explanation = await page.locator('.timing-card .explanation').innerText();
  expect(explanation).toMatch(/turned green at .* because .*\. It ended at .* because /);
  expect(await page.locator('.green-list .explanation').innerText()).toBe(explanation);
  expect(await page.locator('.missing-data').count()).toBe(0);
  expect(await findSeriousViolations(page, '.intersection-view')).toEqual([]);
  await page.locator('.green-list [aria-expanded=true]').press('Enter');
  await expect.poll(() => page.locator('.explanation').count()).toBe(0);
  expect(errors).toEqual([]);
  await page.close();
});

test('a large simulation, whose journal has no forecasts, is asked for them', async () => {
  const { page, errors } = await openPaused(
    fixture.browser,
    `${fixture.url}?district=town25&t=8000`,
  );
  await waitForLeader(page);
  await page.keyboard.press('i');
  await page.locator('.timing-plot .likely').first().waitFor();
  expect(errors).toEqual([]);
  await page.close();
});

test('a recording shows overrides and alarms as text, and says what it lacks', async () => {
  const MARKUP = '<img src=x onerror=alert(1)>';
  const streets = createDistrict(1);
  const { id, node = '' } = streets.intersections[0] as Intersection;
  const command = { kind: 'order.give', intersection: id, order: 'flash' } as const;
  const event = { type: 'replica.committed', index: 1, term: 1 } as const;
  const lines: JournalLine[] = [
    {
      t: 1,
      node,
      kind: 'fact',
      event: { ...event, command: { ...command, by: { user: MARKUP } } },
    },
    { t: 2, node, kind: 'alarm', standing: 'raised', alarm: 'sensorFailed', about: MARKUP },
  ];
  const journal = serialiseJournal({
    name: 'town',
    streets: { ...streets, names: { [id]: MARKUP } },
    lines,
  });
  const { page, errors } = await open(
    fixture.browser,
    `${fixture.url}?district=arterial&t=1&intersection=a1#view=intersection`,
  );
  await page.waitForURL(/node=n1/);
  const file = { name: 'town.ndjson', mimeType: 'text/plain', buffer: Buffer.from(journal) };
  await page.setInputFiles('input[type=file]', file);
  await page.getByText(`given by: ${MARKUP}`).waitFor();
  expect(await page.locator('.notices').innerText()).toContain(`${MARKUP} at ${node} has failed`);
  expect(await findPicker(page).textContent()).toBe(`${id} ${MARKUP}`);
  expect(await page.getByText('There is no intersection').count()).toBe(0);
  expect(await page.locator('.intersection-view img').count()).toBe(0);
  expect(await page.locator('.missing-data').innerText()).toMatch(
    /unknown.*no detectors.*no forecast/,
  );
  expect(errors).toEqual([]);
  await page.close();
});
