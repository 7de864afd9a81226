/** Tests the web UI against a live district of real processes. */
import type { Page } from 'playwright-core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { crossroads } from '../../e2e/crossroads.ts';
import { discoveryPort, type Process, Sandbox } from '../../e2e/processes.ts';
import {
  BrowserFixture,
  open,
  readIntersections,
  rewindTo,
  selectMessage,
  waitForActiveState,
  waitForLeader,
} from './chromium.ts';
import { confirm, listCommands, readOutcome, rowOf } from './control-room/operator-steps.ts';

const fixture = new BrowserFixture();
let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

/** Starts `greenwave up` with the web UI, and reads the URL from standard error. */
const startUp = async (nodes: number, portIndex: number): Promise<{ up: Process; url: string }> => {
  const file = sandbox.file('crossroads.json', crossroads(nodes, discoveryPort(portIndex)));
  const up = sandbox.start('up', file, '--json', '--page-port', '0');
  const url = await up.until('the web UI URL', () => /Web UI: (\S+)/.exec(up.stderr)?.[1]);
  return { up, url };
};

const kill = async (page: Page, node: string) => {
  await page.keyboard.press('2');
  await page.getByRole('button', { name: node, exact: true }).click();
  await page.getByRole('button', { name: 'Kill', exact: true }).click();
};

test('the web UI shows five intersections and one leader, kills it, shows the new leader, and rewinds to the old one', async () => {
  const { up, url } = await startUp(5, 13);
  const { page, errors } = await open(fixture.browser, url);
  const former = await waitForLeader(page);
  await page.getByRole('button', { name: 'Partition the network' }).waitFor();
  // Wait until every intersection reports its lamps and at least one shows green.
  await page.waitForFunction(() => {
    const texts = [...document.querySelectorAll('[data-intersection]')].map(
      (one) => one.textContent ?? '',
    );
    const areServed = texts.every((text) => /(leader|follower); NS [a-z]+/i.test(text));
    return areServed && texts.some((text) => text.includes('green'));
  });
  const shown = await readIntersections(page);
  expect(shown).toHaveLength(5);
  expect(shown.filter((text) => text.includes('leader'))).toHaveLength(1);
  expect(page.url()).not.toContain('token');

  await kill(page, former);
  const next = await waitForLeader(page, former);
  const ended = await up.until('the leader to exit', () =>
    up.lines.find((line) => line.kind === 'process' && line.standing === 'ended'),
  );
  expect(ended).toMatchObject({ node: former, how: 'was terminated by SIGKILL' });

  await rewindTo(page, `${former} elected leader in term`);
  expect(await waitForLeader(page, next)).toBe(former);
  await page.keyboard.press('l');
  expect(await waitForLeader(page, former)).toBe(next);

  await page.getByRole('button', { name: 'Restart', exact: true }).click();
  await up.until('the node to restart', () =>
    up.lines.some(
      (line) => line.kind === 'process' && line.standing === 'started' && line.t > ended.t,
    ),
  );
  await page.locator(`tr[data-node=${former}][data-role=backup]`).waitFor();
  expect(errors).toEqual([]);
});

