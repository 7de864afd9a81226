/** Tests that an RSMP site restores its alarms and buffered messages after a process restart. */
import { expect, test } from 'vitest';
import {
  type SiteMemory,
  siteMemorySchema,
} from '../../../integrations/rsmp/session/site-memory.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { PlayedSite, type Told } from './played-site.ts';

const component = { kind: 'detector', number: 1 } as const;
const alarm = { component, code: 'A0302', details: { type: 'loop' }, isAcknowledged: false };
const ask = (played: PlayedSite, aSp: string) =>
  played.say({
    type: 'Alarm',
    cId: 'detector 1',
    aCId: 'A0302',
    xACId: '',
    aSp,
    aTs: '2026-12-24T12:00:00.000Z',
  });
const alarmsTold = (played: PlayedSite) =>
  played.told().flatMap((one) => {
    const { type, aS, ack } = one as Told & Record<'aS' | 'ack', string>;
    return type === 'Alarm' ? [`${aS} ${ack}`] : [];
  });

/** Returns the site's memory after a JSON round trip, as it would be read from a file. */
const kept = (played: PlayedSite): SiteMemory => {
  const memory = JSON.parse(JSON.stringify(played.site.memory())) as SiteMemory;
  expect(schemaCheck(siteMemorySchema).errors(memory)).toEqual([]);
  return memory;
};

const before = async () => {
  const played = new PlayedSite();
  expect(played.site.changes).toBe(0);
  await played.connect();
  played.equipment.standing = [alarm];
  await played.pass(100);
  ask(played, 'Acknowledge');
  return played;
};

test('an alarm that is still active after a restart is not raised again, even if the district reports it late', async () => {
  const next = new PlayedSite({ memory: kept(await before()) });
  await next.connect();
  expect(alarmsTold(next)).toEqual(['Active Acknowledged']);
  await next.pass(5_000);
  next.equipment.standing = [alarm];
  await next.pass(60_000);
  expect(alarmsTold(next)).toEqual([]);
  next.equipment.standing = [];
  await next.pass(100);
  expect(alarmsTold(next)).toEqual(['inActive Acknowledged']);
});

test('an alarm that cleared during the restart is reported as inactive', async () => {
  const next = new PlayedSite({ memory: kept(await before()) });
  await next.connect();
  next.told();
  await next.pass(20_000);
  expect(alarmsTold(next)).toEqual(['inActive Acknowledged']);
});

test('messages buffered before a restart are sent exactly once after it', async () => {
  const played = await before();
  played.site.closed();
  const { changes } = played.site;
  played.equipment.standing = [];
  await played.pass(100);
  expect(played.site.changes).toBeGreaterThan(changes);
  const next = new PlayedSite({ memory: kept(played) });
  await next.connect();
  expect(alarmsTold(next)).toEqual(['inActive Acknowledged']);
  expect(kept(next).missed).toEqual([]);
});

test('the persisted state does not change while the site is idle', async () => {
  const played = await before();
  played.equipment.standing = [{ ...alarm, isAcknowledged: true }];
  await played.pass(100);
  const { changes } = played.site;
  await played.pass(600_000);
  expect(played.site.changes).toBe(changes);
});
