/** Tests opening the user's own files on the static site, in a real browser. */
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { importSumo } from '../../../formats/sumo/import/import-sumo.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, waitForLeader } from './chromium.ts';

const NETWORK = 'test/formats/sumo/two-lights.net.xml';
const MARKUP = '<img src=x onerror=alert(1)>';

const fixture = new BrowserFixture();
/** Opens a paused simulation, which uses no CPU while a file is imported. */
const openPage = () => open(fixture.browser, `${fixture.url}?district=shared&t=1`);
const readDistrict = () => JSON.parse(readFileSync('districts/arterial.json', 'utf8'));

const drop = async (page: Page, name: string, content: Buffer): Promise<void> => {
  const dataTransfer = await page.evaluateHandle(
    (file) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([new Uint8Array(file.bytes)], file.name));
      return transfer;
    },
    { name, bytes: [...content] },
  );
  await page.dispatchEvent('main', 'dragenter', { dataTransfer });
  await page.getByText('Drop to open').waitFor();
  await page.dispatchEvent('main', 'drop', { dataTransfer });
};

const choose = (page: Page, name: string, buffer: Buffer) =>
  page.setInputFiles('input[type=file]', { name, mimeType: 'application/octet-stream', buffer });

test('a dropped SUMO network runs, with the district and warnings of greenwave import', async () => {
  const expected = await importSumo(NETWORK);
  const { page, errors } = await openPage();
  const workers: string[] = [];
  await page.locator('.summary strong').waitFor();
  expect(page.workers().filter((worker) => worker.url().includes('import'))).toEqual([]);
  page.on('worker', (worker) => workers.push(worker.url()));
  await drop(page, 'two-lights.net.xml.gz', gzipSync(readFileSync(NETWORK)));
  const report = page.getByRole('dialog', { name: 'two-lights.net.xml.gz is running' });
  expect(expected.warnings).not.toEqual([]);
  for (const { message } of expected.warnings) await report.getByText(message).waitFor();
  expect(workers.filter((url) => url.includes('import'))).toHaveLength(1);
  await page.keyboard.press('Escape');
  await page.getByText('2 of 2 nodes').waitFor();
  await waitForLeader(page);
  const saving = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Download district file' }).click();
  const saved = readFileSync(await (await saving).path(), 'utf8');
  expect(JSON.parse(saved)).toEqual(expected.district);
  expect(errors).toEqual([]);
  await page.close();
});

test('a dropped district has no route of the former one, and a reload keeps it and its selection', async () => {
  const { page, errors } = await open(fixture.browser, `${fixture.url}?t=1&intersection=a1`);
  await page.getByRole('button', { name: 'Add to route' }).click();
  await page.locator('p.route').waitFor();
  await drop(page, 'UTDF.csv', readFileSync('examples/corridor/UTDF.csv'));
  await page.getByText('4 of 4 nodes').waitFor();
  await page.locator('.map canvas').press('n');
  const selection = page.getByRole('heading', { name: 'Preempt 1' });
  await selection.waitFor();
  expect(await page.locator('p.route').count()).toBe(0);
  await page.reload();
  await page.getByRole('heading', { name: 'UTDF.csv' }).waitFor();
  await selection.waitFor();
  await page.evaluate(() => sessionStorage.clear());
  await page.reload();
  await page.getByRole('dialog').getByText('open it again').waitFor();
  expect(errors).toEqual([]);
});

test('a bad district file lists its mistakes by line, and runs once it is corrected', async () => {
  const { page, errors } = await openPage();
  const district = readDistrict();
  district.intersections[0].colour = 'blue';
  district.intersections[1].groups = 'none';
  const text = JSON.stringify(district, null, 1);
  await drop(page, 'town.json', Buffer.from(text));
  const report = page.getByRole('dialog', { name: 'Cannot open town.json' });
  await report.getByText('2 mistakes').waitFor();
  const lineOf = (part: string) => text.slice(0, text.indexOf(part)).split('\n').length;
  expect(await report.locator('li strong').allInnerTexts()).toEqual([
    `line ${lineOf('"colour"')}, column 4`,
    `line ${lineOf('"groups": "none"')}, column 4`,
  ]);
  expect(await findSeriousViolations(page, 'dialog')).toEqual([]);
  await page.keyboard.press('Enter');
  await report.waitFor({ state: 'hidden' });
  const corrected = `\ufeff${JSON.stringify(readDistrict())}`;
  await choose(page, 'town.json', Buffer.from(corrected, 'utf16le'));
  await page.getByText('6 of 6 nodes').waitFor();
  expect(errors).toEqual([]);
  await page.close();
});

test('names with markup stay text in the report and in every view', async () => {
  const { page, errors } = await openPage();
  const district = readDistrict();
  await choose(page, `${MARKUP}.json`, Buffer.from(JSON.stringify({ ...district, [MARKUP]: 1 })));
  await page.locator('.findings').getByText(MARKUP).waitFor();
  expect(await page.locator('img').count()).toBe(0);
  district.name = MARKUP;
  for (const intersection of district.intersections) intersection.name = MARKUP;
  await drop(page, `${MARKUP}.json`, Buffer.from(JSON.stringify(district)));
  await page.locator('.summary').getByText(MARKUP).waitFor();
  await page.keyboard.press('Escape');
  await waitForLeader(page);
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  for (const tab of await page.getByRole('tab').all()) {
    await tab.click();
    expect(await page.locator('img').count()).toBe(0);
  }
  await page.getByRole('tab', { name: 'Measures' }).click();
  expect(await page.locator('.measures option').first().textContent()).toContain(MARKUP);
  expect(errors).toEqual([]);
  await page.close();
});
