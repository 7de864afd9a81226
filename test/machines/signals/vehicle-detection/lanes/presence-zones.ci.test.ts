/** Tests what a node infers from long stop-line zones, and what it tells its neighbours and the leader. */
import { describe, expect, test } from 'vitest';
import type { Lamps } from '../../../../../protocol/cabinet/lamp.ts';
import type { Intersection, Link } from '../../../../../protocol/district/district.ts';
import { only, receivedFrom, sent } from '../../../machine-runner.ts';
import { junction } from '../../signal-control/traffic-estimates.ts';
import { A, B, EMPTY, loop, OCCUPIED, Street, stream, type Values } from '../loop-street.ts';

const withLength = (lengthM: number) => ({
  lengths: ['a', 'b'].map((group) => ({ loop: `stopLine ${group}`, lengthM })),
});
const ZONES = withLength(15);
const CLEARS: Values = { passed: 1, occupancy: 0.5, gapS: 0.5 };
const ROAD = { lengthM: 200, speedMps: 10 / 0.95 };
const OUT: Link = { ...ROAD, from: 'x', to: 'down', fromGroups: ['a'] };
const IN: Link = { ...ROAD, from: 'up', to: 'x', toGroups: ['a'] };

const listForecasts = ({ runner }: Street, from = 0) =>
  sent(runner.emitted.slice(from).map(({ event }) => event)).flatMap(({ message }) =>
    message.type === 'arrivals.forecast' ? [message] : [],
  );
const countAnnounced = (street: Street, from = 0) =>
  listForecasts(street, from).flatMap(({ streets }) => streets.flatMap(({ departS }) => departS))
    .length;
const eventsOf = ({ runner }: Street) => runner.emitted.map(({ event }) => event);

/** A queue stands at red, keeps the loop occupied for `occupiedS` of green, and has then left. */
const discharge = (street: Street, occupiedS: number, more = {}, lamps: Lamps = A) =>
  street
    .run(5, B, () => [loop('a', OCCUPIED)], more)
    .run(occupiedS, lamps, () => [loop('a', OCCUPIED)], more)
    .run(1, lamps, () => [loop('a', CLEARS)], more)
    .run(4, lamps, (second) => [loop('a', { ...EMPTY, gapS: 1.5 + second })], more);

describe('a queue that keeps its detector occupied', () => {
  test.each([
    ['a zone of 15 m', 20, 10, ZONES],
    ['a zone of 15 m', 2, 1, ZONES],
    ['a zone of 6 m', 20, 10, withLength(6)],
    ['a loop of 2 m', 20, 1, withLength(2)],
    ['a loop without a length', 20, 9, {}],
  ])('on %s for %d s of green is announced as %d vehicles', (_, occupiedS, vehicles, more) => {
    expect(countAnnounced(discharge(new Street(junction, [OUT]), occupiedS, more))).toBe(vehicles);
  });

  test('discharges at the saturation flow of its lane', () => {
    const slow = { ...junction, lanes: [{ id: 'a', speedMps: 14, saturationVph: 900 }] };
    expect(countAnnounced(discharge(new Street(slow, [OUT]), 20, ZONES))).toBe(6);
  });

  test('does not discharge during red', () => {
    const street = new Street(junction, [OUT]).run(30, B, () => [loop('a', OCCUPIED)], ZONES);
    expect(countAnnounced(street)).toBe(0);
  });

  test.each([
    ['a zone', ZONES, []],
    ['a short loop', {}, ['a']],
  ])('counts as blocked only on a short loop: %s', (_, more, stuck) => {
    expect(new Street().run(12, A, () => [loop('a', OCCUPIED)], more).expected.stuck).toEqual(
      stuck,
    );
  });

  test('is part of the flow that the leader receives, under coordinated control too', () => {
    const street = new Street({ ...junction, control: 'coordinated' });
    street.runner.send({ type: 'election.elected', leader: 'n1', term: 1 });
    for (let k = 0; k < 3; k += 1) discharge(street, 20, ZONES);
    const [report] = only(eventsOf(street), 'arrivals.counted');
    expect(report?.flows.find(({ group }) => group === 'a')?.perHour).toBeCloseTo(1200, -2);
  });
});

