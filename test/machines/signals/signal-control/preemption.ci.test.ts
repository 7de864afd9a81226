/** Tests preemption in whole simulated nodes. */
import { describe, expect, test } from 'vitest';
import { only } from '../../machine-runner.ts';
import { call, clear, inGreenOf, input, pass } from './preemption-events.ts';
import { adopt, greensOf, LATE_MS, plan, time } from './two-stage-intersection.ts';

describe('a cabinet preempt input', () => {
  test('needs no leader, plan or cluster time, and holds the green as long as it is active', () => {
    const { runner } = inGreenOf('B');
    runner.send(input('a', true));
    pass(runner, 15_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'A', mode: 'preempted' });
    pass(runner, 15 * 60_000);
    expect(runner.value).toEqual({ green: 'held' });
    expect(
      only(
        runner.emitted.map(({ event }) => event),
        'replica.request',
      ),
    ).toEqual([]);
  });
});

describe('after a preemption', () => {
  test('the intersection resynchronises with its plan and keeps its greens within their bounds', () => {
    const { runner } = inGreenOf('A');
    runner.send(adopt(plan(25, 30, 17)));
    runner.send(time(1234));
    pass(runner, 5 * 60_000);
    runner.send(call('b'));
    pass(runner, 47_000);
    runner.send(clear('b'));
    const sinceMs = runner.nowMs;
    pass(runner, 5 * 60_000);
    const last = greensOf(runner).findLast(({ stage }) => stage === 'A');
    expect(((last?.fromMs ?? 0) + 1234) % 55_000).toBeCloseTo(17_000, 3);
    for (const { stage, greenMs } of greensOf(runner, sinceMs)) {
      expect(greenMs).toBeGreaterThanOrEqual(stage === 'A' ? 5000 + LATE_MS : 8000 + LATE_MS);
      expect(greenMs).toBeLessThanOrEqual(stage === 'A' ? 20_000 + LATE_MS : 30_000);
    }
  });
});
