/** Tests that an RSMP site restores its alarms and buffered messages after a process restart. */
import { expect, test } from 'vitest';
import {
  type PersistedSiteState,
  persistedSiteStateSchema,
} from '../../../gateways/rsmp/session/persisted-state.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { type RsmpMessage, SiteHarness } from './site-harness.ts';

const component = { kind: 'detector', number: 1 } as const;
const alarm = { component, code: 'A0302', details: { type: 'loop' }, isAcknowledged: false };
const sendAlarmRequest = (harness: SiteHarness, aSp: string) =>
  harness.send({
    type: 'Alarm',
    cId: 'detector 1',
    aCId: 'A0302',
    xACId: '',
    aSp,
    aTs: '2026-12-24T12:00:00.000Z',
  });
const takeAlarmStates = (harness: SiteHarness) =>
  harness.takeMessages().flatMap((one) => {
    const { aCId, aS, ack } = one as RsmpMessage & Record<'aCId' | 'aS' | 'ack', string>;
    return aCId === 'A0302' ? [`${aS} ${ack}`] : [];
  });

/**
 * Returns the RSMP site's persistent state after a JSON round trip, as it would be read from a
 * file.
 */
const persistedMemory = (harness: SiteHarness): PersistedSiteState => {
  const memory = JSON.parse(JSON.stringify(harness.site.toPersistedState())) as PersistedSiteState;
  expect(schemaCheck(persistedSiteStateSchema).errors(memory)).toEqual([]);
  return memory;
};

const createSiteWithAlarm = async () => {
  const harness = new SiteHarness();
  expect(harness.site.changes).toBe(0);
  await harness.connect();
  harness.equipment.activeAlarms = [alarm];
  await harness.advance(100);
  sendAlarmRequest(harness, 'Acknowledge');
  await harness.advance(100);
  return harness;
};

test('an alarm that is still active after a restart is not raised again, even if the district reports it late', async () => {
  const next = new SiteHarness({ persistedState: persistedMemory(await createSiteWithAlarm()) });
  await next.connect();
  expect(takeAlarmStates(next)).toEqual(['Active Acknowledged']);
  await next.advance(5_000);
  next.equipment.activeAlarms = [alarm];
  await next.advance(60_000);
  expect(takeAlarmStates(next)).toEqual([]);
  next.equipment.activeAlarms = [];
  await next.advance(100);
  expect(takeAlarmStates(next)).toEqual(['inActive Acknowledged']);
});

test('an alarm that cleared during the restart is reported as inactive', async () => {
  const next = new SiteHarness({ persistedState: persistedMemory(await createSiteWithAlarm()) });
  await next.connect();
  next.takeMessages();
  await next.advance(20_000);
  expect(takeAlarmStates(next)).toEqual(['inActive Acknowledged']);
});

test('messages buffered before a restart are sent exactly once after it', async () => {
  const harness = await createSiteWithAlarm();
  harness.site.handleClose();
  const { changes } = harness.site;
  harness.equipment.activeAlarms = [];
  await harness.advance(100);
  expect(harness.site.changes).toBeGreaterThan(changes);
  const next = new SiteHarness({ persistedState: persistedMemory(harness) });
  await next.connect();
  expect(takeAlarmStates(next)).toEqual(['inActive Acknowledged']);
  expect(persistedMemory(next).missed).toEqual([]);
});

test('the persisted state does not change while the site is idle', async () => {
  const harness = await createSiteWithAlarm();
  harness.equipment.activeAlarms = [{ ...alarm, isAcknowledged: true }];
  await harness.advance(100);
  const { changes } = harness.site;
  await harness.advance(600_000);
  expect(harness.site.changes).toBe(changes);
});
