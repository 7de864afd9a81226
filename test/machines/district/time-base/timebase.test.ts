/** The rules by which a node chooses and corrects its local time. */
import { describe, expect, test } from 'vitest';
import { createActor } from 'xstate';
import { initialState } from '../../../../machines/district/replicated-state/apply-command.ts';
import { applyZoneChange } from '../../../../machines/district/time-base/local-time.ts';
import { correctToMedian } from '../../../../machines/district/time-base/time-base-vote.ts';
import { type Events, timebaseMachine } from '../../../../machines/district/time-base/timebase.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';

const HOUR_MS = 3_600_000;
/** A clock whose UTC is `errorS` ahead, in a zone that is `zoneH` ahead of UTC. */
const clock = (errorS: number, zoneH = 0) => ({
  aheadMs: errorS * 1000 + zoneH * HOUR_MS,
  zoneMs: zoneH * HOUR_MS,
});

test.for([
  ['an error of 0.5 s stays', [0.5, 0.5, 0.5], 0],
  ['a larger one is corrected to the median', [0.4, 0.6, 20], 0.6],
  ['a clock that disagrees is left out', [2, 3, 900], 2],
  ['one wrong clock of two moves nothing', [0, 20], 0],
] as const)("a leader's time: %s", ([, errorsS, expectedS]) => {
  const clocks = errorsS.map((errorS) => clock(errorS));
  expect(correctToMedian(clock(0), clocks, 2)).toEqual(clock(expectedS));
});

test('neither one clock nor two that disagree are a majority', () => {
  const corrected = [[clock(5)], [clock(40), clock(900)]].map((some) =>
    correctToMedian(clock(0), some, 2),
  );
  expect(corrected).toEqual([undefined, undefined]);
});

test("a leader takes the majority's zone, and otherwise keeps its own", () => {
  const correct = (zonesH: number[]) =>
    correctToMedian(
      clock(0, 1),
      zonesH.map((zoneH) => clock(0.2, zoneH)),
      2,
    );
  expect([correct([1, 2, 2]), correct([0, 2, 3])]).toEqual([clock(0, 2), clock(0, 1)]);
});

test("daylight saving time changes only a time in the zone that the host's rules have left", () => {
  const change = { fromMs: HOUR_MS, toMs: 2 * HOUR_MS };
  const changed = [1, 2, 5].map((zoneH) => applyZoneChange(clock(3, zoneH), change));
  expect(changed).toEqual([clock(3, 2), clock(3, 2), clock(3, 5)]);
});

describe('a follower', () => {
  const synced = {
    type: 'timekeeper.synced',
    offsetMs: 500,
    boundMs: 1,
    term: 1,
    isOwn: false,
    local: clock(7, 25),
    at: 0,
  } as const;
  const follow = (...events: Events[]) => {
    const state = initialState([]);
    const actor = createActor(timebaseMachine, {
      input: { timing: lan(), followsPlan: true, state },
    }).start();
    for (const event of [
      { type: 'election.elected', leader: 'a', term: 1, at: 0 } as const,
      synced,
      ...events,
    ])
      actor.send(event);
    const { published } = actor.getSnapshot().context;
    actor.stop();
    return published;
  };

  test('counts from midnight', () => {
    expect(follow()?.offsetMs).toBe(HOUR_MS + 7_500);
  });

  test('does not take a former leader that still tells the time for a leader', () => {
    const lost = { type: 'election.lost', term: 1, reason: 'it has stepped down', at: 1 } as const;
    expect(follow(lost, synced)?.source).toBe('carried');
  });

  test('carries the time on if the leader stops answering', () => {
    const sources = [9_000, 11_000].map((at) => follow({ type: 'clock.sampled', at })?.source);
    expect(sources).toEqual(['leader', 'carried']);
  });
});
