/** Tests the Actors view in a real browser, with actors that the real `@statelyai/inspect` sends. */
import { once } from 'node:events';
import { createWebSocketInspector } from '@statelyai/inspect';
import { expect, onTestFinished, test } from 'vitest';
import { type AnyActorLogic, createActor, createMachine } from 'xstate';
import { createLargeMachine } from '../../../tools/bench/large-machine.ts';
import { startWorkers } from '../../../tools/docs/inspected-workers.ts';
import { startLocalInspector } from '../../../visualizer/server/local-inspector.ts';
import { listStateNodes } from '../../../xstate-tools/test-generator/chart-elements.ts';
import { discoveryPort, Sandbox } from '../../e2e/processes.ts';
import { createNestedMachine, oddNames, washer } from '../sample-machines.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, WAIT_MS, waitForActiveState } from './chromium.ts';

const fixture = new BrowserFixture();

const prepare = async (options: { serializationDepthLimit?: number } = {}) => {
  const server = await startLocalInspector(0, {
    listPaths: () => [],
    selection: {},
    frame: new URL('http://127.0.0.1'),
    acceptsApplications: true,
    onEvent: () => {},
  });
  onTestFinished(server.close);
  let inspector: ReturnType<typeof createWebSocketInspector> | undefined;
  const start = (logic: AnyActorLogic, id: string) => {
    inspector ??= createWebSocketInspector({ url: server.stream, ...options });
    const actor = createActor(logic, { id, inspect: inspector.inspect }).start();
    onTestFinished(() => void actor.stop());
    return actor;
  };
  const { page, errors } = await open(fixture.browser, server.statecharts ?? '');
  const tree = page.getByRole('navigation', { name: 'Actors' });
  const findRow = (name: string | RegExp) => tree.getByRole('button', { name });
  const expectText = (region: string, text: string) =>
    page.getByRole('region', { name: region, exact: true }).getByText(text).waitFor();
  return { url: server.stream, start, page, errors, findRow, expectText };
};

test('a machine is drawn with its children, and the user can step back through its events', async () => {
  const { start, page, errors, findRow, expectText } = await prepare({
    serializationDepthLimit: 30,
  });
  const actor = start(washer, 'washer');
  await waitForActiveState(page, 'idle');
  expect(await page.locator('[data-state]').count()).toBe(listStateNodes(washer.root).length);
  const drawn = (await page.locator('.chart text').allTextContents()).join(' ').replace(/ +/g, ' ');
  for (const text of ['always [isWorn]', 'start [isClosed]', 'after soakTime', 'error: pump', 'H*'])
    expect(drawn).toContain(text);
  await expectText('Context', '<img src=x onerror=alert(1)>');

  actor.send({ type: 'start' });
  await waitForActiveState(page, 'running.drum.soaking');
  await page.locator('.edge-label.taken', { hasText: 'done: weigh' }).waitFor();
  actor.getSnapshot().children.pump?.send({ type: 'jam' });
  await waitForActiveState(page, 'paused');
  await expectText('Last event', 'xstate.error.actor.pump');
  for (const name of ['display running', 'weigh done', 'pump failed'])
    await findRow(name).waitFor();
  expect(await findSeriousViolations(page)).toEqual([]);

  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  actor.send({ type: 'resume' });
  await page.keyboard.press('ArrowLeft');
  await waitForActiveState(page, 'running.drum.soaking');
  await findRow('pump pumping').waitFor();
  await page.getByRole('button', { name: 'washer xstate.init' }).click();
  await waitForActiveState(page, 'idle');
  await expectText('Context', 'loads: 0');
  await page.getByRole('button', { name: 'Live' }).click();
  await expectText('Context', 'loads: 2');

  await page.reload();
  await findRow('pump failed').waitFor();
  await findRow('weigh done').click();
  await expectText('Output', '4');
  await page.getByRole('heading', { name: 'weigh: done' }).waitFor();
  await page.setViewportSize({ width: 375, height: 667 });
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(375);
  expect(await findSeriousViolations(page)).toEqual([]);
  expect(errors).toEqual([]);
});

