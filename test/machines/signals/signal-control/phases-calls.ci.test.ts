/**
 * Tests preemption and priority calls under traffic-actuated control. Also tests that the stage
 * controller ignores the timers of other machines. The assertions hold for any traffic and do not
 * depend on the controller's internal states.
 */
import { describe, expect, test } from 'vitest';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { call, clear, input, priority } from './preemption-events.ts';
import { findViolations, SensedIntersection } from './sensed-intersection.ts';
import { traffic } from './traffic-estimates.ts';
import { greensOf, timing } from './two-stage-intersection.ts';

const queue = (count: number) => Array.from({ length: count }, () => 0);
const none = () => traffic([], []);

/**
 * Returns the time at which the signal group turned green, in ms, or undefined if it is not green.
 */
const greenSince = ({ shown }: SensedIntersection, group: 'a' | 'b'): number | undefined => {
  const isGreen = ({ lamps }: { lamps: Lamps }) => lamps[group] === 'green';
  const last = shown.findLastIndex((one) => !isGreen(one));
  return shown[last + 1]?.t;
};
/** Runs until `group` is green, and returns the elapsed time in ms. */
const untilGreen = (
  site: SensedIntersection,
  group: 'a' | 'b',
  expected: () => ReturnType<typeof traffic>,
) => {
  const sinceMs = site.runner.nowMs;
  for (let k = 0; k < 60 && greenSince(site, group) === undefined; k += 1) site.drive(1, expected);
  return (greenSince(site, group) ?? Number.NaN) - sinceMs;
};
const CHANGE_MS = 3_000;
const STEP_MS = 1_000;

describe('under sensor control', () => {
  const busyA = () => traffic(queue(9), []);
  const busyB = () => traffic([], queue(9));

  test('a preemption for a red group gets green after one stage change, regardless of other traffic', () => {
    const site = new SensedIntersection().drive(30, busyA);
    site.runner.send(call('b'));
    const waitedMs = untilGreen(site, 'b', busyA);
    expect(waitedMs).toBeGreaterThanOrEqual(CHANGE_MS);
    expect(waitedMs).toBeLessThanOrEqual(CHANGE_MS + 2 * STEP_MS);
    expect(site.modes.at(-1)).toBe('preempted');
    expect(findViolations(site)).toEqual([]);
  });

  test('a preemption for the current green holds it until cleared, and sensor control then resumes', () => {
    const site = new SensedIntersection().drive(10, busyA);
    const sinceMs = greenSince(site, 'a');
    site.runner.send(call('a'));
    site.drive(50, busyB);
    expect(greenSince(site, 'a')).toBe(sinceMs);
    site.runner.send(clear('a'));
    expect(untilGreen(site, 'b', busyB)).toBeLessThanOrEqual(CHANGE_MS + 4 * STEP_MS);
    expect(site.modes.at(-1)).toBe('adaptive');
    expect(findViolations(site)).toEqual([]);
  });

  test.each(['before', 'while', 'after'])(
    'a preemption for the ending green keeps or restores it when received %s the lamps start to change',
    (arrival) => {
      const site = new SensedIntersection().drive(20, busyA).drive(1, busyB);
      if (arrival !== 'before') site.drive(1, busyB);
      if (arrival === 'after') site.drive(2, busyB);
      site.runner.send(input('a', true));
      site.drive(20, busyB);
      expect(greenSince(site, 'a')).toBeDefined();
      site.drive(30, busyB);
      expect(greenSince(site, 'a')).toBeDefined();
      expect(findViolations(site)).toEqual([]);
    },
  );

  test('a preemption is served even if the sensors stop reporting', () => {
    const site = new SensedIntersection().drive(20, busyA);
    site.runner.send(call('b'));
    site.runner.send({ type: 'arrivals.lost', reason: 'test' });
    site.drive(10, () => undefined);
    const sinceMs = greenSince(site, 'b');
    expect(sinceMs).toBeDefined();
    site.drive(40, () => undefined);
    expect(greenSince(site, 'b')).toBe(sinceMs);
    expect(findViolations(site)).toEqual([]);
  });

  test('a transit priority call extends its green even though other vehicles are waiting', () => {
    const endedMs = (isCalled: boolean) => {
      const site = new SensedIntersection().drive(10, busyA);
      const sinceMs = greenSince(site, 'a') ?? Number.NaN;
      if (isCalled) site.runner.send(priority('a'));
      site.drive(60, busyB);
      const end = site.shown.find(({ t, lamps }) => t > sinceMs && lamps['a'] !== 'green');
      expect(findViolations(site)).toEqual([]);
      return (end?.t ?? Number.NaN) - sinceMs;
    };
    expect(endedMs(true)).toBeGreaterThan(endedMs(false));
  });

  test('a transit priority call does not wait for all arrivals on the other approach', () => {
    const site = new SensedIntersection().drive(10, busyA);
    site.runner.send(priority('b'));
    expect(untilGreen(site, 'b', busyA)).toBeLessThanOrEqual(15 * STEP_MS);
    expect(site.modes).not.toContain('preempted');
    expect(findViolations(site)).toEqual([]);
  });

  test('a preemption at any time and in any traffic gets green safely within a minimum green and two stage changes', () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      const random = seeded(seed);
      const some = () => queue(Math.floor(random() * 5)).map(() => Math.floor(random() * 15));
      const any = () => traffic(some(), some(), { inside: random() < 0.1 ? 1 : 0 });
      const site = new SensedIntersection().drive(10 + Math.floor(random() * 40), any);
      const group = random() < 0.5 ? 'a' : 'b';
      site.runner.send(call(group));
      const waitedMs = untilGreen(site, group, any);
      expect({ seed, waitedMs: waitedMs <= 23_000 }).toEqual({ seed, waitedMs: true });
      site.drive(30, any);
      expect(greenSince(site, group)).toBeDefined();
      expect({ seed, unsafe: findViolations(site) }).toEqual({ seed, unsafe: [] });
    }
  });
});

