/** Tests the errors that simulated detection adds to perfect sensor frames. */
import { describe, expect, test } from 'vitest';
import type { Reading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import { parseDetection } from '../../../../studies/drive/detection/detection-spec.ts';
import type { SimulatedFailure } from '../../../../studies/drive/detection/failed-sensors.ts';
import { createFrameFilter } from '../../../../studies/drive/detection/frame-filter.ts';
import { sensingOf } from '../../../../studies/drive/simulator/detection-levels.ts';
import { junction } from '../../../machines/signals/signal-control/traffic-estimates.ts';

const movements = [{ link: 0, from: 'W_0', to: 'E_0' }];
const intersection = {
  id: 'x',
  groups: junction.groups.slice(0, 1).map((one) => ({ ...one, movements })),
};
const served = { lanes: ['W_0'], groups: ['a'] };

/** Returns a frame in which one vehicle is present in every even second, and gone in the next. */
const FRAMES = {
  loops: (second: number): SensorFrame => {
    const passed = second % 2 === 0 ? 1 : 0;
    const values = { ...served, passed, occupancy: passed / 2, gapS: 1.25 - passed };
    const places = ['stopLine', 'advance'] as const;
    return {
      sensing: 'loops',
      stepS: 1,
      readings: places.map((place) => ({
        kind: 'loop',
        loop: place,
        place,
        distanceM: 2,
        ...values,
      })),
      edges: places.flatMap((loop) =>
        passed
          ? [
              { loop, isOn: true, agoS: 0.75 },
              { loop, isOn: false, agoS: 0.25 },
            ]
          : [],
      ),
    };
  },
  lanes: (second: number): SensorFrame => ({
    sensing: 'lanes',
    stepS: 1,
    readings: [
      { kind: 'lane', nearM: 0, farM: 99, ...served, vehicles: 1 - (second % 2), queue: 0 },
    ],
  }),
  vehicles: (second: number): SensorFrame => {
    const place = { place: 'approach', lane: 'W_0', group: 'a', distanceM: 9 } as const;
    const car = { kind: 'vehicle', vehicle: `v${second}`, ...place, speedMps: 9 } as const;
    return { sensing: 'vehicles', stepS: 1, readings: second % 2 === 0 ? [car] : [] };
  },
};

interface Run {
  readonly seconds?: number;
  readonly seed?: number;
  readonly mode?: SimulatedFailure['mode'];
}

const run = (sense: string, { seconds = 2000, seed = 1, mode }: Run = {}) => {
  const detection = parseDetection(sense);
  const lane = { intersection: 'x', scope: 'lane', name: 'W_0', lanes: ['W_0'] } as const;
  const failures = mode ? [{ mode, ...lane }] : [];
  const filter = createFrameFilter({ intersection, detection, failures, seed });
  return Array.from({ length: seconds }, (_, second) =>
    filter(FRAMES[sensingOf(detection.level)](second)),
  );
};

const countOf = (reading: Reading): number => {
  if (reading.kind === 'loop') return reading.place === 'stopLine' ? reading.passed : 0;
  return reading.kind === 'lane' ? reading.vehicles : 1;
};
const countVehicles = (frames: readonly (SensorFrame | undefined)[]): number =>
  frames.flatMap((frame) => frame?.readings ?? []).reduce((sum, one) => sum + countOf(one), 0);

describe.each(['loops', 'lanes', 'vehicles'] as const)('%s', (level) => {
  test('misses the given share of 1000 vehicles, and the seed decides which', () => {
    const sense = `${level},missed=20%`;
    expect(Math.abs(countVehicles(run(sense)) - 800)).toBeLessThan(40);
    const [first, again, other] = [1, 1, 2].map((seed) => run(sense, { seed, seconds: 100 }));
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });

  test('reports false vehicles although it misses all real ones', () => {
    expect(countVehicles(run(`${level},missed=100%`, { seconds: 600 }))).toBe(0);
    const invented = countVehicles(run(`${level},missed=100%,false=180/h`, { seconds: 600 }));
    expect(invented).toBeGreaterThan(15);
    expect(invented).toBeLessThan(150);
  });

  test('delivers each frame after the latency', () => {
    const frames = run(`${level},latency=2`, { seconds: 4 });
    expect(frames).toEqual([undefined, undefined, FRAMES[level](0), FRAMES[level](1)]);
  });

  test('keeps sending frames without vehicles or a failure report while it is dead', () => {
    const frames = run(level, { mode: 'dead', seconds: 10 });
    expect(countVehicles(frames)).toBe(0);
    expect(frames.every((frame) => frame && !frame.failed && !frame.undetected)).toBe(true);
  });

  test('reports one stopped vehicle while it is stuck', () => {
    const stopped = {
      loops: { occupancy: 1, passed: 0 },
      lanes: { queue: 1 },
      vehicles: { speedMps: 0 },
    };
    const frames = run(level, { mode: 'stuck', seconds: 4 });
    for (const frame of frames) expect(frame?.readings[0]).toMatchObject(stopped[level]);
  });
});

test('a missed vehicle leaves no trace in the occupancy, the gap or the edges of a loop', () => {
  const frame = run('loops,missed=100%', { seconds: 5 }).at(-1);
  expect(frame?.readings[0]).toMatchObject({ passed: 0, occupancy: 0, gapS: 5 });
  expect(frame?.edges).toEqual([]);
});

test('stop-line-only removes the advance loops and their edges', () => {
  const [frame] = run('loops,stop-line-only', { seconds: 1 });
  expect(JSON.stringify(frame)).toContain('stopLine');
  expect(JSON.stringify(frame)).not.toContain('advance');
});

test('connected vehicles are marked as such, and missed ones are not', () => {
  expect(run('vehicles,connected=20%')[0]?.connectedOnly).toBe(true);
  expect(run('vehicles,missed=80%')[0]).not.toHaveProperty('connectedOnly');
});

test('only the connected share of vehicles is reported', () => {
  expect(Math.abs(countVehicles(run('vehicles,connected=20%')) - 200)).toBeLessThan(40);
});

test('errors and latency keep the lengths of the loops', () => {
  const detection = parseDetection('existing,missed=50%,false=100/h,latency=1');
  const filter = createFrameFilter({ intersection, detection, failures: [], seed: 1 });
  const lengths = [{ loop: 'stopLine', lengthM: 15 }];
  const frames = [0, 1].map((second) => filter({ ...FRAMES.loops(second), lengths }));
  expect(frames.map((frame) => frame?.lengths)).toEqual([undefined, lengths]);
});
