/**
 * Tests the web UI as a static site, where the simulation runs in the browser without a Greenwave
 * server.
 */
import { gzipSync } from 'node:zlib';
import type { Response } from 'playwright-core';
import { expect, test } from 'vitest';
import {
  encodeEconoliteEvents,
  encodeEconoliteHeader,
} from '../../../formats/event-log/writing/econolite-bytes.ts';
import {
  BrowserFixture,
  open,
  openPaused,
  readIntersections,
  rewindTo,
  WAIT_MS,
  waitForLeader,
} from './chromium.ts';

/**
 * Limit on the gzipped size of everything that is loaded before the simulation starts. It is meant
 * to catch mistakes, such as including the ELK layout engine in the main bundle. Raise it if it
 * gets in the way of clear code.
 */
const PAGE_BYTES_MAX = 1_050_000;

const fixture = new BrowserFixture();

test('everything that the web UI loads to start a simulation stays below the size limit', async () => {
  const context = await fixture.browser.newContext();
  const page = await context.newPage();
  const responses: Response[] = [];
  page.on('response', (response) => responses.push(response));
  await page.goto(fixture.url);
  await waitForLeader(page);
  // Read only the bodies of the responses received so far, because a later response could still be
  // in progress when the page closes.
  const bodies = await Promise.all(responses.map((response) => response.body()));
  const sizes = bodies.map((body) => gzipSync(body).length);
  expect(sizes.length).toBeGreaterThan(3);
  const total = sizes.reduce((sum, bytes) => sum + bytes, 0);
  // Confirm that the measured responses include the large simulation bundle.
  expect(Math.max(...sizes)).toBeGreaterThan(50_000);
  expect(total).toBeLessThan(PAGE_BYTES_MAX);
});

test('the map keeps its size and place when the start-up banner goes', async () => {
  const { page } = await open(fixture.browser, `${fixture.url}?district=arterial&t=2500`);
  const banner = page.getByText('have elected');
  await banner.waitFor();
  const measure = () => page.locator('.map canvas').boundingBox();
  const before = await measure();
  await page.getByRole('button', { name: 'Live' }).click();
  await banner.waitFor({ state: 'detached' });
  expect(await measure()).toEqual(before);
});

test('the simulation elects a new leader after the leader is killed, and rewinding shows the old leader', async () => {
  const { page, errors } = await open(fixture.browser, `${fixture.url}?seed=5`);
  const former = await waitForLeader(page);
  expect(await readIntersections(page)).toHaveLength(9);
  await page.keyboard.press('2');
  await page.getByRole('button', { name: former, exact: true }).click();
  await page.getByRole('button', { name: 'Kill', exact: true }).click();
  const next = await waitForLeader(page, former);
  expect(next).not.toBe(former);
  await rewindTo(page, `${former} elected leader in term`);
  expect(await waitForLeader(page, next)).toBe(former);
  expect(await page.getByRole('button', { name: 'Resume', exact: true }).isVisible()).toBe(true);
  const notice = page.getByText('Showing the past');
  const restart = page.getByRole('button', { name: 'Restart', exact: true });
  expect([await notice.count(), await restart.count()]).toEqual([1, 0]);
  await page.keyboard.press('l');
  expect(await waitForLeader(page, former)).toBe(next);
  expect([await notice.count(), await restart.count()]).toEqual([0, 1]);
  expect(errors).toEqual([]);
});

test('the choices of a view survive a change of tab and a reload', async () => {
  const { page } = await openPaused(fixture.browser, `${fixture.url}?seed=5&t=100#view=time-space`);
  const corridor = page.getByRole('combobox', { name: 'Corridor' });
  const [second] = await corridor.selectOption({ index: 1 });
  await page.getByRole('button', { name: '3 cycles' }).click();
  await page.getByRole('tab', { name: 'Messages' }).click();
  await page.getByRole('button', { name: 'Elections', pressed: true }).click();
  await page.reload();
  await page.getByRole('button', { name: 'Elections', pressed: false }).waitFor();
  await page.getByRole('tab', { name: 'Time-space' }).click();
  expect(await corridor.inputValue()).toBe(second);
  await page.getByRole('button', { name: '3 cycles', pressed: true }).waitFor();
});

test('the getting-started panel offers to kill the leader, and another node then becomes leader', async () => {
  const { page, errors } = await open(fixture.browser, `${fixture.url}?seed=5`);
  const former = await waitForLeader(page);
  await page.getByRole('button', { name: `Kill the leader (${former})` }).click();
  const next = await waitForLeader(page, former);
  await page.getByRole('button', { name: `Kill the leader (${next})` }).waitFor();
  await page.getByText(`${former} was killed; ${next} took over as leader after`).waitFor();
  await page.getByRole('button', { name: `Restart ${former}` }).click();
  await page.getByRole('button', { name: `Restart ${former}` }).waitFor({ state: 'detached' });
  expect(errors).toEqual([]);
});