describe('a timer of another machine', () => {
  const simulateRun = (seed: number, isDisturbed: boolean) => {
    const random = seeded(seed);
    const some = () => queue(Math.floor(random() * 5)).map(() => Math.floor(random() * 15));
    const site = new SensedIntersection();
    site.onTick = () => {
      if (!isDisturbed) return;
      site.runner.send({ type: 'clock.due', id: 'schedule:turn', atMs: site.runner.nowMs });
    };
    site.drive(90, () => {
      const inside = random() < 0.2 ? 1 : 0;
      return random() < 0.2 ? undefined : traffic(some(), some(), { inside });
    });
    expect(site.stages.length).toBeGreaterThan(3);
    return { shown: site.shown, greens: greensOf(site.runner) };
  };

  test.each([1, 2, 3, 4, 5])('affects neither the lamps nor the reports (seed %i)', (seed) => {
    expect(simulateRun(seed, true)).toEqual(simulateRun(seed, false));
  });
});

test('a new cluster configuration changes the lead time of subsequent sequences', () => {
  const site = new SensedIntersection('fixed').drive(120, none);
  const sequenceLeadMs = timing.sequenceLeadMs + 1_000;
  const leads = () => {
    const shows = site.runner.emitted.flatMap(({ atMs, event }) =>
      event.type === 'lamps.show' ? [atMs] : [],
    );
    return greensOf(site.runner).flatMap(({ fromMs, greenMs }) => {
      const sent = shows.find((atMs) => atMs > fromMs && atMs <= fromMs + greenMs);
      return sent === undefined ? [] : [Math.round(fromMs + greenMs - sent)];
    });
  };
  expect(leads().at(-1)).toBe(timing.sequenceLeadMs);
  site.runner.send({
    type: 'contract.changed',
    timing: { ...timing, sequenceLeadMs },
    former: [],
    changes: [],
  });
  site.drive(120, none);
  expect(leads().at(-1)).toBe(sequenceLeadMs);
});
