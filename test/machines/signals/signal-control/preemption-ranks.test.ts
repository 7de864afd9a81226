/** Tests the order in which a single-node intersection serves overlapping preemptions. */
import { describe, expect, test } from 'vitest';
import {
  activePreemption,
  applyCallEvent,
  type Call,
  type CallEvent,
} from '../../../../machines/signals/signal-control/stages/preemption-calls.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import type { Preemption } from '../../../../protocol/district/log/log-commands.ts';
import { call, callTarget, inGreenOf, input, lastShow, pass } from './preemption-events.ts';
import { crossroads } from './two-stage-intersection.ts';

const withRanks = (preemptRanks: NonNullable<Group['preemptRanks']>): Intersection => ({
  ...crossroads,
  groups: crossroads.groups.map((group) => (group.id === 'b' ? { ...group, preemptRanks } : group)),
});

const snapshot = (...preemptions: Preemption[]) =>
  ({
    type: 'replica.restored',
    index: 9,
    term: 1,
    state: { voters: [], members: [], preemptions },
  }) as const;
const stored = (group: string) => ({ ...callTarget(group), forS: 60 });
const manual = {
  type: 'orders.changed',
  orders: [{ intersection: 'x', order: 'stage', of: 'A' }],
} as const;

/** Applies one event per second, and returns the signal group that is served at `atS`. */
const servedGroup = (intersection: Intersection, events: readonly object[], atS = 10) => {
  const calls = events.reduce<readonly Call[]>(
    (before, event, k) =>
      applyCallEvent(before, { ...event, at: k * 1000 } as CallEvent, intersection),
    [],
  );
  return activePreemption(calls, atS * 1000)?.group;
};

describe('of two preemptions', () => {
  test.each([
    ['a contact precedes a remote call by default', {}, call('a'), input('b', true)],
    ['a contact with a lower rank is served', { local: 1 }, input('a', true), input('b', true)],
    ['a remote call with a lower rank is served', { remote: 19 }, call('a'), call('b')],
    ['a remote call can outrank a contact', { remote: 9 }, input('a', true), call('b')],
    ['the highest rank precedes a manual stage', { remote: 99 }, manual, call('b')],
  ])('%s, whichever arrives first', (_, ranks, other, urgent) => {
    expect(servedGroup(withRanks(ranks), [other, urgent])).toBe('b');
    expect(servedGroup(withRanks(ranks), [urgent, other])).toBe('b');
  });

  test('with equal ranks, the first to arrive is served, whatever its source', () => {
    const intersection = withRanks({ remote: 10 });
    expect(servedGroup(intersection, [call('b'), input('a', true)])).toBe('b');
    expect(servedGroup(intersection, [input('a', true), call('b')])).toBe('a');
  });

  test('a delayed call interrupts only a higher rank, and only after its delay', () => {
    const events = [call('b', { afterS: 30 }), call('a')];
    const served = (intersection: Intersection) =>
      [29, 30, 61].map((atS) => servedGroup(intersection, events, atS));
    expect(served(crossroads)).toEqual(['a', 'a', 'b']);
    expect(served(withRanks({ remote: 1 }))).toEqual(['a', 'b', 'b']);
  });

  test('from a snapshot, the rank decides, and then the order in the log', () => {
    const events = [snapshot(stored('a'), stored('b'))];
    expect(servedGroup(crossroads, events)).toBe('a');
    expect(servedGroup(withRanks({ remote: 1 }), events)).toBe('b');
  });

  test('a snapshot replaces a known call whose id now belongs to another signal group', () => {
    expect(servedGroup(crossroads, [call('a'), snapshot({ ...stored('a'), group: 'b' })])).toBe(
      'b',
    );
  });
});

test('a contact with a lower rank gets green after one stage change, and the interrupted contact resumes', () => {
  const { runner } = inGreenOf('A', withRanks({ local: 1 }));
  const lampOf = (group: string) =>
    lastShow(runner)?.timelines[group]?.find(({ untilMs }) => untilMs > runner.nowMs)?.lamp;
  runner.send(input('a', true));
  pass(runner, 6_000);
  runner.send(input('b', true));
  pass(runner, 5_500);
  expect(lampOf('b')).toBe('green');
  pass(runner, 15_000);
  expect(lampOf('b')).toBe('green');
  runner.send(input('b', false));
  pass(runner, 5_500);
  expect(lampOf('a')).toBe('green');
  pass(runner, 15_000);
  expect(lampOf('a')).toBe('green');
});