test('the map draws green signals as the simulation runs', async () => {
  const { page, errors } = await open(fixture.browser, `${fixture.url}?seed=5`);
  await waitForLeader(page);
  const greenPixels = () => {
    const canvas = document.querySelector<HTMLCanvasElement>('.map canvas');
    const context = canvas?.getContext('2d');
    if (!canvas || !context) return 0;
    context.save();
    context.fillStyle = getComputedStyle(canvas).getPropertyValue('--green');
    const colour = Number.parseInt(context.fillStyle.slice(1), 16);
    context.restore();
    const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
    let count = 0;
    for (let at = 0; at < data.length; at += 4) {
      const pixel = ((data[at] ?? 0) << 16) | ((data[at + 1] ?? 0) << 8) | (data[at + 2] ?? 0);
      if (pixel === colour) count += 1;
    }
    return count;
  };
  // Polling on every frame would leave the page no time to draw.
  await page.waitForFunction(greenPixels, undefined, { polling: 250 });
  expect(await page.evaluate(greenPixels)).toBeGreaterThan(50);
  expect(errors).toEqual([]);
});

test('the map has the ground colour of the light theme, and then that of the dark one', async () => {
  const { page } = await openPaused(fixture.browser, `${fixture.url}?district=arterial&t=2500`);
  const readCorner = () =>
    page
      .locator('.map canvas')
      .evaluate((canvas: HTMLCanvasElement) =>
        canvas.getContext('2d')?.getImageData(0, 0, 1, 1).data.join(),
      );
  await expect.poll(readCorner, { timeout: WAIT_MS }).toBe('238,241,240,255');
  await page.emulateMedia({ colorScheme: 'dark' });
  await expect.poll(readCorner, { timeout: WAIT_MS }).toBe('15,20,19,255');
});

test('the web UI shows an error if the simulation worker cannot be loaded', async () => {
  const context = await fixture.browser.newContext();
  await context.route('**/simulation-worker*.js', (route) => route.abort());
  const page = await context.newPage();
  await page.goto(fixture.url);
  expect(await page.getByRole('alert').innerText()).toContain('the worker could not be loaded');
});

test('a shared link opens the same point in time, and replays all earlier actions', async () => {
  const { page } = await open(fixture.browser, `${fixture.url}?seed=5`);
  const former = await waitForLeader(page);
  await page.keyboard.press('2');
  await page.getByRole('button', { name: former, exact: true }).click();
  await page.getByRole('button', { name: 'Kill', exact: true }).click();
  const next = await waitForLeader(page, former);
  await page.getByText(/Voters: .*; tolerates [12] failure/).waitFor();
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await page.getByRole('button', { name: 'Link' }).click();
  const clock = page.getByRole('status', { name: 'Time' });
  const [time, nodes] = [await clock.innerText(), page.locator('.node-table tbody')];
  const shown = await nodes.innerText();
  const other = await open(fixture.browser, page.url());
  expect(await waitForLeader(other.page, former)).toBe(next);
  await other.page.keyboard.press('2');
  await other.page.waitForFunction(
    (at) => document.querySelector('.clock')?.textContent === at,
    time,
  );
  expect(await other.page.locator('.node-table tbody').innerText()).toBe(shown);
});

test('a saved journal can be opened, and shows the same leader', async () => {
  const { page, errors } = await open(fixture.browser, fixture.url);
  const leader = await waitForLeader(page);
  const saving = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save' }).click();
  const path = await (await saving).path();
  const other = await open(fixture.browser, `${fixture.url}?district=shared`);
  await other.page.setInputFiles('input[type=file]', path);
  await other.page.getByText('Read-only').waitFor();
  expect(await waitForLeader(other.page)).toBe(leader);
  await other.page.setInputFiles('input[type=file]', {
    name: 'notes.txt',
    mimeType: 'text/plain',
    buffer: Buffer.from('not a journal'),
  });
  await other.page.getByText('notes.txt is a text file of no known kind').waitFor();
  expect([...errors, ...other.errors]).toEqual([]);
});

test('the web UI can be operated by keyboard, and every control has an accessible name', async () => {
  const { page } = await open(fixture.browser, `${fixture.url}?district=town9`);
  await waitForLeader(page);
  const nameless = await page.evaluate(() =>
    [...document.querySelectorAll('button, select, input, canvas, [role=tab]')]
      .filter((one) => {
        const label = one.getAttribute('aria-label') ?? one.closest('label')?.textContent ?? '';
        return (label + (one.textContent ?? '')).trim() === '';
      })
      .map((one) => one.outerHTML.slice(0, 100)),
  );
  expect(nameless).toEqual([]);
  await page.locator('.map canvas').focus();
  await page.keyboard.press('n');
  await page.getByRole('heading', { name: 'n1 x1' }).waitFor();
  await page.keyboard.press('+');
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('0');
  await page.keyboard.press(' ');
  expect(await page.getByRole('button', { name: 'Resume', exact: true }).isVisible()).toBe(true);
  const clock = page.getByRole('status', { name: 'Time' });
  const was = await clock.innerText();
  await page.keyboard.press('Shift+ArrowLeft');
  await page.waitForFunction((at) => document.querySelector('.clock')?.textContent !== at, was);
});

