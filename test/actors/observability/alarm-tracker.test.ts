/** Tests that each alarm is active from the event that raises it until the event that clears it. */
import { expect, test } from 'vitest';
import { AlarmTracker } from '../../../actors/alarms/alarm-tracker.ts';
import { buildLossReport } from '../../../machines/consensus/lost-entries.ts';
import { formatAlarm, mergeAlarms } from '../../../protocol/alarm-rows.ts';
import {
  ALARMS_MAX,
  type AlarmChange,
  alarmTable,
  applyAlarmChange,
  type DistrictAlarm,
} from '../../../protocol/alarms.ts';
import type { Fact } from '../../../protocol/cluster/event.ts';

const createTracker = () => {
  const emitted: AlarmChange[] = [];
  const alarms = new AlarmTracker({
    node: 'n1',
    intersection: 'x1',
    wall: () => 1000 + emitted.length,
    onChange: (change) => emitted.push(change),
  });
  const see = (...events: readonly Fact[]) => {
    for (const event of events) alarms.onEvent({ ...event, at: 0 });
  };
  return { alarms, emitted, see };
};

const joined: Fact = {
  type: 'membership.joined',
  peer: 'n2',
  peerIncarnation: 2,
  store: 's',
  host: '127.0.0.1',
  port: 1,
};
const left = (how: 'failed' | 'goodbye'): Fact => ({
  type: 'membership.left',
  peer: 'n2',
  how,
  reason: 'r',
});

const rows: readonly (readonly [
  alarm: string,
  about: string | undefined,
  raise: Fact,
  end: Fact,
])[] = [
  [
    'lampsLatched',
    'x1',
    { type: 'lamps.refused', reason: 'latched to flashing: r' },
    { type: 'lamps.shown', lamps: { NS: 'red', EW: 'red' } },
  ],
  [
    'lampsMismatched',
    'x1',
    { type: 'lamps.lost', reason: 'r', code: 'descriptionMismatch' },
    { type: 'lamps.ready' },
  ],
  ['lampsLost', 'x1', { type: 'lamps.lost', reason: 'r' }, { type: 'lamps.ready' }],
  [
    'sensorFailed',
    'loop',
    { type: 'sensors.failed', sensor: 'loop', fault: 'noActivity', groups: [] },
    { type: 'sensors.restored', sensor: 'loop' },
  ],
  ['nodeLost', 'n2', left('failed'), joined],
  [
    'leaderless',
    undefined,
    { type: 'election.lost', term: 1, reason: 'r' },
    { type: 'election.elected', leader: 'n2', term: 2 },
  ],
];

test.each(rows)('%s is raised once and cleared once', (alarm, about, raise, end) => {
  const { alarms, emitted, see } = createTracker();
  see(end);
  expect(emitted).toEqual([]);
  see(raise, raise);
  expect(alarms.standing()).toMatchObject([{ alarm, sinceMs: 1000, ...(about && { about }) }]);
  see(end, end);
  expect(alarms.standing()).toEqual([]);
  expect(emitted.map(({ standing }) => standing)).toEqual(['raised', 'ended']);
});

test.each<[alarm: string, event: Fact]>([
  ['lampsLatched', { type: 'lamps.refused', reason: 'any wording', code: 'latched' }],
  ['lampsMismatched', { type: 'lamps.lost', reason: 'any wording', code: 'descriptionMismatch' }],
  [
    'entriesLost',
    { type: 'replica.refused', peer: 'n2', reason: 'any wording', code: 'entriesLost' },
  ],
])('%s is raised by its code, regardless of the reason text', (alarm, event) => {
  const { alarms, see } = createTracker();
  see(event);
  expect(alarms.standing()).toMatchObject([{ alarm, reason: 'any wording' }]);
});

test.each([{}, { code: 'latched' }] as const)(
  'the latch prefix raises lampsLatched and is removed from the reason, given %o',
  (code) => {
    const { alarms, see } = createTracker();
    see({ type: 'lamps.refused', reason: 'latched to flashing: a bulb failed', ...code });
    expect(alarms.standing()).toMatchObject([{ alarm: 'lampsLatched', reason: 'a bulb failed' }]);
  },
);

