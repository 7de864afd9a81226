/**
 * Tests the file in which an RSMP site persists its alarms and the messages that the supervisor has
 * missed.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { MemoryFile } from '../../../../integrations/rsmp/gateway/memory-file.ts';
import { PlayedSite } from '../played-site.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-rsmp-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the file is written after a change, at most every five seconds, and on shutdown', async () => {
  const complaints: string[] = [];
  const file = new MemoryFile(folder, 'KK+AG/1', (message) => complaints.push(message));
  expect(file.read()).toBeUndefined();
  const { site, equipment, ...played } = await connected();
  file.save(site, 10_000);
  const [name = ''] = readdirSync(folder);
  const path = join(folder, name);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(file.read()).toEqual({ alarms: [], missed: [] });
  const component = { kind: 'controller', number: 0 } as const;
  equipment.standing = [{ component, code: 'A0005', details: {}, isAcknowledged: false }];
  await played.advance(100);
  file.save(site, 12_000);
  expect(file.read()?.alarms).toEqual([]);
  file.save(site, 12_000, true);
  expect(file.read()?.alarms).toMatchObject([{ code: 'A0005', isActive: true }]);
  expect(readdirSync(folder)).toEqual([name]);
  writeFileSync(path, readFileSync(path, 'utf8').slice(1));
  expect(file.read()).toBeUndefined();
  writeFileSync(path, '{"alarms":[{}],"missed":[]}');
  expect(file.read()).toBeUndefined();
  expect(complaints).toHaveLength(2);
  expect(complaints[1]).toContain('is corrupt');
});

test('a write failure is reported only once', async () => {
  const complaints: string[] = [];
  const file = new MemoryFile(join(folder, 'none'), 'x', (message) => complaints.push(message));
  const { site } = await connected();
  for (const ms of [10_000, 20_000, 30_000]) file.save(site, ms);
  expect(complaints).toEqual([expect.stringContaining('cannot be written')]);
});

const connected = async () => {
  const played = new PlayedSite();
  await played.connect();
  return {
    site: played.site,
    equipment: played.equipment,
    advance: (ms: number) => played.pass(ms),
  };
};
