/** The content of SPaT messages for given lamps, forecasts and clocks. */
import { describe, expect, it } from 'vitest';
import { resolveSites, type SiteOptions } from '../../../cli/options/spat-options.ts';
import type { Format } from '../../../gateways/spat/formats.ts';
import { applyLamps, type ShownStates } from '../../../gateways/spat/shown-lamps.ts';
import { type Observation, SpatBuilder } from '../../../gateways/spat/spat-builder.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { ForecastState } from '../../../protocol/cabinet/state-forecast.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { crossroad, crossroads } from '../../e2e/crossroads.ts';

const NOW_MS = 50_000;
/** Two seconds before the end of a leap year. */
const UTC_MS = Date.UTC(2028, 11, 31, 23, 59, 58);

const createBuilder = (format: Format) => {
  const signalGroups = new Map([
    ['NS', 2],
    ['EW', 4],
  ]);
  const identity = { intersection: crossroad(1), region: 7, id: 1, revision: 9, signalGroups };
  return new SpatBuilder(identity, format);
};

/** `NS` has shown `lamps` in turn, the last one for 300 ms. */
const observe = (lamps: readonly Lamp[], forecast?: ForecastState[]): Observation => ({
  nowMs: NOW_MS,
  utcMs: UTC_MS,
  isLocal: () => true,
  driver: {
    states: lamps.reduce<ShownStates>(
      (states, NS) => applyLamps(states, { NS, EW: 'red' }, NOW_MS - 300),
      new Map(),
    ),
    isOrdered: false,
    confirmedMs: NOW_MS - 20,
  },
  lines: forecast
    ? [
        {
          type: 'node.states',
          hostMs: NOW_MS,
          forecast: { isFixedTime: true, groups: [{ group: 'NS', states: forecast }] },
        },
      ]
    : [],
});

const green = (earliestMs: number, latestMs: number) =>
  observe(['green'], [{ lamp: 'green', earliestMs, latestMs }]);
const build = (observation: Observation, format: Format = 'etsi') =>
  createBuilder(format).build(observation).spat;

it.each<[Lamp[], number]>([
  [['dark'], 1],
  [['flashingRed'], 2],
  [['red', 'redAmber'], 4],
  [['green', 'greenPermissive'], 5],
  [['green', 'flashingGreen'], 6],
  [['greenPermissive', 'flashingGreen'], 5],
  [['flashingGreen'], 5],
  [['green', 'flashingGreen', 'amber'], 8],
  [['greenPermissive', 'amber'], 7],
  [['amber'], 7],
  [['flashingAmber'], 9],
])('sends the lamps %j as state %i', (lamps, state) => {
  expect(build(observe(lamps)).states[0]?.eventState).toBe(state);
});

it.each([
  [true, 'off'],
  [false, 'failureMode'],
])('reports dark signals (by order: %s) as %s', (isOrdered, status) => {
  const states = applyLamps(new Map(), { NS: 'dark', EW: 'dark' }, NOW_MS);
  const driver = { states, isOrdered, confirmedMs: NOW_MS };
  expect(build({ ...observe([]), driver }).status).toEqual([status]);
});