test('the reason text alone raises neither lampsMismatched nor entriesLost', () => {
  const { alarms, see } = createTracker();
  see(
    { type: 'lamps.lost', reason: 'the lamp driver has a different description' },
    { type: 'replica.refused', peer: 'n2', reason: 'the leader lacks entries up to index 7' },
  );
  expect(alarms.standing()).toMatchObject([{ alarm: 'lampsLost' }]);
});

test('an acknowledgement is retained until the alarm is cleared', () => {
  const { alarms, emitted, see } = createTracker();
  see(left('failed'), { type: 'election.lost', term: 1, reason: 'r' });
  expect(alarms.acknowledge('n3', 'ann')).toBe(false);
  expect(alarms.acknowledge('n2', 'ann')).toBe(true);
  // If an alarm does not refer to a specific component, the operator acknowledges it with the id of
  // the node that raised it.
  expect(alarms.acknowledge('n1', 'bob')).toBe(true);
  expect(alarms.standing()).toMatchObject([
    { alarm: 'nodeLost', by: 'ann' },
    { alarm: 'leaderless', by: 'bob' },
  ]);
  alarms.acknowledge('n2', 'ann');
  expect(emitted.filter(({ standing }) => standing === 'acknowledged')).toHaveLength(2);
  see(joined, left('failed'));
  expect(alarms.standing().find(({ alarm }) => alarm === 'nodeLost')).not.toHaveProperty('by');
});

test.each([
  ['no heartbeat for 2900 ms', 'no heartbeat for 3012 ms', 1],
  ['n2 is 90 s behind, φ 8.1', 'n2 is 2.5 min behind, φ 12.0', 1],
  ['n2 is 90 s behind', 'n2 is 90 s ahead', 2],
  ['no contact with n2', 'no contact with n3', 2],
  ['no contact with node-2', 'no contact with node-3', 2],
  ['n2 at 10.0.0.2:6000 is heard', 'n2 at 10.0.0.3:6000 is heard', 2],
  ['n2 at 10.0.0.2:6000 is heard', 'n2 at 10.0.0.2:6001 is heard', 2],
])('the reason "%s" becomes "%s", with %i raised lines in all', (first, reason, count) => {
  const { alarms, emitted } = createTracker();
  alarms.raise('leaderless', first);
  alarms.raise('leaderless', reason);
  expect(alarms.standing()).toEqual([{ alarm: 'leaderless', reason, sinceMs: 1000 }]);
  expect(emitted.map(({ standing }) => standing)).toEqual(Array(count).fill('raised'));
  expect(alarms.ended()).toEqual([]);
});

test('a full list of alarms still follows their causes', () => {
  const { alarms } = createTracker();
  for (let k = 0; k < ALARMS_MAX; k += 1) alarms.raise('sensorFailed', 'stuck', `loop ${k}`);
  alarms.raise('sensorFailed', 'silent', 'loop 0');
  expect(alarms.standing()[0]).toMatchObject({ reason: 'silent' });
});

test('lampsMismatched replaces lampsLost when the lamp driver reconnects with a different description', () => {
  const { alarms, see } = createTracker();
  const lost = { type: 'lamps.lost', reason: 'r' } as const;
  see(lost, { ...lost, code: 'descriptionMismatch' });
  expect(alarms.standing()).toMatchObject([{ alarm: 'lampsMismatched' }]);
});

test('nodeLost is cleared when the node is removed from the district', () => {
  const { alarms, see } = createTracker();
  const command = { kind: 'district.dismiss', node: 'n2' } as const;
  see(left('failed'), { type: 'replica.committed', index: 1, term: 1, command });
  expect(alarms.standing()).toEqual([]);
});

test('lampsLatched stays active while the lamps flash', () => {
  const { alarms, see } = createTracker();
  see(
    { type: 'lamps.refused', reason: 'latched to flashing: r' },
    { type: 'lamps.shown', lamps: { NS: 'flashingRed', walk: 'dark' } },
    { type: 'lamps.shown', lamps: { NS: 'flashingAmber', walk: 'dark' } },
  );
  expect(alarms.standing()).toHaveLength(1);
});

test('other lamp driver rejections and graceful departures raise no alarm', () => {
  const { emitted, see } = createTracker();
  see({ type: 'lamps.refused', reason: 'the driver is shutting down' }, left('goodbye'));
  expect(emitted).toEqual([]);
});

