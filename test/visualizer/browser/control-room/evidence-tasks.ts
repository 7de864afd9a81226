/** Answering a complaint from the control room, with the event logs of cabinets on other hosts. */
import { readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { DAY_MS } from '../../../../protocol/cluster/time-base.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { JournalLine } from '../../../../protocol/district/journal/journal.ts';
import { readDistrict } from '../../../../runtime/district/files/district-file.ts';
import { formatLocalTime } from '../../../../visualizer/model/event-log/local-period.ts';
import { relaxedTiming } from '../../../e2e/crossroads.ts';
import {
  type CycleOptions,
  formatRun,
  generateCycles,
  writeLogFiles,
} from '../../../gateways/event-recorder/synthetic-log.ts';
import { sized } from '../../../size.ts';
import { findSeriousViolations } from '../axe.ts';
import { type ControlRoom, POLLING } from './control-room.ts';
import { listCommands } from './operator-steps.ts';

const MINUTE_MS = 60_000;
/** With so many detectors, the log grows by about 3 MB a day. */
const CHANNELS = 10;

/** Gives a cabinet a past, as the rotated files of its log. */
const writeEarlierLog = (room: ControlRoom, k: number, options: CycleOptions): void => {
  const home = room.sandbox.path(`n${k}`);
  const district = readDistrict(join(home, 'town.json'));
  const intersection = district.intersections[k - 1] as Intersection;
  const { lamps, node } = generateCycles(district, intersection, options);
  const texts = { lamps: formatRun(lamps), [`node-n${k}`]: formatRun(node) };
  writeLogFiles(home, 'earlier', texts);
  const files = readdirSync(home, { recursive: true, encoding: 'utf8' });
  const folder = dirname(files.find((file) => file.endsWith(`x${k}/lamps.log`)) ?? '');
  for (const writer of Object.keys(texts))
    renameSync(join(home, 'earlier', `${writer}.log`), join(home, folder, `${writer}.log.old`));
};

const openView = (page: Page, name: string) => page.getByRole('tab', { name }).click();
const select = async (page: Page, id: string) => {
  await openView(page, 'Intersection');
  await page.getByLabel('Intersection to show').selectOption(id);
};
const typeTime = async (page: Page, atMs: number) => {
  await page.getByLabel('Date and time in UTC').fill(formatLocalTime(atMs).replace('T', ' '));
  await page.keyboard.press('Enter');
};
const longestWaitOf = (page: Page) =>
  page.getByRole('region', { name: 'Longest waits' }).locator('tbody tr').first();
const findYesterdayMs = () => (Math.floor(Date.now() / DAY_MS) - 1) * DAY_MS;

/** Returns the longest time since `sinceMs` for which a journal has no heartbeat of n2. */
const findLongestGapMs = (lines: readonly JournalLine[], sinceMs: number): number => {
  const beats = lines.filter(
    (line) => line.kind === 'heard' && line.type === 'detector.beat' && line.peer === 'n2',
  );
  const times = [...beats.map(({ t }) => t), Date.now()];
  return Math.max(...times.map((t, k) => (t > sinceMs ? t - (times[k - 1] ?? sinceMs) : 0)));
};
const isSuspicion = (line: JournalLine) =>
  line.kind === 'fact' && line.event.type === 'detector.suspected';

export const testEvidenceTasks = (room: ControlRoom): void => {
  test('a restricted key finds a skipped phase of yesterday, and prints a page for each signal', async () => {
    const atMs = findYesterdayMs() + (16 * 60 + 10) * MINUTE_MS;
    const skipped = { phase: 4, fromMs: atMs - 2 * MINUTE_MS, toMs: atMs + 2 * MINUTE_MS };
    const period = { fromMs: atMs - 40 * MINUTE_MS, toMs: atMs + 10 * MINUTE_MS };
    writeEarlierLog(room, 1, { ...period, skipped });
    const { page, errors } = await room.open('tom');
    await select(page, 'x1');
    await typeTime(page, atMs);
    const wait = /^16:08:08\s+NS\s+252.0 s\s+green$/;
    expect(await longestWaitOf(page).innerText()).toMatch(wait);
    await page.getByText(/from 16:19:59 to 16:40:00, the lamps were not recorded/).waitFor();
    expect(await page.locator('.past-banner').innerText()).toMatch(/past: .*15:40 to .*16:40/);
    expect(await listCommands(page)).toEqual([]);
    expect(await findSeriousViolations(page)).toEqual([]);
    await page.reload();
    expect(await longestWaitOf(page).innerText()).toMatch(wait);

    await openView(page, 'Measures');
    await page.getByRole('button', { name: 'Weekly report' }).press('Enter');
    await page.getByLabel('All signals').press('Space');
    await page.locator('.report-page[data-intersection=x3]').waitFor();
    expect(await longestWaitOf(page).innerText()).toMatch(/16:00\s+4 NS\s+252$/);
    const pdf = (await page.pdf({ format: 'A4' })).toString('latin1');
    expect(pdf.match(/\/Type \/Page\b/g)).toHaveLength(3);
    expect(errors).toEqual([]);
  });

  test('Measures and Time-space draw remote cabinets and the plan, live and in the past', async () => {
    const { page, errors } = await room.open();
    const expectCharts = async () => {
      await openView(page, 'Measures');
      const card = page.locator('[data-approach="signal group EW"]');
      await expect.poll(() => card.innerText(), POLLING).toMatch(/\d+ greens?\b/);
      await openView(page, 'Time-space');
      const view = page.locator('.time-space');
      await view.locator('.strip .planned').first().waitFor({ state: 'attached' });
      await expect.poll(() => view.innerText(), POLLING).not.toMatch(/Fetching|cannot be drawn/);
      await view.locator('.strip rect.green').first().waitFor({ state: 'attached' });
    };
    await expectCharts();
    await typeTime(page, Date.now());
    await page.getByRole('button', { name: 'End', exact: true }).click();
    await expectCharts();
    await page.getByRole('button', { name: 'Back to the present' }).press('Enter');
    await page.getByText('3 of 3 nodes').waitFor();
    expect(errors).toEqual([]);
  });

  const speeds = sized<(number | undefined)[]>([], [undefined, 96]);
  for (const kbitPerS of speeds) {
    const link = kbitPerS ? `${kbitPerS} kbit/s` : 'a LAN';
    test(`a week's log crosses ${link} between heartbeats`, { timeout: 900_000 }, async () => {
      const toMs = Date.now() - 60 * MINUTE_MS - (Date.now() % MINUTE_MS);
      if (kbitPerS === speeds[0])
        writeEarlierLog(room, 2, { fromMs: toMs - 8 * DAY_MS, toMs, channels: CHANNELS });
      const { page } = await room.open();
      await select(page, 'x2');
      await room.network.limit('n2', kbitPerS);
      const receivers = [room.nodes.get(1), (await room.watchOf('ann')).watch];
      const measure = async (what: string, task: () => Promise<unknown>) => {
        const startMs = Date.now();
        await task();
        const elapsedMs = Date.now() - startMs;
        const gapsMs = receivers.map((one) => findLongestGapMs(one?.lines ?? [], startMs));
        console.log(`${link}, ${what}: ${elapsedMs} ms; heartbeat gaps ${gapsMs.join(', ')} ms`);
        for (const gapMs of gapsMs) expect(gapMs).toBeLessThan(relaxedTiming.acceptablePauseMs);
        const facts = receivers.flatMap((one) => one?.lines ?? []).filter(({ t }) => t > startMs);
        expect(facts.filter(isSuspicion)).toEqual([]);
      };
      await measure('nothing', () => page.waitForTimeout(20_000));
      for (const days of [1, 2, 3, 4, 5]) {
        const atMs = toMs - days * DAY_MS;
        await measure('an hour', async () => {
          await typeTime(page, atMs);
          // A locator would poll only twice a second.
          await page.waitForFunction(
            (day) =>
              document.querySelector('.past-banner')?.textContent.includes(day) &&
              document.querySelector('[aria-label="Longest waits"] tbody tr'),
            ` ${new Date(atMs).getUTCDate()} `,
          );
        });
      }
      await openView(page, 'Measures');
      const address = new URL(page.url());
      address.searchParams.set('report', formatLocalTime(findYesterdayMs()).slice(0, 10));
      await measure('a week', async () => {
        await page.goto(address.href);
        const report = await page.locator('.report-page').innerText({ timeout: 800_000 });
        expect(report).toContain('Hours with data');
      });
      await room.network.limit('n2', undefined);
    });
  }
};
