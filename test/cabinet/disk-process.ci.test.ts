/**
 * Tests that a lamp driver never blocks on disk I/O for latched faults, crash reports or keys.
 *
 * @module-tag linux
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { connectLocal } from '../../platform/local-socket.ts';
import {
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { createKeyFile, replaceKeyFiles } from '../../runtime/keys/key-file.ts';
import { newDistrictKey } from '../../runtime/keys/shared/shared-key-file.ts';
import { temporaryFolder } from './quick-district.ts';
import { childrenOf, crashAfter, SOON, send, startLamps } from './start-lamps.ts';

/**
 * Simulates a hung disk: the temporary file for a latched fault is a named pipe, so opening it
 * blocks.
 */
const simulateHungDisk = (home: string) => {
  mkdirSync(join(home, 'latch'));
  execFileSync('mkfifo', [join(home, 'latch', 'crossing.latch.draft')]);
};

const bulb = (home: string, name: string) => join(home, 'bulbs', 'crossing', name, 'value');

const start = (home: string, ...flags: string[]) => {
  const args = ['--driver', `files:${join(home, 'bulbs')}`];
  const running = startLamps({ home, args, flags, stdio: ['ignore', 'pipe', 'inherit'] });
  let text = '';
  running.driver.stdout?.on('data', (bytes) => {
    text += bytes;
  });
  return { ...running, text: () => text };
};

const readMode = (path: string) =>
  new Promise<string | undefined>((resolve, reject) => {
    const socket = connectLocal({ path }).on('error', reject);
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      socket.end();
      resolve(line?.type === 'lamps.status' ? line.intersections[0]?.mode : undefined);
    });
    socket.write(serialiseLampLine({ type: 'lamps.status' }));
  });

test('on a hung disk, latched lamps keep flashing and the driver reports that the latch was not persisted', async () => {
  const home = temporaryFolder();
  simulateHungDisk(home);
  const { driver, exit, socket, text } = start(home);
  await send(socket, 1);
  writeFileSync(bulb(home, 'north/green'), '1\n');
  await vi.waitFor(() => expect(text()).toContain('latched to flashing'), SOON);
  await send(socket, 1);
  const reds = new Set<string>();
  await vi.waitFor(() => {
    reds.add(readFileSync(bulb(home, 'east/red'), 'utf8'));
    expect(reds.size).toBe(2);
  }, SOON);
  await vi.waitFor(
    () => expect(text()).toContain('the latch could not be persisted: disk operation timed out'),
    SOON,
  );
  driver.kill('SIGTERM');
  expect(await exit).toBe(0);
});

test('a driver that crashes with a hung disk leaves the lamps red, exits with code 4 and leaves no child process', async () => {
  const home = temporaryFolder();
  simulateHungDisk(home);
  const { driver, exit, socket } = start(home, ...crashAfter('refused'));
  await send(socket, 1);
  const [io] = childrenOf(driver);
  expect(await exit).toBe(4);
  await vi.waitFor(() => expect(existsSync(`/proc/${io}`)).toBe(false), SOON);
  for (const group of ['north', 'east']) {
    expect(readFileSync(bulb(home, `${group}/red`), 'utf8')).toBe('1\n');
    expect(readFileSync(bulb(home, `${group}/green`), 'utf8')).toBe('0\n');
  }
});

test('a latch is persisted even if the I/O process has just been killed', async () => {
  const home = temporaryFolder();
  const { driver, socket, latch } = start(home);
  await send(socket, 1);
  const [io = 0] = childrenOf(driver);
  process.kill(io, 'SIGKILL');
  writeFileSync(bulb(home, 'north/green'), '1\n');
  const stored = () => readFileSync(join(latch, 'crossing.latch'), 'utf8');
  await vi.waitFor(() => expect(stored()).toContain('north'), SOON);
});

test('a driver survives an I/O process that dies with an unread job', async () => {
  const home = temporaryFolder();
  const { driver, socket, latch } = start(home);
  await send(socket, 1);
  const [io = Number.NaN] = childrenOf(driver);
  process.kill(io, 'SIGSTOP');
  writeFileSync(bulb(home, 'north/green'), '1\n');
  // The driver sends the job when it latches. Its output passes through the paused process.
  await vi.waitFor(async () => expect(await readMode(socket)).toBe('latched'), SOON);
  process.kill(io, 'SIGKILL');
  const stored = () => readFileSync(join(latch, 'crossing.latch'), 'utf8');
  await vi.waitFor(() => expect(stored()).toContain('north'), SOON);
  await send(socket, 1);
});

test('a driver reloads its key file when the file changes', async () => {
  const home = temporaryFolder();
  const file = join(home, 'town.key');
  createKeyFile(file, { district: [newDistrictKey('seal')] });
  const { driver, socket } = startLamps({
    args: ['--key-file', file],
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let text = '';
  driver.stdout?.on('data', (bytes) => {
    text += bytes;
  });
  await send(socket, 1);
  const next = newDistrictKey('seal');
  replaceKeyFiles([{ file, content: { district: [next] } }]);
  const reloaded = `reloaded the keys from ${file}: ${next.id} (seal)`;
  await vi.waitFor(() => expect(text).toContain(reloaded), SOON);
});
