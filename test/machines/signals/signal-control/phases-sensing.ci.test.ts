/**
 * Tests the stage controller with sensors. Greens end according to the traffic estimate but never
 * before their minimum, and the next green waits for vehicles inside the intersection. Without
 * sensors, the controller falls back to the plan or to fixed times.
 */
import { describe, expect, test } from 'vitest';
import { seeded } from '../../../transport/seeded-random.ts';
import { findViolations, SensedIntersection } from './sensed-intersection.ts';
import { junction, traffic } from './traffic-estimates.ts';
import { adopt, greensOf, plan, time } from './two-stage-intersection.ts';

const queue = (count: number) => Array.from({ length: count }, () => 0);

describe('adaptive control', () => {
  test('holds a green while vehicles keep arriving for it', () => {
    const site = new SensedIntersection().drive(90, () => traffic([0, 0], []));
    expect(new Set(site.stages)).toEqual(new Set(['A']));
    expect(site.modes).toContain('adaptive');
  });

  test('serves waiting vehicles as soon as the current minimum green has elapsed', () => {
    const site = new SensedIntersection().drive(30, () => traffic([], [0, 0]));
    const [first, second] = greensOf(site.runner);
    expect([first?.stage, second?.stage]).toEqual(['A', 'B']);
    const apartMs = (second?.fromMs ?? 0) - (first?.fromMs ?? 0);
    expect(apartMs).toBeGreaterThanOrEqual(8000);
    expect(apartMs).toBeLessThan(9500);
  });

  test('delays the next green while vehicles are inside the intersection, but only for a few seconds', () => {
    const changeMs = (inside: number) => {
      const site = new SensedIntersection().drive(30, () => traffic([], [0], { inside }));
      const [first, second] = greensOf(site.runner);
      return (second?.fromMs ?? 0) - (first?.fromMs ?? 0);
    };
    const waitedMs = changeMs(1) - changeMs(0);
    expect(waitedMs).toBeGreaterThan(4000);
    expect(waitedMs).toBeLessThan(7500);
  });

  test('rests in the current green while no vehicle is detected, regardless of the plan', () => {
    const site = new SensedIntersection();
    site.runner.send(adopt(plan(20, 20)));
    site.runner.send(time(0));
    site.drive(120, () => traffic([], []));
    expect(greensOf(site.runner)).toHaveLength(1);
  });

  test('causes no safety violation and respects every minimum green for any traffic estimate', () => {
    for (let seed = 1; seed <= 30; seed += 1) {
      const random = seeded(seed);
      const some = () => queue(Math.floor(random() * 6)).map(() => Math.floor(random() * 15));
      const site = new SensedIntersection().drive(120, () =>
        random() < 0.1 ? undefined : traffic(some(), some(), { inside: random() < 0.3 ? 1 : 0 }),
      );
      expect({ seed, unsafe: findViolations(site) }).toEqual({ seed, unsafe: [] });
      expect(site.stages.length).toBeGreaterThan(4);
    }
  });
});

describe('when the sensors stop reporting', () => {
  const lost = { type: 'arrivals.lost', reason: 'test' } as const;
  const expectFallback = (site: SensedIntersection, control: string) => {
    site.drive(20, () => traffic([], [0, 0])).runner.send(lost);
    site.drive(120, () => undefined);
    expect(site.modes.at(-1)).toBe(control);
    expect(new Set(site.stages.slice(-4))).toEqual(new Set(['A', 'B']));
    expect(findViolations(site)).toEqual([]);
  };

  test('the controller runs coordinated if it has a plan and cluster time', () => {
    const site = new SensedIntersection();
    site.runner.send(adopt(plan(20, 20)));
    site.runner.send(time(0));
    expectFallback(site, 'coordinated');
  });

  test('the controller runs the plan at fixed times if cluster time is unknown', () => {
    const site = new SensedIntersection();
    site.runner.send(adopt(plan(20, 20)));
    expectFallback(site, 'fixed');
  });

  test('the controller runs in free operation if there is no plan', () =>
    expectFallback(new SensedIntersection(), 'free'));

  test('the green ends even if no `arrivals.lost` event is received', () => {
    const site = new SensedIntersection().drive(30, () => traffic([0, 0], []));
    site.drive(30, () => undefined);
    expect(site.stages).toContain('B');
  });
});

