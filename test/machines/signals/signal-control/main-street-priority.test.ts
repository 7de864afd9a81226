/** With `mainStreetPriority`, adaptive control favours the plan's coordinated groups, within its limits. */
import { describe, expect, test } from 'vitest';
import {
  checkForecast,
  initialForecastCheck,
} from '../../../../machines/signals/signal-control/adaptive/forecast-check.ts';
import {
  planAhead,
  planNextStage,
} from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import type { TrafficView } from '../../../../machines/signals/signal-control/planner/planner-input.ts';
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import { CROSSING_SENSOR_PREFIX } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { findViolations, SensedIntersection } from './sensed-intersection.ts';
import { junction, traffic } from './traffic-estimates.ts';
import { adopt, plan } from './two-stage-intersection.ts';

const favouring: Intersection = { ...junction, mainStreetPriority: true };
const [mainStage, sideStage] = junction.stages as [Stage, Stage];

const announce = (...etasS: number[]) => [
  { lane: 'A_0', vehicles: etasS.map((etaS) => ({ groups: ['a'], etaS, waitedS: 0 })) },
];
const standing = (count: number, waitedS = 10, lane = 'B_0', group = 'b') => ({
  lane,
  vehicles: Array.from({ length: count }, () => ({ groups: [group], etaS: 0, waitedS })),
});

describe('a node with a queue on the side street and a platoon that never arrives', () => {
  const estimate = traffic([], [], { lanes: [standing(6)], coming: announce(6, 9, 12, 15, 18) });

  /** Returns when the main street's first green ends. `later` changes the estimate from 20 s on. */
  const measureEndS = (
    intersection: Intersection,
    {
      coordinated = ['a'],
      later = {},
    }: { coordinated?: string[]; later?: Partial<TrafficEstimate> },
  ) => {
    const site = new SensedIntersection('adaptive', intersection);
    const fixed = plan(30, 30, 40);
    const intersections = fixed.intersections.map((one) =>
      coordinated.length > 0 ? { ...one, coordinated } : one,
    );
    site.runner.send(adopt({ ...fixed, intersections }));
    site.drive(45, (second) => (second < 20 ? estimate : { ...estimate, ...later }));
    expect(findViolations(site)).toEqual([]);
    const end = site.shown.find(({ lamps }) => lamps['a'] === 'amber');
    return ((end?.t ?? Number.POSITIVE_INFINITY) - 100_000) / 1000;
  };

  test('holds the green of the coordinated group', () => {
    expect(measureEndS(favouring, {})).toBeGreaterThan(40);
  });

  test.each([
    ['without the setting', junction, ['a']],
    ['if the plan coordinates nothing', favouring, []],
    ['if the plan coordinates the other street', favouring, ['b']],
  ])('serves the queue at once %s', (_, intersection, coordinated) => {
    expect(measureEndS(intersection, { coordinated })).toBeLessThan(15);
  });

  const pedestrian = standing(1, 1, `${CROSSING_SENSOR_PREFIX}b`);

  test.each([
    ['a long wait', { overdue: ['b'] }],
    ['the loss of the forecasts', { coming: [] }],
    ['the call of a pedestrian', { lanes: [standing(6), pedestrian] }],
  ])('ends the green at %s', (_, later) => {
    const endS = measureEndS(favouring, { later });
    expect(endS).toBeGreaterThan(15);
    expect(endS).toBeLessThan(26);
  });

  test('ends the green by its maximum', () => {
    const groups = junction.groups.map((group) => ({ ...group, maxGreenS: 20 }));
    const startS = 4;
    expect(measureEndS({ ...favouring, groups }, {}) - startS).toBeLessThanOrEqual(20);
  });

  test('ends the green in time for the waiting limit', () => {
    const amberS = 3;
    expect(measureEndS({ ...favouring, maxWaitS: 25 }, {}) + amberS).toBeLessThan(25);
  });
});

describe('the planner', () => {
  const view = (stage: Stage, expected: TrafficEstimate, mainStreet?: string[]): TrafficView => ({
    intersection: favouring,
    stage,
    expected,
    walks: [],
    mainStreet,
  });

  test('serves the side street in a gap between two platoons', () => {
    const expected = traffic([], [], { lanes: [standing(2)], coming: announce(30, 32, 34) });
    expect(planNextStage(view(mainStage, expected, ['a']))).toBe(sideStage);
  });

  test('interrupts a side queue for a platoon, and plans a green that lasts until it has passed', () => {
    const expected = traffic([], [], {
      lanes: [standing(1, 5, 'A_0', 'a'), standing(8)],
      coming: announce(13, 15, 20, 22, 27, 29),
    });
    const [side, main] = planAhead(view(sideStage, expected, ['a']));
    expect(side?.untilS).toBeLessThan(13);
    expect(main?.untilS).toBeGreaterThanOrEqual(29);
    expect(planAhead(view(sideStage, expected))[0]?.untilS).toBeGreaterThan(13);
  });

  test('looks no further ahead than usual while no group is coordinated', () => {
    const far = traffic([], [], { coming: announce(25) });
    expect(planAhead(view(sideStage, far))).toHaveLength(1);
    expect(planAhead(view(sideStage, far, ['a']))).toHaveLength(2);
  });

  test.each([
    ['the side street', ['a'], false],
    ['the main street', ['b'], true],
    ['any street without priority', undefined, true],
  ])(
    'with unpredicted waits on %s (coordinated: %j) falls back: %s',
    (_, mainStreet, fallsBack) => {
      const waiting = view(mainStage, traffic([], [], { lanes: [standing(10, 70)] }), mainStreet);
      const check = Array.from({ length: 40 }, (_, k) => k * 10_000).reduce(
        (before, at) => checkForecast(before, waiting, at),
        initialForecastCheck,
      );
      expect(check.fallbackUntilMs !== null).toBe(fallsBack);
    },
  );
});
