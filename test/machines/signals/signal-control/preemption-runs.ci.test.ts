/**
 * Randomised preemption tests with random intersections, calls for any signal group at any time,
 * and late timers. The lamp driver must reject no sequence, and the safety checker must find no
 * violation. Called groups must get green within the time that safety requires, and every stage
 * must be served again afterwards.
 */
import { describe, expect, test } from 'vitest';
import {
  clearanceMs,
  minGreenMs,
} from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import { TIMER_MARGIN_MS } from '../../../../machines/signals/signal-control/stages/splits.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection, pick, type Random } from '../../any-intersection.ts';
import { startLateBench } from '../../late-bench.ts';

const SEEDS = 60;
const CALLS = 12;
/**
 * Allowance for late timers in the node and the driver, the simulation step size, and the red
 * between two greens of the same signal group.
 */
const SLACK_MS = 1800;

/**
 * Upper bound on the delay from a preemption call to its green: two stage changes plus the longest
 * minimum green.
 */
const longestWaitMs = (intersection: Intersection): number => {
  const redAmberMs = Math.max(...intersection.groups.map(({ redAmberS = 0 }) => redAmberS * 1000));
  const greens = intersection.stages.map(
    (stage) => minGreenMs(intersection, stage) + TIMER_MARGIN_MS,
  );
  return 2 * (clearanceMs(intersection) + redAmberMs) + Math.max(...greens) + SLACK_MS;
};

const call = (intersection: Intersection, id: string, group: string) =>
  ({
    type: 'replica.committed',
    index: 1,
    term: 1,
    command: { kind: 'preempt.call', id, intersection: intersection.id, group, forS: 120 },
  }) as const;
const clear = (id: string) =>
  ({
    type: 'replica.committed',
    index: 1,
    term: 1,
    command: { kind: 'preempt.clear', id },
  }) as const;
const input = (group: string, active: boolean) =>
  ({ type: 'lamps.input', input: 'preempt', group, active }) as const;

const startRun = (seed: number) => {
  const random = seeded(seed);
  const intersection = anyIntersection(random);
  const bench = startLateBench(intersection, random);
  bench.connect();
  bench.advance(30_000 + 20_000 * random());
  return { random, intersection, bench };
};

type Run = ReturnType<typeof startRun>;

/**
 * Runs until a preemption holds signal group `group` in green, and returns the elapsed time in
 * milliseconds. A green that is about to end when the call arrives does not count.
 */
const untilGreen = ({ bench, intersection }: Run, group: string): number => {
  const sinceMs = bench.clock.now();
  const isHeld = () => JSON.stringify(bench.phases()?.value) === '{"green":"held"}';
  while (bench.driver.lamps()[group] !== 'green' || !isHeld()) {
    const waitedMs = bench.clock.now() - sinceMs;
    if (waitedMs > longestWaitMs(intersection)) return Number.POSITIVE_INFINITY;
    bench.advance(50);
  }
  return bench.clock.now() - sinceMs;
};

const expectSafe = (seed: number, { bench }: Run) => {
  const { unsafe } = bench.checker.verdict();
  expect({ seed, unsafe, refusals: bench.refusals }).toEqual({ seed, unsafe: [], refusals: [] });
};

describe('random preemptions', () => {
  test('get green within two stage changes and a minimum green, and hold it while they are active', () => {
    const waits: number[] = [];
    for (let seed = 0; seed < SEEDS; seed += 1) {
      const run = startRun(seed);
      const { random, intersection, bench } = run;
      for (let k = 0; k < CALLS; k += 1) {
        const group = pick(random, intersection.groups).id;
        const isLocal = random() < 0.5;
        bench.send(isLocal ? input(group, true) : call(intersection, 'c', group));
        const waitMs = untilGreen(run, group);
        expect({ seed, k, group, isGreen: waitMs < Number.POSITIVE_INFINITY }).toMatchObject({
          isGreen: true,
        });
        waits.push(waitMs);
        for (let held = 0; held < 20; held += 1) {
          bench.advance(1000 * random());
          expect({ seed, k, lamp: bench.driver.lamps()[group] }).toMatchObject({ lamp: 'green' });
        }
        bench.send(isLocal ? input(group, false) : clear('c'));
        bench.advance(20_000 * random());
      }
      expectSafe(seed, run);
    }
    expect(waits).toHaveLength(SEEDS * CALLS);
  });

  test('cause no safety violation when many are called, replaced and cleared at random times', () => {
    for (let seed = 200; seed < 200 + SEEDS; seed += 1) {
      const run = startRun(seed);
      const { random, intersection, bench } = run;
      for (let k = 0; k < CALLS * 5; k += 1) {
        bench.send(anyCallEvent(random, intersection));
        bench.advance(6_000 * random() ** 2);
      }
      expectSafe(seed, run);
      for (const { id } of intersection.groups) {
        bench.send(clear(id));
        bench.send(input(id, false));
      }
      const mark = bench.stages.length;
      bench.advance(240_000);
      expectSafe(seed, run);
      const changes = bench.stages.slice(mark);
      const lit = new Set(changes.map(({ stage }) => stage));
      const left = intersection.stages.filter(({ id }) => !lit.has(id));
      expect({ seed, left }).toEqual({ seed, left: [] });
      expect(changes.at(-1)?.mode).toBe('free');
    }
  });
});

const anyCallEvent = (random: Random, intersection: Intersection) => {
  const group = pick(random, intersection.groups).id;
  const kind = random();
  if (kind < 0.35) return call(intersection, group, group);
  if (kind < 0.6) return clear(group);
  if (kind < 0.7) return priorityCall(intersection, group);
  return input(group, random() < 0.4);
};

const priorityCall = (intersection: Intersection, group: string) =>
  ({
    type: 'replica.committed',
    index: 1,
    term: 1,
    command: {
      kind: 'priority.call',
      id: `t${group}`,
      intersection: intersection.id,
      group,
      forS: 60,
    },
  }) as const;
