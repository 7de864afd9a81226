/** Tests the Actors view in a real browser, with actors that `greenwave/inspect` sends. */
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'vite';
import { expect, onTestFinished, test } from 'vitest';
import * as xstate from 'xstate';
import { createInspector } from '../../../library/inspect.ts';
import { createRandom } from '../../../tools/fuzz/byte-mutator.ts';
import { startLocalInspector } from '../../../visualizer/server/local-inspector.ts';
import { listTransitions } from '../../../xstate-tools/test-generator/chart-elements.ts';
import { nextPort } from '../../ports.ts';
import { removeFolder } from '../../remove-folder.ts';
import { ROOT } from '../../source-text.ts';
import { createTangle, TANGLE_EVENTS } from '../sample-machines.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open, waitForActiveState } from './chromium.ts';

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
