/**
 * Specifies which pairs of lamp states two signal groups may show together, for each relation
 * between the groups. The lamp driver, the safety checker and `isLit` each have their own conflict
 * table, and none of them may accept a pair that is marked as unsafe here.
 */
import { describe, expect, test } from 'vitest';
import { createConflictTable } from '../../cabinet/rules/conflict-table.ts';
import { type Priority, priorityOf } from '../../cabinet/rules/lamp-priority.ts';
import { isLit, type Lamp } from '../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { crossing } from './crossing.ts';

const LAMPS: readonly Lamp[] = [
  ...(['red', 'redAmber', 'green', 'greenPermissive'] as const),
  ...(['amber', 'flashingAmber', 'flashingRed', 'dark'] as const),
];

/**
 * `x` marks a forbidden pair of lamp states. Rows are the states of signal group `a` and columns
 * are those of signal group `b`, both in the order of `LAMPS`.
 */
const TABLES: Record<string, readonly string[]> = {
  'that conflict': [
    '. . . . . . . .',
    '. x x x x x . .',
    '. x x x x x . .',
    '. x x x x x . .',
    '. x x x x x . .',
    '. x x x x x . .',
    '. . . . . . . .',
    '. . . . . . . .',
  ],
  'where a yields to b': [
    '. . . . . . . .',
    '. . . . . . . .',
    '. x x x x x . .',
    '. . . . . . . .',
    '. x x x x x . .',
    '. x x x x x . .',
    '. . . . . . . .',
    '. . . . . . . .',
  ],
  'where b yields to a': [
    '. . . . . . . .',
    '. . x . x x . .',
    '. . x . x x . .',
    '. . x . x x . .',
    '. . x . x x . .',
    '. . x . x x . .',
    '. . . . . . . .',
    '. . . . . . . .',
  ],
  'that yield to each other': [
    '. . . . . . . .',
    '. . . . . . . .',
    '. . x . x x . .',
    '. . . . . . . .',
    '. . x . x x . .',
    '. . x . x x . .',
    '. . . . . . . .',
    '. . . . . . . .',
  ],
  'that are unrelated': Array.from({ length: 8 }, () => '. . . . . . . .'),
};

type Pairs = Intersection['conflicts'];
const RELATIONS: Record<string, { conflicts: Pairs; yields: Pairs }> = {
  'that conflict': { conflicts: [['a', 'b']], yields: [] },
  'where a yields to b': { conflicts: [['a', 'b']], yields: [['a', 'b']] },
  'where b yields to a': { conflicts: [], yields: [['b', 'a']] },
  'that yield to each other': {
    conflicts: [['b', 'a']],
    yields: [
      ['a', 'b'],
      ['b', 'a'],
    ],
  },
  'that are unrelated': { conflicts: [], yields: [] },
};

const intersectionWith = (relation: string): Intersection => {
  const [first, second] = crossing().groups;
  const { conflicts, yields } = RELATIONS[relation] ?? { conflicts: [], yields: [] };
  const groups = [
    { ...first!, id: 'a' },
    { ...second!, id: 'b' },
  ];
  return { ...crossing(), groups, conflicts, yields };
};

const tableOf = (clash: (a: Lamp, b: Lamp) => boolean): string[] =>
  LAMPS.map((a) => LAMPS.map((b) => (clash(a, b) ? 'x' : '.')).join(' '));

describe.each(Object.keys(TABLES))('for two signal groups %s', (relation) => {
  const expected = TABLES[relation] ?? [];

  test('the lamp driver’s conflict table gives the expected result for a pair of signal groups in either order', () => {
    const { hasConflict } = createConflictTable(intersectionWith(relation));
    const one = (group: string, lamp: Lamp) => ({ group, priority: priorityOf(lamp) });
    expect(tableOf((a, b) => hasConflict(one('a', a), one('b', b)))).toEqual(expected);
    expect(tableOf((a, b) => hasConflict(one('b', b), one('a', a)))).toEqual(expected);
  });

  test('the safety checker reports exactly the forbidden pairs', () => {
    const isViolation = (a: Lamp, b: Lamp) => {
      const checker = createSafetyChecker([intersectionWith(relation)]);
      checker.see({ t: 0, intersection: 'crossing', lamps: { a, b } });
      return checker.verdict().unsafe.length > 0;
    };
    // Groups of which one yields may flash amber together, as on a main road.
    const mayFlash = intersectionWith(relation).yields.length > 0;
    const isForbidden = (a: Lamp, b: Lamp) =>
      expected[LAMPS.indexOf(a)]?.split(' ')[LAMPS.indexOf(b)] === 'x' &&
      !(mayFlash && a === 'flashingAmber' && b === 'flashingAmber');
    expect(tableOf(isViolation)).toEqual(tableOf(isForbidden));
  });

  test('amber after a permissive green still counts as yielding', () => {
    const { hasConflict } = createConflictTable(intersectionWith(relation));
    const groupOf = (lamp: Lamp, before: Priority) => ({
      group: 'a',
      priority: priorityOf(lamp, before),
    });
    for (const b of LAMPS) {
      const other = { group: 'b', priority: priorityOf(b) };
      const permissive = hasConflict({ group: 'a', priority: 'yielding' }, other);
      expect(hasConflict(groupOf('amber', 'yielding'), other)).toBe(permissive);
      expect(hasConflict(groupOf('amber', 'protected'), other)).toBe(
        hasConflict(groupOf('green', 'none'), other),
      );
    }
  });
});

test('a lamp state counts as lit in plans exactly when it gives priority in the driver', () => {
  expect(LAMPS.filter((lamp) => isLit(lamp))).toEqual(
    LAMPS.filter((lamp) => priorityOf(lamp) !== 'none'),
  );
  expect(LAMPS.filter((lamp) => isLit(lamp))).toEqual([
    'redAmber',
    'green',
    'greenPermissive',
    'amber',
    'flashingAmber',
  ]);
});

test('a signal group never conflicts with itself', () => {
  const { hasConflict } = createConflictTable(intersectionWith('that conflict'));
  expect(
    hasConflict({ group: 'a', priority: 'protected' }, { group: 'a', priority: 'protected' }),
  ).toBe(false);
});
