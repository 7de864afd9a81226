/** Tests the Actors view in a real browser, with actors that `greenwave/inspect` sends. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'vite';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as xstate from 'xstate';
import { commit, readCurrent } from '../../../library/cluster.ts';
import { createInspector } from '../../../library/inspect.ts';
import { createRandom } from '../../../tools/fuzz/byte-mutator.ts';
import { startLocalInspector } from '../../../visualizer/server/local-inspector.ts';
import { listTransitions } from '../../../xstate-tools/test-generator/chart-elements.ts';
import { nextPort } from '../../ports.ts';
import { removeFolder } from '../../remove-folder.ts';
import { SimulatedReplicas } from '../../runtime/replicated-actor/simulated-replicas.ts';
import { ROOT } from '../../source-text.ts';
import { createTangle, TANGLE_EVENTS } from '../sample-machines.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, WAIT_MS, waitForActiveState } from './chromium.ts';

const fixture = new BrowserFixture();

const startInspector = async (port: number) => {
  const server = await startLocalInspector(port, {
    listPaths: () => [],
    selection: {},
    frame: new URL('http://127.0.0.1'),
    acceptsApplications: true,
    onEvent: () => {},
  });
  onTestFinished(server.close);
  return server;
};

test('on a random walk, the page highlights the transitions that were taken, and marks changes', async () => {
  const server = await startInspector(0);
  const { page, errors } = await open(fixture.browser, server.statecharts ?? '');
  const machine = createTangle(xstate);
  const executed: string[] = [];
  for (const { definition, from } of listTransitions(machine)) {
    const { eventType, guard, target } = definition;
    const label = `${from}: ${eventType || 'always'}${guard ? ` [${guard}]` : ''}`;
    definition.actions = [
      () => executed.push(...(target ?? [0]).map(() => label)),
      ...definition.actions,
    ];
  }
  const actor = xstate
    .createActor(machine, { inspect: createInspector({ url: server.stream }) })
    .start();
  await waitForActiveState(page, 'work');
  const lastEvent = page.getByRole('region', { name: 'Last event' });
  const random = createRandom(3);
  for (let step = 0; step < 40; step += 1) {
    executed.length = 0;
    actor.send({ type: TANGLE_EVENTS[Math.floor(random() * TANGLE_EVENTS.length)] ?? '', step });
    await lastEvent.getByText(`step: ${step}`, { exact: true }).waitFor();
    await expect.poll(() => lastEvent.getByText('No snapshot').count()).toBe(0);
    const highlighted = await page.locator('.chart .taken-line').evaluateAll((lines) =>
      lines.map((line) => {
        const owner = line.closest('[data-from], [data-state]');
        return `${owner?.getAttribute('data-from') ?? owner?.getAttribute('data-state')}: ${line.textContent}`;
      }),
    );
    expect(new Set(highlighted)).toEqual(new Set(executed));
    expect(await lastEvent.getByText('took no transition').count()).toBe(
      Number(executed.length === 0),
    );
  }
  actor.send({ type: 'count' });
  await page
    .locator('[aria-label=Context] [data-change=replaced]', { hasText: /count: \d+ was/ })
    .waitFor();
  actor.send({ type: 'paste', text: `${'x'.repeat(5_000)} the end`, after: 1 });
  await lastEvent.getByText('after: 1').waitFor();
  expect(await lastEvent.innerText()).not.toContain('the end');
  expect(await findSeriousViolations(page)).toEqual([]);
  await lastEvent.getByRole('button', { name: 'Show more' }).click();
  await lastEvent.getByText('the end').waitFor();

  xstate
    .createActor(createTangle(xstate), {
      id: 'new',
      inspect: createInspector({ url: server.stream }),
    })
    .start();
  await page
    .getByRole('navigation', { name: 'Actors' })
    .getByRole('button', { name: /^new/ })
    .click();
  const options = page.getByRole('region', { name: 'Transitions of the active states' });
  expect(await options.locator('ol li').allInnerTexts()).toEqual([
    '[isEven] → work.form.sent',
    'otherwise → work.form.checking',
  ]);
  expect(errors).toEqual([]);
});

/** Starts a program whose root invokes the child `job` after 300 ms. */
const startProgram = (url: string, owner: string) => {
  const program = `
    import { createInspector } from 'greenwave/inspect';
    import { createActor, createMachine } from 'xstate';
    const src = createMachine({ context: { owner: '${owner}' } });
    const invoke = { id: 'job', src };
    const states = { idle: { after: { 300: 'working' } }, working: { invoke } };
    const inspect = createInspector({ url: '${url}' });
    createActor(createMachine({ id: 'shop', initial: 'idle', states }), { inspect }).start();
    process.stdin.resume();`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], { cwd: ROOT });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
};

