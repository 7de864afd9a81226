/**
 * Tests the web UI of the control centre in a real browser, with a small simulated city that
 * reports through a real NATS server.
 */
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { StreamEngine } from '../../../gateways/city/gateway/stream-engine.ts';
import { NatsServer } from '../../../tools/bench/city/nats-server.ts';
import { SimulatedCity } from '../../../tools/bench/city/simulated-city.ts';
import { hasNats } from '../../e2e/city/nats.ts';
import { Sandbox } from '../../e2e/processes.ts';
import { event, summary } from '../../gateways/city/centre/district-messages.ts';
import { nextPort } from '../../ports.ts';
import { BrowserFixture, open } from './chromium.ts';

const DISTRICTS = 7;
const INTERSECTIONS = 42;

const fixture = new BrowserFixture();
const sandbox = new Sandbox();
const isNatsInstalled = hasNats('the web UI of the control centre');
let server: NatsServer;
let connection: NatsConnection;
let city: SimulatedCity;
let url: string;

beforeAll(async () => {
  if (!isNatsInstalled) return;
  const port = nextPort();
  server = new NatsServer(port, sandbox.folder);
  await server.start();
  connection = await connect({ servers: server.url });
  const options = ['--nats', server.url, '--json', '--page-port', '0', '--keep', '20'];
  const centre = sandbox.start('centre', ...options);
  url = await centre.until('the web UI URL', () => /http:[\d/.:]+/.exec(centre.stdout)?.[0]);
  await centre.until('the NATS connection', () => centre.stdout.includes('connected to'));
  city = new SimulatedCity(connection, DISTRICTS, INTERSECTIONS);
  city.start();
});

afterAll(async () => {
  city?.stop();
  void connection?.close().catch(() => {});
  await sandbox.clear();
  await server?.stop();
});

test.skipIf(!isNatsInstalled)(
  'the web UI lists all districts, worst condition first, and the keyboard opens a district with its events',
  async () => {
    const { page, errors } = await open(fixture.browser, url);
    await page.getByText(`${DISTRICTS} districts`).waitFor();
    await page.getByText(`${INTERSECTIONS} intersections`).waitFor();
    const rows = page.locator('[data-district]');
    expect(await rows.first().getAttribute('data-district')).toBe('district-3');
    expect(await rows.first().innerText()).toContain('latched after a fault');
    await page.locator('canvas').focus();
    await page.keyboard.press('n');
    const panel = page.locator('[data-shown=district-3]');
    await panel.getByRole('heading', { name: 'district-3' }).waitFor();
    // Focus moves to the heading, so that a screen reader continues from there.
    await page.waitForFunction(() => document.activeElement?.textContent === 'district-3');
    await panel.getByText('x2 is latched after a fault').waitFor();
    await panel.locator('[data-kind=agreed]').first().waitFor();
    await page.keyboard.press('Escape');
    await rows.first().waitFor();
    expect(errors).toEqual([]);
  },
);

test.skipIf(!isNatsInstalled)(
  'HTML in a district’s messages is displayed as plain text',
  async () => {
    const { page, errors } = await open(fixture.browser, url);
    const district = '<b>old.town';
    const text = '<img src=x onerror="document.title=1">';
    const engine = new StreamEngine({
      connection,
      district,
      retainedBytesMax: 1_000_000,
      onError: () => {},
    });
    engine.replace(summary(district, { atMs: Date.now(), plan: { id: '<i>plan', cycleS: 80 } }));
    engine.keep({ ...event(district, 'markup', Date.now()), text }, () => {});
    await page.getByRole('button', { name: district, exact: true }).click();
    const panel = page.locator('.district');
    await panel.getByText(text).waitFor();
    await panel.getByText('<i>plan').waitFor();
    expect(await panel.locator('img, i, b').count()).toBe(0);
    expect(errors).toEqual([]);
  },
);

test.skipIf(!isNatsInstalled)('clicking the map opens the district under the pointer', async () => {
  const { page, errors } = await open(fixture.browser, url);
  await page
    .locator('[data-district]')
    .nth(DISTRICTS - 1)
    .waitFor();
  // Seven districts of equal size are laid out in three rows, with the fifth in the centre.
  await page.locator('canvas').click();
  await page.locator('[data-shown=district-5]').waitFor();
  expect(errors).toEqual([]);
});

test.skipIf(!isNatsInstalled)(
  'the map is redrawn when only the plan of a district changes',
  async () => {
    const { page, errors } = await open(fixture.browser, url);
    const district = 'harbour';
    const engine = new StreamEngine({
      connection,
      district,
      retainedBytesMax: 1_000_000,
      onError: () => {},
    });
    const intersections = [0, 500].map((x) => ({ id: `x${x}`, x, y: x }));
    engine.replace({ district, gateway: 'g', atMs: Date.now(), intersections, links: [[0, 1]] });
    const run = (id: string) =>
      engine.replace(summary(district, { atMs: Date.now(), plan: { id, cycleS: 80 } }));
    const pictureWith = async (id: string) => {
      run(id);
      await page.locator('.district').getByText(id).waitFor();
      await page.evaluate(() => new Promise(requestAnimationFrame));
      return page.locator('canvas').evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL());
    };
    run('night');
    await page.getByRole('button', { name: district, exact: true }).click();
    expect((await pictureWith('ferry')) === (await pictureWith('market'))).toBe(false);
    expect(errors).toEqual([]);
  },
);

test.skipIf(!isNatsInstalled)('the panel shows no cycle for a plan that runs free', async () => {
  const { page } = await open(fixture.browser, url);
  const district = 'harbour';
  const engine = new StreamEngine({
    connection,
    district,
    retainedBytesMax: 1_000_000,
    onError: () => {},
  });
  const run = (cycleS: number, freeCount: number) => {
    const plan = { id: 'night', cycleS, freeCount };
    engine.replace(summary(district, { atMs: Date.now(), intersections: 4, plan }));
  };
  run(0, 4);
  await page.getByRole('button', { name: district, exact: true }).click();
  await page.locator('.district').getByText('night, free').waitFor();
  run(80, 1);
  await page.locator('.district').getByText('night, cycle 80 s, 1 free').waitFor();
});
