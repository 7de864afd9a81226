/**
 * Tests that inactive, stuck and erratic sensors are reported and ignored, and that their signal
 * groups are put on recall.
 */
import { describe, expect, test } from 'vitest';
import { chooseActuatedStage } from '../../../../../machines/signals/signal-control/actuated/actuation.ts';
import { planNextStage } from '../../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import type {
  LaneReading,
  LoopReading,
  Reading,
  Sensing,
} from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { FactOf } from '../../../../../protocol/district/events/event.ts';
import { MachineRunner } from '../../../machine-runner.ts';
import { junction } from '../../signal-control/traffic-estimates.ts';

const MINUTE = 60;

type Expected = FactOf<'arrivals.expected'>;

/** Test harness for an intersection with one kind of sensor. All lamps are red by default. */
class Street {
  readonly #runner = new MachineRunner(arrivalsMachine, {
    id: 'n1',
    intersection: junction,
    links: [],
  });
  readonly #sensing: Sensing;

  constructor(sensing: Sensing, lamps: { a: 'red' | 'green'; b: 'red' | 'green' } = allRed) {
    this.#sensing = sensing;
    this.#runner.send({ type: 'lamps.shown', lamps });
  }

  /** Sends sensor readings at every sampling interval for the given number of seconds. */
  report(seconds: number, readings: (second: number) => Reading[], stepS = 1): void {
    for (let second = 0; second < seconds; second += stepS) {
      this.#runner.pass(stepS * 1000);
      const frame = { sensing: this.#sensing, stepS, readings: readings(second) };
      this.#runner.send({ type: 'sensors.read', ...frame });
    }
  }

  silence(seconds: number): void {
    this.#runner.pass(seconds * 1000);
  }

  get diagnostics() {
    return this.#runner.emitted.flatMap(({ event }) => {
      if (event.type === 'sensors.failed') return [[event.fault, event.sensor, event.groups]];
      return event.type === 'sensors.restored' ? [['restored', event.sensor]] : [];
    });
  }

  get lanes(): Expected['lanes'] {
    const events = this.#runner.emitted.map(({ event }) => event);
    const last = events.findLast((event) => event.type === 'arrivals.expected') as Expected;
    return last.lanes;
  }
}
const allRed = { a: 'red', b: 'red' } as const;

const loop = (rest: Partial<LoopReading> = {}): LoopReading => ({
  kind: 'loop',
  loop: 'w',
  place: 'stopLine',
  distanceM: 2,
  lanes: ['W_0'],
  groups: ['a'],
  passed: 0,
  occupancy: 0,
  gapS: 100,
  ...rest,
});
const stretch = (rest: Partial<LaneReading> = {}): LaneReading => ({
  kind: 'lane',
  nearM: 0,
  farM: 139,
  lanes: ['W_0'],
  groups: ['a'],
  vehicles: 0,
  queue: 0,
  ...rest,
});
const car = (lane: string, group: string, speedMps = 10): Reading => ({
  kind: 'vehicle',
  vehicle: lane,
  place: 'approach',
  lane,
  group,
  distanceM: 60,
  speedMps,
});
/**
 * Returns a generator of sensor readings that reports one vehicle per interval. `seconds` is the
 * length of the interval.
 */
const every =
  (seconds: number, reading: Reading, none: Reading[] = []) =>
  (second: number) =>
    second % seconds === 0 ? [reading] : none;
const silentLoop = [loop()];
const recall = (waitedS: unknown) => [
  { lane: 'recall a', vehicles: [{ groups: ['a'], etaS: 0, waitedS }] },
];

describe('an inactive sensor', () => {
  test('fails after five times its longest gap, and its signal groups are put on recall', () => {
    const street = new Street('loops');
    // The longest gap between vehicles is 79 s, so the sensor is declared faulty after five times
    // that gap (395 s) without a detection.
    street.report(30 * MINUTE, every(80, loop({ passed: 1, occupancy: 0.2 }), silentLoop));
    street.report(350, () => silentLoop);
    expect(street.diagnostics).toEqual([]);
    expect(street.lanes).toEqual([]);
    street.report(10, () => silentLoop);
    expect(street.diagnostics).toEqual([['noActivity', 'w', ['a']]]);
    expect(street.lanes).toEqual(recall(expect.any(Number)));
  });

  test('does not fail in less than five minutes', () => {
    const street = new Street('loops');
    street.report(10 * MINUTE, every(2, loop({ passed: 1, occupancy: 0.2 }), silentLoop));
    street.report(295, () => silentLoop);
    expect(street.diagnostics).toEqual([]);
    street.report(10, () => silentLoop);
    expect(street.diagnostics).toEqual([['noActivity', 'w', ['a']]]);
  });

  test('is restored by its next detection', () => {
    const street = new Street('loops');
    street.report(10 * MINUTE, every(10, loop({ passed: 1, occupancy: 0.2 }), silentLoop));
    street.report(10 * MINUTE, () => silentLoop);
    street.report(1, () => [loop({ occupancy: 1, gapS: 0 })]);
    expect(street.diagnostics.at(-1)).toEqual(['restored', 'w']);
    expect(street.lanes.map(({ lane }) => lane)).toEqual(['W_0']);
  });

  test('does not fail if it has rarely detected a vehicle', () => {
    const street = new Street('loops');
    street.report(60 * MINUTE, () => silentLoop, 10);
    street.report(1, () => [loop({ passed: 1, occupancy: 0.2 })]);
    street.report(60 * MINUTE, () => silentLoop, 10);
    expect(street.diagnostics).toEqual([]);
  });

  test('is identified by its lane under per-vehicle sensing, and other lanes are unaffected', () => {
    const street = new Street('vehicles');
    const other = car('S_0', 'b');
    street.report(10 * MINUTE, every(5, car('W_0', 'a'), [other]));
    street.report(10 * MINUTE, every(5, other));
    expect(street.diagnostics).toEqual([['noActivity', 'W_0', ['a']]]);
    street.report(1, () => [other]);
    expect(street.lanes.map(({ lane }) => lane)).toEqual(['S_0', 'recall a']);
  });

  test('places no call while its signal group is green', () => {
    const street = new Street('loops', { a: 'green', b: 'red' });
    street.report(10 * MINUTE, every(10, loop({ passed: 1, occupancy: 0.2 }), silentLoop));
    street.report(10 * MINUTE, () => silentLoop);
    expect(street.diagnostics).toHaveLength(1);
    expect(street.lanes).toEqual([]);
  });
});

