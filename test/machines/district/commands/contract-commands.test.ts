/**
 * Tests how each command for the cluster configuration (`contract`) changes the replicated state,
 * and when it is rejected.
 */
import { describe, expect, test } from 'vitest';
import { apply } from '../../../../machines/district/replicated-state/apply-command.ts';
import { FORMER_CONTRACTS_MAX } from '../../../../protocol/cluster/timing-change.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import {
  change,
  first,
  prepare,
  problemText,
  ready,
  second,
  stateWith,
  switching,
  third,
  withdraw,
} from '../../cluster/consensus/contract-fixtures.ts';
import { admitting } from '../../cluster/consensus/replica-fixtures.ts';

describe('the cluster configuration', () => {
  test('is not in the replicated state before the first change', () => {
    expect(stateWith().contract).toBeUndefined();
  });

  test('stays active while a change is prepared, and no member is ready initially', () => {
    expect(stateWith(prepare()).contract).toEqual({
      version: 1,
      timing: first,
      former: [],
      longest: { leaseMs: 1100, clockDriftPpmMax: first.clockDriftPpmMax },
      next: { timing: second, ready: [] },
    });
  });

  test('is unaffected by a duplicate prepare command, which retains the ready members', () => {
    const state = stateWith(prepare(), ready('a'), prepare());
    expect(state.contract?.next?.ready).toEqual([{ node: 'a', store: 'sa' }]);
    expect(state.contract?.version).toBe(1);
  });

  test('is replaced by the switch, and the former configuration is recorded', () => {
    const { contract } = stateWith(...change());
    expect(contract).toMatchObject({ version: 2, timing: second, former: [first] });
    expect(contract?.next).toBeUndefined();
  });

  test('keeps its timing when the change is withdrawn', () => {
    const { contract } = stateWith(prepare(), ready('a'), withdraw());
    expect(contract).toMatchObject({ version: 2, timing: first, former: [] });
    expect(contract?.next).toBeUndefined();
  });

  test('retains the longest lease permanently, and a limited number of former configurations', () => {
    const steps = Array.from({ length: FORMER_CONTRACTS_MAX + 2 }, (_, k) => ({
      ...first,
      beatMs: 319 - k,
    }));
    const all = [first, second, ...steps, first];
    const state = stateWith(...all.slice(1).flatMap((to, k) => change(to, all[k])));
    expect(state.contract).toMatchObject({ timing: first, longest: { leaseMs: 1100 } });
    // A configuration that becomes active again is removed from the list of former configurations.
    expect(state.contract?.former).toEqual(steps.slice(-FORMER_CONTRACTS_MAX));
  });

  test('is retained when a member is dismissed', () => {
    const state = stateWith(...change(), { kind: 'district.dismiss', node: 'c' });
    expect(state.contract?.timing).toEqual(second);
  });
});

describe('a command is rejected', () => {
  const none = 'no such configuration change is in progress';
  test.each<[string, State, Command, string]>([
    [
      'if it prepares a change from a configuration that is not active',
      stateWith(...change()),
      prepare(third, first),
      'the district uses a different cluster configuration: beatMs 320 → 300, leaseMs 1000 → 1100',
    ],
    [
      'if it prepares a change while another is in progress',
      stateWith(prepare()),
      prepare(third),
      'another configuration change is in progress: beatMs 320 → 300, leaseMs 1000 → 1100',
    ],
    [
      'if it prepares an invalid configuration',
      stateWith(),
      prepare({ ...first, retryMs: 1000 }),
      'timing.retryMs: must be less than leaseMs, or a lease round expires before it can be retried (is 1000)',
    ],
    ['if it reports readiness while no change is pending', stateWith(), ready('a'), none],
    [
      'if it reports readiness for a different change',
      stateWith(prepare()),
      ready('a', third),
      none,
    ],
    [
      'if it reports readiness for a node that is not a member',
      stateWith(prepare()),
      ready('x'),
      'x with store sx is not a member',
    ],
    [
      'if it reports readiness for a lost store',
      stateWith(prepare()),
      ready('a', second, 'old'),
      'a with store old is not a member',
    ],
    ['if it switches without a prepare phase', stateWith(), switching(), none],
    [
      'if it switches to a configuration other than the prepared one',
      stateWith(prepare()),
      switching(third),
      none,
    ],
    [
      'if it switches after the change was withdrawn',
      stateWith(prepare(), withdraw()),
      switching(),
      none,
    ],
    [
      'a switch to the new configuration is rejected while a member is neither ready nor listed as absent',
      stateWith(prepare(), ready('a')),
      switching(second, 'b'),
      'c has not reported that it is ready',
    ],
    [
      'if it switches after a ready member has rejoined with a new store',
      stateWith(prepare(), ready('a'), ready('b'), ready('c'), admitting('c', 'anew')),
      switching(),
      'c has not reported that it is ready',
    ],
    ['if it withdraws a change that is not pending', stateWith(...change()), withdraw(), none],
  ])('%s', (_, state, command, problem) => {
    expect(problemText(state, command)).toBe(problem);
    expect(apply(state, command)).toBe(state);
  });
});
