/** Tests how lamp state changes are converted to controller event log entries. */
import { expect, test } from 'vitest';
import { createLampEvents } from '../../../../formats/event-log/recording/lamp-events.ts';
import type { Lamp, Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Group, Stage } from '../../../../protocol/district/district.ts';
import type { Row } from '../../../../studies/measures/measure.ts';
import { splitFailures } from '../../../../studies/measures/split-failures.ts';

const group = (id: string, kind: Group['kind']): Group => ({
  id,
  kind,
  minGreenS: 5,
  maxGreenS: 30,
  amberS: 3,
  redClearanceS: 2,
});
const groups = [group('NS', 'vehicle'), group('walk', 'pedestrian')];
const numbers = {
  groups: new Map([
    ['NS', 2],
    ['walk', 4],
  ]),
};

/**
 * Returns the log events for a sequence of lamp states, as `time code:parameter` with times in
 * seconds.
 */
const eventsOf = (
  changes: readonly (readonly [number, Lamps])[],
  endS: number,
  stages: Stage[] = [],
): string[] => {
  const log = createLampEvents({ groups, stages }, numbers);
  const events = changes.flatMap(([atS, lamps]) => log.update(atS * 1000, lamps));
  return [...events, ...log.collectDue(endS * 1000)].map(
    ({ at, code, parameter }) => `${at / 1000} ${code}:${parameter}`,
  );
};

test('a vehicle phase logs green, yellow and a red clearance of the configured length', () => {
  const shown: [number, Lamps][] = [
    [0, { NS: 'red', walk: 'red' }],
    [10, { NS: 'green', walk: 'red' }],
    [15, { NS: 'greenPermissive', walk: 'red' }],
    [20, { NS: 'amber', walk: 'red' }],
    [23, { NS: 'red', walk: 'red' }],
  ];
  const all = ['0 173:2', '10 0:2', '10 1:2', '20 7:2', '20 8:2', '23 9:2', '23 10:2'];
  expect(eventsOf(shown, 24.9)).toEqual(all);
  expect(eventsOf(shown, 30)).toEqual([...all, '25 11:2', '25 12:2']);
});

test('a pedestrian phase logs walk, pedestrian clearance and steady don’t walk', () => {
  const shown: [number, Lamps][] = [
    [0, { NS: 'red', walk: 'red' }],
    [10, { NS: 'red', walk: 'green' }],
    [17, { NS: 'red', walk: 'amber' }],
    [22, { NS: 'red', walk: 'red' }],
  ];
  expect(eventsOf(shown, 60)).toEqual(['0 173:2', '10 21:4', '17 22:4', '22 23:4']);
});

test('flashing is logged once, and terminates a green only once', () => {
  const shown: [number, Lamps][] = [
    [0, { NS: 'red', walk: 'red' }],
    [1, { NS: 'green', walk: 'red' }],
    [2, { NS: 'flashingRed', walk: 'flashingRed' }],
    [3, { NS: 'flashingRed', walk: 'dark' }],
    [4, { NS: 'red', walk: 'red' }],
  ];
  expect(eventsOf(shown, 60)).toEqual(['0 173:2', '1 0:2', '1 1:2', '2 173:1', '2 7:2', '4 173:2']);
});

test('a log that starts during a green has no start event for that green', () => {
  expect(eventsOf([[5, { NS: 'green', walk: 'green' }]], 60)).toEqual(['5 173:2']);
});

test('dark signals are logged as flash, and their amber as a yellow without a green', () => {
  const shown: [number, Lamps][] = [
    [0, { NS: 'dark', walk: 'dark' }],
    [10, { NS: 'amber', walk: 'red' }],
  ];
  expect(eventsOf(shown, 11)).toEqual(['0 173:1', '10 173:2', `10 8:${numbers.groups.get('NS')}`]);
});

const LEADING_TURN: Stage[] = [
  { id: 'arrow', green: ['NS'] },
  { id: 'through', green: [], permissive: ['NS'] },
];
const ONE_GREEN = '1 0:2, 1 1:2, 2 7:2, 2 8:2, 3 9:2, 3 10:2, 5 11:2, 5 12:2';

test.each<[string, Stage[], Lamp[], string]>([
  ['a skipped arrow', LEADING_TURN, ['greenPermissive', 'flashingGreen', 'amber', 'red'], ''],
  [
    'a leading arrow',
    LEADING_TURN,
    ['green', 'amber', 'greenPermissive', 'amber', 'red'],
    ONE_GREEN,
  ],
  [
    'a lagging arrow',
    LEADING_TURN,
    ['greenPermissive', 'green', 'amber', 'red'],
    '2 0:2, 2 1:2, 3 7:2, 3 8:2, 4 9:2, 4 10:2, 6 11:2, 6 12:2',
  ],
  [
    'an arrow without amber',
    LEADING_TURN,
    ['green', 'greenPermissive', 'amber', 'red'],
    '1 0:2, 1 1:2, 2 7:2, 2 8:2, 2 9:2, 2 10:2, 4 11:2, 4 12:2',
  ],
  [
    'a turn without an arrow',
    LEADING_TURN.slice(1),
    ['greenPermissive', 'amber', 'red'],
    ONE_GREEN,
  ],
])(
  'a permissive green is logged only for a turn without an arrow: %s',
  (_, stages, lamps, expected) => {
    const shown = ['red' as const, ...lamps].map((NS, s): [number, Lamps] => [
      s,
      { NS, walk: 'red' },
    ]);
    expect(eventsOf(shown, 60, stages).slice(1).join(', ')).toBe(expected);
  },
);

test('an arrow that leaves its detector occupied is a split failure, although a permissive green follows', () => {
  const log = createLampEvents({ groups, stages: LEADING_TURN }, numbers);
  const cycle = {
    5: 'green',
    15: 'amber',
    18: 'red',
    20: 'greenPermissive',
    50: 'amber',
    53: 'red',
  } as const;
  const lamps = [0, 60, 120].flatMap((startS) =>
    Object.entries(cycle).flatMap(([s, NS]) => log.update((startS + Number(s)) * 1000, { NS })),
  );
  const rows: Row[] = [];
  const detectors = [{ device: '1', phase: 2, purpose: 'Presence', channel: 9 }];
  const cabinet = {
    device: '1',
    detectors,
    binMs: 900_000,
    lastAt: () => 180_000,
    toLocalTime: (at: number) => at,
    completeBins: () => [],
  };
  const count = splitFailures.count(cabinet, (row) => rows.push(row));
  const [on, off] = [
    { at: 0, code: 82, parameter: 9 },
    { at: 180_000, code: 81, parameter: 9 },
  ];
  for (const event of [on, ...lamps, off]) count.add({ ...event, device: '1' });
  count.end();
  // The log begins during the first arrow.
  expect(rows).toMatchObject([{ Phase: 2, Green_Time: 10, Split_Failure: 2 }]);
});