describe('a continuously occupied sensor', () => {
  const covered = () => [loop({ occupancy: 1, gapS: 0 })];

  test('fails after five minutes that include at least one minute of green', () => {
    const street = new Street('loops', { a: 'green', b: 'red' });
    street.report(299, covered);
    expect(street.diagnostics).toEqual([]);
    street.report(1, covered);
    expect(street.diagnostics).toEqual([['maxPresence', 'w', ['a']]]);
  });

  test('does not fail while its signal group stays red', () => {
    const street = new Street('loops');
    street.report(30 * MINUTE, covered, 5);
    expect(street.diagnostics).toEqual([]);
  });

  test('is restored after it has been unoccupied for ten seconds', () => {
    const street = new Street('loops', { a: 'green', b: 'red' });
    street.report(301, covered);
    street.report(9, () => silentLoop);
    street.report(5, covered);
    street.report(9, () => silentLoop);
    expect(street.diagnostics).toHaveLength(1);
    street.report(1, () => silentLoop);
    expect(street.diagnostics.at(-1)).toEqual(['restored', 'w']);
  });
});

describe('a sensor with implausible readings', () => {
  test.each<[string, Sensing, Reading]>([
    ['more vehicles than can pass in a second', 'loops', loop({ passed: 9 })],
    ['more queued vehicles than vehicles in total', 'lanes', stretch({ vehicles: 2, queue: 5 })],
    ['more vehicles than fit on the lane', 'lanes', stretch({ vehicles: 99 })],
    ['an impossible speed', 'vehicles', car('W_0', 'a', 200)],
  ])('fails after three such readings in a short time: %s', (_, sensing, reading) => {
    const street = new Street(sensing);
    street.report(2, () => [reading]);
    expect(street.diagnostics).toEqual([]);
    street.report(2, () => [reading]);
    expect(street.diagnostics).toMatchObject([['erraticCounts', expect.any(String), ['a']]]);
    expect(street.lanes).toEqual(recall(4));
  });

  test('is restored after several minutes of plausible readings', () => {
    const street = new Street('loops');
    street.report(5, () => [loop({ passed: 9 })]);
    street.report(3 * MINUTE, () => silentLoop);
    expect(street.diagnostics).toHaveLength(1);
    street.report(2 * MINUTE, () => silentLoop);
    expect(street.diagnostics.at(-1)).toEqual(['restored', 'w']);
  });

  test('does not fail if such readings are rare', () => {
    const street = new Street('loops');
    street.report(30 * MINUTE, every(2 * MINUTE, loop({ passed: 9 }), silentLoop));
    expect(street.diagnostics).toEqual([]);
  });
});

test('a lane whose advance loop has failed still uses its stop line loop', () => {
  const street = new Street('loops');
  const advance = loop({ loop: 'far', place: 'advance', distanceM: 70, passed: 9 });
  street.report(5, () => [loop({ occupancy: 1, gapS: 0 }), advance]);
  expect(street.diagnostics).toEqual([['erraticCounts', 'far', ['a']]]);
  expect(street.lanes.map(({ lane, vehicles }) => [lane, vehicles.length])).toEqual([['W_0', 1]]);
});

test('a segment that feeds two lanes is still used for the lane whose own sensor works', () => {
  const street = new Street('lanes');
  const both = stretch({ nearM: 139, farM: 200, lanes: ['W_0', 'W_1'], vehicles: 4 });
  const healthy = stretch({ lanes: ['W_1'], groups: ['b'] });
  street.report(5, () => [stretch({ vehicles: 2, queue: 5 }), healthy, both]);
  expect(street.diagnostics).toEqual([['erraticCounts', 'W_0 0', ['a']]]);
  expect(street.lanes.map(({ lane }) => lane)).toEqual(['W_1', 'recall a']);
});

test('a failed sensor remains failed after an outage of all sensors', () => {
  const street = new Street('loops');
  street.report(5, () => [loop({ passed: 9 })]);
  street.silence(MINUTE);
  street.report(1, () => silentLoop);
  expect(street.diagnostics).toHaveLength(1);
  expect(street.lanes).toEqual(recall(expect.any(Number)));
});

test('a signal group on recall gets green under both adaptive and actuated control', () => {
  const [stage] = junction.stages;
  const [, other] = junction.stages;
  if (!stage || !other) throw new Error('expected a junction with two stages');
  const expected = {
    sensing: 'loops' as const,
    stepS: 1,
    flows: [],
    inside: 0,
    stuck: [],
    barred: [],
    overdue: [],
    lanes: [{ lane: 'recall b', vehicles: [{ groups: ['b'], etaS: 0, waitedS: 20 }] }],
  };
  const view = { intersection: junction, stage, expected, walks: [] };
  expect(planNextStage(view)?.id).toBe(other.id);
  expect(chooseActuatedStage(view, () => 5_000).stage?.id).toBe(other.id);
});
