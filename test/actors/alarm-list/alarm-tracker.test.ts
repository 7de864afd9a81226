/** Tests a node's list of alarms, and the district's list that is built from its changes. */
import { expect, test } from 'vitest';
import { AlarmTracker } from '../../../actors/alarm-list/alarm-tracker.ts';
import {
  ALARMS_MAX,
  type AlarmChange,
  applyAlarmChange,
  createCause,
  type DistrictAlarm,
  REASON_CHARS_MAX,
} from '../../../protocol/alarms.ts';
import { formatAlarm, mergeAlarms } from '../../../protocol/district/status/alarm-rows.ts';

const createTracker = () => {
  const emitted: AlarmChange[] = [];
  const alarms = new AlarmTracker({
    node: 'n1',
    wall: () => 1000 + emitted.length,
    onChange: (change) => emitted.push(change),
  });
  return { alarms, emitted };
};

test('an acknowledgement is retained until the alarm is cleared', () => {
  const { alarms, emitted } = createTracker();
  alarms.raise('nodeLost', 'r', 'n2');
  alarms.raise('leaderless', 'r');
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
  alarms.end('nodeLost', 'n2');
  alarms.raise('nodeLost', 'r', 'n2');
  expect(alarms.standing().find(({ alarm }) => alarm === 'nodeLost')).not.toHaveProperty('by');
});

test('a reason that is too long for a message shows that it was cut', () => {
  const { alarms } = createTracker();
  alarms.raise('leaderless', 'x'.repeat(REASON_CHARS_MAX + 1));
  expect(alarms.standing()[0]?.reason).toBe(`${'x'.repeat(REASON_CHARS_MAX - 1)}…`);
});

test.each([
  ['no heartbeat for 2900 ms', 'no heartbeat for 3012 ms', 1],
  ['n2 is 90 s behind, φ 8.1', 'n2 is 2.5 min behind, φ 12.0', 1],
  ['n2 is 90 s behind', 'n2 is 90 s ahead', 2],
  ['no contact with n2', 'no contact with n3', 2],
  ['no contact with node-2', 'no contact with node-3', 2],
  ['n2 at 10.0.0.2:6000 is heard', 'n2 at 10.0.0.3:6000 is heard', 2],
  ['n2 at 10.0.0.2:6000 is heard', 'n2 at 10.0.0.2:6001 is heard', 2],
])(
  'without a cause, the reason "%s" becomes "%s", with %i raised lines in all',
  (first, reason, count) => {
    const { alarms, emitted } = createTracker();
    alarms.raise('leaderless', first);
    alarms.raise('leaderless', reason);
    expect(alarms.standing()).toEqual([{ alarm: 'leaderless', reason, sinceMs: 1000 }]);
    expect(emitted.map(({ standing }) => standing)).toEqual(Array(count).fill('raised'));
    expect(alarms.ended()).toEqual([]);
  },
);

test.each([
  ['other wording', createCause('a', ['n2']), 1],
  ['first', createCause('a', ['n3']), 2],
  ['first', createCause('b', ['n2']), 2],
  ['first', undefined, 2],
])('the reason "%s" with the cause %j makes %i raised lines in all', (reason, cause, count) => {
  const { alarms, emitted } = createTracker();
  alarms.raise('leaderless', 'first', undefined, createCause('a', ['n2']));
  alarms.raise('leaderless', reason, undefined, cause);
  expect(alarms.standing()).toEqual([{ alarm: 'leaderless', reason, sinceMs: 1000, ...cause }]);
  expect(emitted).toHaveLength(count);
});

test('a full list of alarms still follows their causes', () => {
  const { alarms } = createTracker();
  for (let k = 0; k < ALARMS_MAX; k += 1) alarms.raise('sensorFailed', 'stuck', `loop ${k}`);
  alarms.raise('sensorFailed', 'silent', 'loop 0');
  expect(alarms.standing()[0]).toMatchObject({ reason: 'silent' });
});

test('the number of active alarms is limited', () => {
  const { alarms } = createTracker();
  for (let k = 0; k < 2 * ALARMS_MAX; k += 1) {
    alarms.raise('sensorFailed', 'stuck', `loop ${k}`);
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
  expect(mergeAlarms(alarms).map((one) => formatAlarm(one))).toEqual([
    'x3 is latched after a fault',
    'n1 and n2 cannot reach n4',
  ]);
  expect(mergeAlarms(alarms)).toEqual([
    { alarm: 'lampsLatched', about: 'x3', sinceMs: 2, nodes: ['n3'] },
    { alarm: 'nodeLost', about: 'n4', sinceMs: 0, by: 'ann', nodes: ['n1', 'n2'] },
  ]);
});
