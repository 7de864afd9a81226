/**
 * Tests preemption and transit signal priority at one intersection, using the terms of NTCIP 1202.
 * A stage change for a call must be as safe as any other stage change.
 */
import { describe, expect, test } from 'vitest';
import type { Intersection } from '../../../protocol/district/district.ts';
import { only } from '../play.ts';
import {
  call,
  clear,
  committed,
  inGreenOf,
  input,
  lastShow,
  pass,
  place,
  priority,
} from './preemption-events.ts';
import {
  adopt,
  crossroads,
  greensOf,
  LATE_MS,
  type Playing,
  plan,
  ready,
  time,
  timing,
} from './two-stage-intersection.ts';

describe('a preemption for a red signal group', () => {
  test('ends the current green at its minimum, followed by amber and red clearance', () => {
    const { play, fromMs } = inGreenOf('B');
    play.hear(call('a'));
    pass(play, 200);
    const endMs = fromMs + 8000 + LATE_MS;
    expect(lastShow(play)?.timelines['b']?.slice(0, 2)).toEqual([
      { lamp: 'green', untilMs: endMs },
      { lamp: 'amber', untilMs: endMs + 3000 },
    ]);
    expect(lastShow(play)?.timelines['a']?.slice(0, 2)).toMatchObject([
      { lamp: 'red', untilMs: endMs + 5000 },
      { lamp: 'green' },
    ]);
  });

  test('ends the current green immediately if its minimum has elapsed', () => {
    const { play } = inGreenOf('B');
    pass(play, 10_000);
    const atMs = play.nowMs;
    play.hear(call('a'));
    pass(play, 200);
    expect((lastShow(play)?.timelines['b']?.[0]?.untilMs ?? 0) - atMs).toBeLessThan(300);
  });

  test('replaces the next stage even if the stage change has already started', () => {
    const three: Intersection = {
      ...crossroads,
      groups: [...crossroads.groups, { ...crossroads.groups[0], id: 'c' } as never],
      conflicts: [...crossroads.conflicts, ['a', 'c'], ['b', 'c']],
      stages: [...crossroads.stages, { id: 'C', green: ['c'] }],
    };
    const { play } = inGreenOf('A', three);
    while (play.value !== 'amber') pass(play, 100);
    const changedAtMs = play.nowMs;
    play.hear(call('c'));
    pass(play, 6000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'C', mode: 'preempted' });
    expect((greensOf(play).at(-1)?.fromMs ?? 0) - changedAtMs).toBeLessThanOrEqual(5100);
  });

  test('gets a dedicated stage if no stage gives its signal group a protected green', () => {
    const yields: Intersection = {
      ...crossroads,
      conflicts: [],
      yields: [['a', 'b']],
      stages: [{ id: 'AB', green: ['b'], permissive: ['a'] }],
    };
    const { play } = inGreenOf('AB', yields);
    play.hear(call('a'));
    pass(play, 20_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'a', mode: 'preempted' });
    play.hear(clear('a'));
    pass(play, 20_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'AB', mode: 'free' });
  });
});

