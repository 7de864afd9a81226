/**
 * `node dist/tools/bench/city/centre-page.js [FOLDER]`: measures Chromium's main-thread time per
 * frame for the control centre's web UI with 3,000 intersections. It uses CPU time, which is the
 * least sensitive to host load. If FOLDER is given, screenshots of the city view and of one
 * district are saved there.
 */
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect } from '@nats-io/transport-node';
import type { Page } from 'playwright-core';
import { quantile } from '../../../protocol/quantile.ts';
import { launchBrowser } from '../browser.ts';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { createTempFolder, findFreePorts, removeTempFolder } from '../processes/scratch.ts';
import { NatsServer } from './nats-server.ts';
import { SimulatedCity } from './simulated-city.ts';

const DISTRICTS = 100;
const INTERSECTIONS = 3000;
const FRAMES = 120;
const SECONDS = 15;
/** Warm-up time, long enough for every district to publish its map. */
const WARM_UP_MS = 12_000;

const measure = async (page: Page, screenshotFolder: string | undefined) => {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const readBusyMs = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
  };
  const measureActivity = async (
    label: string,
    count: number,
    action: (k: number) => Promise<void>,
  ) => {
    const totals = [await readBusyMs()];
    for (let k = 0; k < count; k += 1) {
      await action(k);
      await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done)))');
      totals.push(await readBusyMs());
    }
    const times = totals.slice(1).map((ms, k) => ms - (totals[k] ?? 0));
    const formatQuantile = (fraction: number) => quantile(times, fraction).toFixed(1);
    process.stdout.write(
      `${label}: median ${formatQuantile(0.5)} ms, p5 to p95 ${formatQuantile(0.05)} to ${formatQuantile(0.95)}, max ${formatQuantile(1)}, n = ${count}\n`,
    );
  };
  const { mouse } = page;
  await measureActivity('one second of updates', SECONDS, () => wait(980));
  if (screenshotFolder) await page.screenshot({ path: join(screenshotFolder, 'city.png') });
  await mouse.move(600, 450);
  await mouse.down();
  await measureActivity('one frame of panning', FRAMES, (k) =>
    mouse.move(600 + 60 * Math.sin(k / 5), 450 + 30 * Math.cos(k / 5)),
  );
  await mouse.up();
  await measureActivity('one frame of zooming', FRAMES, (k) =>
    mouse.wheel(0, k % 40 < 20 ? -40 : 40),
  );
  await mouse.click(240, 130);
  await page.locator('[data-shown]').waitFor();
  if (screenshotFolder) await page.screenshot({ path: join(screenshotFolder, 'district.png') });
};

const browser = await launchBrowser();
const folder = createTempFolder(true);
const [port = 0, pagePort = 0] = await findFreePorts(2);
const server = new NatsServer(port, folder);
await server.start();
const connection = await connect({ servers: server.url });
const city = new SimulatedCity(connection, DISTRICTS, INTERSECTIONS);
const program = fileURLToPath(new URL('../../../bin/greenwave.js', import.meta.url));
const options = ['--nats', server.url, '--json', '--page-port', `${pagePort}`];
const centre = new MeasuredProcess(process.execPath, [program, 'centre', ...options], () => {});
try {
  city.start();
  await wait(WARM_UP_MS);
  const page = await browser.newPage({ viewport: { width: 1600, height: 900 } });
  await page.goto(`http://127.0.0.1:${pagePort}/`);
  await page.getByText(`${INTERSECTIONS} intersections`).waitFor();
  await measure(page, process.argv[2]);
} finally {
  city.stop();
  await browser.close();
  await centre.kill();
  void connection.close().catch(() => {});
  await server.stop();
  removeTempFolder(folder);
}
