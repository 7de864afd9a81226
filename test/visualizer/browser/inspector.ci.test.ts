/** Tests the inspector's page in a real browser, with a stub of the hosted inspector. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { createActor, createMachine } from 'xstate';
import { createInspector } from '../../../library/inspect.ts';
import { selectFrame } from '../../../visualizer/inspector/page.ts';
import { startLocalInspector } from '../../../visualizer/server/local-inspector.ts';
import { crossroads } from '../../e2e/crossroads.ts';
import { rejectionStatus } from '../../e2e/inspector/inspector-receiver.ts';
import { discoveryPort, Sandbox } from '../../e2e/processes.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, WAIT_MS, waitForActiveState } from './chromium.ts';

const fixture = new BrowserFixture();

const STUB_PAGE = `<!doctype html><body><script>
addEventListener('message', ({ data }) => {
  if (data.name?.endsWith('election')) document.body.textContent = data.definition;
});
parent.postMessage({ type: '@statelyai.connected' }, '*');
</script>`;

const prepare = async (hostedInspector: RequestListener) => {
  const sandbox = new Sandbox();
  const stub = createServer(hostedInspector).listen(0, '127.0.0.1');
  onTestFinished(() => {
    stub.close().closeAllConnections();
    return sandbox.clear();
  });
  await once(stub, 'listening');
  const frame = `http://127.0.0.1:${(stub.address() as AddressInfo).port}`;
  const file = sandbox.file('district.json', crossroads(1, discoveryPort(13)));
  const start = (...args: string[]) => sandbox.launch(args, { env: { TMPDIR: sandbox.folder } });
  return { start, file, frame };
};

test('only --stately opens on the inspector of stately.ai', () => {
  const frame = new URL('https://stately.ai/inspect');
  expect(selectFrame({})).toEqual({ frame, opensFrame: false });
  expect(selectFrame({ stately: true })).toEqual({ frame, opensFrame: true });
});

test('the page requests nothing from another host until its button is pressed', async () => {
  const { frame } = await prepare((_, response) =>
    response.writeHead(200, { 'content-type': 'text/html' }).end(STUB_PAGE),
  );
  const inspector = await startLocalInspector(0, {
    ...selectFrame({}),
    frame: new URL(frame),
    listPaths: () => [],
    selection: {},
    acceptsApplications: true,
    onEvent: () => {},
  });
  onTestFinished(inspector.close);
  const machine = createMachine({ id: 'election', initial: 'polling', states: { polling: {} } });
  createActor(machine, { inspect: createInspector({ url: inspector.stream }) }).start();
  const { page, errors } = await open(fixture.browser, 'about:blank');
  const origins = new Set<string>();
  page.on('request', (request) => origins.add(new URL(request.url()).origin));
  await page.goto(inspector.page);
  await waitForActiveState(page, 'polling');
  await page.getByText('It will receive every definition, context and event.').waitFor();
  expect(await findSeriousViolations(page)).toEqual([]);
  expect([...origins]).toEqual([inspector.page]);
  expect(errors).toEqual([]);
  await page.getByRole('button', { name: 'Open Stately’s inspector' }).click();
  await page.frameLocator('iframe').getByText('"polling"').waitFor();
});

test('if Stately’s inspector does not load, the page says so and keeps the selection', async () => {
  const requested: string[] = [];
  const { frame } = await prepare(({ url, headers, socket }) => {
    requested.push(`${url} ${headers.referer}`);
    socket.destroy();
  });
  const inspector = await startLocalInspector(0, {
    frame: new URL(frame),
    listPaths: () => [],
    selection: {},
    acceptsApplications: true,
    onEvent: () => {},
  });
  onTestFinished(inspector.close);
  const inspect = createInspector({ url: inspector.stream });
  for (const id of ['first', 'second'])
    createActor(createMachine({ id, initial: id, states: { [id]: {} } }), { inspect }).start();
  const { page } = await open(fixture.browser, inspector.page);
  const { host } = new URL(frame);
  await page
    .getByRole('navigation', { name: 'Actors' })
    .getByRole('button', { name: 'second' })
    .click();
  await page.getByText(`Stately’s inspector is code from ${host}.`).waitFor();
  await page.getByRole('button', { name: 'Open Stately’s inspector' }).click();
  await page
    .getByRole('alert')
    .getByText(`did not load. Check that this computer can reach ${host}.`)
    .waitFor();
  await waitForActiveState(page, 'second');
  expect(new Set(requested)).toEqual(new Set(['/ undefined']));
  await page.reload();
  await waitForActiveState(page, 'second');
  expect(await page.getByText('did not load').count()).toBe(0);
});

test('one command starts a district and its inspector, and stops both', async () => {
  const { start, file, frame } = await prepare((_, response) =>
    response.writeHead(200, { 'content-type': 'text/html' }).end(STUB_PAGE),
  );
  const up = start('up', file, '--no-traffic', '--with-inspector', '--frame', frame);
  await expect.poll(() => up.stdout + up.stderr, { timeout: WAIT_MS }).toContain('Inspector: ');
  const { page } = await open(fixture.browser, 'about:blank');
  await page.clock.install();
  await page.goto(/Inspector: (\S+)/.exec(up.stdout)?.[1] ?? '');
  await page.frameLocator('iframe').getByText('"guard":"canVoteForPeer"').waitFor();
  await page.clock.fastForward(60_000);
  expect(await page.getByRole('status', { includeHidden: true }).innerText()).toBe('');
  expect(await page.locator('body').innerText()).not.toContain('token');
  await page.getByRole('link', { name: 'Statecharts view' }).click();
  await waitForActiveState(page, 'leader');
  up.signal('SIGINT');
  expect(await up.ended()).toBe(0);
});

test('with --accept-actors, the page and the terminal say how to connect a program', async () => {
  const { start } = await prepare(({ socket }) => socket.destroy());
  const inspect = start('inspect', '--port', '0', '--accept-actors');
  const host = await inspect.until('the URL', () => /ws:\/\/(\S+)/.exec(inspect.stdout)?.[1]);
  const { page } = await open(fixture.browser, `http://${host}`);
  await page.getByText(`createInspector({ url: 'ws://${host}' })`).waitFor();
  await page.keyboard.press('?');
  await page.locator('.help dl').waitFor();
  expect(await page.locator('.help dl').innerText()).not.toMatch(/map|intersection/);
  await page.keyboard.press('Escape');
  await page.locator('.help dl').waitFor({ state: 'hidden' });
  await page.getByRole('tab', { name: 'Nodes' }).click();
  await page.reload();
  await page.getByRole('tab', { name: 'Nodes', selected: true }).waitFor();
  // The hint for a node is due 2 s after the start.
  await page.waitForTimeout(2_000);
  expect(inspect.stdout).toContain('createInspector');
  expect(inspect.stdout).not.toContain('npx greenwave node');
});

test('without internet, the page goes on to the Statecharts view, where a node appears when it starts', async () => {
  const { start, file, frame } = await prepare(({ socket }) => socket.destroy());
  const inspect = start('inspect', '--port', '0', '--frame', frame);
  const host = await inspect.until('the URL', () => /ws:\/\/(\S+)/.exec(inspect.stdout)?.[1]);
  const { page } = await open(fixture.browser, `http://${host}`);
  const hint = page.getByRole('region', { name: 'Statecharts' }).getByText('npx greenwave node');
  await hint.waitFor();
  await expect.poll(() => inspect.stdout, { timeout: WAIT_MS }).toContain('npx greenwave node');
  expect(await findSeriousViolations(page)).toEqual([]);
  expect(await rejectionStatus(`ws://${host}/stream`, { origin: 'http://other.example' })).toBe(
    403,
  );

  const up = start('up', file, '--no-traffic', '--no-ui');
  await waitForActiveState(page, 'leader');
  await page.getByText('Context', { exact: true }).click();
  await page.getByText('leader: "n1"').waitFor();
  // Texts for screen readers lie beyond the end of the side panel.
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(800);
  up.signal('SIGINT');
  await hint.waitFor();
});

test('a frozen node is out of date, even if no other node reports', async () => {
  const { start, file } = await prepare(({ socket }) => socket.destroy());
  const inspect = start('inspect', '--port', '0');
  const node = start('node', file, 'n1');
  const host = await inspect.until('the URL', () => /ws:\/\/(\S+)/.exec(inspect.stdout)?.[1]);
  const { page } = await open(fixture.browser, `http://${host}`);
  await waitForActiveState(page, 'leader');
  // A node is expected to report only after its first heartbeat.
  await page.waitForTimeout(1_000);
  node.signal('SIGSTOP');
  const notice = page.getByText('out of date. n1 has reported nothing since');
  await notice.waitFor();
  node.signal('SIGCONT');
  await notice.waitFor({ state: 'detached' });
});
