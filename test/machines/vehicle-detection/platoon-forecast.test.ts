/**
 * Shows which departures a node forecasts for its neighbours, and which vehicles it expects from
 * their forecasts.
 */
import { describe, expect, test } from 'vitest';
import { planNextStage } from '../../../machines/signal-control/adaptive-planner.ts';
import {
  advancePlatoons,
  applyForecast,
  expectedFromNeighbours,
  type Forecast,
  forecastDepartures,
  type Platoon,
} from '../../../machines/vehicle-detection/platoon-forecast.ts';
import type { TrafficEstimate } from '../../../machines/vehicle-detection/traffic-estimate.ts';
import type { Read } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import { junction, traffic } from '../signal-control/traffic-estimates.ts';

/**
 * A street of 400 m to `y` and one from there, at 36 km/h: an unhindered vehicle drives at 9.5 m/s.
 */
const links: readonly Link[] = [
  { from: 'x', to: 'y', lengthM: 400, speedMps: 10, fromGroups: ['a'] },
  { from: 'y', to: 'x', lengthM: 400, speedMps: 10, toGroups: ['a', 'b'] },
  { from: 'w', to: 'x', lengthM: 400, speedMps: 10, toGroups: ['b'] },
];
const here: Intersection = { ...junction, id: 'x' };
const street = { intersection: here, links };
const loops: Read = {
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
  const told = (expected: TrafficEstimate, a: 'green' | 'amber' | 'red') =>
    forecastDepartures(street, { expected, lamps: { a, b: 'red' } });

  test('lists the vehicles at green one after another, with the time of departure', () => {
    expect(told(traffic([0, 0, 5], []), 'green')).toEqual([{ to: 'y', departS: [0, 2, 5] }]);
  });

  test('is empty at amber, at red, and for the green of a group that leads elsewhere', () => {
    expect(told(traffic([0, 0, 5], []), 'amber')).toEqual([]);
    expect(told(traffic([0, 0, 5], []), 'red')).toEqual([]);
    expect(told(traffic([], [0, 0]), 'green')).toEqual([]);
  });

  test('reaches no further than the green is sure to last', () => {
    expect(told(traffic([0, 9.9, 10.1], []), 'green')).toEqual([{ to: 'y', departS: [0, 9.9] }]);
    const queue = Array.from({ length: 20 }, () => 0);
    expect(told(traffic(queue, []), 'green')[0]?.departS).toEqual([0, 2, 4, 6, 8, 10]);
  });

  test('lists no vehicle behind one that waits for another green', () => {
    const lanes = [
      {
        lane: 'A_0',
        vehicles: ['a', 'b', 'a'].map((group) => ({ groups: [group], etaS: 0, waitedS: 0 })),
      },
    ];
    expect(told({ ...traffic([], []), lanes }, 'green')).toEqual([{ to: 'y', departS: [0] }]);
  });
});

const forecast = (...departS: number[]): Forecast => ({
  type: 'arrivals.forecast',
  intersection: 'y',
  streets: [{ to: 'x', departS }],
  full: [],
});
const hear = (platoons: readonly Platoon[], said: Forecast, at: number) =>
  applyForecast(platoons, street, { forecast: said, at });

describe("a neighbour's forecast", () => {
  test('is replaced by its next one, except for vehicles that have already left', () => {
    const first = hear([], forecast(0, 2, 4), 1000);
    expect(first[0]?.departMs).toEqual([1000, 3000, 5000]);
    expect(hear(first, forecast(3), 4000)[0]?.departMs).toEqual([1000, 3000, 7000]);
  });

  test('is withdrawn by an empty one', () => {
    const first = hear([], forecast(0, 2, 4), 1000);
    expect(hear(first, { ...forecast(), streets: [] }, 2000)[0]?.departMs).toEqual([1000]);
  });

  test('is ignored if it is for other intersections', () => {
    const other = { ...forecast(), streets: [{ to: 'z', departS: [1] }] };
    expect(hear([], other, 1000)).toEqual([]);
  });

  test('is ignored if no street leads here from its sender, however many senders there are', () => {
    const liars = Array.from({ length: 1000 }, (_, k) => ({
      ...forecast(1),
      intersection: `liar ${k}`,
    }));
    const heeded = liars.reduce((all, lie) => hear(all, lie, 0), [] as Platoon[]);
    expect(heeded).toEqual([]);
  });

  test('is kept apart from those of other neighbours, and for a limited time', () => {
    const two = hear(hear([], forecast(0), 0), { ...forecast(1), intersection: 'w' }, 0);
    expect(two.map(({ from }) => from)).toEqual(['y', 'w']);
    const later = advancePlatoons(two, { at: 200_000, stepS: 1 });
    expect(later.map(({ departMs }) => departMs)).toEqual([[], []]);
  });
});

