/** Tests that an alarm about another node names its reporters, and claims only what they know. */
import { expect, test } from 'vitest';
import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import {
  type RunningNode,
  summariseAlarms,
} from '../../../protocol/district/alarms/alarm-summary.ts';
import { concernsIntersection, mergeAlarms } from '../../../protocol/district/status/alarm-rows.ts';
import { formatNames } from '../../../protocol/list-text.ts';

/** Each digit of `reporters` and `subjects` is a node, or its intersection. */
const raise = (alarm: string, reporters: string, subjects: string, fields = {}): DistrictAlarm[] =>
  [...reporters].flatMap((reporter) =>
    [...subjects].map((subject) => ({
      node: `n${reporter}`,
      alarm,
      about: `${alarm === 'fallbackActive' ? 'a' : 'n'}${subject}`,
      sinceMs: 0,
      reason: alarm === 'fallbackActive' ? 'its signals still cycle' : 'no heartbeat',
      ...fields,
    })),
  );
const lose = (reporters: string, subjects: string) => [
  ...raise('nodeLost', reporters, subjects),
  ...raise('fallbackActive', reporters, subjects),
];
const leaderless = (nodes: string): DistrictAlarm[] =>
  [...nodes].map((node) => ({ node: `n${node}`, alarm: 'leaderless', sinceMs: 0 }));
const run = (nodes: string): RunningNode[] =>
  [...nodes].map((node) => ({ node: `n${node}`, intersection: `a${node}` }));
const summarise = (alarms: DistrictAlarm[], running = '') =>
  summariseAlarms(mergeAlarms(alarms), run(running));

test.each<[string, DistrictAlarm[], string[]]>([
  ['a crash', lose('123', '4'), ['n1, n2 and n3 cannot reach n4']],
  [
    'a partition',
    [...leaderless('12'), ...lose('12', '345'), ...lose('345', '12')],
    [
      'n1 and n2 cannot reach n3, n4 and n5, and have no leader',
      'n3, n4 and n5 cannot reach n1 and n2',
    ],
  ],
  [
    'an isolated node',
    [...leaderless('1'), ...lose('1', '23'), ...lose('23', '1')],
    ['n1 cannot reach n2 and n3, and has no leader', 'n2 and n3 cannot reach n1'],
  ],
  [
    'a leader that is cut off with uncommitted entries',
    [...lose('1', '2'), ...leaderless('1'), { node: 'n1', alarm: 'commitsStalled', sinceMs: 0 }],
    ['n1 cannot reach n2, and has no leader'],
  ],
  [
    'a partition into three',
    [...lose('1', '23'), ...lose('2', '13'), ...lose('3', '12'), ...leaderless('123')],
    [
      'n1 and n3 cannot reach n2, and have no leader',
      'n1 and n2 cannot reach n3, and have no leader',
      'n2 and n3 cannot reach n1, and have no leader',
    ],
  ],
  [
    'a crash during a partition',
    [...lose('1', '234'), ...lose('23', '14')],
    ['n1 cannot reach n2 and n3', 'n1, n2 and n3 cannot reach n4', 'n2 and n3 cannot reach n1'],
  ],
  [
    'one reporter of two without a leader',
    [...lose('12', '3'), ...leaderless('1')],
    ['n1 and n2 cannot reach n3', 'n1 has no leader'],
  ],
  [
    'an acknowledgement of one of two nodes',
    [...raise('nodeLost', '1', '2', { by: 'ann' }), ...raise('nodeLost', '1', '3')],
    ['n1 cannot reach n2', 'n1 cannot reach n3'],
  ],
  ['a lone fallback alarm', raise('fallbackActive', '1', '2'), ['n1 cannot reach the node of a2']],
  ['a firewall', raise('nodeUnreachable', '1', '2'), ['n1 cannot fully reach n2']],
  [
    'a firewall that both ends report',
    [...raise('nodeUnreachable', '1', '2'), ...raise('nodeUnreachable', '2', '13')],
    ['n1 and n2 cannot fully reach each other', 'n2 cannot fully reach n3'],
  ],
  [
    'a wrong clock',
    raise('clockDiffers', '13', '2'),
    ['n1 and n3 found that the clock of n2 differs from the majority time'],
  ],
])('the rows for %s name the reporters, and omit no alarm', (_, alarms, texts) => {
  const rows = summarise(alarms);
  expect(rows.map(({ text }) => text)).toEqual(texts);
  expect(rows.flatMap((row) => row.alarms)).toHaveLength(mergeAlarms(alarms).length);
});

test.each([
  ['its node', { by: 'ann' }, {}],
  ['its intersection', {}, { by: 'ann' }],
])('a crash stays one row when an operator acknowledges %s', (_, ofNode, ofIntersection) => {
  const rows = summarise([
    ...raise('nodeLost', '12', '3', ofNode),
    ...raise('fallbackActive', '12', '3', ofIntersection),
  ]);
  expect(rows.map(({ text, first }) => [text, first.by])).toEqual([
    ['n1 and n2 cannot reach n3', 'ann'],
  ]);
});

test('the row of a failed sensor names its intersection', () => {
  const alarm = { node: 'n2', alarm: 'sensorFailed', about: 'people E-ped', sinceMs: 0 };
  expect(summarise([alarm], '12')[0]?.text).toBe('people E-ped at a2 has failed');
});

