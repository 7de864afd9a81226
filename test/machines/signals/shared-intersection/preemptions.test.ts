/** Tests which preemptions are active at a shared intersection, and which has precedence. */
import { describe, expect, test } from 'vitest';
import { apply } from '../../../../machines/district/replicated-state/apply-command.ts';
import {
  listPreemptionCalls,
  type ReceivedTimes,
  selectPreemption,
  updateReceivedTimes,
} from '../../../../machines/signals/shared-intersection/preemptions.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { crossing, lastStage, replicatedState } from './four-node-intersection.ts';

const RANKS: Record<string, { local?: number; remote?: number }> = {
  E: { local: 1 },
  W: { remote: 5 },
};
const intersection = {
  ...crossing,
  groups: crossing.groups.map((group) => ({ ...group, preemptRanks: RANKS[group.id] ?? {} })),
};

const select = (state: State, times: ReceivedTimes, now: number) => {
  const query = { intersection, now };
  return selectPreemption(state, listPreemptionCalls(state, times, query), query)?.id;
};

type Call = Extract<Command, { kind: 'preempt.call' }>;
const call = (id: string, more: Partial<Call> = {}): Call => ({
  kind: 'preempt.call',
  id,
  intersection: 'x1',
  group: 'N',
  forS: 60,
  ...more,
});

/**
 * Applies each command at its timestamp. The returned function `at` gives the id of the preemption
 * call that has precedence at a given time.
 */
const applyCalls = (...commands: readonly [nowMs: number, command: Command][]) => {
  let state: State = replicatedState();
  let times: ReceivedTimes = {};
  for (const [now, command] of commands) {
    const context = { state, preemptionsReceivedAt: times };
    state = apply(state, command);
    times = updateReceivedTimes(context, state, {
      type: 'replica.committed',
      index: 1,
      term: 1,
      command,
      at: now,
    });
  }
  return { at: (now: number) => select(state, times, now), state };
};

describe('a preemption', () => {
  test('is timed from its receipt and lasts for the requested duration', () => {
    const { at } = applyCalls([1_000, call('a', { afterS: 5 })]);
    expect([at(5_999), at(6_000), at(65_999), at(66_000)]).toEqual([
      undefined,
      'a',
      'a',
      undefined,
    ]);
  });

  test('keeps its place when it is renewed, and lasts for the new duration', () => {
    const { at } = applyCalls([0, call('a')], [30_000, call('b')], [50_000, call('a')]);
    expect([at(59_999), at(89_999), at(109_999), at(110_000)]).toEqual(['a', 'a', 'a', undefined]);
  });

  test('from a cabinet input takes precedence over earlier calls, and keeps its position when renewed', () => {
    const local = (id: string) => call(id, { isLocal: true });
    const { at, state } = applyCalls(
      ...([
        [0, call('a')],
        [1_000, local('b')],
        [2_000, local('c')],
        [3_000, local('b')],
      ] as [number, Command][]),
    );
    expect(at(4_000)).toBe('b');
    expect(state.preemptions?.map(({ id }) => id)).toEqual(['a', 'b', 'c']);
  });

  test.each<[string, Partial<Call>]>([
    ['cabinet input', { group: 'E', isLocal: true }],
    ['remote call', { group: 'W' }],
  ])('is interrupted by a %s with a lower rank, and then resumes', (_, urgent) => {
    const { at } = applyCalls(
      [0, call('a', { isLocal: true })],
      [20_000, call('b', { ...urgent, forS: 10 })],
    );
    expect([at(19_999), at(20_000), at(30_000)]).toEqual(['a', 'b', 'a']);
  });

  test('with a delay does not interrupt a call of the same rank that started before it', () => {
    const { at } = applyCalls([0, call('a', { afterS: 30 })], [5_000, call('b')]);
    expect([at(30_000), at(65_000)]).toEqual(['b', 'a']);
  });

  test('that is being served keeps its turn on a node that restores a snapshot', () => {
    const { state: logged } = applyCalls([0, call('a')], [0, call('b')]);
    const state = { ...logged, ...replicatedState({ last: lastStage({ call: 'b' }) }) };
    const restored = { type: 'replica.restored', index: 2, term: 1, state, at: 9_000 } as const;
    const times = updateReceivedTimes({ state, preemptionsReceivedAt: {} }, state, restored);
    expect(select(state, times, 9_000)).toBe('b');
  });
});