test('one vehicle that drives over a zone of 50 m counts once', () => {
  const values = [EMPTY, OCCUPIED, OCCUPIED, OCCUPIED, OCCUPIED, CLEARS, EMPTY, EMPTY];
  const street = new Street(junction, [OUT]);
  street.run(values.length, A, (k) => [loop('a', values[k] ?? EMPTY)], withLength(50));
  expect(countAnnounced(street)).toBe(1);
});

describe('a zone that stays occupied beyond the maximum green', () => {
  const brief = { ...junction, groups: junction.groups.map((one) => ({ ...one, maxGreenS: 10 })) };
  const own = () => [loop('a', OCCUPIED)];
  const shared = () => [{ ...loop('a', OCCUPIED), groups: ['a', 'b'] }];

  test('holds no green, even if one frame has lacked its length', () => {
    const street = new Street(brief).run(4, A, own, ZONES).run(1, A, own);
    expect(street.run(4, A, own, ZONES).queueOn('a')).toBeGreaterThan(0);
    expect(street.run(1, A, own, ZONES).queueOn('a')).toBe(0);
  });

  test('calls its other signal group, for which its first vehicle may be waiting', () => {
    expect(new Street(brief).run(10, A, shared, ZONES).expected.lanes).toMatchObject([
      { lane: 'a', vehicles: [{ groups: ['b'] }] },
    ]);
  });

  test('still holds the green of a signal group that has started later', () => {
    const both: Lamps = { a: 'green', b: 'green' };
    const street = new Street(brief).run(8, A, shared, ZONES);
    expect(street.run(9, both, shared, ZONES).queueOn('a')).toBeGreaterThan(1);
    expect(street.run(1, both, shared, ZONES).queueOn('a')).toBe(0);
  });
});

describe('a zone across three lanes', () => {
  const across = (values: Values) => [{ ...loop('a', values), lanes: ['a', 'a1', 'a2'] }];
  /** Returns the vehicles that were announced, and those in the flow of the last 20 s. */
  const count = (valuesAt: (second: number) => Values) => {
    const street = new Street(junction, [OUT]).run(20, A, (k) => across(valuesAt(k)), ZONES);
    const perS = street.expected.flows.find(({ group }) => group === 'a')?.perS ?? 0;
    return [countAnnounced(street), Math.round(20 * perS)];
  };

  test('counts a single vehicle once', () => {
    expect(count((second) => (second % 5 === 1 ? CLEARS : EMPTY))).toEqual([4, 4]);
  });

  test('discharges a queue from each of them', () => {
    expect(count((second) => (second < 10 ? OCCUPIED : EMPTY))).toEqual([12, 12]);
  });
});

describe('a permitted turn on a zone', () => {
  const turning: Intersection = {
    ...junction,
    yields: [['a', 'b']],
    stages: [{ id: 'A', green: ['b'], permissive: ['a'] }],
  };
  const run = (oncoming: (second: number) => Values) =>
    new Street(turning, [OUT]).run(
      12,
      { a: 'greenPermissive', b: 'green' },
      (second) => [loop('a', OCCUPIED), loop('b', oncoming(second))],
      ZONES,
    );

  test('waits while oncoming traffic has no gap', () => {
    const street = run((second) => stream(second, 2));
    expect([countAnnounced(street), street.expected.barred]).toEqual([0, ['a']]);
  });

  test('discharges while nobody is oncoming', () => {
    const street = run(() => EMPTY);
    expect(countAnnounced(street)).toBeGreaterThanOrEqual(4);
    expect(street.expected.barred).toEqual([]);
  });
});

