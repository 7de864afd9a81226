/** Tests `greenwave up --with-inspector` in a real browser, with a stub of the hosted inspector. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { crossroads } from '../../e2e/crossroads.ts';
import { discoveryPort, Sandbox } from '../../e2e/processes.ts';
import { BrowserFixture, open, WAIT_MS, waitForActiveState } from './chromium.ts';

const fixture = new BrowserFixture();

const STUB_PAGE = `<!doctype html><body><script>
addEventListener('message', ({ data }) => {
  if (data.name?.endsWith('election')) document.body.textContent = data.definition;
});
parent.postMessage({ type: '@statelyai.connected' }, '*');
</script>`;

/** Starts a district with its inspector, and opens the address that the command prints. */
const start = async (hostedInspector: RequestListener) => {
  const sandbox = new Sandbox();
  const stub = createServer(hostedInspector).listen(0, '127.0.0.1');
  onTestFinished(() => {
    stub.close().closeAllConnections();
    return sandbox.clear();
  });
  await once(stub, 'listening');
  const frame = `http://127.0.0.1:${(stub.address() as AddressInfo).port}`;
  const file = sandbox.file('district.json', crossroads(1, discoveryPort(13)));
  const up = sandbox.start('up', file, '--no-traffic', '--with-inspector', '--frame', frame);
  await expect.poll(() => up.stdout + up.stderr, { timeout: WAIT_MS }).toContain('Inspector: ');
  const { page } = await open(fixture.browser, /Inspector: (\S+)/.exec(up.stdout)?.[1] ?? '');
  return { up, page };
};

test('one command starts a district and its inspector, and stops both', async () => {
  const { up, page } = await start((_, response) =>
    response.writeHead(200, { 'content-type': 'text/html' }).end(STUB_PAGE),
  );
  await page.frameLocator('iframe').getByText('"guard":"canVoteForPeer"').waitFor();
  expect(await page.getByText('Without internet').isVisible()).toBe(false);
  expect(up.stdout).not.toContain('Without internet');
  up.signal('SIGINT');
  expect(await up.ended()).toBe(0);
});

test('without internet, the command and the page link to the statecharts of the web UI', async () => {
  const { up, page } = await start(({ socket }) => socket.destroy());
  const link = page.getByRole('link', { name: 'statecharts' });
  expect(up.stdout).toContain(`statecharts of the web UI: ${await link.getAttribute('href')}`);
  expect(await page.content()).not.toContain('token');
  await link.click();
  await waitForActiveState(page, 'leader');
});
