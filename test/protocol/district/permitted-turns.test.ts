/** The movements decide which turns wait for which traffic. */
import { expect, test } from 'vitest';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { listPermittedTurns } from '../../../protocol/district/permitted-turns.ts';
import { createGroup } from '../cabinet/moving-group.ts';

const LEFT = ['N S s', 'N E l'];
const REVERSED: Partial<NumberedIntersection> = { yields: [['other', 'turn']] };

test.each<[string, string[], string[], Partial<NumberedIntersection>, boolean]>([
  ['oncoming traffic that the file does not list', LEFT, ['S N s'], {}, true],
  ['oncoming traffic that the file lists the wrong way round', LEFT, ['S N s'], REVERSED, true],
  ['oncoming traffic on streets without compass names', ['a b s', 'a c l'], ['d e s'], {}, true],
  ['oncoming traffic, if nothing tells the driving side', ['N S s', 'N W r'], ['S N s'], {}, true],
  ['a main road that bends', ['N SW R', 'N E l'], ['SW N L'], {}, true],
  ['the traffic that its U-turn meets', ['N S s', 'N N t'], ['S N s'], {}, true],
  ['directions in words', ['a b straight', 'a c Left'], ['d e straight'], {}, true],
  ['a five-leg junction', ['a b s', 'a c L', 'c d R', 'd e s', 'e d s'], ['b a s'], {}, true],
  ['a conflicting green', LEFT, ['S N s'], { conflicts: [['turn', 'other']] }, false],
  ['a side street that gives way', LEFT, ['E W s'], REVERSED, false],
  ['traffic at the next junction', ['a b s', 'a c l'], ['b d s'], {}, false],
  ['traffic that it merges with', ['N E l'], ['W E s'], {}, false],
])('a turn and %s', (_, turn, other, edit, isPair) => {
  const rules = listPermittedTurns({
    id: 'x',
    node: 'n1',
    position: [0, 0],
    groups: [createGroup('turn', turn), createGroup('other', other)],
    conflicts: [],
    yields: [],
    stages: [{ id: 'both', green: ['turn', 'other'] }],
    ...edit,
  });
  expect(rules.some((one) => one.turn === 'turn' && one.isCircular)).toBe(isPair);
});
