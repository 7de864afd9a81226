/**
 * Tests preemption and transit signal priority at one intersection, using the terms of NTCIP 1202.
 * A stage change for a call must be as safe as any other stage change.
 */
import { describe, expect, test } from 'vitest';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { only } from '../../machine-runner.ts';
import {
  call,
  callTarget,
  clear,
  committed,
  inGreenOf,
  input,
  lastShow,
  pass,
  priority,
} from './preemption-events.ts';
import {
  adopt,
  type ControllerRunner,
  crossroads,
  greensOf,
  LATE_MS,
  plan,
  ready,
  time,
  timing,
} from './two-stage-intersection.ts';

describe('a preemption for a red signal group', () => {
  test('ends the current green at its minimum, followed by amber and red clearance', () => {
    const { runner, fromMs } = inGreenOf('B');
    runner.send(call('a'));
    pass(runner, 200);
    const endMs = fromMs + 8000 + LATE_MS;
    expect(lastShow(runner)?.timelines['b']?.slice(0, 3)).toEqual([
      { lamp: 'red', untilMs: fromMs },
      { lamp: 'green', untilMs: endMs },
      { lamp: 'amber', untilMs: endMs + 3000 },
    ]);
    expect(lastShow(runner)?.timelines['a']?.slice(0, 2)).toMatchObject([
      { lamp: 'red', untilMs: endMs + 5000 },
      { lamp: 'green' },
    ]);
  });

  test('ends the current green immediately if its minimum has elapsed', () => {
    const { runner } = inGreenOf('B');
    pass(runner, 10_000);
    const atMs = runner.nowMs;
    runner.send(call('a'));
    pass(runner, 200);
    expect((lastShow(runner)?.timelines['b']?.[0]?.untilMs ?? 0) - atMs).toBeLessThan(300);
  });

  test('replaces the next stage even if the stage change has already started', () => {
    const three: Intersection = {
      ...crossroads,
      groups: [...crossroads.groups, { ...crossroads.groups[0], id: 'c' } as never],
      conflicts: [...crossroads.conflicts, ['a', 'c'], ['b', 'c']],
      stages: [...crossroads.stages, { id: 'C', green: ['c'] }],
    };
    const { runner } = inGreenOf('A', three);
    while (runner.value !== 'amber') pass(runner, 100);
    const changedAtMs = runner.nowMs;
    runner.send(call('c'));
    pass(runner, 6000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'C', mode: 'preempted' });
    expect((greensOf(runner).at(-1)?.fromMs ?? 0) - changedAtMs).toBeLessThanOrEqual(5100);
  });

  test('gets a dedicated stage if no stage gives its signal group a protected green', () => {
    const yields: Intersection = {
      ...crossroads,
      conflicts: [],
      yields: [['a', 'b']],
      stages: [{ id: 'AB', green: ['b'], permissive: ['a'] }],
    };
    const { runner } = inGreenOf('AB', yields);
    runner.send(call('a'));
    pass(runner, 20_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'a', mode: 'preempted' });
    runner.send(clear('a'));
    pass(runner, 20_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'AB', mode: 'free' });
  });
});

describe('an active preemption', () => {
  test('holds its green beyond the maximum, using short sequences that expire on their own', () => {
    const { runner } = inGreenOf('A');
    runner.send(call('a'));
    pass(runner, 40_000);
    expect(runner.value).toEqual({ green: 'held' });
    const endMs =
      lastShow(runner)?.timelines['a']?.find(({ lamp }) => lamp === 'green')?.untilMs ?? 0;
    expect(endMs - runner.nowMs).toBeGreaterThanOrEqual(timing.sequenceLeadMs);
    expect(endMs - runner.nowMs).toBeLessThanOrEqual(timing.sequenceLeadMs * 3);
    expect(greensOf(runner)).toHaveLength(1);
  });

  test.each([
    ['is cleared', (runner: ControllerRunner) => runner.send(clear('a'))],
    ['expires', (runner: ControllerRunner) => pass(runner, 21_000)],
  ])('lets the other stages resume soon after it %s', (_, end) => {
    const { runner } = inGreenOf('A');
    runner.send(call('a', { forS: 40 }));
    pass(runner, 20_000);
    end(runner);
    pass(runner, 9000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'B', mode: 'free' });
  });

  test('is not extended by a node that was paused when it expired', () => {
    const { runner } = inGreenOf('A');
    pass(runner, 1500);
    runner.send(call('a', { forS: 30 }));
    pass(runner, 29_200);
    const endsMs = () =>
      lastShow(runner)?.timelines['a']?.find(({ lamp }) => lamp === 'green')?.untilMs;
    const wasMs = endsMs();
    expect(wasMs).toBeGreaterThan(runner.nowMs);
    runner.stall(900);
    pass(runner, 100);
    expect(runner.value).toEqual({ green: 'decided' });
    expect(endsMs()).toBe(wasMs);
  });

  test('is cleared from the log by the node when it expires', () => {
    const { runner } = inGreenOf('A');
    runner.send(call('a', { forS: 10 }));
    pass(runner, 9900);
    const requests = () =>
      only(
        runner.emitted.map(({ event }) => event),
        'replica.request',
      );
    expect(requests()).toEqual([]);
    pass(runner, 200);
    expect(requests()).toMatchObject([{ command: { kind: 'preempt.clear', id: 'ca' } }]);
  });

  test('starts after its delay, measured on the clock of the receiving node', () => {
    const { runner } = inGreenOf('A');
    runner.send(call('a', { afterS: 5 }));
    pass(runner, 4900);
    expect(runner.value).toEqual({ green: 'undecided' });
    pass(runner, 200);
    expect(runner.value).toEqual({ green: 'held' });
  });

  test('is served after earlier preemptions and after all cabinet inputs', () => {
    const { runner } = inGreenOf('A');
    runner.send(call('b'));
    runner.send(call('a'));
    pass(runner, 15_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'B' });
    runner.send(input('a', true));
    pass(runner, 15_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'A' });
    runner.send(input('a', false));
    pass(runner, 15_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'B' });
    runner.send(clear('b'));
    pass(runner, 15_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'A' });
  });

  test('has no effect if a lagging node receives the call and the clear together', () => {
    const { runner } = inGreenOf('B');
    const shows = runner.emitted.length;
    runner.send(call('a'));
    runner.send(clear('a'));
    runner.pass(100);
    const emitted = runner.emitted.slice(shows).map(({ event }) => event);
    expect(only(emitted, 'lamps.show')).toEqual([]);
  });

  test('is restored from a snapshot, and ends if a later snapshot omits it', () => {
    const { runner } = inGreenOf('A');
    const state = { voters: [], members: [] };
    const preemptions = [{ ...callTarget('b'), forS: 60 }];
    runner.send({
      type: 'replica.restored',
      index: 9,
      term: 1,
      state: { ...state, preemptions },
    });
    pass(runner, 15_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'B', mode: 'preempted' });
    runner.send({ type: 'replica.restored', index: 12, term: 1, state });
    pass(runner, 15_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'A', mode: 'free' });
  });

  test('is ignored if it is for another intersection or an unknown signal group', () => {
    const { runner } = inGreenOf('B');
    runner.send(
      committed({ kind: 'preempt.call', ...callTarget('a'), intersection: 'y', forS: 60 }),
    );
    runner.send(call('z'));
    runner.send(input('z', true));
    pass(runner, 5000);
    expect(runner.snapshot.context.calls).toEqual([]);
  });
});