test('the simulation shows traffic, the slider raises demand, and the time-space diagram shows trajectories', async () => {
  const url = `${fixture.url}?district=arterial&seed=5&t=60000`;
  const { page, errors } = await openPaused(fixture.browser, url);
  const traffic = page.getByRole('region', { name: 'Traffic' });
  await page.waitForFunction(
    () => Number(document.querySelector('.traffic')?.getAttribute('data-inside')) > 10,
  );
  const before = Number(await traffic.getAttribute('data-demand'));
  await page.getByRole('button', { name: 'Live' }).click();
  await page.getByRole('slider', { name: 'Demand' }).focus();
  await page.keyboard.press('End');
  await page.waitForFunction(
    (was) => Number(document.querySelector('.traffic')?.getAttribute('data-demand')) > was,
    before,
  );
  await page.getByRole('tab', { name: 'Time-space' }).click();
  await page.waitForFunction(
    () => Number(document.querySelector('path.driven.up')?.getAttribute('data-count')) > 5,
  );
  expect(errors).toEqual([]);
});

test('the time-space diagram of the arterial shows a strip for each intersection, and the green band', async () => {
  const url = `${fixture.url}?district=arterial&seed=5&t=300000#view=time-space`;
  const { page, errors } = await openPaused(fixture.browser, url);
  const up = page.locator('.band-words [data-way=eastbound]');
  await page.locator('[data-way=eastbound][data-shown-s]').waitFor();
  const [planned, shown] = await Promise.all(
    ['data-planned-s', 'data-shown-s'].map((name) => up.getAttribute(name)),
  );
  expect(Number(planned)).toBeGreaterThan(17);
  expect(Math.abs(Number(shown) - Number(planned))).toBeLessThan(0.5);
  expect(await up.innerText()).toContain(`band ${planned} s of 70 s`);
  const down = page.locator('.band-words [data-way=westbound]');
  expect(await down.innerText()).toMatch(/band 1[78]\.\d s of 70 s/);
  for (const way of ['eastbound', 'westbound']) {
    expect(await page.locator(`svg [data-way=${way}] .strip:has(.full.green)`).count()).toBe(6);
    expect(await page.locator(`svg [data-way=${way}] .strip:has(.planned)`).count()).toBe(6);
  }
  await page.locator('[data-stop=a4]').focus();
  await page.keyboard.press('Enter');
  await page.getByRole('region', { name: 'Signal timing of a4' }).waitFor();
  expect(await page.locator('[data-group]').count()).toBe(7);
  expect(errors).toEqual([]);
});

test('the measures view of an intersection shows arrivals on green, green durations and delay', async () => {
  const url = `${fixture.url}?district=arterial&seed=5&t=200000#view=measures`;
  const { page, errors } = await openPaused(fixture.browser, url);
  const east = page.locator('[data-approach="from the east (a2)"]');
  await east.locator('.arrival.good').first().waitFor();
  await page.waitForFunction(() => document.querySelectorAll('.delay').length > 4);
  expect(await page.locator('.approach').count()).toBe(4);
  await east.getByText(/\d+ greens/).waitFor();
  expect(await east.innerText()).toMatch(/\d+ % arrivals on green · mean delay \d+ s · \d+ greens/);
  await page.getByRole('combobox', { name: 'Intersection' }).selectOption('a3');
  await page.locator('[data-approach="from the west (a2)"] .length').first().waitFor();
  expect(errors).toEqual([]);
});

test('a controller event log is shown together with the detector table that is opened with it', async () => {
  const { page, errors } = await open(fixture.browser, fixture.url);
  const files = ['main-street', 'detectors'].map((name) => `examples/event-log/${name}.csv`);
  await page.locator('input[type=file]').setInputFiles(files);
  const phase = page.locator('[data-approach="signal group 2"]');
  await phase.locator('.arrival.good').first().waitFor();
  expect(await phase.innerText()).toContain('88 % arrivals on green');
  // Also test a binary event log, because most signal controllers do not write text logs.
  const hour = Date.UTC(2026, 4, 12, 8);
  const events = [1, 8, 10, 1, 8].map((code, k) => ({
    at: hour + k * 10_000,
    device: '7',
    code,
    parameter: 3,
  }));
  const buffer = Buffer.concat([
    encodeEconoliteHeader('7', hour, [3]),
    encodeEconoliteEvents(events, hour),
  ]);
  const log = { name: '7.dat', mimeType: 'application/octet-stream', buffer };
  await page.locator('input[type=file]').setInputFiles(log);
  await page.locator('[data-approach="signal group 3"] .length').first().waitFor();
  expect(errors).toEqual([]);
});
