/**
 * Tests which commands to grant a right-of-way lease are accepted, and why the others are rejected.
 */
import { describe, expect, test } from 'vitest';
import {
  computeClearTimeMs,
  rightOf,
} from '../../../../machines/district/commands/right-of-way.ts';
import { apply } from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import type { Interval } from '../../../../protocol/district/log/right-of-way.ts';
import {
  dismiss,
  enter,
  GAP,
  grantAt,
  H,
  LIT,
  NODES,
  open,
  problemText,
  type Rest,
  release,
  spans,
  stateWith,
  UP,
} from './rights-fixtures.ts';
import { admissions } from './rights-intersection.ts';

describe('a grant', () => {
  const far = (n: number): Rest => ({
    present: NODES.slice(0, n).map((node) => ({ node, sinceMs: 1000 })),
  });

  test.each<[string, State, Command, string]>([
    [
      'a grant for an intersection that no node serves is rejected',
      stateWith(...UP),
      grantAt(1000, [['a', 1000, 2000]], { intersection: 'y' }),
      'no shared intersection y',
    ],
    [
      'a grant on a timescale that is not the newest is rejected',
      stateWith(...UP, open(2, 2000, [1, 7])),
      grantAt(3000, [['a', 3000, 4000]]),
      'the grant uses the leader clock of term 1, which is not the latest',
    ],
    [
      'a grant before any timescale is opened is rejected',
      stateWith(...admissions),
      grantAt(1000, [['a', 1000, 2000]]),
      'the grant uses the leader clock of term 1, which is not the latest',
    ],
    [
      'a grant with a grant time before the start of its timescale is rejected',
      stateWith(...UP),
      grantAt(999, [['a', 1000, 2000]]),
      'the grant time 999 ms is before the start of the leader clock of term 1',
    ],
    [
      'a grant for an unknown signal group is rejected',
      stateWith(...UP),
      grantAt(1000, [['z', 1000, 2000]]),
      'unknown signal group z',
    ],
    [
      'a grant that does not end after it starts is rejected',
      stateWith(...UP),
      grantAt(1000, [['a', 2000, 2000]]),
      'a: the right-of-way lease must end after it starts',
    ],
    [
      'a grant that starts in the past is rejected',
      stateWith(...UP),
      grantAt(5000, [['a', 4999, 6000]]),
      'a: the right-of-way lease starts before the grant time',
    ],
    [
      'a grant that lists a signal group twice is rejected',
      stateWith(...UP),
      grantAt(1000, [
        ['a', 1000, 2000],
        ['a', 3000, 4000],
      ]),
      'a is granted twice',
    ],
    [
      'a grant for two conflicting signal groups without a sufficient gap is rejected',
      stateWith(...UP),
      grantAt(1000, [
        ['a', 1000, 2000],
        ['b', 1999 + GAP, 4000],
      ]),
      'b and a conflict',
    ],
    [
      'a grant that starts too soon after a conflicting right of way is rejected',
      stateWith(...LIT),
      grantAt(2000, [['b', 9999 + GAP, 12_000]]),
      'b: the right-of-way lease is too close to the conflicting lease of a',
    ],
    [
      'a grant that ends too close to the start of a conflicting right of way is rejected',
      stateWith(...UP, grantAt(1000, [['a', 6000, 10_000]])),
      grantAt(2000, [['b', 2000, 6001 - GAP]]),
      'b: the right-of-way lease is too close to the conflicting lease of a',
    ],
    [
      'a grant of a protected green to a signal group that must yield is rejected',
      stateWith(...LIT),
      grantAt(2000, [['c', 2000, 9000]]),
      'c: the right-of-way lease is too close to the conflicting lease of a',
    ],
    [
      'a grant that overlaps another right of way of the same signal group is rejected',
      stateWith(...LIT),
      grantAt(2000, [['a', 9999, 12_000]]),
      'a: the right-of-way lease overlaps another lease of the same signal group',
    ],
    [
      'a grant that shortens a right-of-way lease is rejected',
      stateWith(...LIT),
      grantAt(2000, [['a', 1000, 9999]]),
      'a: an extension cannot shorten a right-of-way lease',
    ],
    [
      'a grant that extends a protected green as a permissive green is rejected',
      stateWith(...LIT),
      grantAt(2000, [['a', 1000, 12_000, 'permissive']]),
      'a: an extension cannot switch between protected and permissive green',
    ],
    [
      'a grant that extends a released right of way is rejected',
      stateWith(...LIT, release()),
      grantAt(2000, [['a', 1000, 12_000]]),
      'a: cannot extend a right-of-way lease that was released',
    ],
    [
      'a grant that extends an expired right of way is rejected',
      stateWith(...LIT),
      grantAt(10_001, [['a', 1000, 12_000]]),
      'a: cannot extend an expired right-of-way lease',
    ],
    [
      'a grant that extends a right of way too close to a conflicting one is rejected',
      stateWith(...LIT, grantAt(2000, [['b', 11_000, 12_000]])),
      grantAt(3000, [['a', 1000, 10_601]]),
      'a: the right-of-way lease is too close to the conflicting lease of b',
    ],
  ])('%s', (_, state, command, problem) => {
    expect(problemText(state, command)).toBe(problem);
    expect(apply(state, command)).toBe(state);
  });

  test.each<[string, State, Command]>([
    [
      'that starts twice the clock bound after a conflicting right of way',
      stateWith(...LIT),
      grantAt(2000, [['b', 10_000 + GAP, 12_000]]),
    ],
    [
      'that ends twice the clock bound before a conflicting right of way',
      stateWith(...UP, grantAt(1000, [['a', 6000, 10_000]])),
      grantAt(2000, [['b', 2000, 6000 - GAP]]),
    ],
    [
      'that overlaps the right of way of a compatible signal group',
      stateWith(...LIT),
      grantAt(2000, [['d', 2000, 9000]]),
    ],
    [
      'of a permissive green that overlaps the signal group it yields to',
      stateWith(...LIT),
      grantAt(2000, [['c', 2000, 9000, 'permissive']]),
    ],
    [
      'for two conflicting signal groups in sequence',
      stateWith(...UP),
      grantAt(1000, [
        ['a', 1000, 2000],
        ['b', 2000 + GAP, 4000],
      ]),
    ],
    [
      'that starts exactly when the previous right of the same signal group ends',
      stateWith(...LIT),
      grantAt(2000, [['a', 10_000, 12_000]]),
    ],
    [
      'that extends a right of way exactly at its end time',
      stateWith(...LIT),
      grantAt(10_000, [['a', 1000, 12_000]]),
    ],
    [
      'that overlaps a right of the same signal group on another timescale',
      stateWith(...LIT, open(2, 2000)),
      grantAt(3000, [['a', 3000, 12_000]], { term: 2 }),
    ],
  ])('%s is accepted', (_, state, command) => {
    expect(problemText(state, command)).toBe('');
  });

  test('a grant extends the existing right-of-way lease that has the same start time', () => {
    expect(spans(stateWith(...LIT, grantAt(2000, [['a', 1000, 12_000]])))).toEqual([
      'a1 1000–12000',
    ]);
  });

  test('a grant records which node holds the right-of-way lease', () => {
    expect(rightOf(stateWith(...LIT), 'x')?.intervals).toEqual<Interval[]>([
      {
        group: 'a',
        node: 'n1',
        term: 1,
        fromMs: 1000,
        untilMs: 10_000,
        permissive: false,
        released: false,
      },
    ]);
  });

  test('a new lease is separated from an earlier leader’s lease by the clock offset bound, or by `rightHorizonMs` if no bound is known', () => {
    const related = stateWith(...LIT, open(2, 5000, [1, 7]));
    const clearMs = computeClearTimeMs(related, { term: 1, untilMs: 10_000 });
    const at = (fromMs: number) => grantAt(6000, [['b', fromMs, 20_000]], { term: 2 });
    expect(problemText(related, at(clearMs - 0.01))).toBe(
      'b: the right-of-way lease is too close to the conflicting lease of a',
    );
    expect(problemText(related, at(clearMs))).toBe('');
    const unrelated = stateWith(...LIT, open(2, 5000));
    expect(problemText(unrelated, at(clearMs))).toBe(
      'b: the right-of-way lease is too close to the conflicting lease of a',
    );
  });

  test('a grant prunes only those right-of-way leases that can no longer overlap with new leases', () => {
    const atClear = (nowMs: number) => grantAt(nowMs, [['d', nowMs, nowMs + 1000]]);
    expect(spans(stateWith(...LIT, atClear(9999 + GAP)))).toContain('a1 1000–10000');
    expect(spans(stateWith(...LIT, atClear(10_000 + GAP)))).toEqual(['d1 10400–11400']);
  });

  describe('a right-of-way lease may end at most `rightHorizonMs` ahead', () => {
    const at = (untilMs: number, present: { node: string; sinceMs: number }[]) =>
      grantAt(5000, [['a', 5000, untilMs]], { present });
    const seen = (...sinceMs: number[]) =>
      sinceMs.map((ms, k) => ({ node: `n${k + 1}`, sinceMs: ms }));

    test.each<[string, { node: string; sinceMs: number }[], number]>([
      [
        'after the last time that three of the four nodes were known to be present',
        seen(5000, 4000, 3000, 1000),
        3000 + H,
      ],
      ['regardless of which nodes form the majority', seen(1000, 4000, 5000, 3000), 3000 + H],
      [
        'after the grant time, even if later presence times are reported',
        seen(9000, 9000, 9000),
        5000 + H,
      ],
    ])('%s', (_, present, mostMs) => {
      expect(problemText(stateWith(...UP), at(mostMs, present))).toBe('');
      expect(problemText(stateWith(...UP), at(mostMs + 1, present))).toMatch(
        /^the end time \d+ ms is more than rightHorizonMs after/,
      );
    });

    test.each<[string, readonly Command[], { node: string; sinceMs: number }[]]>([
      ['only half of the nodes', UP, seen(5000, 5000)],
      [
        'nodes of other intersections',
        UP,
        [...seen(5000, 5000), { node: 'n9', sinceMs: 5000 }, { node: 'n8', sinceMs: 5000 }],
      ],
      [
        'one node that is listed three times',
        UP,
        [1, 2, 3].map(() => ({ node: 'n1', sinceMs: 5000 })),
      ],
      [
        'unregistered nodes',
        [...admissions, enter('n1'), enter('n2'), open(1, 1000)],
        seen(5000, 5000, 5000),
      ],
      ['dismissed nodes', [...UP, dismiss('n3')], seen(5000, 5000, 5000)],
    ])('and is rejected if it relies on the presence of %s', (_, given, present) => {
      expect(problemText(stateWith(...given), at(6000, present))).toBe(
        'the end time 6000 ms is more than rightHorizonMs after a majority of n1, n2, n3, n4 was last known to be in this cluster',
      );
    });

    test('even when it extends a right of way', () => {
      const extension = grantAt(2000, [['a', 1000, 1001 + H]], far(3));
      expect(problemText(stateWith(...LIT), extension)).toMatch(
        /^the end time 46001 ms is more than rightHorizonMs after/,
      );
    });
  });
});
