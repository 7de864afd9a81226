/**
 * Tests which vehicle departures a node forecasts for neighbouring intersections, and which vehicle
 * arrivals it derives from their forecasts.
 */
import { describe, expect, test } from 'vitest';
import { planNextStage } from '../../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import type { TrafficEstimate } from '../../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import { forecastDepartures } from '../../../../../machines/signals/vehicle-detection/links/departure-forecast.ts';
import {
  advancePlatoons,
  applyForecast,
  expectedFromNeighbours,
  type Forecast,
  type Platoon,
} from '../../../../../machines/signals/vehicle-detection/links/platoon-forecast.ts';
import {
  CROSSING_SENSOR_PREFIX,
  type SensorFrame,
} from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Link } from '../../../../../protocol/district/district.ts';
import { findViolations, SensedIntersection } from '../../signal-control/sensed-intersection.ts';
import { junction, traffic } from '../../signal-control/traffic-estimates.ts';

/** Links of 400 m with a speed limit of 36 km/h, which gives a free-flow speed of 9.5 m/s. */
const links: readonly Link[] = [
  { from: 'x', to: 'y', lengthM: 400, speedMps: 10, fromGroups: ['a'] },
  { from: 'y', to: 'x', lengthM: 400, speedMps: 10, toGroups: ['a', 'b'] },
  { from: 'w', to: 'x', lengthM: 400, speedMps: 10, toGroups: ['b'] },
];
const here: Intersection = { ...junction, id: 'x' };
const street = { intersection: here, links };
const loops: SensorFrame = {
  sensing: 'loops',
  stepS: 1,
  readings: [
    {
      kind: 'loop',
      loop: 'l',
      place: 'advance',
      distanceM: 50,
      lanes: ['W_0'],
      groups: ['a'],
      passed: 0,
      occupancy: 0,
      gapS: 0,
    },
  ],
};

describe('the forecast for a neighbour', () => {
  const departures = (expected: TrafficEstimate, a: 'green' | 'amber' | 'red') =>
    forecastDepartures(street, { expected, lamps: { a, b: 'red' } });

  test('lists the vehicles that have green in order, with their departure times', () => {
    expect(departures(traffic([0, 0, 5], []), 'green')).toEqual([{ to: 'y', departS: [0, 2, 5] }]);
  });

  test('is empty during amber and red, and omits signal groups that lead elsewhere', () => {
    expect(departures(traffic([0, 0, 5], []), 'amber')).toEqual([]);
    expect(departures(traffic([0, 0, 5], []), 'red')).toEqual([]);
    expect(departures(traffic([], [0, 0]), 'green')).toEqual([]);
  });

  test('covers only the period for which the green is certain to last', () => {
    expect(departures(traffic([0, 9.9, 10.1], []), 'green')).toEqual([
      { to: 'y', departS: [0, 9.9] },
    ]);
    const queue = Array.from({ length: 20 }, () => 0);
    expect(departures(traffic(queue, []), 'green')[0]?.departS).toEqual([0, 2, 4, 6, 8, 10]);
  });

  test('omits vehicles behind a vehicle that waits for a different signal group', () => {
    const lanes = [
      {
        lane: 'A_0',
        vehicles: ['a', 'b', 'a'].map((group) => ({ groups: [group], etaS: 0, waitedS: 0 })),
      },
    ];
    expect(departures({ ...traffic([], []), lanes }, 'green')).toEqual([{ to: 'y', departS: [0] }]);
  });
});

const forecast = (...departS: number[]): Forecast => ({
  type: 'arrivals.forecast',
  intersection: 'y',
  streets: [{ to: 'x', departS }],
  full: [],
});
const receive = (platoons: readonly Platoon[], message: Forecast, at: number) =>
  applyForecast(platoons, street, { forecast: message, at });