test('a cut chart is marked, and one that is too large is refused without harm to the others', async () => {
  const { start, page, errors, findRow } = await prepare();
  start(createNestedMachine(7), 'deep');
  await page.getByRole('status').getByText('serializationDepthLimit').waitFor();
  await page.locator('.chart').getByText('definition cut').waitFor();
  await page.locator('.chart .unknown[data-active=true]').first().waitFor();

  start(createLargeMachine(1010), 'many');
  start(createMachine({ description: 'x'.repeat(5_000_000) }), 'long');
  start(createLargeMachine(200), 'large').send({ type: 'next' });
  start(oddNames, '<i>odd</i>').send({ type: 'next' });
  await findRow('many').click();
  await page.getByText('It has 1010 states, and the limit is 1000.').waitFor();
  await findRow('long').click();
  await page.getByText(/characters, and the limit is 1000000/).waitFor();
  await findRow('large').click();
  await waitForActiveState(page, 'group0.step1');
  expect(await page.locator('[data-state]').count()).toBe(201);
  await findRow('<i>odd</i>').click();
  await page.locator('.chart .name', { hasText: '<b>50% > #1</b>' }).waitFor();
  expect(errors).toEqual([]);
});

test('a slow layout shows that it is working, and a failed one says so', async () => {
  const { start, page, findRow, expectText } = await prepare({ serializationDepthLimit: 30 });
  const progress = page.getByRole('progressbar', { name: 'Layout' });
  await page.route('**/elk-worker*', (route) => route.abort(), { times: 1 });
  start(oddNames, 'odd');
  await page.getByText('Cannot lay out the chart').waitFor();

  // Requests to the layout worker are held, so that a layout lasts until the test ends it.
  const gate = await page.evaluateHandle(() => {
    const held: (() => void)[] = [];
    const { postMessage } = Worker.prototype;
    const hold = () => {
      Worker.prototype.postMessage = function (message: unknown) {
        held.push(() => postMessage.call(this, message));
      };
    };
    const release = () => {
      Worker.prototype.postMessage = postMessage;
      for (const post of held.splice(0)) post();
    };
    return { hold, release };
  });
  await gate.evaluate(({ hold }) => hold());
  const actor = start(washer, 'washer');
  await findRow('washer').click();
  await progress.waitFor();
  actor.send({ type: 'start' });
  await expectText('Status', 'soaking');
  expect(await findSeriousViolations(page)).toEqual([]);
  await gate.evaluate(({ release }) => release());
  await waitForActiveState(page, 'running.drum.soaking');
  expect(await progress.count()).toBe(0);

  await gate.evaluate(({ hold }) => hold());
  await page.getByLabel('actions').click();
  await progress.waitFor();
  await gate.evaluate(({ release }) => release());
  await waitForActiveState(page, 'running.drum.soaking');
});

test('the selection follows a program that is restarted', async () => {
  const { url, page, errors, findRow } = await prepare();
  const machine = createMachine({ type: 'parallel', states: { left: {}, right: {} } });
  const run = () => {
    const inspector = createWebSocketInspector({ url });
    onTestFinished(() => inspector.stop());
    for (let k = 0; k < 30; k += 1)
      createActor(machine, { id: `m${k}`, inspect: inspector.inspect }).start();
    return inspector;
  };
  const first = run();
  await findRow('m29 app-1').click();
  first.stop();
  await findRow('m29 app-1 disconnected').waitFor();
  run();
  const row = findRow('m29 app-2').and(page.locator('[aria-current=true]'));
  const tree = await page.getByRole('navigation', { name: 'Actors' }).boundingBox();
  expect((await row.boundingBox())?.y).toBeLessThan((tree?.y ?? 0) + (tree?.height ?? 0));
  const outline = page.locator('.chart .root.parallel > .box');
  expect(await outline.evaluate((box) => getComputedStyle(box).stroke)).not.toBe('none');
  expect(errors).toEqual([]);
});

test('the tutorial’s worker can be watched in three processes while its job moves', async () => {
  const { url, page, errors, findRow } = await prepare();
  const sandbox = new Sandbox();
  const { folder } = sandbox;
  const workers = startWorkers({ folder, inspectorUrl: url, discoveryPort: discoveryPort(14) });
  onTestFinished(() => {
    for (const worker of workers.values()) worker.kill('SIGKILL');
    return sandbox.clear();
  });
  await expect.poll(() => findRow(/standby/).count(), { timeout: WAIT_MS }).toBe(2);
  await findRow('job running').first().waitFor();
  const first = await findRow(/working/)
    .first()
    .locator('.actor-name')
    .innerText();
  const leader = workers.get(first);
  if (!leader) throw new Error(`${first} is not a worker`);
  leader.kill('SIGINT');
  expect(await once(leader, 'exit')).toEqual([0, null]);
  await findRow(new RegExp(`^${first} .*(disconnected|stopped)`)).waitFor();
  await findRow(/working/)
    .first()
    .click();
  await waitForActiveState(page, 'working');
  expect(errors).toEqual([]);
});