test('the selected child survives a reload and both restarts, and says when it is out of date', async () => {
  const port = nextPort();
  const first = await startInspector(port);
  const { page } = await open(fixture.browser, first.statecharts ?? '');
  const jobs = page
    .getByRole('navigation', { name: 'Actors' })
    .getByRole('button', { name: /^job/ });
  const expectOwner = (owner: string) =>
    page.getByRole('region', { name: 'Context' }).getByText(owner).waitFor();
  startProgram(first.stream, 'other');
  await jobs.waitFor();
  const chosen = startProgram(first.stream, 'chosen');
  await jobs.nth(1).click();
  await page.reload();
  await expectOwner('chosen');

  chosen.kill('SIGKILL');
  await page.getByText('out of date. The program has disconnected').waitFor();
  const restarted = startProgram(first.stream, 'restarted');
  await expectOwner('restarted');

  restarted.kill('SIGSTOP');
  const silence = page.getByText('out of date. The program has sent nothing since');
  await silence.waitFor();
  restarted.kill('SIGCONT');
  await silence.waitFor({ state: 'detached' });

  // The other program reconnects first.
  restarted.kill('SIGSTOP');
  first.close();
  await startInspector(port);
  await expect.poll(() => jobs.count(), { timeout: WAIT_MS }).toBe(1);
  await page.getByText('The selected actor shop/job is not running').waitFor();
  restarted.kill('SIGCONT');
  await expectOwner('restarted');
});

test('a failure is shown with its event and its transition', async () => {
  const server = await startInspector(0);
  const { page } = await open(fixture.browser, server.statecharts ?? '');
  const machine = xstate.createMachine(
    {
      initial: 'open',
      states: { open: { on: { pay: { target: 'paid', actions: 'charge' } } }, paid: {} },
    },
    { actions: { charge: () => expect.fail('declined') } },
  );
  const actor = xstate.createActor(machine, { inspect: createInspector({ url: server.stream }) });
  actor.subscribe({ error: () => {} });
  actor.start();
  vi.spyOn(console, 'warn').mockImplementationOnce(() => {});
  for (const type of ['pay', 'later']) actor.send({ type });
  await page.getByRole('button', { name: 'later not processed' }).waitFor();
  const lastEvent = await page.getByRole('region', { name: 'Last event' }).innerText();
  expect(lastEvent).toMatch(/pay .*Failed in this transition\s+open: pay → paid \/ charge/is);
  await page.locator('.edge-label.taken', { hasText: 'pay' }).waitFor();
});

test('a program that fails at its start is shown with its error, and its finished jobs with their inputs', async () => {
  const server = await startInspector(0);
  const program = `
    import { createInspector } from 'greenwave/inspect';
    import { assign, createActor, createMachine, spawnChild } from 'xstate';
    const inspect = createInspector({ url: '${server.stream}' });
    const job = createMachine({ id: 'job', type: 'final' });
    const entry = [1, 2].map((floor) => spawnChild(job, { input: { floor } }));
    const open = { actions: assign(() => { throw new Error('jammed'); }) };
    const door = createActor(createMachine({ id: 'door', entry, initial: 'running', states: { running: { on: { open } } } }), { inspect }).start();
    createActor(createMachine({ id: 'bystander' }), { inspect }).start();
    door.send({ type: 'open' });`;
  await once(
    spawn(process.execPath, ['--input-type=module', '--eval', program], { cwd: ROOT }),
    'exit',
  );
  const { page } = await open(fixture.browser, server.statecharts ?? '');
  const findRegion = (name: string) => page.getByRole('region', { name, exact: true });
  await findRegion('Error').getByText('message: "jammed"').waitFor();
  expect(await findRegion('Status').locator('p').allInnerTexts()).toEqual([
    'failed',
    'Last state: running',
  ]);
  await page.getByRole('button', { name: 'job done {floor: 1}' }).click();
  await findRegion('Input').getByText('floor: 1').waitFor();
});

