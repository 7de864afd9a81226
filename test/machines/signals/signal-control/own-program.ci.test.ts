/**
 * Tests the fixed-time program of an intersection. For any arrangement of greens, the lamps must
 * follow the program's timetable to the second and return to it after calls. The real lamp driver
 * must reject no sequence, and the safety checker must find no violation.
 */
import { describe, expect, test } from 'vitest';
import { clearanceMs } from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import { ownProgramOf } from '../../../../machines/signals/signal-control/plans/own-program.ts';
import type { Lamp } from '../../../../protocol/cabinet/lamp.ts';
import { computeGreenRuns } from '../../../../protocol/district/cycle-greens.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { withCycleGreens } from '../../any-cycle-greens.ts';
import { pick } from '../../any-intersection.ts';
import { startLateBench } from '../../late-bench.ts';

const SEEDS = 20;
/** Allowance for late timers in the node and the driver, and for the simulation step size. */
const SLACK_MS = 1800;
const time = (offsetMs: number) =>
  ({ type: 'timekeeper.synced', offsetMs, boundMs: 0, term: 1, isOwn: false }) as const;

/**
 * Tolerance around each scheduled lamp change, within which both the old and the new lamp state are
 * accepted.
 */
const LATE_MS = 450;

/**
 * Returns the expected lamp state of a signal group at the given cluster time, or undefined if that
 * time is close to a lamp change.
 */
const lampAt = (intersection: Intersection, id: string, atMs: number): Lamp | undefined => {
  const [program] = intersection.programs ?? [];
  const group = intersection.groups.find((one) => one.id === id);
  if (!program?.timetable || !group)
    throw new Error('expected a timetable and a known signal group');
  const cycleMs = program.timetable.cycleS * 1000;
  const since = (fromS: number) =>
    (((atMs - (program.offsetS + fromS) * 1000) % cycleMs) + cycleMs) % cycleMs;
  for (const { parts, untilS, amberS, isEndless } of computeGreenRuns(program.timetable, group)) {
    for (const { permissive, fromS, untilS: endS } of parts) {
      const left = (endS - fromS) * 1000 - since(fromS);
      if (left > 0) {
        const isSure = left > LATE_MS && since(fromS) > LATE_MS;
        return isSure ? (permissive ? 'greenPermissive' : 'green') : undefined;
      }
    }
    const ended = since(untilS);
    if (!isEndless && ended < amberS * 1000 + LATE_MS) {
      return ended > LATE_MS && ended < amberS * 1000 ? 'amber' : undefined;
    }
  }
  const soon = computeGreenRuns(program.timetable, group).some(({ fromS, redAmberS }) => {
    return cycleMs - since(fromS) < redAmberS * 1000 + LATE_MS;
  });
  return soon ? undefined : 'red';
};

const startRun = (seed: number) => {
  const random = seeded(seed);
  const intersection = withCycleGreens(random);
  const offsetMs = Math.round(1_000_000 * random());
  const bench = startLateBench(intersection, random);
  const expectInStep = (ms: number): number => {
    let compared = 0;
    for (let passed = 0; passed < ms; passed += 500) {
      bench.advance(500);
      const lamps = bench.driver.lamps();
      const nowMs = bench.clock.now() + offsetMs;
      for (const { id } of intersection.groups) {
        const expected = lampAt(intersection, id, nowMs);
        if (!expected) continue;
        compared += 1;
        expect({ seed, id, nowMs, lamp: lamps[id] }).toMatchObject({ lamp: expected });
      }
    }
    return compared;
  };
  const expectSafe = () => {
    const { unsafe } = bench.checker.verdict();
    expect({ seed, unsafe, refusals: bench.refusals }).toEqual({ seed, unsafe: [], refusals: [] });
  };
  return { random, intersection, offsetMs, bench, expectInStep, expectSafe };
};

const cycleMsOf = ({ programs }: Intersection): number =>
  (programs?.[0]?.timetable?.cycleS ?? 0) * 1000;

/**
 * Upper bound on the delay from a preemption call to its green: a stage change that has just
 * started, a minimum green and another stage change.
 */
const longestWaitMs = (intersection: Intersection): number => {
  const changes = ownProgramOf(intersection)?.steps.map(({ changeMs }) => changeMs) ?? [];
  const redAmberMs = Math.max(...intersection.groups.map(({ redAmberS = 0 }) => redAmberS * 1000));
  const greens = intersection.groups.map(({ minGreenS }) => minGreenS * 1000);
  const usualMs = clearanceMs(intersection) + redAmberMs;
  return Math.max(usualMs, ...changes) + Math.max(...greens) + usualMs + SLACK_MS;
};

const preempt = (group: string, active: boolean) =>
  ({ type: 'lamps.input', input: 'preempt', group, active }) as const;
const priorityCall = (intersection: string, group: string) =>
  ({
    type: 'replica.committed',
    index: 1,
    term: 1,
    command: { kind: 'priority.call', id: 't', intersection, group, forS: 60 },
  }) as const;

describe('a program with a timetable', () => {
  test('is followed to the second, even if cluster time is synchronised late', () => {
    for (let seed = 0; seed < SEEDS; seed += 1) {
      const { random, intersection, offsetMs, bench, expectInStep, expectSafe } = startRun(seed);
      const isLate = random() < 0.5;
      if (!isLate) bench.send(time(offsetMs));
      bench.connect();
      bench.advance(90_000 * random());
      if (isLate) bench.send(time(offsetMs));
      const cycleMs = cycleMsOf(intersection);
      bench.advance(2 * cycleMs + 60_000);
      expect(expectInStep(cycleMs)).toBeGreaterThan(10);
      expectSafe();
    }
  });

  test('serves preemptions promptly and resumes afterwards', () => {
    for (let seed = 100; seed < 100 + SEEDS; seed += 1) {
      const { random, intersection, offsetMs, bench, expectInStep, expectSafe } = startRun(seed);
      bench.send(time(offsetMs));
      bench.connect();
      bench.advance(60_000);
      for (let k = 0; k < 6; k += 1) {
        const { id } = pick(random, intersection.groups);
        bench.send(preempt(id, true));
        const longestMs = longestWaitMs(intersection);
        for (let ms = 0; bench.driver.lamps()[id] !== 'green' && ms < longestMs; ms += 100) {
          bench.advance(100);
        }
        expect({ seed, k, lamp: bench.driver.lamps()[id] }).toMatchObject({ lamp: 'green' });
        bench.advance(20_000 * random());
        bench.send(preempt(id, false));
        bench.advance(40_000 * random());
        if (random() < 0.3)
          bench.send(priorityCall(intersection.id, pick(random, intersection.groups).id));
      }
      bench.advance(10 * cycleMsOf(intersection) + 120_000);
      expectSafe();
      expect(expectInStep(cycleMsOf(intersection))).toBeGreaterThan(10);
      expectSafe();
    }
  });
});
