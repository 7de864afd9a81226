/** Tests how adaptive control with loops protects the green of a saturated lane. */

import { describe, expect, test } from 'vitest';
import { listHeldGroups } from '../../../machines/signal-control/congestion-policy.ts';
import { chooseAdaptiveStage } from '../../../machines/signal-control/stage-request.ts';
import { arrivalsMachine } from '../../../machines/vehicle-detection/arrivals.ts';
import type { LoopReading, SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { MachineRunner, only } from '../machine-runner.ts';
import { junction, traffic } from '../signal-control/traffic-estimates.ts';

/** The program gives each signal group 27 s of green in a cycle of 60 s. */
const program = {
  id: 'day',
  offsetS: 0,
  steps: junction.stages.map(({ id }) => ({ stage: id, greenS: 27, splitS: 30 })),
};
const timed: Intersection = {
  ...junction,
  groups: junction.groups.map((group) => ({
    ...group,
    movements: [{ link: 0, from: group.id, to: 'exit' }],
  })),
  programs: [program],
};

type Values = Pick<LoopReading, 'passed' | 'occupancy' | 'gapS'>;
const STANDING = (): Values => ({ passed: 0, occupancy: 1, gapS: 0 });
const FLOWING = (second: number): Values => ({ passed: second % 2, occupancy: 0.5, gapS: 0.5 });
const EMPTY = (second: number): Values => ({ passed: 0, occupancy: 0, gapS: second + 1 });

/** The stop-line loop of signal group `a`. */
class Lane {
  readonly #runner;
  readonly #source;

  constructor(intersection = timed, source: Partial<SensorFrame> = {}) {
    this.#runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
    this.#source = source;
  }

  run(seconds: number, a: 'green' | 'red', valuesAt: (second: number) => Values): this {
    this.#runner.send({ type: 'lamps.shown', lamps: { a, b: 'red' } });
    const site = { loop: 'a', distanceM: 2, lanes: ['a'], groups: ['a'] };
    for (let second = 0; second < seconds; second += 1) {
      const reading: LoopReading = {
        kind: 'loop',
        place: 'stopLine',
        ...site,
        ...valuesAt(second),
      };
      const frame = { sensing: 'loops' as const, stepS: 1, readings: [reading], ...this.#source };
      this.#runner.pass(1000);
      this.#runner.send({ type: 'sensors.read', ...frame });
    }
    return this;
  }

  /** Runs four cycles of 60 s, each of which begins with its green. */
  cycle(greenS: number): this {
    this.run(1, 'red', STANDING);
    for (let k = 0; k < 4; k += 1)
      this.run(greenS, 'green', FLOWING).run(60 - greenS, 'red', STANDING);
    return this;
  }

  get held() {
    return this.expected && listHeldGroups(timed, this.expected);
  }

  get events() {
    return this.#runner.emitted.map(({ event }) => event);
  }

  get expected() {
    return only(this.events, 'arrivals.expected').at(-1);
  }
}

describe('a queue that discharges', () => {
  const discharging = (redS = 70) =>
    new Lane().run(redS, 'red', STANDING).run(10, 'green', FLOWING);

  test('is left to the planner if it formed recently', () => {
    expect(discharging(30).held).toEqual([]);
  });

  test('keeps its green until the green of the program is over', () => {
    const lane = discharging();
    expect(lane.run(16, 'green', FLOWING).held).toEqual(['a']);
    expect(lane.run(1, 'green', FLOWING).held).toEqual([]);
  });

  test('keeps it across one missed vehicle', () => {
    expect(discharging().run(4, 'green', EMPTY).held).toEqual(['a']);
  });

  test('ends with a gap, and later arrivals do not renew it', () => {
    const lane = discharging().run(5, 'green', EMPTY).run(6, 'green', FLOWING);
    expect(lane.held).toEqual([]);
  });

  test('loses its green when it is blocked', () => {
    expect(discharging().run(5, 'green', STANDING).held).toEqual([]);
  });

  test.each([
    [{}, 'B'],
    [{ discharging: ['a'] }, undefined],
    [{ discharging: ['a'], overdue: ['b'] }, 'B'],
    [{ discharging: ['a'], requestedStage: 'B' }, 'B'],
  ])('overrules only the planner: %j', (rest, next) => {
    const expected = traffic([], [0, 0, 0], rest);
    const view = { intersection: timed, stage: timed.stages[0] as Stage, expected, walks: [] };
    expect(chooseAdaptiveStage(view, 10_000)?.id).toBe(next);
  });
});

test('a queue that never clears starts no fallback, because the program may be overloaded too', () => {
  const { expected } = new Lane().cycle(16);
  expect(expected).toBeDefined();
  expect(expected?.isSaturated).toBeUndefined();
});

describe('an intersection with slow stage changes', () => {
  const greens = { a: [{ fromS: 0, untilS: 18 }], b: [{ fromS: 30, untilS: 57 }] };
  const exact = { ...program, timetable: { cycleS: 60, greens } };
  const slow: Intersection = { ...timed, programs: [exact], intergreensS: { a: { b: 12 } } };

  test('runs its program for the first 15 minutes, without an alarm', () => {
    const lane = new Lane(slow).run(899, 'green', FLOWING);
    expect(lane.expected?.isSaturated).toBe(true);
    expect(lane.run(1, 'green', FLOWING).expected?.isSaturated).toBeUndefined();
    expect(only(lane.events, 'phases.doubted')).toEqual([]);
  });

  test('returns to it at a saturated lane, until 15 minutes after that has cleared', () => {
    const lane = new Lane(slow).run(900, 'green', FLOWING).cycle(26);
    expect(lane.expected?.isSaturated).toBe(true);
    expect(lane.run(900, 'green', EMPTY).expected?.isSaturated).toBe(true);
    expect(lane.run(10, 'green', EMPTY).expected?.isSaturated).toBeUndefined();
  });

  test.each<[string, Partial<Intersection>, Partial<SensorFrame>]>([
    ['intergreens of only 10 s', { intergreensS: { a: { b: 10 } } }, {}],
    ['an actuated program', { programs: [{ ...exact, actuated: true }] }, {}],
    ['actuated control', { control: 'actuated' }, {}],
    ['an external controller', {}, { requestedStage: 'A' }],
    ['no timetable', { programs: [program] }, {}],
    [
      'a crossing',
      { groups: slow.groups.map((one) => (one.id === 'b' ? { ...one, kind: 'pedestrian' } : one)) },
      {},
    ],
    ['a vehicle tracker', {}, { sensing: 'vehicles', readings: [] }],
  ])('does not start on its program if it has %s', (_, changes, source) => {
    const { expected } = new Lane({ ...slow, ...changes }, source).run(10, 'green', FLOWING);
    expect(expected).toBeDefined();
    expect(expected?.isSaturated).toBeUndefined();
  });
});
