/**
 * Tests that the lamp driver accepts every sequence that the stage controller sends, and that no
 * sequence is unsafe. Covers every pair of stages of random intersections, and long runs with late
 * timers and node restarts.
 */

import { describe, expect, test } from 'vitest';
import {
  buildSequence,
  clearanceMs,
  maxGreenMs,
  minGreenMs,
} from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection } from '../../any-intersection.ts';
import { startLateBench } from '../../late-bench.ts';
import { firstGreenOf, greenAfter } from './greens.ts';

const INTERSECTIONS = 150;
const RUN_MS = 240_000;

test('the random intersections are valid and varied', () => {
  const generated = Array.from({ length: INTERSECTIONS }, (_, seed) =>
    anyIntersection(seeded(seed)),
  );
  expect(generated.flatMap(checkIntersection)).toEqual([]);
  expect(
    generated.filter(({ stages }) => stages.some(({ permissive }) => permissive)).length,
  ).toBeGreaterThan(30);
  expect(
    generated.filter(({ groups }) => groups.some(({ redAmberS }) => redAmberS)).length,
  ).toBeGreaterThan(30);
  expect(
    generated.filter(({ groups }) => groups.some(({ flash }) => flash === 'amber')).length,
  ).toBeGreaterThan(30);
});

test('the driver accepts the sequence for every pair of stages, and the safety checker finds no violation', () => {
  for (let seed = 0; seed < INTERSECTIONS; seed += 1) {
    const intersection = anyIntersection(seeded(seed));
    for (const from of intersection.stages) {
      for (const to of intersection.stages) {
        const { clock, driver, checker } = new TestBench(intersection);
        const startMs = clearanceMs(intersection) + 100;
        const now = firstGreenOf(intersection, {
          stage: from,
          fromMs: startMs,
          untilMs: startMs + minGreenMs(intersection, from),
        });
        const greenMs = minGreenMs(intersection, to);
        const next = greenAfter(intersection, now, { stage: to, greenMs });
        const first = buildSequence(intersection, { current: null, next: now });
        const answer = driver.accept({ incarnation: 1, counter: 1, ...first });
        clock.run(now.untilMs - 1);
        const second = buildSequence(intersection, { current: now, next });
        const answers = [answer, driver.accept({ incarnation: 1, counter: 2, ...second })];
        clock.run(next.untilMs + 60_000);
        const { unsafe } = checker.verdict();
        const where = { seed, pair: `${from.id} ${to.id}` };
        expect({ ...where, answers, unsafe }).toEqual({ ...where, answers: [{}, {}], unsafe: [] });
      }
    }
  }
});

test('every timeline ends in red, soon after the last green', () => {
  for (let seed = 0; seed < INTERSECTIONS; seed += 1) {
    const intersection = anyIntersection(seeded(seed));
    const stage = intersection.stages[0] as Intersection['stages'][number];
    const next = firstGreenOf(intersection, { stage, fromMs: 10_000, untilMs: 30_000 });
    const { timelines } = buildSequence(intersection, { current: null, next });
    expect(Object.keys(timelines)).toEqual(intersection.groups.map(({ id }) => id));
    for (const steps of Object.values(timelines)) {
      expect(steps.at(-1)?.lamp).toBe('red');
      expect(steps.at(-1)?.untilMs).toBeLessThan(30_000 + clearanceMs(intersection) + 5000);
    }
  }
});

test('the maximum green of a stage is never less than its minimum green', () => {
  for (let seed = 0; seed < INTERSECTIONS; seed += 1) {
    const intersection = anyIntersection(seeded(seed));
    for (const stage of intersection.stages) {
      expect(maxGreenMs(intersection, stage)).toBeGreaterThanOrEqual(
        minGreenMs(intersection, stage),
      );
    }
  }
});

describe('a long run with late timers', () => {
  test('has no safety violations or rejected sequences, and keeps changing stages', () => {
    for (let seed = 0; seed < 40; seed += 1) {
      const random = seeded(seed);
      const intersection = anyIntersection(random);
      const bench = startLateBench(intersection, random);
      bench.connect();
      bench.advance(RUN_MS);
      const { unsafe } = bench.checker.verdict();
      const refusals = bench.refusals;
      expect({ seed, unsafe, refusals }).toEqual({ seed, unsafe: [], refusals: [] });
      expect(bench.stages.length).toBeGreaterThan(3);
    }
  });

  test('continues safely after the node restarts or the driver falls back to flashing', () => {
    for (let seed = 100; seed < 130; seed += 1) {
      const random = seeded(seed);
      const bench = startLateBench(anyIntersection(random), random);
      bench.advance(30_000 * random());
      for (let incarnation = 0; incarnation < 3; incarnation += 1) {
        bench.connect();
        bench.advance(60_000 * random());
        bench.crashNode();
        bench.startNode();
        bench.advance(40_000 * random() ** 3);
      }
      bench.connect();
      bench.refusals.length = 0;
      bench.advance(120_000);
      const { unsafe } = bench.checker.verdict();
      expect({ seed, unsafe, refusals: bench.refusals }).toEqual({
        seed,
        unsafe: [],
        refusals: [],
      });
      expect(bench.stages.length).toBeGreaterThan(1);
    }
  });
});