describe('a vehicle on its way', () => {
  /**
   * One vehicle leaves every ten seconds for ten minutes, and as many arrive for each group in a
   * second.
   */
  const known = (flows: TrafficEstimate['flows']) => {
    let platoons: readonly Platoon[] = [];
    let at = 0;
    for (let k = 0; k < 600; k += 1) {
      at += 1000;
      if (k % 10 === 0) platoons = hear(platoons, forecast(0), at);
      platoons = advancePlatoons(platoons, { at, stepS: 1 });
    }
    const expected = { flows };
    return {
      at: (later: number, said = forecast(0)) => {
        const heard = hear(platoons, said, at);
        return expectedFromNeighbours(heard, street, {
          expected,
          read: loops,
          at: at + later * 1000,
        });
      },
      platoons,
    };
  };
  const vehicles = (lanes: TrafficEstimate['lanes']) => lanes.flatMap((one) => one.vehicles);
  const all = known([{ group: 'a', perS: 0.1 }]);

  test('is expected shortly before sensors see it, and until they do', () => {
    // 42.1 s from stop line to stop line, of which sensors see the last 5.3 s.
    const etas = (later: number) =>
      vehicles(all.at(later, forecast(5))).map(({ etaS }) => Math.round(etaS));
    expect(etas(30)).not.toContain(17);
    expect(etas(33)).toContain(14);
    for (const later of [10, 20, 30, 40]) {
      for (const etaS of etas(later)) {
        expect(etaS).toBeGreaterThanOrEqual(5);
        expect(etaS).toBeLessThanOrEqual(16);
      }
    }
  });

  test('is expected for the group that recent arrivals needed', () => {
    expect(new Set(vehicles(all.at(0)).flatMap(({ groups }) => groups))).toEqual(new Set(['a']));
  });

  test('is not expected on a street from which no vehicle is known to arrive', () => {
    expect(known([{ group: 'a', perS: 0 }]).at(0)).toEqual([]);
    expect(known([{ group: 'c', perS: 1 }]).at(0)).toEqual([]);
  });

  test('is expected only in the share of announced vehicles that arrived of late', () => {
    const many = forecast(...Array.from({ length: 40 }, (_, k) => k / 10));
    const part = (perS: number) => vehicles(known([{ group: 'a', perS }]).at(32, many)).length;
    expect(part(0.1)).toBeGreaterThanOrEqual(40);
    expect(part(0.05) / part(0.1)).toBeCloseTo(0.5, 1);
  });

  test('is not expected before two minutes of experience', () => {
    const fresh = hear([], forecast(0, 1, 2), 0);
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

  test('gives green to a vehicle on its way in time, as long as none is in sight', () => {
    expect(advised({ ...traffic([], []), coming: coming(4) })).toContain('b');
    expect(advised({ ...traffic([], []), coming: coming(12) })).toBeUndefined();
    expect(advised(traffic([], []))).toBeUndefined();
  });

  test('ignores it as soon as a vehicle is in sight that could lose by it', () => {
    for (const seen of [traffic([4], []), traffic([0, 0], []), traffic([], [9])]) {
      expect(advised({ ...seen, coming: coming(4) })).toEqual(advised(seen));
    }
  });
});
