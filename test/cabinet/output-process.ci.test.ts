/**
 * Tests that output never blocks or stops a lamp driver or a node, even if the reader pauses or
 * exits, or the I/O process dies.
 *
 * @module-tag linux
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PROGRAM } from '../program.ts';
import { NamedPipe } from './named-pipe.ts';
import { quickDistrictFile, temporaryFolder } from './quick-district.ts';
import { childrenOf, crashAfter, SOON, send, startLamps } from './start-lamps.ts';

/** More lines than the pipe and all intermediate sockets can buffer. */
const MANY = 4_000;

const linesIn = (text: string) => {
  const whole = text.split('\n');
  expect(whole.pop()).toBe('');
  return whole.map((line) => JSON.parse(line) as { kind: string; message: string });
};
const refusalsIn = (text: string) => linesIn(text).filter(({ kind }) => kind === 'refused').length;

test('a paused reader does not block the driver and loses no lines', async () => {
  const pipe = new NamedPipe(join(temporaryFolder(), 'pipe'));
  const { driver, socket, exit } = startLamps({ stdio: ['ignore', pipe.fd, pipe.fd] });
  await send(socket, 1);
  pipe.share();
  pipe.pause();
  await send(socket, MANY);
  await send(socket, 1);
  pipe.resume();
  await vi.waitFor(() => expect(refusalsIn(pipe.text)).toBe(MANY + 2), SOON);
  driver.kill('SIGTERM');
  expect(await exit).toBe(0);
});

test('the driver survives a reader that exits, and the next reader receives complete lines', async () => {
  const pipe = new NamedPipe(join(temporaryFolder(), 'pipe'));
  const { driver, socket, exit, latch } = startLamps({ stdio: ['ignore', pipe.fd, pipe.fd] });
  await send(socket, 1);
  pipe.share();
  pipe.close();
  await send(socket, 5);
  pipe.text = '';
  pipe.open();
  await vi.waitFor(() => expect(refusalsIn(pipe.text)).toBeGreaterThanOrEqual(5), SOON);
  pipe.close();
  await send(socket, 5);
  driver.kill('SIGTERM');
  expect(await exit).toBe(0);
  expect(readdirSync(latch)).toEqual([]);
});

test('a killed I/O process is replaced, and the possible loss of lines is reported', async () => {
  const { driver, socket } = startLamps({ stdio: ['ignore', 'pipe', 'inherit'] });
  let text = '';
  driver.stdout?.on('data', (bytes) => {
    text += bytes;
  });
  await send(socket, 1);
  await vi.waitFor(() => expect(refusalsIn(text)).toBe(1), SOON);
  const [io] = childrenOf(driver);
  if (io === undefined) throw new Error('the driver has no I/O process');
  process.kill(io, 'SIGKILL');
  await vi.waitFor(async () => {
    await send(socket, 1);
    expect(text).toContain('some lines of this journal were dropped');
  }, SOON);
  expect(childrenOf(driver)).not.toContain(io);
});

test.each([
  ['SIGTERM', 0, []],
  ['a crash', 4, crashAfter('latecomer')],
])(
  'after %s, the driver exits promptly with the right code even if its output is not read',
  async (how, code, flags) => {
    const pipe = new NamedPipe(join(temporaryFolder(), 'pipe'));
    const { driver, socket, exit } = startLamps({ stdio: ['ignore', pipe.fd, pipe.fd], flags });
    await send(socket, 1);
    pipe.share();
    pipe.pause();
    await send(socket, MANY);
    await send(socket, 1, 'latecomer');
    if (how === 'SIGTERM') driver.kill('SIGTERM');
    expect(await exit).toBe(code);
  },
);

/** Returns the source of a custom lamp driver that uses the library. */
const customDriverSource = (folder: string) => `
  import { printLine, readDistrict, runLamps } from '${new URL('../../library/greenwave.ts', import.meta.url)}';
  const district = readDistrict('${quickDistrictFile(folder)}');
  const lamps = await runLamps({
    district,
    intersections: district.intersections.slice(0, 1),
    socket: '${join(folder, 's')}',
    latch: '${join(folder, 'latch')}',
    report: (report) => printLine(JSON.stringify(report)),
  });
  process.once('SIGTERM', () => void lamps.end());
`;

test('a custom driver keeps running and loses no lines while its output is not read', async () => {
  const home = temporaryFolder();
  const pipe = new NamedPipe(join(home, 'pipe'));
  const flags = ['--input-type=module', '-e', customDriverSource(home)];
  const driver = spawn(process.execPath, flags, { stdio: ['ignore', pipe.fd, pipe.fd] });
  onTestFinished(() => void driver.kill('SIGKILL'));
  const exit = once(driver, 'exit');
  await send(join(home, 's'), 1);
  pipe.share();
  pipe.pause();
  await send(join(home, 's'), MANY);
  pipe.resume();
  await vi.waitFor(() => expect(refusalsIn(pipe.text)).toBe(MANY + 1), SOON);
  driver.kill('SIGTERM');
  expect(await exit).toEqual([0, null]);
});

test('a node keeps running while its output is not read', async () => {
  const home = temporaryFolder();
  const pipe = new NamedPipe(join(home, 'pipe'));
  const lamps = createServer().listen(join(home, 's'));
  onTestFinished(() => void lamps.close());
  const args = ['node', quickDistrictFile(home), 'n1', '--lamps', join(home, 's'), '--json'];
  const node = spawn(process.execPath, [PROGRAM, ...args], { stdio: ['ignore', pipe.fd, pipe.fd] });
  onTestFinished(() => void node.kill('SIGKILL'));
  const exit = once(node, 'exit');
  const [client] = await once(lamps, 'connection');
  await once(client, 'data');
  pipe.share();
  pipe.pause();
  // Fill the pipe repeatedly, because the reader consumes a few more bytes after it is paused.
  await vi.waitFor(() => expect(pipe.fill()).toBe(0), SOON);
  node.kill('SIGTERM');
  expect(await exit).toEqual([0, null]);
});
