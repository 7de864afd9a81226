/** The safety checker finds a yellow trap from the movements alone. */
import { expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../../protocol/cabinet/lamp-safety-checker.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { createGroup } from './moving-group.ts';

/** Ends the green of `turn` two seconds before that of `other`. */
const findsTrap = (turn: string[], other: string[], edit: Partial<NumberedIntersection>) => {
  const groups = [createGroup('turn', turn), createGroup('other', other)];
  const intersection: NumberedIntersection = {
    id: 'x',
    node: 'n1',
    position: [0, 0],
    groups,
    conflicts: [],
    yields: [],
    stages: [{ id: 'both', green: ['turn', 'other'] }],
    ...edit,
  };
  const green = intersection.yields.length > 0 ? 'greenPermissive' : 'green';
  const changes: [number, Lamp, Lamp][] = [
    [0, green, 'green'],
    [10, 'amber', 'green'],
    [12, 'amber', 'amber'],
  ];
  const checker = createSafetyChecker([intersection]);
  for (const [s, turn, other] of changes)
    checker.see({ t: s * 1000, intersection: 'x', lamps: { turn, other } });
  return checker.verdict().unsafe.map(({ message }) => message.endsWith('(yellow trap)'));
};

const PAIR: [string, string][] = [['turn', 'other']];
const [LEFT, RIGHT, ONCOMING] = [['N S s', 'N E l'], ['N S s', 'N W r'], ['S N s']];

test.each<[string, string[], string[], Partial<NumberedIntersection>]>([
  ['a left turn on the circular green', LEFT, ONCOMING, {}],
  ['movements without directions', ['N S', 'N E'], ['S N'], {}],
  ['streets without compass names', ['a b s', 'a c l'], ['d e s'], {}],
  ['the oncoming right turn into the same street', LEFT, ['S E r'], {}],
  ['a right turn in left-hand traffic', RIGHT, ONCOMING, { drivingSide: 'left' }],
  ['left-hand traffic that the lanes show', ['N_0 E l', 'N_1 W r'], ONCOMING, {}],
  ['left-hand traffic that `yieldsByLaw` shows', RIGHT, ONCOMING, { yieldsByLaw: PAIR }],
  ['a main road that bends', ['N SW R', 'N E l'], ['SW N L'], {}],
  ['a U-turn', ['N S s', 'N N t'], ONCOMING, {}],
  ['a pair that `opposing` omits', LEFT, ONCOMING, { yields: PAIR, opposing: [] }],
  ['a pair of `opposing`, once', LEFT, ONCOMING, { yields: PAIR, opposing: PAIR }],
  ['a trap of the stage order without `opposing`', [], [], { yields: PAIR }],
])('it reports %s', (_, turn, other, edit) => {
  expect(findsTrap(turn, other, edit)).toEqual([true]);
});

test.each<[string, string[], string[], Partial<NumberedIntersection>]>([
  ['a near-side turn', RIGHT, ONCOMING, {}],
  ['a left turn in left-hand traffic', LEFT, ONCOMING, { drivingSide: 'left' }],
  ['a turn that merges with through traffic', ['N E l'], ['W E s'], {}],
  ['an arrow beside the oncoming right turn', ['N E_1 l'], ['S E_0 r'], {}],
  ['through traffic at the next junction', ['a b s', 'a c l'], ['b d s'], {}],
  ['an accepted trap', LEFT, ONCOMING, { yields: PAIR, opposing: PAIR, yellowTraps: PAIR }],
])('it does not report %s', (_, turn, other, edit) => {
  expect(findsTrap(turn, other, edit)).toEqual([]);
});
