/** Each alarm stands from the event that shows its cause until the one that shows its end. */
import { expect, test } from 'vitest';
import { AlarmWatch } from '../../../actors/observability/alarm-watch.ts';
import { lossReport } from '../../../machines/consensus/lost-entries.ts';
import { alarmRows, alarmText } from '../../../protocol/alarm-rows.ts';
import {
  ALARMS_MAX,
  type AlarmChange,
  alarmsAfter,
  alarmTable,
  type DistrictAlarm,
} from '../../../protocol/alarms.ts';
import type { Fact } from '../../../protocol/cluster/event.ts';

const watch = () => {
  const told: AlarmChange[] = [];
  const alarms = new AlarmWatch({
    node: 'n1',
    intersection: 'x1',
    wall: () => 1000 + told.length,
    changed: (change) => told.push(change),
  });
  const see = (...events: readonly Fact[]) => {
    for (const event of events) alarms.see({ ...event, at: 0 });
  };
  return { alarms, told, see };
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

test.each(rows)('%s is raised once, and ended', (alarm, about, raise, end) => {
  const { alarms, told, see } = watch();
  see(end);
  expect(told).toEqual([]);
  see(raise, raise);
  expect(alarms.standing()).toMatchObject([{ alarm, sinceMs: 1000, ...(about && { about }) }]);
  see(end, end);
  expect(alarms.standing()).toEqual([]);
  expect(told.map(({ standing }) => standing)).toEqual(['raised', 'ended']);
});

test.each<[alarm: string, event: Fact]>([
  ['lampsLatched', { type: 'lamps.refused', reason: 'any wording', code: 'latched' }],
  ['lampsMismatched', { type: 'lamps.lost', reason: 'any wording', code: 'descriptionMismatch' }],
  [
    'entriesLost',
    { type: 'replica.refused', peer: 'n2', reason: 'any wording', code: 'entriesLost' },
  ],
])('%s is raised from its code, whatever the wording', (alarm, event) => {
  const { alarms, see } = watch();
  see(event);
  expect(alarms.standing()).toMatchObject([{ alarm, reason: 'any wording' }]);
});

test.each([{}, { code: 'latched' }] as const)(
  'the latch prefix raises lampsLatched and is removed from the reason, given %o',
  (code) => {
    const { alarms, see } = watch();
    see({ type: 'lamps.refused', reason: 'latched to flashing: a bulb failed', ...code });
    expect(alarms.standing()).toMatchObject([{ alarm: 'lampsLatched', reason: 'a bulb failed' }]);
  },
);

test('without a code, the wording raises neither lampsMismatched nor entriesLost', () => {
  const { alarms, see } = watch();
  see(
    { type: 'lamps.lost', reason: 'the lamp driver guards another description' },
    { type: 'replica.refused', peer: 'n2', reason: 'it leads without entries up to 7' },
  );
  expect(alarms.standing()).toMatchObject([{ alarm: 'lampsLost' }]);
});

test('who sees to something is known until that ends', () => {
  const { alarms, told, see } = watch();
  see(left('failed'), { type: 'election.lost', term: 1, reason: 'r' });
  expect(alarms.acknowledge('n3', 'ann')).toBe(false);
  expect(alarms.acknowledge('n2', 'ann')).toBe(true);
  // An alarm about the node itself names nothing else.
  expect(alarms.acknowledge('n1', 'bob')).toBe(true);
  expect(alarms.standing()).toMatchObject([
    { alarm: 'nodeLost', by: 'ann' },
    { alarm: 'leaderless', by: 'bob' },
  ]);
  alarms.acknowledge('n2', 'ann');
  expect(told.filter(({ standing }) => standing === 'acknowledged')).toHaveLength(2);
  see(joined, left('failed'));
  expect(alarms.standing().find(({ alarm }) => alarm === 'nodeLost')).not.toHaveProperty('by');
});

test('a lamp driver that returns with another description is no longer lost, but mismatched', () => {
  const { alarms, see } = watch();
  const lost = { type: 'lamps.lost', reason: 'r' } as const;
  see(lost, { ...lost, code: 'descriptionMismatch' });
  expect(alarms.standing()).toMatchObject([{ alarm: 'lampsMismatched' }]);
});

test('a node that was removed from the district is not missed', () => {
  const { alarms, see } = watch();
  const command = { kind: 'district.dismiss', node: 'n2' } as const;
  see(left('failed'), { type: 'replica.committed', index: 1, term: 1, command });
  expect(alarms.standing()).toEqual([]);
});

test('a latch does not end while the lamps flash', () => {
  const { alarms, see } = watch();
  see(
    { type: 'lamps.refused', reason: 'latched to flashing: r' },
    { type: 'lamps.shown', lamps: { NS: 'flashingRed', walk: 'dark' } },
  );
  expect(alarms.standing()).toHaveLength(1);
});

test('other refusals of the lamp driver, and nodes that say goodbye, are no alarm', () => {
  const { told, see } = watch();
  see({ type: 'lamps.refused', reason: 'the driver is ending' }, left('goodbye'));
  expect(told).toEqual([]);
});

test('of lost entries the node that still has them raises an alarm, and not the leader', () => {
  const { alarms, see } = watch();
  see(lossReport(7, 'n3', 'n1') as Fact);
  expect(alarms.standing()).toEqual([]);
  see(lossReport(7, 'n1', 'n2') as Fact);
  expect(alarms.standing()).toMatchObject([{ alarm: 'entriesLost' }]);
});

test('the list has a limit', () => {
  const { alarms, see } = watch();
  const fault = 'noActivity' as const;
  for (let k = 0; k < 2 * ALARMS_MAX; k += 1) {
    see({ type: 'sensors.failed', sensor: `loop ${k}`, fault, groups: [] });
  }
  expect(alarms.standing()).toHaveLength(ALARMS_MAX);
});

test('the list of a district has urgent alarms first, and one row for what several nodes say', () => {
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
    (list, change, t) => alarmsAfter(list, change, t),
    [],
  );
  expect(alarmRows(alarms).map(alarmText)).toEqual([
    'x3 flashes red after a fault',
    'n4 has failed',
  ]);
  expect(alarmRows(alarms)).toEqual([
    { alarm: 'lampsLatched', about: 'x3', sinceMs: 2, nodes: ['n3'] },
    { alarm: 'nodeLost', about: 'n4', sinceMs: 0, by: 'ann', nodes: ['n1', 'n2'] },
  ]);
});

test('each kind is tried here, or raised by what knows of it', () => {
  const elsewhere = ['storeFailed', 'entriesLost', 'sensorsSilent'];
  expect([...rows.map(([alarm]) => alarm), ...elsewhere].sort()).toEqual(
    Object.keys(alarmTable).sort(),
  );
});
