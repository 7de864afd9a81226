/**
 * Tests traffic in the journal model: the positions of vehicles and the lanes that they came from.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { layOutCorridors } from '../../simulation/time-space/corridor.ts';
import { History } from '../../visualizer/model/history.ts';
import { TrajectoryReader } from '../../visualizer/model/time-space/trajectories.ts';
import type { TrafficView } from '../../visualizer/model/traffic-view.ts';
import { applyTraffic, interpolateVehicles } from '../../visualizer/model/traffic-view.ts';
import { createDemoDistrict } from '../../visualizer/sources/districts.ts';
import { SimulationRun } from '../../visualizer/sources/simulation-run.ts';

const roads: JournalLine = {
  t: 0,
  node: 'traffic',
  kind: 'roads',
  ordinaryPerHour: 1000,
  roads: [
    { from: 'a', to: 'b', lengthM: 100, lanes: [0, 1] },
    { from: 'b', to: 'c', lengthM: 90, lanes: [2] },
  ],
};
const trafficLine = (t: number, vehicles: number[]): JournalLine => ({
  t,
  node: 'traffic',
  kind: 'traffic',
  perHour: 900,
  came: 9,
  left: 0,
  inside: vehicles.length / 3,
  queue: 0,
  outside: 0,
  vehicles,
});

const applyLines = (...lines: JournalLine[]): TrafficView => {
  let district: TrafficView | undefined;
  for (const line of lines) {
    if (line.kind === 'roads' || line.kind === 'traffic') district = applyTraffic(district, line);
  }
  if (!district) throw new Error('no traffic lines were given');
  return district;
};

describe('between two traffic reports', () => {
  const district = applyLines(
    roads,
    trafficLine(1000, [1, 0, 500, 2, 1, 900, 3, 1, 800]),
    trafficLine(2000, [1, 0, 600, 2, 2, 40, 3, 1, 800, 4, 0, 100]),
  );
  const at = (ms: number) => interpolateVehicles(district, ms);

  test('a moving vehicle is interpolated between its two positions', () => {
    expect(at(2500)[0]).toEqual({ lane: 0, from: undefined, m: 55, isStopped: false });
    expect(at(9000)[0]?.m).toBe(60);
  });

  test('a vehicle that crosses a stop line moves to the next lane and records its previous lane', () => {
    expect(at(2250)[1]).toEqual({ lane: 1, from: undefined, m: 93.5, isStopped: false });
    expect(at(3000)[1]).toEqual({ lane: 2, from: 1, m: 4, isStopped: false });
  });

  test('a stopped vehicle is marked, and a new vehicle is interpolated from the start of its lane', () => {
    expect(at(2500)[2]).toEqual({ lane: 1, from: undefined, m: 80, isStopped: true });
    expect(at(2500)[3]?.m).toBe(5);
  });

  test('a vehicle’s previous lane is retained only while it is near the start of its road', () => {
    const later = applyTraffic(district, trafficLine(3000, [2, 2, 200]) as never);
    expect(later?.cameFrom).toEqual({ 2: 1 });
    const last = later && applyTraffic(later, trafficLine(4000, [2, 2, 400]) as never);
    expect(last?.cameFrom).toEqual({});
  });
});

describe('in a simulation', () => {
  let run: SimulationRun;
  let history: History;
  beforeAll(async () => {
    run = new SimulationRun({ seed: 5, district: createDemoDistrict('arterial') });
    history = new History(run.snapshot);
    await run.run(150_000);
    history.append(run.takeLines());
  });

  test('vehicles enter and leave the network, and demand can be increased', async () => {
    const { traffic } = history.at(150_000);
    expect(traffic?.figures?.left).toBeGreaterThan(20);
    expect(interpolateVehicles(traffic as TrafficView, 150_000).length).toBe(
      traffic?.figures?.inside,
    );
    const perHour = (traffic?.ordinaryPerHour ?? 0) * 2;
    run.act({ kind: 'demand', perHour });
    await run.run(156_000);
    history.append(run.takeLines());
    expect(history.at(156_000).traffic?.figures?.perHour).toBe(perHour);
  });

  test('each direction of a corridor has trajectories of vehicles that move along it and stop at red', () => {
    const district = history.at(150_000);
    const [corridor] = layOutCorridors(district.streets);
    if (!corridor || !district.traffic) throw new Error('no corridor');
    const span = { fromMs: 60_000, toMs: 150_000 };
    const ways = new TrajectoryReader().read(history, corridor, district.traffic, span);
    expect(ways.length).toBe(2);
    ways.forEach((lines, way) => {
      expect(lines.length).toBeGreaterThan(5);
      for (const line of lines) {
        const steps = line.slice(1).map(({ ms, m }, k) => ({
          s: (ms - (line[k]?.ms ?? 0)) / 1000,
          m: (way === 0 ? 1 : -1) * (m - (line[k]?.m ?? 0)),
        }));
        for (const { s, m } of steps) {
          expect(m).toBeGreaterThanOrEqual(-0.1);
          expect(m / s).toBeLessThan(14.2);
        }
      }
      expect(lines.some((line) => line.some(({ m }, k) => k > 0 && m === line[k - 1]?.m))).toBe(
        true,
      );
    });
  });

  test('reading incrementally produces the same trajectories as reading all at once', () => {
    const district = history.at(150_000);
    const [corridor] = layOutCorridors(district.streets);
    if (!corridor || !district.traffic) throw new Error('no corridor');
    const steady = new TrajectoryReader();
    const { traffic } = district;
    for (let toMs = 120_000; toMs < 150_000; toMs += 700) {
      steady.read(history, corridor, traffic, { fromMs: 100_000, toMs });
    }
    const span = { fromMs: 100_000, toMs: 150_000 };
    const once = new TrajectoryReader().read(history, corridor, traffic, span);
    expect(steady.read(history, corridor, traffic, span)).toEqual(once);
  });
});