test('a zone that seems stuck raises its alarm, and then yields no flow and no forecast', () => {
  const readings = (second: number) => [loop('a', OCCUPIED), loop('b', stream(second, 5))];
  const street = new Street(junction, [OUT]).run(304, A, readings, ZONES);
  expect(only(eventsOf(street), 'sensors.failed')).toMatchObject([
    { sensor: 'stopLine a', fault: 'maxPresence' },
  ]);
  const flowOfA = () => street.expected.flows.find(({ group }) => group === 'a')?.perS ?? 0;
  const [from, perS] = [street.runner.emitted.length, flowOfA()];
  street.run(30, A, readings, ZONES);
  expect(countAnnounced(street, from)).toBe(0);
  expect(flowOfA()).toBeLessThan(0.95 * perS);
});

describe('an approach with only a stop-line detector', () => {
  const announce = (street: Street, vehicles: number) => {
    const streets = vehicles > 0 ? [{ to: 'x', departS: Array(vehicles).fill(0.1) }] : [];
    const forecast = { type: 'arrivals.forecast' as const, intersection: 'up', full: [], streets };
    street.runner.send(receivedFrom('n2', forecast));
  };
  /** Sends a vehicle every 5 s, until the flows are known. The link is then empty. */
  const warmUp = (link = IN, distanceM = 0) => {
    const street = new Street(junction, [link]);
    const read = (values: Values) => [{ ...loop('a', values), distanceM }];
    for (let k = 0; k < 25; k += 1) {
      announce(street, 1);
      street.run(5, A, (second) => read(stream(second, 5)), ZONES);
    }
    const wait = (seconds: number, lamps: Lamps, values: Values) =>
      street.run(seconds, lamps, () => read(values), ZONES);
    wait(25, A, EMPTY);
    return { street, wait };
  };
  const listComing = ({ expected: { coming = [] } }: Street) =>
    coming.flatMap(({ vehicles }) => vehicles);

  test.each([0, 2])('expects a platoon until it reaches a loop at %d m', (distanceM) => {
    const { street, wait } = warmUp(IN, distanceM);
    announce(street, 6);
    wait(18, B, EMPTY);
    const etasS = listComing(street).map(({ etaS }) => Math.round(etaS));
    expect(new Set(etasS)).toEqual(new Set([3]));
    expect(etasS.length).toBeGreaterThanOrEqual(5);
  });

  test('expects it as long if another approach has an advance loop', () => {
    const { street } = warmUp();
    announce(street, 6);
    street.run(18, B, () => [loop('a', EMPTY), loop('b', EMPTY), loop('b', EMPTY, 'advance')]);
    expect(listComing(street).length).toBeGreaterThanOrEqual(5);
  });

  test('has a queue that grows only when an announced platoon arrives', () => {
    const { street, wait } = warmUp();
    announce(street, 6);
    expect(wait(15, B, OCCUPIED).queueOn('a')).toBe(1);
    expect(wait(10, B, OCCUPIED).queueOn('a')).toBeGreaterThanOrEqual(6);
  });

  test('has a queue that grows at the measured flow once the neighbour is silent', () => {
    const { wait } = warmUp();
    wait(40, A, EMPTY);
    expect(wait(30, B, OCCUPIED).queueOn('a')).toBeGreaterThanOrEqual(4);
  });

  test.each([
    [60, ['up']],
    [400, []],
  ])('reports its estimated queue as spillback on a link of %d m to %j', (lengthM, full) => {
    const movements = [{ link: 0, from: 'a', to: 'out' }];
    const groups = junction.groups.map((one) => (one.id === 'a' ? { ...one, movements } : one));
    const street = new Street({ ...junction, groups }, [{ ...IN, lengthM }])
      .run(60, A, (second) => [loop('a', stream(second, 4))], ZONES)
      .run(30, B, () => [loop('a', OCCUPIED)], ZONES);
    expect(listForecasts(street).at(-1)?.full ?? []).toEqual(full);
  });
});

