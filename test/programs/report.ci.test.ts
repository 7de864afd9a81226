/** `drive` and `bench-traffic` write reports from real SUMO runs, which a browser shows offline. */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { CHROMIUM_MISSING, findChromium, launchBrowser } from '../../tools/bench/browser.ts';
import { PROGRAM } from '../program.ts';
import { warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { canRun, FROM_WEST, makeCrossroads } from '../studies/drive/summary/crossroads.ts';

warnIfSumoMissing('reports of traffic studies');

const prepare = (additional = '') => {
  const routes = `<flow id="w" ${FROM_WEST} begin="0" end="100" period="8"/>`;
  const cwd = dirname(makeCrossroads({ routes, additional, options: { end: 100 } }));
  const run = (line: string) =>
    promisify(execFile)(process.execPath, [PROGRAM, ...line.split(' ')], { cwd });
  return { run, report: join(cwd, 'r.html') };
};

describe.skipIf(!canRun)('--report', () => {
  test('of drive shows the measured delay and both diagrams, without loading anything', async ({
    skip,
  }) => {
    skip(findChromium() === undefined, CHROMIUM_MISSING);
    const { run, report } = prepare();
    const line =
      'drive town.sumocfg --control fixed --seeds 101..102 --jobs 1 --json --report r.html';
    const { means, verdict } = JSON.parse((await run(line)).stdout.trim().split('\n').at(-1) ?? '');
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(pathToFileURL(report).href);
    expect(requests).toHaveLength(1);
    expect(await page.locator('script').count()).toBe(0);
    expect(await page.locator('pre').textContent()).toBe(`greenwave ${line}`);
    const cell = await page.locator('tr:has-text("Delay per vehicle") td').first().textContent();
    expect(Math.abs(Number.parseFloat(cell ?? '') - means[0].meanDelayS)).toBeLessThan(0.06);
    expect(await page.locator('.finding').first().locator('p').allTextContents()).toEqual(verdict);
    expect(verdict[2]).toContain('fixed times in the existing program at 1 of 1 light');
    const ambers = await page.locator('tr:has-text("Ambers") td').first().textContent();
    expect(Number.parseFloat(ambers ?? '')).toBeCloseTo(
      means[1].riskChanges.ambersPerHour.before,
      1,
    );
    expect(await page.locator('.finding').last().textContent()).toMatch(
      /Compared with SUMO’s actuated control.*Longest wait at red: \d+ s before, \d+ s after/s,
    );
    // Fixed control runs the existing program, so both recordings must show the same traffic.
    expect(means[0].longestRedS).toBeGreaterThan(20);
    expect(means[0].longestRedS).toBe(means[1].longestRedS);
    const listTrajectories = (k: number) =>
      page
        .locator('figure')
        .nth(k)
        .locator('path')
        .evaluateAll((paths) => paths.map((path) => path.getAttribute('d')));
    const before = await listTrajectories(0);
    expect(before.length).toBeGreaterThan(10);
    expect(await listTrajectories(1)).toEqual(before);
  });

  test('of drive is written although SUMO refuses the actuated baseline', async () => {
    // SUMO refuses a second program with the id that the baseline uses.
    const { run, report } = prepare(
      '<tlLogic id="A0" type="static" programID="greenwave">' +
        ['GGgrrr', 'yyyrrr', 'rrrGGg', 'rrryyy']
          .map((half) => `<phase duration="6" state="${half}${half}"/>`)
          .join('') +
        '</tlLogic>',
    );
    const { stdout, stderr } = await run(
      'drive town.sumocfg --until 30 --warm-up 0 --seeds 1..1 --jobs 1 --json --report r.html',
    );
    expect(stderr).toContain('warning: there is no comparison with sumo-actuated: SUMO');
    expect(Object.keys(JSON.parse(stdout.trim().split('\n').at(-1) ?? ''))).toEqual([
      'settings',
      'verdict',
      'means',
    ]);
    expect(readFileSync(report, 'utf8')).not.toContain('Compared with');
  });

  test('of drive repeats the warnings of the import about a changed stage', async () => {
    const { run, report } = prepare(
      '<tlLogic id="A0" type="static" programID="unsafe">' +
        ['GGGrrr', 'yyyrrr', 'rrrGGg', 'rrryyy']
          .map((half) => `<phase duration="6" state="${half}${half}"/>`)
          .join('') +
        '</tlLogic>',
    );
    const { stderr } = await run(
      'drive town.sumocfg --until 30 --warm-up 0 --seeds 1..1 --jobs 1 --report r.html',
    );
    const [, warning = ''] =
      /^warning: (A0 program unsafe phase 0 .*gives green to conflicting.*)$/m.exec(stderr) ?? [];
    expect(warning).not.toBe('');
    expect(readFileSync(report, 'utf8').split('<h3>Conditions')[0]).toContain(warning);
  });

  test('of bench-traffic adds the existing program, and has a section for each control', async () => {
    const { run, report } = prepare();
    await run(
      'bench-traffic . --controls sumo-actuated,adaptive --seeds 101..101 --jobs 1 --report r.html',
    );
    const page = readFileSync(report, 'utf8');
    expect(page).toContain('town, compared with: Existing program');
    expect(page.match(/<section /g)).toHaveLength(2);
    expect(page.match(/<figure>/g)).toHaveLength(4);
  });

  test.each([
    ['drive town.sumocfg --report none/r.html', /none\/r\.html/],
    ['drive town.sumocfg --report r.html --span 0..900', /--span must end within the run/],
    ['bench-traffic . --controls filed --report r.html', /add one to --controls/],
  ])('is refused before any run: %s', async (line, message) => {
    const { code, stderr } = await prepare()
      .run(line)
      .catch((error) => error);
    expect(code).toBe(2);
    expect(stderr).toMatch(message);
    expect(stderr).not.toContain('[1/');
  });
});