describe('a cabinet preempt input', () => {
  test('is dropped when the driver disconnects, because the driver reports it again on reconnection', () => {
    const { runner } = inGreenOf('A');
    runner.send(input('a', true));
    pass(runner, 1000);
    runner.send({ type: 'lamps.lost', reason: 'gone' });
    expect(runner.snapshot.context.calls).toEqual([]);
  });

  test('gets the first green if it was active before start-up', () => {
    const runner = ready();
    runner.send(input('b', true));
    pass(runner, 15_000);
    expect(greensOf(runner)).toMatchObject([{ stage: 'B', mode: 'preempted' }]);
  });
});

describe('a transit vehicle', () => {
  const inStep = () => {
    const { runner } = inGreenOf('A');
    runner.send(adopt(plan(25, 30)));
    runner.send(time(0));
    pass(runner, 5 * 60_000);
    while (greensOf(runner).at(-1)?.stage !== 'A' || runner.nowMs % 55_000 > 1000)
      pass(runner, 100);
    return runner;
  };
  /** Returns the time within the cycle at which the most recent green of a stage started. */
  const beginOf = (runner: ControllerRunner, stage: string) =>
    (greensOf(runner).findLast((green) => green.stage === stage)?.fromMs ?? 0) % 55_000;

  test('on another approach shortens the current green by at most half of the time above its minimum', () => {
    const runner = inStep();
    runner.send(priority('b'));
    pass(runner, 25_000);
    // The planned green is 20 s and the minimum green is 5.2 s. Transit priority removes half of
    // the difference, which leaves 12.6 s.
    expect(beginOf(runner, 'B')).toBeCloseTo(12_600 + 5000, -2);
  });

  test('extends its own green up to the maximum', () => {
    const runner = inStep();
    pass(runner, 46_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'B', greenMs: 25_000 });
    runner.send(priority('b'));
    pass(runner, 8000);
    // The planned green is 25 s, and the maximum is 30 s.
    expect(runner.snapshot.context.shown?.['b']).toBe('green');
    pass(runner, 8000);
    expect(beginOf(runner, 'A')).toBeCloseTo(5000, -2);
  });

  test.each(['a', 'b'])(
    'has no effect on the timing after two cycles (signal group %s)',
    (group) => {
      const runner = inStep();
      pass(runner, 30_000);
      runner.send(priority(group));
      pass(runner, 3 * 55_000);
      expect(beginOf(runner, 'A')).toBeCloseTo(0, 3);
      expect(runner.snapshot.context.calls).toEqual([]);
    },
  );

  test('shortens a green only once, even before the lamp driver has confirmed that green', () => {
    const runner = ready();
    while (greensOf(runner).length === 0) runner.pass(100);
    runner.pass(50);
    runner.send(priority('b'));
    expect(only(runner.pass(10), 'lamps.show')).toHaveLength(1);
  });

  test('does not preempt, and waits while a preemption is active', () => {
    const { runner } = inGreenOf('A');
    runner.send(call('a'));
    pass(runner, 1000);
    runner.send(priority('b'));
    pass(runner, 30_000);
    expect(runner.value).toEqual({ green: 'held' });
  });
});