test('only a node from which the view has no news may be on its fallback cycle', () => {
  expect(summarise(lose('1', '23'), '12').map(({ text, brief }) => [text, ...brief])).toEqual([
    ['n1 cannot reach n2', 'n2 is running, so check the network'],
    [
      'n1 cannot reach n3',
      'Remote commands cannot reach a3. Its signals may still cycle',
      'Check the network and the host of n3',
    ],
  ]);
  const [lone] = summarise(raise('fallbackActive', '1', '2'), '2');
  expect(lone?.reasons).toEqual(['its node is running, so check the network']);
});

test('the network is not blamed for a node that waits at start-up', () => {
  const running = run('123').map((one) =>
    one.node === 'n2' ? { ...one, startup: 'awaitingDistrict' } : one,
  );
  expect(
    summariseAlarms(mergeAlarms(lose('1', '23')), running).flatMap(({ reasons }) => reasons),
  ).toEqual([
    'n3 is running, so check the network',
    expect.stringMatching(
      /^n2 is running, but waits with the status awaitingDistrict.*To end the wait/,
    ),
  ]);
});

test('a row about several nodes keeps the reason of each', () => {
  const retired = raise('nodeLost', '1', '3', {
    cause: 'retired',
    reason: 'replace n3, which is retired',
  });
  const [row] = summarise([...raise('nodeLost', '1', '2'), ...retired]);
  expect(row?.reasons).toEqual(['n2: no heartbeat', 'replace n3, which is retired']);
});

test.each([
  ['noOverride', 'Its signals should still cycle'],
  ['order', 'Its signals may not follow the order that the log has for them'],
  ['preemption', 'Its signals may not follow the preemption that the log has for them'],
])('a lost node with the cause %s has one statement and one remedy', (cause, signals) => {
  const [row] = summarise([
    ...raise('nodeLost', '1', '2'),
    ...raise('fallbackActive', '1', '2', { cause }),
  ]);
  expect(row?.brief).toEqual([
    `Remote commands cannot reach a2. ${signals}`,
    'Check the network and the host of n2',
  ]);
  expect(row?.reasons.join()).toMatch(/no heartbeat.*latched.*`greenwave flash a2 FILE`/);
});

test.each([
  ['electionFails', true],
  ['datagramsMissing', true],
  [undefined, true],
  ['majorityMissing', false],
])(
  'a row about a lost node keeps the reason of leaderless with the cause %s: %s',
  (cause, isKept) => {
    const fields = { reason: 'check the firewalls', ...(cause && { cause }) };
    const [row] = summarise([
      ...lose('12', '3'),
      ...leaderless('12').map((one) => ({ ...one, ...fields })),
    ]);
    expect(row?.brief.includes('n1: check the firewalls')).toBe(isKept);
    expect(row?.reasons.includes('n2: check the firewalls')).toBe(isKept);
  },
);

test('an alarm about a peer belongs to the intersection of the peer', () => {
  const alarms = mergeAlarms([...lose('1', '2'), ...leaderless('1')]);
  const kindsAt = (k: number) =>
    alarms
      .filter((alarm) => concernsIntersection(alarm, { id: `a${k}`, nodes: [`n${k}`] }))
      .map(({ alarm }) => alarm);
  expect([kindsAt(1), kindsAt(2)]).toEqual([['leaderless'], ['nodeLost', 'fallbackActive']]);
});

test('a long list of names is sorted by number and shortened', () => {
  const names = Array.from({ length: 49 }, (_, k) => `n${49 - k}`);
  expect(formatNames(names)).toBe('n1, n2, n3, n4, n5 and 44 more');
});

test('a row states each reason once', () => {
  const refused = raise('nodeLost', '1', '234', { reason: 'refused' });
  expect(summarise(refused)[0]?.reasons).toEqual(['refused']);
  const [row] = summarise([...refused, ...raise('nodeLost', '1', '5')]);
  expect(row?.reasons).toEqual(['n2, n3 and n4: refused', 'n5: no heartbeat']);
});

test('in a large cluster, a cut has one row for each side, although the reports are incomplete', () => {
  const alarms = [
    ...[...lose('1234', '56'), ...lose('12', '7'), ...lose('4', '89')],
    ...[...lose('56789', '1'), ...lose('78', '23'), ...lose('5', '4'), ...leaderless('1234')],
  ];
  const rows = summarise(alarms, '123456789');
  expect(rows.map(({ text }) => text)).toEqual([
    'n1, n2, n3 and n4 cannot reach n5, n6, n7, n8 and n9, and have no leader',
    'n5, n6, n7, n8 and n9 cannot reach n1, n2, n3 and n4',
  ]);
  expect(rows[0]?.reasons).toContain('not every node has reported each of these');
  expect(rows.flatMap((row) => row.alarms)).toHaveLength(mergeAlarms(alarms).length);
});

test('a row about several lost nodes dates from the last loss', () => {
  const [row] = summarise([...lose('2', '1'), ...raise('nodeLost', '2', '3', { sinceMs: 17_000 })]);
  expect(row).toMatchObject({ text: 'n2 cannot reach n1 and n3', first: { sinceMs: 17_000 } });
});
