/**
 * `npm run animation`: records the README's animation. It runs the bundled district as real
 * processes, kills the leader from the web UI, and takes one frame of each step of the replay. It
 * needs a current build and `apngasm` (Debian: `apt-get install apngasm`).
 *
 * Its optional arguments are the output file, and then arguments for `greenwave up`, such as
 * another district file with five or six nodes.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { Page } from 'playwright-core';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { launchBrowser } from '../bench/browser.ts';
import { createTempFolder } from '../bench/processes/scratch.ts';

const VIEWPORT = { width: 1366, height: 768 };
const BYTES_MAX = 1_000_000;
/** Limits each wait, and three times as long limits the whole run. */
const WAIT_MS = 120_000;
/** The time for the signals to start, and afterwards to show what they do without the leader. */
const SETTLE_MS = 15_000;
const EPISODE_MS = 21_000;
/** A frame stays for the time to read its sentence. */
const FRAME_MS = 1500;
const FRAME_MS_PER_CHARACTER = 25;

const readUrl = async (stderr: Readable): Promise<string> => {
  for await (const line of createInterface(stderr)) {
    const url = /Web UI: (\S+)/.exec(line)?.[1];
    if (url !== undefined) return url;
  }
  throw new Error('greenwave up ended without serving the web UI; run "npm start" to see why');
};

/** Plays the scene, and writes its frames to `folder`. Returns their paths. */
const recordFrames = async (page: Page, url: string, folder: string): Promise<string[]> => {
  await page.goto(url);
  await page.getByRole('tab', { name: 'Cluster' }).click();
  await page.getByText('tolerates 2 failures').waitFor();
  await page.waitForTimeout(SETTLE_MS);
  // On a busy machine, the entries of the start-up may still be on their way.
  await page.locator('td .entry:not([data-status=committed])').first().waitFor({ state: 'hidden' });
  await page.getByRole('button', { name: /^Kill the leader \(/ }).click();
  await page.waitForTimeout(EPISODE_MS);
  await page.getByRole('button', { name: /^Replay the crash/ }).click();
  await page.getByRole('button', { name: 'Before' }).click();
  const [, count] = /step 1 of (\d+)/.exec(await page.locator('.replay-title').innerText()) ?? [];
  const [bar, picture] = await Promise.all(
    ['.replay-bar', '.cluster-picture'].map((selector) => page.locator(selector).boundingBox()),
  );
  if (!bar || !picture) throw new Error('the Cluster view shows no replay');
  const clip = { ...bar, height: bar.height + picture.height };
  const frames: string[] = [];
  while (frames.length < Number(count)) {
    if (frames.length > 0) await page.getByRole('button', { name: 'Next step' }).click();
    const { length } = (await page.locator('.replay-text, .replay-rule').allInnerTexts()).join();
    const frame = join(folder, `frame${`${frames.length}`.padStart(3, '0')}`);
    await page.screenshot({ path: `${frame}.png`, clip });
    // apngasm reads the delay of a frame from a text file beside it.
    writeFileSync(`${frame}.txt`, `delay=${FRAME_MS + FRAME_MS_PER_CHARACTER * length}/1000\n`);
    frames.push(`${frame}.png`);
  }
  return frames;
};

const recordAnimation = async (output: string, upArguments: readonly string[]): Promise<void> => {
  const folder = createTempFolder(false);
  const browser = await launchBrowser();
  const command = [resolvePackagePath('dist/bin/greenwave.js'), 'up', '--json', '--page-port', '0'];
  const up = spawn(process.execPath, [...command, ...upArguments], {
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: 3 * WAIT_MS,
  });
  const exited = once(up, 'exit');
  let frames: string[];
  try {
    const url = await readUrl(up.stderr);
    up.stderr.resume();
    const page = await browser.newPage({
      viewport: VIEWPORT,
      colorScheme: 'light',
      reducedMotion: 'reduce',
    });
    page.setDefaultTimeout(WAIT_MS);
    frames = await recordFrames(page, url, folder);
  } finally {
    up.kill('SIGINT');
    await Promise.all([browser.close(), exited]);
  }
  const file = join(folder, 'animation.png');
  // -z0 selects zlib. The default compressor is many times slower.
  execFileSync('apngasm', [file, ...frames.slice(0, 1), '-z0']);
  const { size } = statSync(file);
  if (size > BYTES_MAX)
    throw new Error(`the animation has ${size} bytes, more than ${BYTES_MAX}; use fewer frames`);
  copyFileSync(file, output);
  process.stdout.write(`${output}: ${frames.length} frames, ${Math.round(size / 1000)} kB\n`);
};

if (spawnSync('apngasm').error) {
  process.stderr.write('apngasm was not found; on Debian, run "apt-get install apngasm"\n');
  process.exitCode = 2;
} else {
  const [output = resolvePackagePath('docs/pictures/leader-failure.png'), ...upArguments] =
    process.argv.slice(2);
  await recordAnimation(output, upArguments);
}
