/**
 * Tests the stage controller with sensors. Greens end according to the traffic estimate but never
 * before their minimum, and the next green waits for vehicles inside the intersection. Without
 * sensors, the controller falls back to the plan or to fixed times.
 */
import { describe, expect, test } from 'vitest';
import { seeded } from '../../transport/seeded-random.ts';
import { SensedIntersection, unsafeOf } from './sensed-intersection.ts';
import { junction, traffic } from './traffic-estimates.ts';
import { adopt, greensOf, plan, time } from './two-stage-intersection.ts';

const queue = (count: number) => Array.from({ length: count }, () => 0);

describe('adaptive control', () => {
  test('holds a green while vehicles keep arriving for it', () => {
    const kerb = new SensedIntersection().drive(90, () => traffic([0, 0], []));
    expect(new Set(kerb.stages)).toEqual(new Set(['A']));
    expect(kerb.modes).toContain('adaptive');
  });

  test('serves waiting vehicles as soon as the current minimum green has elapsed', () => {
    const kerb = new SensedIntersection().drive(30, () => traffic([], [0, 0]));
    const [first, second] = greensOf(kerb.play);
    expect([first?.stage, second?.stage]).toEqual(['A', 'B']);
    const apartMs = (second?.fromMs ?? 0) - (first?.fromMs ?? 0);
    expect(apartMs).toBeGreaterThanOrEqual(8000);
    expect(apartMs).toBeLessThan(9500);
  });

  test('delays the next green while vehicles are inside the intersection, but only for a few seconds', () => {
    const changeMs = (inside: number) => {
      const kerb = new SensedIntersection().drive(30, () => traffic([], [0], { inside }));
      const [first, second] = greensOf(kerb.play);
      return (second?.fromMs ?? 0) - (first?.fromMs ?? 0);
    };
    const waitedMs = changeMs(1) - changeMs(0);
    expect(waitedMs).toBeGreaterThan(4000);
    expect(waitedMs).toBeLessThan(7500);
  });

  test('rests in the current green while no vehicle is detected, regardless of the plan', () => {
    const kerb = new SensedIntersection();
    kerb.play.hear(adopt(plan(20, 20)));
    kerb.play.hear(time(0));
    kerb.drive(120, () => traffic([], []));
    expect(greensOf(kerb.play)).toHaveLength(1);
  });

  test('causes no safety violation and respects every minimum green for any traffic estimate', () => {
    for (let seed = 1; seed <= 30; seed += 1) {
      const draw = seeded(seed);
      const some = () => queue(Math.floor(draw() * 6)).map(() => Math.floor(draw() * 15));
      const kerb = new SensedIntersection().drive(120, () =>
        draw() < 0.1 ? undefined : traffic(some(), some(), { inside: draw() < 0.3 ? 1 : 0 }),
      );
      expect({ seed, unsafe: unsafeOf(kerb) }).toEqual({ seed, unsafe: [] });
      expect(kerb.stages.length).toBeGreaterThan(4);
    }
  });
});

describe('when the sensors stop reporting', () => {
  const lost = { type: 'arrivals.lost', reason: 'test' } as const;
  const comesTo = (kerb: SensedIntersection, control: string) => {
    kerb.drive(20, () => traffic([], [0, 0])).play.hear(lost);
    kerb.drive(120, () => undefined);
    expect(kerb.modes.at(-1)).toBe(control);
    expect(new Set(kerb.stages.slice(-4))).toEqual(new Set(['A', 'B']));
    expect(unsafeOf(kerb)).toEqual([]);
  };

  test('the controller runs coordinated if it has a plan and cluster time', () => {
    const kerb = new SensedIntersection();
    kerb.play.hear(adopt(plan(20, 20)));
    kerb.play.hear(time(0));
    comesTo(kerb, 'coordinated');
  });

  test('the controller runs the plan at fixed times if cluster time is unknown', () => {
    const kerb = new SensedIntersection();
    kerb.play.hear(adopt(plan(20, 20)));
    comesTo(kerb, 'fixed');
  });

  test('the controller runs in free operation if there is no plan', () =>
    comesTo(new SensedIntersection(), 'free'));

  test('the green ends even if no `arrivals.lost` event is received', () => {
    const kerb = new SensedIntersection().drive(30, () => traffic([0, 0], []));
    kerb.drive(30, () => undefined);
    expect(kerb.stages).toContain('B');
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
  const standing = (waitedS: number) => {
    const vehicles = queue(10).map((etaS) => ({ groups: ['a'], etaS, waitedS }));
    return traffic([], [], { lanes: [{ lane: 'A_0', vehicles }] });
  };
  const doubts = ({ play }: SensedIntersection) =>
    play.told.flatMap(({ event }) => (event.type === 'phases.doubted' ? [event.forS] : []));

  test('the controller falls back to its own program for ten minutes, then resumes adaptive control', () => {
    const kerb = new SensedIntersection('adaptive', { ...junction, programs: [own] });
    kerb.play.hear(time(0));
    kerb.drive(500, (k) => standing(k));
    expect(doubts(kerb)).toEqual([600]);
    expect(kerb.modes.slice(-3)).toEqual(['fixed', 'fixed', 'fixed']);
    expect(new Set(kerb.stages.slice(-4))).toEqual(new Set(['A', 'B']));
    kerb.drive(600, () => traffic([], [0]));
    expect(kerb.modes.at(-1)).toBe('adaptive');
    expect(unsafeOf(kerb)).toEqual([]);
  });

  test('adaptive control continues if long waits are predicted or actual waits are short', () => {
    const full = () => {
      const vehicles = queue(60).map((etaS) => ({ groups: ['a'], etaS, waitedS: 90 }));
      return traffic([], [0, 0], { lanes: [{ lane: 'A_0', vehicles }] });
    };
    for (const expected of [full, () => standing(20)]) {
      const kerb = new SensedIntersection('adaptive', { ...junction, programs: [own] });
      expect(doubts(kerb.drive(500, expected))).toEqual([]);
    }
  });

  test('an intersection without its own program stays under adaptive control', () => {
    const kerb = new SensedIntersection('adaptive').drive(500, (k) => standing(k));
    expect(doubts(kerb)).toEqual([]);
    expect(kerb.modes.at(-1)).toBe('adaptive');
  });
});

describe('the control mode from the district file', () => {
  test('fixed: sensors have no effect', () => {
    const kerb = new SensedIntersection('fixed').drive(120, () => traffic([0, 0], []));
    expect(kerb.modes).not.toContain('adaptive');
    expect(kerb.stages).toContain('B');
  });

  test('actuated: a green ends at the first gap, or at its maximum', () => {
    const kerb = new SensedIntersection('actuated');
    kerb.drive(40, (k) => (k < 20 ? traffic([1], [0]) : traffic([9], [0])));
    expect(kerb.modes[0]).toBe('actuated');
    expect(kerb.stages.slice(0, 2)).toEqual(['A', 'B']);
    const [first, second] = greensOf(
      new SensedIntersection('actuated').drive(90, () => traffic([1], [0])).play,
    );
    expect(((second?.fromMs ?? 0) - (first?.fromMs ?? 0)) / 1000).toBeCloseTo(53, -1);
  });

  test('coordinated: actuated control runs until a plan and cluster time are available', () => {
    const kerb = new SensedIntersection('coordinated').drive(40, () => traffic([], [0]));
    expect(kerb.modes.at(-1)).toBe('actuated');
    kerb.play.hear(adopt(plan(20, 20)));
    kerb.play.hear(time(0));
    kerb.drive(90, () => traffic([], [0]));
    expect(kerb.modes.at(-1)).toBe('coordinated');
  });
});