test('entriesLost is raised by the node that still has the entries, not by the leader', () => {
  const { alarms, see } = createTracker();
  see(buildLossReport(7, 'n3', 'n1') as Fact);
  expect(alarms.standing()).toEqual([]);
  see(buildLossReport(7, 'n1', 'n2') as Fact);
  expect(alarms.standing()).toMatchObject([{ alarm: 'entriesLost' }]);
});

test('the number of active alarms is limited', () => {
  const { alarms, see } = createTracker();
  const fault = 'noActivity' as const;
  for (let k = 0; k < 2 * ALARMS_MAX; k += 1) {
    see({ type: 'sensors.failed', sensor: `loop ${k}`, fault, groups: [] });
  }
  expect(alarms.standing()).toHaveLength(ALARMS_MAX);
});

test('the district’s alarm list shows urgent alarms first and merges the same alarm from several nodes', () => {
  const raise = (node: string, alarm: string, about: string): AlarmChange => ({
    node,
    standing: 'raised',
    alarm,
    about,
  });
  const changes = [
    raise('n2', 'nodeLost', 'n4'),
    raise('n1', 'nodeLost', 'n4'),
    raise('n3', 'lampsLatched', 'x3'),
    raise('n3', 'leaderless', 'x3'),
    { node: 'n1', standing: 'acknowledged', alarm: 'nodeLost', about: 'n4', by: 'ann' },
    { node: 'n3', standing: 'ended', alarm: 'leaderless', about: 'x3' },
  ] as const;
  const alarms = changes.reduce<readonly DistrictAlarm[]>(
    (list, change, t) => applyAlarmChange(list, change, t),
    [],
  );
  expect(mergeAlarms(alarms).map(formatAlarm)).toEqual([
    'x3 is latched after a fault',
    'n1 and n2 cannot reach n4',
  ]);
  expect(mergeAlarms(alarms)).toEqual([
    { alarm: 'lampsLatched', about: 'x3', sinceMs: 2, nodes: ['n3'] },
    { alarm: 'nodeLost', about: 'n4', sinceMs: 0, by: 'ann', nodes: ['n1', 'n2'] },
  ]);
});

test.each([
  ['people walk', ['people walk'], ['sensorFailed']],
  ['preempt road', [], ['sensorFailed']],
  ['stopLine W', ['W'], ['sensorsSilent', 'sensorFailed']],
])('readings that return with only a failed %s (lanes %j) leave %j', (sensor, lanes, active) => {
  const { emitted, see } = createTracker();
  const failure = { sensor, fault: 'noActivity' as const, reason: 'r', groups: [] };
  see(
    { type: 'arrivals.lost', reason: 'r' },
    {
      type: 'sensors.read',
      sensing: 'loops',
      stepS: 1,
      readings: [],
      failed: [{ ...failure, lanes }],
    },
    { type: 'sensors.failed', ...failure },
  );
  const list = (standing: string) =>
    emitted.filter((one) => one.standing === standing).map(({ alarm }) => alarm);
  expect(list('raised').filter((alarm) => !list('ended').includes(alarm))).toEqual(active);
});

test('every alarm kind is either in the table of test cases or listed as covered elsewhere', () => {
  const elsewhere = [
    'storeFailed',
    'storeSlow',
    'leaderStalled',
    'leaderUnreachable',
    'commitsStalled',
    'nodeUnreachable',
    'nodeOutsideCluster',
    'processPaused',
    'mergeBlocked',
    'mergeConflict',
    'commandRefused',
    'commandRevoked',
    'nodeRetired',
    'entriesLost',
    'sensorsSilent',
    'clockDiffers',
    'clockJumped',
    'timeZoneRulesDiffer',
    'orderExpiryInDoubt',
    'callDropped',
    'descriptionDiffers',
    'keyFileUnusable',
    'keysNotStored',
    'revokedKey',
    'descriptionUnchecked',
    'ordersUnknown',
    'fallbackActive',
    'fallbackUnavailable',
    'driverTooOld',
    'controllerLost',
    'steeringSuspended',
  ];
  expect([...rows.map(([alarm]) => alarm), ...elsewhere].sort()).toEqual(
    Object.keys(alarmTable).sort(),
  );
});