describe('times', () => {
  it('follow the stated amber after flash', () => {
    const flashSequence = { entryRedS: 2, exitAmberS: 8, exitRedS: 6 };
    const intersection = { ...crossroad(1), flashSequence };
    const identity = { intersection, region: 7, id: 1, revision: 9, signalGroups: new Map() };
    const { spat } = new SpatBuilder(identity, 'etsi').build(observe(['flashingAmber', 'amber']));
    expect(spat.states[0]?.timing).toMatchObject({ minEndTime: 57, maxEndTime: 57 });
  });

  it('wrap at the change of the hour', () => {
    expect(build(green(1000, 5000))).toMatchObject({
      moy: 366 * 1440 - 1,
      timeStamp: 58_000,
      states: [{ timing: { minEndTime: 35_990, maxEndTime: 30 } }, {}],
    });
    expect(build(green(2000, 2000)).states[0]?.timing).toMatchObject({
      minEndTime: 0,
      maxEndTime: 0,
    });
  });

  it('never precede the message', () => {
    expect(build(green(-700, 5000)).states[0]?.timing.minEndTime).toBe(35_980);
  });

  it.each<[Format, number, number]>([
    ['etsi', 36_000, 36_000],
    ['j2735', 32_980, 36_111],
  ])('beyond an hour are sent in %s as %i to %i', (format, minEndTime, maxEndTime) => {
    expect(build(green(9e6, 9e6), format).states[0]?.timing).toMatchObject({
      minEndTime,
      maxEndTime,
    });
  });

  it('of an amber are exact without a node', () => {
    expect(build(observe(['green', 'amber'])).states[0]?.timing).toMatchObject({
      minEndTime: 35_987,
      maxEndTime: 35_987,
    });
  });

  it('ignore jitter, but follow a forecast that really widens', () => {
    const [builder, { driver }] = [createBuilder('etsi'), green(0, 0)];
    const latestOf = (ms: number) =>
      builder.build({ ...green(0, ms), driver }).spat.states[0]?.timing.maxEndTime;
    expect([4990, 5010, 5300].map(latestOf)).toEqual([30, 30, 33]);
  });

  describe.each<[Format, number]>([
    ['j2735', 36_111],
    ['j2735-2016', 36_001],
    ['etsi', 36_001],
  ])('in %s are %i', (format, unknown) => {
    const fresh = green(1000, 5000);
    it.each<[string, Observation]>([
      ['without a synchronised clock', { ...fresh, utcMs: undefined }],
      ['without a forecast', observe(['green'])],
      [
        'with an old forecast',
        { ...fresh, lines: fresh.lines.map((line) => ({ ...line, hostMs: NOW_MS - 2100 })) },
      ],
      [
        'if the forecast is for another state',
        observe(['green'], [{ lamp: 'red', earliestMs: 1000 }]),
      ],
      ['if the latest time has passed', green(-900, -300)],
    ])('%s', (_, observation) => {
      expect(build(observation, format).states[0]).toMatchObject({
        eventState: 6,
        timing: { minEndTime: unknown, maxEndTime: unknown },
      });
    });
  });
});

it('has no timestamp without a synchronised clock', () => {
  expect(build({ ...green(0, 0), utcMs: undefined }, 'j2735')).toMatchObject({
    minute: 527_040,
    timeStamp: 65_535,
  });
});

it('sends "unavailable" once the lamp driver has been silent for 250 ms', () => {
  const at = (afterMs: number) => build({ ...green(1000, 5000), nowMs: NOW_MS - 20 + afterMs });
  expect(at(250).states[0]?.eventState).toBe(6);
  const unavailable = { eventState: 0, timing: { minEndTime: 36_001, maxEndTime: 36_001 } };
  expect(at(251)).toMatchObject({
    status: ['failureMode', 'noValidSPATisAvailableAtThisTime'],
    states: [unavailable, unavailable],
  });
});

it('sends "unavailable" for the signal groups of another cabinet', () => {
  const { states } = build({ ...green(0, 0), isLocal: (group) => group === 'NS' });
  expect(states.map(({ eventState }) => eventState)).toEqual([6, 0]);
});

it.each<[Format, number[]]>([
  ['j2735', [1, 1, 2]],
  ['etsi', [9, 9, 9]],
])('numbers revisions in %s as %j', (format, revisions) => {
  const builder = createBuilder(format);
  expect([5000, 5000, 4000].map((ms) => builder.build(green(1000, ms)).spat.revision)).toEqual(
    revisions,
  );
});

describe('signal group numbers', () => {
  const file = crossroads(2, 5007);
  const [vehicles] = crossroad(1).groups;
  const resolve = (options: Partial<SiteOptions>, named = ['x1']) => {
    const intersections = file.intersections.map((one) => ({
      ...one,
      groups: one.groups.map((group) => ({
        ...group,
        number: 2,
        ...(group.id !== vehicles?.id && { kind: 'pedestrian' as const }),
      })),
    }));
    return resolveSites(withDefaults({ ...file, intersections }), named, {
      format: 'etsi',
      ...options,
    });
  };
  const renumber = (group: string, number: number) => ({
    signalGroup: [{ intersection: undefined, value: [group, number] as const }],
  });

  it('keep a crossing apart from the phase with its number', () => {
    expect([...(resolve({})[0]?.identity.signalGroups.values() ?? [])]).toEqual([2, 102]);
    expect(resolve(renumber('EW', 22))[0]?.identity.signalGroups.get('EW')).toBe(22);
  });

  it('are checked', () => {
    expect(() => resolve(renumber('EW', 2))).toThrow('is also that of NS');
    expect(() => resolve(renumber('walk', 3))).toThrow('available groups: NS, EW');
    expect(() => resolve({}, ['x9'])).toThrow('available intersections: x1, x2');
  });
});
