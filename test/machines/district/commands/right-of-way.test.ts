/**
 * Tests how each command for right-of-way leases changes the replicated state, and when the command
 * is rejected.
 */

import { describe, expect, test } from 'vitest';
import {
  computeClearTimeMs,
  computeSettlingTimeMs,
} from '../../../../machines/district/commands/right-of-way.ts';
import { apply } from '../../../../machines/district/replicated-state/apply-command.ts';
import { lan, maxDriftMs, type Timing } from '../../../../protocol/cluster/timing.ts';
import { RIGHT_OF_WAY_KEYS } from '../../../../protocol/cluster/timing-change.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import type { Timescale } from '../../../../protocol/district/log/right-of-way.ts';
import {
  dismiss,
  enter,
  GAP,
  grantAt,
  H,
  type Kind,
  LIT,
  NODES,
  open,
  PPM,
  problemText,
  release,
  spans,
  stateWith,
  UP,
} from './rights-fixtures.ts';
import { admissions, admit } from './rights-intersection.ts';

describe('a node', () => {
  test('registers each new incarnation, and cannot register an older one', () => {
    const state = stateWith(...admissions, enter('n1', 3), enter('n1', 3), enter('n1', 4));
    expect(state.entered).toEqual([{ node: 'n1', incarnation: 4 }]);
    expect(problemText(state, enter('n1', 3))).toBe(
      'a newer incarnation of n1 is already registered (4)',
    );
  });

  test('cannot register unless it serves a shared intersection', () => {
    expect(problemText(stateWith(...admissions), enter('n9'))).toBe(
      'n9 does not serve a shared intersection',
    );
  });

  test('is unregistered when it is dismissed', () => {
    expect(stateWith(...UP, dismiss('n2')).entered?.map(({ node }) => node)).toEqual([
      'n1',
      'n3',
      'n4',
    ]);
  });

  test('a node that holds leases stays registered after its removal, so that an older incarnation cannot register again', () => {
    const state = stateWith(...LIT, enter('n1', 2), dismiss('n1'), admit('n1'));
    expect(problemText(state, enter('n1', 1))).toBe(
      'a newer incarnation of n1 is already registered (2)',
    );
    expect(problemText(state, release())).toBe('this incarnation of n1 is not registered');
  });
});

describe('a timescale', () => {
  const chain = (...opens: Command[]) => stateWith(...LIT, ...opens).timescales?.at(-1)?.related;
  const grown = (ms: number) => maxDriftMs(ms, PPM);

  test('must be newer than all existing timescales', () => {
    expect(problemText(stateWith(...UP), open(1, 2000))).toBe(
      'the leader clock of term 1 is not newer than that of term 1',
    );
  });

  test('after a configuration change, a new leader must use the timing limits of the active cluster configuration', () => {
    const state = stateWith(...UP);
    const [scale] = state.timescales as [Timescale];
    const { horizonMs, clockBoundMs, driftPpm } = scale;
    const inForce = {
      ...lan(),
      rightHorizonMs: horizonMs,
      clockBoundMsMax: clockBoundMs,
      clockDriftPpmMax: driftPpm,
    };
    const validateWith = (timing: Timing) => {
      const contract = { version: 2, timing, former: [], longest: timing };
      return problemText({ ...state, contract }, open(2, 2000));
    };
    const others =
      'the horizon, clock bound or drift differs from the active cluster configuration';
    expect(validateWith(inForce)).toBe('');
    for (const key of RIGHT_OF_WAY_KEYS)
      expect(validateWith({ ...inForce, [key]: 1 })).toBe(others);
  });

  test('cannot be related to an unknown timescale', () => {
    expect(problemText(stateWith(...UP), open(3, 2000, [2, 5]))).toBe('no timescale 2');
  });

  test.each<[string, Command[], Kind<'timescale.open'>['to'][]]>([
    [
      'a timescale is related to no other timescale if its leader has no estimate',
      [open(2, 5000)],
      [],
    ],
    [
      'a timescale is related to the timescale that its leader has an estimate of, with the reported bound',
      [open(2, 5000, [1, 7])],
      [{ term: 1, boundMs: 7 }],
    ],
    [
      'the offset bounds of successive leaders’ clocks are summed, and the clock drift is added',
      [open(2, 5000, [1, 7]), open(3, 9000, [2, 11])],
      [{ term: 1, boundMs: 18 + grown(4000) }],
    ],
    [
      'a timescale is related to earlier timescales only through an unbroken chain of relations',
      [open(2, 5000), open(3, 9000, [2, 11])],
      [],
    ],
    [
      'a timescale is related to an older timescale directly if its leader has an estimate of that timescale',
      [open(2, 5000), open(3, 9000, [1, 13])],
      [{ term: 1, boundMs: 13 }],
    ],
  ])('%s', (_, opens, related) => {
    expect(chain(...opens)).toEqual(related);
  });

  test('the bound on the offset between two leaders’ clocks grows at the larger of their drift rates', () => {
    const better = { ...open(3, 9000, [2, 11]), driftPpm: 10 } as Command;
    expect(chain(open(2, 5000, [1, 7]), better)).toEqual([{ term: 1, boundMs: 18 + grown(4000) }]);
  });

  test('is discarded when it is not the newest and has no rights of way', () => {
    const state = stateWith(...UP, open(2, 5000, [1, 7]));
    expect(state.timescales?.map(({ term }) => term)).toEqual([2]);
    const lit = stateWith(...LIT, open(2, 5000, [1, 7]), open(3, 6000, [2, 7]));
    expect(lit.timescales?.map(({ term }) => term)).toEqual([1, 3]);
  });
});

