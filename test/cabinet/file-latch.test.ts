/** Tests that a latched fault is stored durably and that no disk failure clears it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { latchFile, readLatch, writeLatch } from '../../cabinet/file-latch.ts';
import { createDiskLatch } from '../../runtime/district/io/disk-latch.ts';
import { temporaryFolder } from './quick-district.ts';

test('the cause of a latch stays on disk until the latch is cleared', async () => {
  const file = latchFile(join(temporaryFolder(), 'deep', 'er'), 'a b');
  expect(await readLatch(file)).toBeUndefined();
  await writeLatch(file, 'north with east');
  expect(await readLatch(file)).toBe('north with east');
  expect(readFileSync(file, 'utf8')).toBe('north with east\n');
  await writeLatch(file, undefined);
  expect(existsSync(file)).toBe(false);
  expect(await readLatch(file)).toBeUndefined();
  await writeLatch(file, undefined);
});

test('a failed write is reported, and the latch stays in effect in memory', {
  tags: 'posix',
}, async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'taken'), '');
  const latch = createDiskLatch(latchFile(join(folder, 'taken'), 'x'));
  expect(await latch.write('north with east')).toMatch(/ENOTDIR|EEXIST/);
  expect(latch.read()).toBe('north with east');
});

test('writing a latch fails if its directory cannot be created', { tags: 'linux' }, async () => {
  await expect(writeLatch('/proc/no/such/x.latch', 'north with east')).rejects.toThrow('ENOENT');
});

test('an unreadable latch file never counts as an absent latch, and stays if it cannot be deleted', async () => {
  const file = latchFile(temporaryFolder(), 'x');
  mkdirSync(file);
  const latch = createDiskLatch(file);
  await expect(latch.load()).rejects.toThrow(`${file} cannot be read: it is a directory`);
  expect(await latch.write(undefined)).toMatch(/EISDIR|directory/);
  expect(await readLatch(file)).toBe(`${file} cannot be read (EISDIR)`);
});

test('the last of several concurrent writes wins', async () => {
  const file = latchFile(temporaryFolder(), 'x');
  const latch = createDiskLatch(file);
  const reasons = ['a', undefined, 'b', undefined, 'c'];
  expect(await Promise.all(reasons.map(latch.write))).toEqual(reasons.map(() => undefined));
  expect(await readLatch(file)).toBe('c');
});