test('of many replicated children, the tree unfolds those that changed last', async () => {
  const server = await startInspector(0);
  const entry = xstate.enqueueActions(({ enqueue }) => {
    for (let k = 0; k < 150; k += 1) enqueue.spawnChild('order', { id: `o${k}` });
  });
  const order = xstate.createMachine({
    initial: 'open',
    states: { open: { on: { pay: 'paid' } }, paid: {} },
  });
  const replicas = new SimulatedReplicas<xstate.AnyStateMachine>(
    xstate.setup({ actors: { order } }).createMachine({ entry } as object),
  );
  replicas.expect = 1;
  const { logic, input, clock } = replicas.prepare('a');
  const inspect = createInspector({ url: server.stream });
  const shop = xstate.createActor(logic, { input, clock, inspect }).start();
  await replicas.await(readCurrent(shop));
  const pay = (k: number) =>
    replicas.await(commit(shop.getSnapshot().children[`o${k}`], { type: 'pay' }));
  const { page } = await open(fixture.browser, server.statecharts ?? '');
  const tree = page.getByRole('navigation', { name: 'Actors' });
  await tree.getByText('50 more without recent change').waitFor();
  await pay(20);
  await tree.getByRole('button', { name: 'Show 95 that changed earlier' }).waitFor();
  await tree.getByRole('button', { name: 'o20 paid' }).click();
  for (let k = 50; k < 150; k += 1) await pay(k);
  await page.getByText('/o20 has ended, or has not changed recently').waitFor();
});

test('the selection follows a Vite page through an edit, a reload and a restart of the inspector', async () => {
  const port = nextPort();
  const first = await startInspector(port);
  const root = mkdtempSync(join(tmpdir(), 'greenwave-vite-'));
  mkdirSync(join(root, 'node_modules'));
  symlinkSync(ROOT, join(root, 'node_modules/greenwave'), 'junction');
  symlinkSync(join(ROOT, 'node_modules/xstate'), join(root, 'node_modules/xstate'), 'junction');
  // As React's StrictMode does, the page creates one actor that it never starts.
  const writeProgram = (state: string) =>
    writeFileSync(
      join(root, 'main.js'),
      `
      import { createInspector } from 'greenwave/inspect';
      import { createActor, createMachine } from 'xstate';
      const inspect = createInspector({ url: '${first.stream}' });
      const machines = [createMachine({ id: 'other' }), createMachine({ id: 'player', initial: '${state}', states: { ${state}: {} } })];
      createActor(machines[1], { inspect });
      const actors = machines.map((machine) => createActor(machine, { inspect }).start());
      import.meta.hot.accept();
      import.meta.hot.dispose(() => actors.forEach((actor) => actor.stop()));`,
    );
  writeFileSync(join(root, 'index.html'), '<script type="module" src="/main.js"></script>');
  writeProgram('first');
  const server = { host: '127.0.0.1', port: nextPort(), fs: { strict: false } };
  const vite = await createServer({ root, configFile: false, logLevel: 'silent', server });
  onTestFinished(async () => {
    await vite.close();
    await removeFolder(root);
  });
  await vite.listen();
  const { page } = await open(fixture.browser, first.statecharts ?? '');
  const application = await open(fixture.browser, vite.resolvedUrls?.local[0] ?? '');
  const tree = page.getByRole('navigation', { name: 'Actors' });
  const expectSelected = (name: string) =>
    tree.getByRole('button', { name }).and(page.locator('[aria-current=true]')).waitFor();
  await tree.getByRole('button', { name: 'player app-1 first' }).click();
  const loaded = await application.page.evaluate(() =>
    performance.getEntriesByType('resource').map(({ name }) => name),
  );
  expect(
    loaded.filter(
      (url) =>
        url.includes('/dist/') &&
        !/inspect|node_modules/.test(url.replace(/.*\/dist\//, '')) &&
        !url.includes('/vite/'),
    ),
  ).toEqual([]);

  writeProgram('edited');
  await expectSelected('player app-1 edited');
  await waitForActiveState(page, 'edited');
  await application.page.reload();
  await expectSelected('player app-2 edited');
  first.close();
  await startInspector(port);
  await tree.getByText('app-2').first().waitFor({ state: 'detached' });
  await expectSelected('player app-1 edited');
});