describe('when traffic waits longer than predicted', () => {
  const own = {
    id: 'day',
    offsetS: 0,
    steps: [
      { stage: 'A', greenS: 20, splitS: 25 },
      { stage: 'B', greenS: 10, splitS: 15 },
    ],
    timetable: {
      cycleS: 40,
      greens: { a: [{ fromS: 0, untilS: 20 }], b: [{ fromS: 25, untilS: 35 }] },
    },
  };
  /** Returns an estimate with ten vehicles that stay queued at `a` regardless of its lamps. */
  const stoppedQueue = (waitedS: number) => {
    const vehicles = queue(10).map((etaS) => ({ groups: ['a'], etaS, waitedS }));
    return traffic([], [], { lanes: [{ lane: 'A_0', vehicles }] });
  };
  const fallbacksOf = ({ runner }: SensedIntersection) =>
    runner.emitted.flatMap(({ event }) => (event.type === 'phases.doubted' ? [event.forS] : []));

  test('the controller falls back to its own program for ten minutes, then resumes adaptive control', () => {
    const site = new SensedIntersection('adaptive', { ...junction, programs: [own] });
    site.runner.send(time(0));
    site.drive(500, (k) => stoppedQueue(k));
    expect(fallbacksOf(site)).toEqual([600]);
    expect(site.modes.slice(-3)).toEqual(['fixed', 'fixed', 'fixed']);
    expect(new Set(site.stages.slice(-4))).toEqual(new Set(['A', 'B']));
    site.drive(600, () => traffic([], [0]));
    expect(site.modes.at(-1)).toBe('adaptive');
    expect(findViolations(site)).toEqual([]);
  });

  test('the controller stays adaptive if a blocked exit explains the queue', () => {
    const site = new SensedIntersection('adaptive', { ...junction, programs: [own] });
    site.runner.send(time(0));
    site.drive(900, (k) => ({ ...stoppedQueue(k), stuck: k % 60 < 8 ? ['a'] : [] }));
    expect(fallbacksOf(site)).toEqual([]);
    expect(site.modes.at(-1)).toBe('adaptive');
  });

  test.each([
    ['its own program', { ...junction, programs: [own] }, 'fixed'],
    ['free operation, if it has no program or plan,', junction, 'free'],
  ])('the controller runs %s while the estimate is unreliable', (_, intersection, mode) => {
    const site = new SensedIntersection('adaptive', intersection);
    site.runner.send(time(0));
    site.drive(120, () => traffic([0], [], { isUnreliable: true }));
    expect(site.modes.slice(-3)).toEqual([mode, mode, mode]);
    site.drive(60, (k) => (k < 30 ? traffic([0], []) : traffic([], [0])));
    expect(site.modes.at(-1)).toBe('adaptive');
    expect(findViolations(site)).toEqual([]);
  });

  test('adaptive control continues if long waits are predicted or actual waits are short', () => {
    const full = () => {
      const vehicles = queue(60).map((etaS) => ({ groups: ['a'], etaS, waitedS: 90 }));
      return traffic([], [0, 0], { lanes: [{ lane: 'A_0', vehicles }] });
    };
    for (const expected of [full, () => stoppedQueue(20)]) {
      const site = new SensedIntersection('adaptive', { ...junction, programs: [own] });
      expect(fallbacksOf(site.drive(500, expected))).toEqual([]);
    }
  });

  test('an intersection without its own program stays under adaptive control', () => {
    const site = new SensedIntersection('adaptive').drive(500, (k) => stoppedQueue(k));
    expect(fallbacksOf(site)).toEqual([]);
    expect(site.modes.at(-1)).toBe('adaptive');
  });
});

describe('the control mode from the district file', () => {
  test('fixed: sensors have no effect', () => {
    const site = new SensedIntersection('fixed').drive(120, () => traffic([0, 0], []));
    expect(site.modes).not.toContain('adaptive');
    expect(site.stages).toContain('B');
  });

  test('actuated: a green ends at the first gap, or at its maximum', () => {
    const site = new SensedIntersection('actuated');
    site.drive(40, (k) => (k < 20 ? traffic([1], [0]) : traffic([9], [0])));
    expect(site.modes[0]).toBe('actuated');
    expect(site.stages.slice(0, 2)).toEqual(['A', 'B']);
    const [first, second] = greensOf(
      new SensedIntersection('actuated').drive(90, () => traffic([1], [0])).runner,
    );
    expect(((second?.fromMs ?? 0) - (first?.fromMs ?? 0)) / 1000).toBeCloseTo(53, -1);
  });

  test('coordinated: actuated control runs until a plan and cluster time are available', () => {
    const site = new SensedIntersection('coordinated').drive(40, () => traffic([], [0]));
    expect(site.modes.at(-1)).toBe('actuated');
    site.runner.send(adopt(plan(20, 20)));
    site.runner.send(time(0));
    site.drive(90, () => traffic([], [0]));
    expect(site.modes.at(-1)).toBe('coordinated');
  });
});