describe('an active preemption', () => {
  test('holds its green beyond the maximum, using short sequences that expire on their own', () => {
    const { play } = inGreenOf('A');
    play.hear(call('a'));
    pass(play, 40_000);
    expect(play.value).toEqual({ green: 'held' });
    const endMs = lastShow(play)?.timelines['a']?.[1]?.untilMs ?? 0;
    expect(endMs - play.nowMs).toBeGreaterThanOrEqual(timing.sequenceLeadMs);
    expect(endMs - play.nowMs).toBeLessThanOrEqual(timing.sequenceLeadMs * 3);
    expect(greensOf(play)).toHaveLength(1);
  });

  test.each([
    ['is cleared', (play: Playing) => play.hear(clear('a'))],
    ['expires', (play: Playing) => pass(play, 21_000)],
  ])('lets the other stages resume soon after it %s', (_, end) => {
    const { play } = inGreenOf('A');
    play.hear(call('a', { forS: 40 }));
    pass(play, 20_000);
    end(play);
    pass(play, 9000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'B', mode: 'free' });
  });

  test('is not extended by a node that was paused when it expired', () => {
    const { play } = inGreenOf('A');
    pass(play, 1500);
    play.hear(call('a', { forS: 30 }));
    pass(play, 29_200);
    const endsMs = () =>
      lastShow(play)?.timelines['a']?.find(({ lamp }) => lamp === 'green')?.untilMs;
    const wasMs = endsMs();
    expect(wasMs).toBeGreaterThan(play.nowMs);
    play.stall(900);
    pass(play, 100);
    expect(play.value).toEqual({ green: 'decided' });
    expect(endsMs()).toBe(wasMs);
  });

  test('is cleared from the log by the node when it expires', () => {
    const { play } = inGreenOf('A');
    play.hear(call('a', { forS: 10 }));
    pass(play, 9900);
    const asked = () =>
      only(
        play.told.map(({ event }) => event),
        'replica.request',
      );
    expect(asked()).toEqual([]);
    pass(play, 200);
    expect(asked()).toMatchObject([{ command: { kind: 'preempt.clear', id: 'ca' } }]);
  });

  test('starts after its delay, measured on the clock of the receiving node', () => {
    const { play } = inGreenOf('A');
    play.hear(call('a', { afterS: 5 }));
    pass(play, 4900);
    expect(play.value).toEqual({ green: 'undecided' });
    pass(play, 200);
    expect(play.value).toEqual({ green: 'held' });
  });

  test('is served after earlier preemptions and after all cabinet inputs', () => {
    const { play } = inGreenOf('A');
    play.hear(call('b'));
    play.hear(call('a'));
    pass(play, 15_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'B' });
    play.hear(input('a', true));
    pass(play, 15_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'A' });
    play.hear(input('a', false));
    pass(play, 15_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'B' });
    play.hear(clear('b'));
    pass(play, 15_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'A' });
  });

  test('has no effect if a lagging node receives the call and the clear together', () => {
    const { play } = inGreenOf('B');
    const shows = play.told.length;
    play.hear(call('a'));
    play.hear(clear('a'));
    play.pass(100);
    const said = play.told.slice(shows).map(({ event }) => event);
    expect(only(said, 'lamps.show')).toEqual([]);
  });

  test('is restored from a snapshot, and ends if a later snapshot omits it', () => {
    const { play } = inGreenOf('A');
    const state = { voters: [], members: [] };
    const preemptions = [{ ...place('b'), forS: 60 }];
    play.hear({
      type: 'replica.restored',
      index: 9,
      term: 1,
      state: { ...state, preemptions },
    });
    pass(play, 15_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'B', mode: 'preempted' });
    play.hear({ type: 'replica.restored', index: 12, term: 1, state });
    pass(play, 15_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'A', mode: 'free' });
  });

  test('is ignored if it is for another intersection or an unknown signal group', () => {
    const { play } = inGreenOf('B');
    play.hear(committed({ kind: 'preempt.call', ...place('a'), intersection: 'y', forS: 60 }));
    play.hear(call('z'));
    play.hear(input('z', true));
    pass(play, 5000);
    expect(play.snapshot.context.calls).toEqual([]);
  });
});

describe('a cabinet preempt input', () => {
  test('needs no leader, plan or cluster time, and holds the green as long as it is active', () => {
    const { play } = inGreenOf('B');
    play.hear(input('a', true));
    pass(play, 15_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'A', mode: 'preempted' });
    pass(play, 15 * 60_000);
    expect(play.value).toEqual({ green: 'held' });
    expect(
      only(
        play.told.map(({ event }) => event),
        'replica.request',
      ),
    ).toEqual([]);
  });

  test('is dropped when the driver disconnects, because the driver reports it again on reconnection', () => {
    const { play } = inGreenOf('A');
    play.hear(input('a', true));
    pass(play, 1000);
    play.hear({ type: 'lamps.lost', reason: 'gone' });
    expect(play.snapshot.context.calls).toEqual([]);
  });

  test('gets the first green if it was active before start-up', () => {
    const play = ready();
    play.hear(input('b', true));
    pass(play, 15_000);
    expect(greensOf(play)).toMatchObject([{ stage: 'B', mode: 'preempted' }]);
  });
});