test('a tab with an outdated token takes the new one from its address, and ignores a double click', async () => {
  const { url } = await startUp(1, 13);
  const { page } = await open(fixture.browser, url.replace(/#.*/, '#token=outdated&view=cluster'));
  await waitForLeader(page);
  await page.goto(url);
  await page.waitForURL(/\/#view=cluster$/);
  await page.getByRole('button', { name: /Kill the leader \(/ }).click();
  await page.getByRole('button', { name: /^Restart / }).dblclick();
  await page.getByRole('status', { name: 'Outcome' }).getByText('was restarted').waitFor();
});

test('for a live district, statecharts show the active state and messages show their contents and effects', async () => {
  const { url } = await startUp(5, 11);
  const { page, errors } = await open(fixture.browser, url);
  const leader = await waitForLeader(page);
  await page.getByRole('tab', { name: 'Statecharts' }).click();
  await waitForActiveState(page, 'leader');
  const node = page.locator('.chart-node select');
  expect(await node.inputValue()).toBe(leader);
  await node.selectOption(leader === 'n2' ? 'n3' : 'n2');
  await waitForActiveState(page, 'follower.following');
  await node.selectOption(leader);
  await waitForActiveState(page, 'leader');

  await page.getByRole('tab', { name: 'Messages' }).click();
  // Select a message that at least one node has received, because the newest may still be in
  // transit. Skip retransmissions, which go to a single node.
  const hasText = /to (all|several); received by/;
  const entry = page.locator('[data-type="replica.prepare"]', { hasText }).last();
  await entry.waitFor({ state: 'attached' });
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  // The message is multicast, or sent to each peer separately if it is large.
  expect(await entry.textContent()).toMatch(
    new RegExp(`from ${leader} \\(the leader\\) to (all|several); received by`),
  );
  await selectMessage(page, (await entry.getAttribute('data-exchange')) ?? '');
  const details = page.getByRole('complementary', { name: 'Selected message' });
  await details.locator('pre', { hasText: '"term"' }).waitFor();
  await details.getByText('sends replica.ack (AppendEntries success) to').first().click();
  await details.getByText(`replica.prepare (AppendEntries) from ${leader}`).waitFor();
  expect(errors).toEqual([]);
});

test('the web UI requests preemption along a route, and the intersections are preempted', async () => {
  const { url } = await startUp(3, 10);
  const { page, errors } = await open(fixture.browser, url);
  await waitForLeader(page);
  await page.keyboard.press('2');
  for (const node of ['n1', 'n2']) {
    await page.getByRole('button', { name: node, exact: true }).click();
    await page.getByRole('combobox', { name: 'Signal group' }).selectOption('EW');
    await page.getByRole('button', { name: 'Add to route' }).click();
  }
  await page.getByRole('button', { name: 'Preempt route' }).click();
  const dialog = page.getByRole('dialog', { name: /green for EW at x1, then EW at x2\?$/ });
  await dialog.getByRole('button', { name: 'Confirm' }).click();
  await page.getByText('Preemption requested for x1 EW, then x2 EW.').waitFor();
  await page.locator('tr[data-node=n1]').getByText('preempted').waitFor();
  await page.locator('tr[data-node=n2]').getByText('preempted').waitFor();
  expect(errors).toEqual([]);
});

/** Waits until the node table shows the expected membership view size for each node. */
const waitForViews = async (page: Page, views: Record<string, string>): Promise<void> => {
  for (const [node, view] of Object.entries(views)) {
    await page.locator(`tr[data-node=${node}]`).getByText(view, { exact: true }).waitFor();
  }
};
const leaders = (page: Page): Promise<string[]> =>
  page
    .locator('tr[data-role=leader]')
    .evaluateAll((rows) => rows.map((row) => row.getAttribute('data-node') ?? ''));

const BETWEEN_SECOND_AND_THIRD = 0.41;
const BESIDE_ALL = 0.03;
/**
 * Partitions the five-intersection district by drawing a vertical line on the map, at the given
 * fraction of the map's width.
 */
const drawPartitionLine = async (page: Page, at: number): Promise<void> => {
  await page.keyboard.press('1');
  const map = page.locator('.map canvas');
  await map.focus();
  await page.keyboard.press('x');
  await page.getByText('Draw a line across the streets').waitFor();
  const { x, y, width, height } = (await map.boundingBox()) ?? { x: 0, y: 0, width: 0, height: 0 };
  // Start dragging below the traffic panel, which covers part of the map.
  await page.mouse.move(x + width * at, y + height * 0.3);
  await page.mouse.down();
  await page.mouse.move(x + width * at, y + height - 20, { steps: 4 });
  await page.mouse.up();
};

test('drawing a line on the map partitions a live district: only the majority has a leader, and healing restores the full view', async () => {
  const { url } = await startUp(5, 9);
  const { page, errors } = await open(fixture.browser, url);
  await waitForLeader(page);
  await page.keyboard.press('2');
  await waitForViews(page, { n1: '4 / 4', n2: '4 / 4', n3: '4 / 4', n4: '4 / 4', n5: '4 / 4' });

  await drawPartitionLine(page, BESIDE_ALL);
  await page
    .getByText('No partition was created, because all nodes are on the same side of the line.')
    .waitFor();
  await drawPartitionLine(page, BETWEEN_SECOND_AND_THIRD);
  await page.getByText('✕ partitioned: n3 n4 n5 | n1 n2').waitFor();
  await page.keyboard.press('2');
  await waitForViews(page, { n1: '1 / 4', n2: '1 / 4', n3: '2 / 4', n4: '2 / 4', n5: '2 / 4' });
  await page.waitForFunction(() => {
    const roles = [...document.querySelectorAll('tr[data-role]')].map(
      (row) => row.getAttribute('data-role') ?? '',
    );
    return (
      roles.slice(0, 2).every((role) => /leaderless|candidate/.test(role)) &&
      roles.filter((role) => role === 'leader').length === 1
    );
  });
  expect(['n3', 'n4', 'n5']).toContain((await leaders(page))[0]);

  await page.getByRole('button', { name: 'Heal' }).click();
  await waitForViews(page, { n1: '4 / 4', n2: '4 / 4', n3: '4 / 4', n4: '4 / 4', n5: '4 / 4' });
  await page.locator('tr[data-role=backup]').nth(3).waitFor();
  expect(await leaders(page)).toHaveLength(1);
  expect(errors).toEqual([]);
});

test('a link can be disconnected, delayed and restored, a link fault survives a node restart, and a clock can be skewed', async () => {
  const { up, url } = await startUp(3, 8);
  const { page, errors } = await open(fixture.browser, url);
  await waitForLeader(page);
  await page.keyboard.press('2');
  // A node suspects only a peer that has joined its view.
  await waitForViews(page, { n1: '2 / 2', n2: '2 / 2', n3: '2 / 2' });
  // Any node may lead, and a node that is cut off from the leader would not follow it.
  const [leader = ''] = await leaders(page);
  const [follower = '', peer = ''] = ['n1', 'n2', 'n3'].filter((id) => id !== leader);
  await page.getByRole('button', { name: follower, exact: true }).click();
  await page.getByRole('combobox', { name: 'Peer node' }).selectOption(peer);
  const from = up.lines.length;
  await page.getByRole('button', { name: 'Disconnect', exact: true }).click();
  const isLinkTimeout = ({ reason }: { reason: string }, { node }: { node: string }) =>
    node === peer && reason.startsWith('no heartbeat');
  await up.fact(
    'detector.suspected',
    (event, line) => event.peer === follower && isLinkTimeout(event, line),
    from,
  );
  await page.getByText('disconnected', { exact: true }).waitFor();

  await page.getByRole('button', { name: 'Kill', exact: true }).click();
  await page.locator(`tr[data-node=${follower}][data-role=down]`).waitFor();
  await page.getByRole('button', { name: 'Restart', exact: true }).click();
  await page.locator(`tr[data-node=${follower}][data-role=backup]`).waitFor();
  // The leader can still reach the restarted node.
  await waitForViews(page, { [leader]: '2 / 2' });

  await page.getByRole('button', { name: 'Delay by 300 ms' }).click();
  await page.getByRole('button', { name: 'Restore', exact: true }).click();
  await page.getByText('normal', { exact: true }).waitFor();
  await waitForViews(page, { n1: '2 / 2', n2: '2 / 2', n3: '2 / 2' });

  await page.getByRole('button', { name: 'Skew clock' }).click();
  await page.getByText('2000 µs/s', { exact: true }).waitFor();
  await page.getByRole('button', { name: 'Correct clock' }).click();
  await page.getByText('2000 µs/s', { exact: true }).waitFor({ state: 'hidden' });
  expect(errors).toEqual([]);
});

test('the demand slider raises the traffic of a live district and lowers it to zero', async () => {
  const { up, url } = await startUp(3, 7);
  const { page, errors } = await open(fixture.browser, url);
  await waitForLeader(page);
  const slider = page.getByRole('slider', { name: 'Demand in vehicles per hour' });
  const demand = async () =>
    Number(await page.locator('[data-demand]').getAttribute('data-demand'));
  await slider.waitFor();
  const before = await demand();
  await slider.focus();
  await page.keyboard.press('End');
  await page.waitForFunction(
    (former) =>
      Number(document.querySelector('[data-demand]')?.getAttribute('data-demand')) > former,
    before,
  );
  const most = await demand();
  await up.until('the increased demand', () =>
    up.lines.some((line) => line.kind === 'traffic' && line.perHour === most),
  );
  await page.keyboard.press('Home');
  await page.locator('[data-demand="0"]').waitFor();
  await page.getByRole('tab', { name: 'Cluster' }).click();
  await page.getByText('demand set to 0 vehicles per hour', { exact: true }).waitFor();
  expect(errors).toEqual([]);
});

test('greenwave up takes an operator’s command from the page only while a node runs, and still stops on request', async () => {
  const { up, url } = await startUp(1, 13);
  const { page, errors } = await open(fixture.browser, `${url}&view=signals`);
  await waitForLeader(page);
  await rowOf(page, 'x1').getByRole('button', { name: 'Override' }).click();
  const flash = await confirm(page, 'Set x1 to flash until further notice');
  expect(await readOutcome(flash)).toMatch(/^Done/);
  expect(await rowOf(page, 'x1').innerText()).toMatch(/flash until further notice\s+web UI/);
  await page.getByRole('button', { name: /Kill the leader \(/ }).click();
  await page.getByText('No node is running.').waitFor();
  expect(await listCommands(page)).toEqual([]);
  expect(errors).toEqual([]);
  up.signal('SIGINT');
  expect(await up.ended()).toBe(0);
});

test('a tab without the token offers no action', async () => {
  const { url } = await startUp(1, 14);
  const { page } = await open(fixture.browser, url.replace(/#.*/, ''));
  const leader = await waitForLeader(page);
  await page.getByText('Read-only: open the URL that the command printed').waitFor();
  await page.keyboard.press('2');
  await page.getByRole('button', { name: leader, exact: true }).click();
  await page.getByRole('region', { name: `Node ${leader}` }).waitFor();
  const labels = await page.locator('.side-panel button').allInnerTexts();
  expect(labels).toEqual(['Open intersection view (I)', '✕']);
});

test('the web UI reports a lost connection, and reconnects when the district restarts', async () => {
  const { up, url } = await startUp(3, 15);
  const { page } = await open(fixture.browser, url);
  await waitForLeader(page);
  up.signal('SIGINT');
  await page.getByText('Disconnected.').waitFor();
  await up.ended();
  // The page still claims nothing, and offers nothing, while it tries to reconnect.
  await page.waitForEvent('websocket');
  const claims = page.locator('[data-leader], .live[aria-pressed=true], .side-panel button');
  expect([await page.getByText('Disconnected.').count(), await claims.count()]).toEqual([1, 0]);
  const port = new URL(url).port;
  sandbox.start('up', sandbox.path('crossroads.json'), '--json', '--page-port', port);
  await page.getByText('Disconnected.').waitFor({ state: 'hidden' });
  await waitForLeader(page);
});

test('greenwave watch shows a running district in read-only mode', async () => {
  const file = sandbox.file('crossroads.json', crossroads(3, discoveryPort(12)));
  const up = sandbox.start('up', file, '--json');
  const { leader } = await up.fact('election.elected');
  const watch = sandbox.start('watch', file, '--page-port', '0');
  const url = await watch.until('the web UI URL', () => /Web UI: (\S+)/.exec(watch.stdout)?.[1]);
  const { page, errors } = await open(fixture.browser, url);
  expect(await waitForLeader(page)).toBe(leader);
  await expect.poll(() => readIntersections(page), { timeout: 20_000 }).toHaveLength(3);
  await page.getByText('Read-only: greenwave watch sends no commands').waitFor();
  await page.keyboard.press('2');
  await page.locator('tr[data-role=backup]').nth(1).waitFor();
  // The leader computes no φ for itself.
  await page
    .locator(`tr[data-node=${leader}]`)
    .getByText(/^φ [\d.]+ \(observer\)$/)
    .waitFor();
  up.signal('SIGINT');
  await page.locator('tr[data-role=stopped]').nth(2).waitFor();
  expect(errors).toEqual([]);
  watch.signal('SIGINT');
  expect(await watch.ended()).toBe(0);
});
