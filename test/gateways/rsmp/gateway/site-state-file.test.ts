/**
 * Tests the file in which an RSMP site persists its alarms and the messages that the supervisor has
 * missed.
 */
import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { SiteStateFile } from '../../../../gateways/rsmp/gateway/site-state-file.ts';
import { removeFolder } from '../../../remove-folder.ts';
import { names } from '../sample-equipment.ts';
import { alarmRequest, connected } from '../site-harness.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-rsmp-'));
afterAll(() => removeFolder(folder));

test('the file is written after a change, at most every five seconds, and on shutdown', {
  tags: 'posix',
}, async () => {
  const warnings: string[] = [];
  const file = new SiteStateFile(folder, 'KK+AG/1', (message) => warnings.push(message));
  expect(file.read()).toBeUndefined();
  const harness = await connected();
  const { site, equipment } = harness;
  file.save(site, 5_000);
  expect(readdirSync(folder)).toEqual([]);
  harness.send(alarmRequest(names.site, 'A0001', 'Suspend'));
  await harness.advance(100);
  file.save(site, 10_000);
  const [name = ''] = readdirSync(folder);
  const path = join(folder, name);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(file.read()).toMatchObject({ alarms: [{ code: 'A0001', isSuspended: true }], missed: [] });
  const component = { kind: 'controller', number: 0 } as const;
  equipment.activeAlarms = [{ component, code: 'A0005', details: {}, isAcknowledged: false }];
  await harness.advance(100);
  file.save(site, 12_000);
  expect(file.read()?.alarms).toHaveLength(1);
  file.save(site, 12_000, true);
  expect(file.read()?.alarms).toMatchObject([{}, { code: 'A0005', isActive: true }]);
  expect(readdirSync(folder)).toEqual([name]);
  writeFileSync(path, readFileSync(path, 'utf8').slice(1));
  expect(file.read()).toBeUndefined();
  writeFileSync(path, '{"alarms":[{}],"missed":[]}');
  expect(file.read()).toBeUndefined();
  expect(warnings).toHaveLength(2);
  expect(warnings[1]).toContain('is corrupt');
});

test('a write failure is reported only once', async () => {
  const warnings: string[] = [];
  const file = new SiteStateFile(join(folder, 'none'), 'x', (message) => warnings.push(message));
  const harness = await connected();
  const { site } = harness;
  harness.send(alarmRequest(names.site, 'A0001', 'Suspend'));
  for (const ms of [10_000, 20_000, 30_000]) file.save(site, ms);
  expect(warnings).toEqual([expect.stringContaining('cannot be written')]);
});