describe('after a preemption', () => {
  test('the intersection resynchronises with its plan and keeps its greens within their bounds', () => {
    const { play } = inGreenOf('A');
    play.hear(adopt(plan(25, 30, 17)));
    play.hear(time(1234));
    pass(play, 5 * 60_000);
    play.hear(call('b'));
    pass(play, 47_000);
    play.hear(clear('b'));
    const sinceMs = play.nowMs;
    pass(play, 5 * 60_000);
    const last = greensOf(play).findLast(({ stage }) => stage === 'A');
    expect(((last?.fromMs ?? 0) + 1234) % 55_000).toBeCloseTo(17_000, 3);
    for (const { stage, greenMs } of greensOf(play, sinceMs)) {
      expect(greenMs).toBeGreaterThanOrEqual(stage === 'A' ? 5000 + LATE_MS : 8000 + LATE_MS);
      expect(greenMs).toBeLessThanOrEqual(stage === 'A' ? 20_000 + LATE_MS : 30_000);
    }
  });
});

describe('a transit vehicle', () => {
  const inStep = () => {
    const { play } = inGreenOf('A');
    play.hear(adopt(plan(25, 30)));
    play.hear(time(0));
    pass(play, 5 * 60_000);
    while (greensOf(play).at(-1)?.stage !== 'A' || play.nowMs % 55_000 > 1000) pass(play, 100);
    return play;
  };
  /** Returns the position in the cycle at which the last green of a stage started. */
  const beginOf = (play: Playing, stage: string) =>
    (greensOf(play).findLast((green) => green.stage === stage)?.fromMs ?? 0) % 55_000;

  test('on another approach shortens the current green by at most half of the time above its minimum', () => {
    const play = inStep();
    play.hear(priority('b'));
    pass(play, 25_000);
    // The green lasts its minimum of 5.2 s plus half of the remaining 14.8 s of the planned 20 s.
    expect(beginOf(play, 'B')).toBeCloseTo(12_600 + 5000, -2);
  });

  test('extends its own green up to the maximum', () => {
    const play = inStep();
    pass(play, 46_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'B', greenMs: 25_000 });
    play.hear(priority('b'));
    pass(play, 8000);
    // The planned green is 25 s, and the maximum is 30 s.
    expect(play.snapshot.context.shown?.['b']).toBe('green');
    pass(play, 8000);
    expect(beginOf(play, 'A')).toBeCloseTo(5000, -2);
  });

  test.each(['a', 'b'])(
    'has no effect on the timing after two cycles (signal group %s)',
    (group) => {
      const play = inStep();
      pass(play, 30_000);
      play.hear(priority(group));
      pass(play, 3 * 55_000);
      expect(beginOf(play, 'A')).toBeCloseTo(0, 3);
      expect(play.snapshot.context.calls).toEqual([]);
    },
  );

  test('shortens a green only once, even before the lamp driver has confirmed that green', () => {
    const play = ready();
    while (greensOf(play).length === 0) play.pass(100);
    play.pass(50);
    play.hear(priority('b'));
    expect(only(play.pass(10), 'lamps.show')).toHaveLength(1);
  });

  test('does not preempt, and waits while a preemption is active', () => {
    const { play } = inGreenOf('A');
    play.hear(call('a'));
    pass(play, 1000);
    play.hear(priority('b'));
    pass(play, 30_000);
    expect(play.value).toEqual({ green: 'held' });
  });
});