describe('the earliest safe start after a right of way that ends at 10,000 ms', () => {
  const right = { term: 1, untilMs: 10_000 };
  test.each<[string, Command[], number]>([
    [
      'on the same leader’s clock, a conflicting lease may start twice the maximum clock error after a lease ends',
      [],
      10_000 + GAP,
    ],
    [
      'includes the error bound of 7 ms and the drift on the next timescale',
      [open(2, 5000, [1, 7])],
      5000 + (5000 + GAP + 7) / (1 - maxDriftMs(1, PPM)),
    ],
    [
      'is the start of a timescale that was opened after the right had ended',
      [open(2, 20_000, [1, 7])],
      20_000,
    ],
    [
      'is derived from the horizon on an unrelated timescale',
      [open(2, -70_000)],
      -70_000 + H + maxDriftMs(H, 1.5 * PPM) + GAP,
    ],
    [
      'includes both error bounds and the drift after a chain of two timescales',
      [open(2, 5000, [1, 7]), open(3, 9000, [2, 11])],
      9000 + (1000 + GAP + 18 + maxDriftMs(4000, PPM)) / (1 - maxDriftMs(1, PPM)),
    ],
  ])('%s', (_, opens, clearMs) => {
    expect(computeClearTimeMs(stateWith(...LIT, ...opens), right)).toBeCloseTo(clearMs, 6);
  });

  test('is infinite if the timescale of the right is unknown', () => {
    expect(computeClearTimeMs(stateWith(...LIT), { term: 9, untilMs: 0 })).toBe(
      Number.POSITIVE_INFINITY,
    );
  });
});

describe('a release', () => {
  const released = (...commands: Command[]) => spans(stateWith(...LIT, ...commands));

  test.each<[string, Command[], string]>([
    ['shortens the right of way', [release()], 'a1 1000–5000'],
    ['never lengthens the right of way', [release({ untilMs: 20_000 })], 'a1 1000–10000'],
    ['empties a right of way that has not started', [release({ untilMs: 0 })], 'a1 1000–1000'],
    [
      'releasing a right-of-way lease twice has the same effect as releasing it once',
      [release(), release()],
      'a1 1000–5000',
    ],
    [
      'never reverts an earlier release with an earlier end time',
      [release({ untilMs: 3000 }), release()],
      'a1 1000–3000',
    ],
    ['identifies the right of way by its start time', [release({ fromMs: 1001 })], 'a1 1000–10000'],
    ['identifies the right of way by its timescale', [release({ term: 0 })], 'a1 1000–10000'],
    [
      'shortens a right of way that was extended while the release was in flight',
      [grantAt(2000, [['a', 1000, 12_000]]), release()],
      'a1 1000–5000',
    ],
    ['applies to a right of way on an older timescale', [open(2, 2000), release()], 'a1 1000–5000'],
  ])('%s', (_, commands, span) => {
    expect(released(...commands)).toEqual([span]);
  });

  test('makes the released time available to other signal groups', () => {
    expect(released(release(), grantAt(2000, [['b', 5000 + GAP, 9000]]))).toEqual([
      'a1 1000–5000',
      'b1 5400–9000',
    ]);
  });

  test.each<[string, readonly Command[], Command, string]>([
    [
      'by an unregistered node',
      [...admissions, open(1, 1000)],
      release(),
      'this incarnation of n1 is not registered',
    ],
    [
      'by an older incarnation',
      [...LIT, enter('n1', 2)],
      release(),
      'this incarnation of n1 is not registered',
    ],
    [
      'by a newer incarnation that is not registered yet',
      LIT,
      release({ incarnation: 2 }),
      'this incarnation of n1 is not registered',
    ],
    [
      'of a right of way that another node holds',
      LIT,
      release({ node: 'n2' }),
      'n2 is not the holder of signal group a',
    ],
    [
      'for a signal group without a holder',
      LIT,
      release({ group: 'z' }),
      'n1 is not the holder of signal group z',
    ],
  ])('%s is rejected', (_, given, command, problem) => {
    const state = stateWith(...given);
    expect(problemText(state, command)).toBe(problem);
    expect(apply(state, command)).toBe(state);
  });

  test('a released lease stays released after its node restarts', () => {
    expect(released(release(), enter('n1', 2))).toEqual(['a1 1000–5000']);
  });

  test('only the node that holds a lease can release it, even if another node now controls the signal group', () => {
    const [first] = admissions as [Kind<'district.admit'>];
    const { intersection } = first;
    if (!intersection) throw new Error('the admission has no intersection');
    const nodes = { a: 'n2', b: 'n1', c: 'n3', d: 'n4' };
    const described = { intersection: { ...intersection, nodes } };
    const readmissions = NODES.map(
      (node): Command => ({ ...first, node, store: node, ...described }),
    );
    const state = stateWith(
      ...LIT,
      ...NODES.map(dismiss),
      ...readmissions,
      ...NODES.map((n) => enter(n, 2)),
    );
    expect(problemText(state, release({ node: 'n2', incarnation: 2 }))).toBe(
      'n2 is not the holder of signal group a',
    );
    expect(problemText(state, grantAt(2000, [['a', 1000, 12_000]]))).toBe(
      'a: the right-of-way lease is held by n1',
    );
    expect(problemText(state, release({ incarnation: 2 }))).toBe('');
  });
});

describe('settling', () => {
  test('the waiting period after joining a cluster covers `rightHorizonMs` plus the maximum clock error, even with maximum drift', () => {
    const settleMs = computeSettlingTimeMs(lan());
    const drift = lan().clockDriftPpmMax / 1e6;
    const litMs = lan().rightHorizonMs + lan().clockBoundMsMax;
    // Worst case: the node's clock runs as fast as the drift bound allows, and the leader's clock
    // runs as slow as it allows.
    expect(settleMs / (1 + drift)).toBeGreaterThanOrEqual(litMs / (1 - drift));
  });
});