describe('a second loop', () => {
  const readings = (distanceM: number, stopLine: Values, second: Values) => [
    loop('a', stopLine),
    { ...loop('a', second, 'advance'), distanceM },
  ];
  const queueAfterRed = (distanceM: number) =>
    new Street()
      .run(60, A, (second) => readings(distanceM, stream(second, 4), stream(second, 4)))
      .run(30, B, () => readings(distanceM, OCCUPIED, EMPTY))
      .queueOn('a');

  test('counts the arrivals only from 3 s of travel, so a nearer one does not cap the queue', () => {
    expect(queueAfterRed(60)).toBeLessThanOrEqual(2);
    expect(queueAfterRed(29)).toBeGreaterThanOrEqual(7);
  });

  test('near the stop line continues a queue through a gap at the stop line', () => {
    const queueAfterGap = (second: Values) =>
      new Street()
        .run(20, A, (k) => readings(29, stream(k, 2), stream(k, 2)))
        .run(1, A, () => readings(29, { ...EMPTY, gapS: 4 }, second))
        .queueOn('a');
    expect(queueAfterGap(OCCUPIED)).toBeGreaterThan(5);
    expect(queueAfterGap(EMPTY)).toBeLessThanOrEqual(2);
  });
});

describe('a detector that is reported as undercounting', () => {
  const listReports = (street: Street) => only(eventsOf(street), 'sensors.undercounting');
  const repeat = (serve: (street: Street) => Street, count = 7) =>
    Array.from({ length: count }).reduce<Street>(serve, new Street());
  const countQueue = (street: Street) =>
    street
      .run(2, B, () => [loop('a', OCCUPIED)])
      .run(9, A, (second) => [loop('a', stream(second, 2))]);

  test('stays occupied under several queues, and is reported once with the remedy', () => {
    expect(listReports(repeat((street) => discharge(street, 8)))).toEqual([
      expect.objectContaining({ sensor: 'stopLine a', reason: expect.stringMatching(/lengthM/) }),
    ]);
  });

  test('is not taken for a zone before a blocked exit, once it has counted a queue', () => {
    const counted = countQueue(new Street(junction, [OUT])).run(9, B, () => [loop('a', EMPTY)]);
    const before = countAnnounced(counted);
    expect(countAnnounced(discharge(counted, 20)) - before).toBe(1);
  });

  test('may clear only during amber', () => {
    const serve = (street: Street) =>
      street
        .run(2, B, () => [loop('a', OCCUPIED)])
        .run(8, A, () => [loop('a', OCCUPIED)])
        .run(2, { a: 'amber', b: 'red' }, (second) => [loop('a', second === 0 ? CLEARS : EMPTY)]);
    expect(listReports(repeat(serve))).toHaveLength(1);
  });

  test.each([
    ['a zone with a length', (street: Street) => discharge(street, 8, ZONES)],
    ['a loop that states a short length', (street: Street) => discharge(street, 8, withLength(2))],
    ['a loop under single vehicles', (street: Street) => discharge(street, 2)],
    [
      'a short loop whose exit is sometimes blocked',
      (one: Street) => countQueue(discharge(one, 8)),
    ],
    [
      'a loop under turns that wait for a gap',
      (street: Street) => discharge(street, 8, {}, { a: 'greenPermissive', b: 'green' }),
    ],
  ])('is not %s', (_, serve) => {
    expect(listReports(repeat(serve))).toEqual([]);
  });
});

test('a silent lane is presumed quiet if the lane that shares its green is', () => {
  const [first] = junction.groups;
  const queueOnSilentLane = (stages: Intersection['stages']) => {
    const groups = [...junction.groups, ...(first ? [{ ...first, id: 'c' }] : [])];
    const readings = (second: number) => [
      loop('a', stream(second, 5)),
      loop('b', EMPTY),
      loop('c', second === 0 ? CLEARS : EMPTY),
    ];
    return new Street({ ...junction, groups, stages }).run(120, A, readings).queueOn('b');
  };
  const stageOf = (...green: string[]) => ({ id: green.join(), green });
  expect(queueOnSilentLane([stageOf('a', 'c'), stageOf('b')])).toBeGreaterThanOrEqual(10);
  expect(queueOnSilentLane([stageOf('a'), stageOf('b', 'c')])).toBeLessThanOrEqual(5);
});
