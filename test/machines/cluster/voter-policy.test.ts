/** Tests how many members vote under each policy. */
import { expect, test } from 'vitest';
import {
  countVoters,
  createDurableVoters,
  OPERATED_VOTERS,
} from '../../../machines/cluster/voter-policy.ts';

const MEMBERS = [1, 2, 3, 4, 5, 6, 7, 8, 500];

test.each([
  ['a district', OPERATED_VOTERS, [1, 1, 3, 3, 5, 5, 7, 7, 7]],
  ['a replicated actor that expects 1', createDurableVoters(1), [1, 2, 3, 3, 5, 5, 7, 7, 7]],
  ['a replicated actor that expects 4', createDurableVoters(4), [1, 2, 3, 3, 5, 5, 7, 7, 7]],
  ['a replicated actor that expects 5', createDurableVoters(5), [1, 2, 3, 4, 5, 5, 7, 7, 7]],
  ['a replicated actor that expects 9', createDurableVoters(9), [1, 2, 3, 4, 5, 6, 7, 7, 7]],
])('the number of voters follows the live members in %s', (_, policy, voters) => {
  expect(MEMBERS.map((members) => countVoters(policy, members))).toEqual(voters);
});

test('a replicated actor keeps `expect` voters, rounded down to odd, but both of two', () => {
  const minima = MEMBERS.map((members) => createDurableVoters(members).votersMin);
  expect(minima).toEqual([1, 2, 3, 3, 5, 5, 7, 7, 7]);
});
