/** Who can use an operator's page, and for what. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import type { Operation } from '../../../../visualizer/model/operations.ts';
import { findSeriousViolations } from '../axe.ts';
import { open } from '../chromium.ts';
import { type ControlRoom, OFFICE, POLLING } from './control-room.ts';
import { confirm, listCommands, readOutcome, rowOf } from './operator-steps.ts';

const UNCHECKED_CLIENT = fileURLToPath(new URL('run-unchecked-client.ts', import.meta.url));
const NOBODY = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];
const FLASH: Operation = { kind: 'order', intersection: 'x1', order: 'flash' };

const tokenOf = (url: string) => new URLSearchParams(new URL(url).hash.slice(1)).get('token') ?? '';
const streamOf = (url: string) => `ws://${new URL(url).host}/stream`;

/** Sends one message on a new WebSocket, and returns how it ends. It runs in a page or in Node.js. */
const exchange = ({ stream, message }: { stream: string; message: object }) =>
  new Promise<string>((resolve) => {
    const socket = new WebSocket(stream);
    socket.onopen = () => socket.send(JSON.stringify({ ticket: 1, ...message }));
    socket.onerror = () => resolve('not connected');
    socket.onmessage = ({ data }) => {
      const { kind, outcome, problem } = JSON.parse(data);
      if (kind === 'acted') resolve(String(problem));
      else if (kind !== 'outcome' || /sending|waiting/.test(outcome.status)) return;
      else resolve(`${outcome.status}: ${outcome.text}`);
      socket.close();
    };
  });

const operate = (page: Page, url: string, operation: Operation, token = tokenOf(url)) =>
  page.evaluate(exchange, {
    stream: streamOf(url),
    message: { kind: 'operate', token, operation, reason: '' },
  });

export const testPermissions = (room: ControlRoom): void => {
  const runInOffice = async (...words: string[]) => {
    const [program = '', ...args] = [...room.enter(OFFICE), ...words];
    const env = { ...process.env, XDG_STATE_HOME: room.sandbox.path(OFFICE) };
    return (await promisify(execFile)(program, args, { env })).stdout.trim();
  };

  test('a restricted key sees only its commands, the nodes refuse any other, and a full key cancels the preemption', async () => {
    const { page } = await room.open('tom');
    const { url } = await room.watchOf('tom');
    const order = { kind: 'order.give', intersection: 'x1', order: 'flash', requestId: 'forged' };
    const address = room.network.addressOf(OFFICE);
    const submitted = runInOffice(
      process.execPath,
      UNCHECKED_CLIENT,
      address,
      'tom.key',
      JSON.stringify(order),
    );
    await room.administer('preempt x1 EW --for 300');
    await rowOf(page, 'x1').getByText('preempted for EW').waitFor();
    expect(await listCommands(page)).toEqual(['Override…']);
    await rowOf(page, 'x2').getByRole('button', { name: 'Override' }).click();
    await page.getByText('Recorded for <b>tom</b> (key tom)').waitFor();
    expect(await findSeriousViolations(page, 'dialog')).toEqual([]);

    const onlyX2 = /^refused: .*may not issue commands for x1, only for x2$/s;
    const cancel: Operation = { kind: 'cancelPreemption', intersection: 'x1' };
    expect(await operate(page, url, FLASH)).toMatch(onlyX2);
    expect(await operate(page, url, cancel)).toMatch(onlyX2);
    expect(await operate(page, url, { kind: 'runPlan', plan: 'night' })).toMatch(/^refused/);
    expect(await operate(page, url, { kind: 'acknowledge', about: ['x1'] })).toMatch(/^refused/);

    expect(await submitted).not.toContain('committed');
    const journals = [...room.nodes.values()].flatMap(({ lines }) => lines);
    expect(journals).toContainEqual(
      expect.objectContaining({ kind: 'refused', reason: expect.stringContaining('only for x2') }),
    );
    expect(room.readBulbs(1)).toEqual(['EW/green', 'NS/red']);

    const { page: annsPage } = await room.open('ann');
    await rowOf(annsPage, 'x1').getByRole('button', { name: 'Cancel preemption' }).click();
    const cancelled = await confirm(annsPage, 'Cancel the preemption for EW at x1');
    expect(await readOutcome(cancelled)).toMatch(/^Done/);
    await expect.poll(() => room.readBulbs(1), POLLING).toContain('EW/amber');
  });

  test('no command is taken without --operate, without the token, or as an injected fault', async () => {
    const { page } = await room.open('ann', { operates: false });
    await page.getByRole('tab', { name: 'Signals' }).click();
    await rowOf(page, 'x1').waitFor();
    expect(await listCommands(page)).toEqual([]);
    const { url: readOnly } = await room.watchOf('ann', { operates: false });
    expect(await operate(page, readOnly, FLASH)).toMatch(/^refused: .* without --operate$/);

    const { url } = await room.watchOf('ann');
    await page.goto(url.replace(/token=[^&]*&/, ''));
    await rowOf(page, 'x1').click();
    expect(await listCommands(page)).toEqual([]);
    expect(await operate(page, url, FLASH, 'guess')).toMatch(/^refused: .* invalid token/);
    const kill = { kind: 'act', token: tokenOf(url), action: { kind: 'kill', node: 'n1' } };
    expect(await page.evaluate(exchange, { stream: streamOf(url), message: kill })).toMatch(
      /^kill is not supported/,
    );
  });

  test('a page of another origin cannot connect, even with the token', async () => {
    const { url } = await room.watchOf('ann');
    const page = await (await room.browser.newContext({ bypassCSP: true })).newPage();
    const harmless: Operation = { kind: 'runPlan', plan: 'missing' };
    await page.goto(new URL(url).origin);
    expect(await operate(page, url, harmless)).toMatch(/^refused: unknown plan/);
    await page.goto(new URL((await room.watchOf('tom')).url).origin);
    expect(await operate(page, url, harmless)).toBe('not connected');
  });

  test('another user of the host cannot connect, and finds neither the token nor the key', async () => {
    const { watch, url } = await room.watchOf('ann');
    const message = { kind: 'operate', token: '', operation: FLASH, reason: '' };
    const request = JSON.stringify({ stream: streamOf(url), message });
    const node = [process.execPath, '--eval', `(${exchange})(${request}).then(console.log)`];
    expect(await runInOffice(...node)).toMatch(/^refused/);
    expect(await runInOffice(...NOBODY, ...node)).toBe('not connected');

    const office = room.sandbox.path(OFFICE);
    const readable = readdirSync(office, { recursive: true, encoding: 'utf8' })
      .map((name) => join(office, name))
      .filter((file) => statSync(file).isFile() && (statSync(file).mode & 0o044) !== 0);
    expect(readable.filter((file) => file.endsWith('.key'))).toEqual([]);
    const { page } = await open(room.browser, url);
    const visible = [...readable, `/proc/${watch.pid}/cmdline`].map((file) => readFileSync(file));
    expect([...visible, await page.content()].join()).not.toContain(tokenOf(url));
  });
};