describe("a neighbour's forecast", () => {
  test('is replaced by the next forecast, except for vehicles that have already departed', () => {
    const first = receive([], forecast(0, 2, 4), 1000);
    expect(first[0]?.departMs).toEqual([1000, 3000, 5000]);
    expect(receive(first, forecast(3), 4000)[0]?.departMs).toEqual([1000, 3000, 7000]);
  });

  test('is withdrawn by an empty forecast', () => {
    const first = receive([], forecast(0, 2, 4), 1000);
    expect(receive(first, { ...forecast(), streets: [] }, 2000)[0]?.departMs).toEqual([1000]);
  });

  test('is ignored if it is for other intersections', () => {
    const other = { ...forecast(), streets: [{ to: 'z', departS: [1] }] };
    expect(receive([], other, 1000)).toEqual([]);
  });

  test('is ignored if there is no link from its sender, regardless of the number of senders', () => {
    const unlinked = Array.from({ length: 1000 }, (_, k) => ({
      ...forecast(1),
      intersection: `liar ${k}`,
    }));
    const accepted = unlinked.reduce((all, message) => receive(all, message, 0), [] as Platoon[]);
    expect(accepted).toEqual([]);
  });

  test('is stored separately for each neighbour, and expires', () => {
    const two = receive(receive([], forecast(0), 0), { ...forecast(1), intersection: 'w' }, 0);
    expect(two.map(({ from }) => from)).toEqual(['y', 'w']);
    const later = advancePlatoons(two, { at: 200_000, stepS: 1 });
    expect(later.map(({ departMs }) => departMs)).toEqual([[], []]);
  });
});

describe('a vehicle announced by a neighbour', () => {
  /**
   * Simulates ten minutes in which a neighbouring intersection forecasts one departing vehicle
   * every ten seconds. `flows` gives the measured arrivals per second for each signal group.
   */
  const withHistory = (flows: TrafficEstimate['flows']) => {
    let platoons: readonly Platoon[] = [];
    let at = 0;
    for (let k = 0; k < 600; k += 1) {
      at += 1000;
      if (k % 10 === 0) platoons = receive(platoons, forecast(0), at);
      platoons = advancePlatoons(platoons, { at, stepS: 1 });
    }
    const expected = { flows };
    return {
      at: (later: number, message = forecast(0)) => {
        const updated = receive(platoons, message, at);
        return expectedFromNeighbours(updated, street, {
          expected,
          read: loops,
          at: at + later * 1000,
        });
      },
      platoons,
    };
  };
  const vehicles = (lanes: TrafficEstimate['lanes']) => lanes.flatMap((one) => one.vehicles);
  const all = withHistory([{ group: 'a', perS: 0.1 }]);

  test('is expected from shortly before it enters sensor range until it does', () => {
    // The trip takes 45.1 s with its start, of which the last 5.3 s are within sensor range.
    const etas = (later: number) =>
      vehicles(all.at(later, forecast(5))).map(({ etaS }) => Math.round(etaS));
    expect(etas(28)).not.toContain(22);
    expect(etas(33)).toContain(17);
    for (const later of [10, 20, 30, 40]) {
      for (const etaS of etas(later)) {
        expect(etaS).toBeGreaterThanOrEqual(5);
        expect(etaS).toBeLessThanOrEqual(20);
      }
    }
  });

  test('is assigned to the signal group that recent arrivals used', () => {
    expect(new Set(vehicles(all.at(0)).flatMap(({ groups }) => groups))).toEqual(new Set(['a']));
  });

  test('is not expected on a street with no measured arrivals', () => {
    expect(withHistory([{ group: 'a', perS: 0 }]).at(0)).toEqual([]);
    expect(withHistory([{ group: 'c', perS: 1 }]).at(0)).toEqual([]);
  });

  test('is weighted by the fraction of announced vehicles that recently arrived', () => {
    const many = forecast(...Array.from({ length: 40 }, (_, k) => k / 10));
    const part = (perS: number) =>
      vehicles(withHistory([{ group: 'a', perS }]).at(32, many)).length;
    expect(part(0.1)).toBeGreaterThanOrEqual(40);
    expect(part(0.05) / part(0.1)).toBeCloseTo(0.5, 1);
  });

  test('is expected earlier with main-street priority', () => {
    const favouring = { links, intersection: { ...here, mainStreetPriority: true } };
    const departure = {
      from: 'y',
      departMs: [0],
      perS: 0.1,
      steps: 600,
      departed: 1,
      receivedMs: 0,
    };
    const count = (neighbourhood: typeof street, at: number) =>
      vehicles(
        expectedFromNeighbours([departure], neighbourhood, {
          expected: { flows: [{ group: 'a', perS: 0.1 }] },
          read: loops,
          at,
        }),
      ).length;
    expect([count(favouring, 9000), count(favouring, 11_000), count(street, 11_000)]).toEqual([
      0, 1, 0,
    ]);
  });

  test('is not expected until two minutes of history are available', () => {
    const fresh = receive([], forecast(0, 1, 2), 0);
    const expected = { flows: [{ group: 'a', perS: 1 }] };
    expect(expectedFromNeighbours(fresh, street, { expected, read: loops, at: 30_000 })).toEqual(
      [],
    );
  });
});

describe('the planner', () => {
  const stage = here.stages.find(({ green }) => green.includes('a'));
  const coming = (etaS: number) => [
    { lane: 'B_0', vehicles: [{ groups: ['b'], etaS, waitedS: 0 }] },
  ];
  const advised = (expected: TrafficEstimate) =>
    stage && planNextStage({ intersection: here, stage, expected, walks: [] })?.green;

  test('gives green to an announced vehicle in time if no vehicle is within sensor range', () => {
    expect(advised({ ...traffic([], []), coming: coming(4) })).toContain('b');
    expect(advised({ ...traffic([], []), coming: coming(12) })).toContain('b');
    expect(advised({ ...traffic([], []), coming: coming(25) })).toBeUndefined();
    expect(advised(traffic([], []))).toBeUndefined();
  });

  const platoon = [
    {
      lane: 'A_0',
      vehicles: [6, 8, 10, 12, 14].map((etaS) => ({ groups: ['a'], etaS, waitedS: 0 })),
    },
  ];

  test('keeps a green for an announced platoon, although a vehicle waits', () => {
    expect(advised(traffic([], [0]))).toContain('b');
    expect(advised(traffic([], [0], { coming: platoon }))).toBeUndefined();
  });

  test('stops a moving vehicle only if that saves more than the cost of a stop', () => {
    expect(advised(traffic([6], [0, 0, 0]))).toBeUndefined();
    expect(advised(traffic([6], Array(10).fill(0)))).toContain('b');
  });

  test('counts no stops against a waiting pedestrian', () => {
    const { lanes } = traffic([6], [0, 0, 0]);
    const crossing = lanes.map((row, k) =>
      k === 0 ? row : { ...row, lane: `${CROSSING_SENSOR_PREFIX}b` },
    );
    expect(advised(traffic([], [], { lanes: crossing }))).toContain('b');
  });

  describe('with a false forecast of a platoon that never arrives', () => {
    const greenS = (
      intersection: Intersection,
      rest: (second: number) => Partial<TrafficEstimate> = () => ({}),
    ) => {
      const site = new SensedIntersection('adaptive', intersection).drive(45, (second) =>
        traffic([], [0], { coming: platoon, ...rest(second) }),
      );
      expect(findViolations(site)).toEqual([]);
      return (
        ((site.shown.find(({ lamps }) => lamps['a'] === 'amber')?.t ?? Infinity) - 100_000) / 1000
      );
    };
    const groups = junction.groups.map((group) => ({ ...group, maxGreenS: 20 }));

    test('holds the green while no limit is reached', () => {
      expect(greenS(junction)).toBeGreaterThan(40);
    });

    test.each([
      ['the maximum green', { ...junction, groups }, {}],
      ['the waiting limit', { ...junction, maxWaitS: 25 }, {}],
      ['a long wait', junction, { overdue: ['b'] }],
      ['the loss of the forecasts', junction, { coming: [] }],
    ])('ends it at %s', (_, intersection, later) => {
      expect(greenS(intersection, (second) => (second < 20 ? {} : later))).toBeLessThan(26);
    });
  });
});
