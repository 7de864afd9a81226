/** Tests the tolerance of failures, given the voters that are down and the links that are broken. */
import { expect, test } from 'vitest';
import {
  countToleratedFailures,
  formatVoters,
  withBrokenLinks,
} from '../../protocol/quorum-status.ts';

/** A capital letter is a voter that is down, and `ab` is an alarm of a about b. */
const buildVoters = (names: string, links: readonly string[], alarm = 'nodeUnreachable') =>
  withBrokenLinks(
    [...names].map((name) => ({ node: name.toLowerCase(), isLive: name >= 'a' })),
    links.map(([node = '', about = '']) => ({ node, alarm, about })),
  );

test.each([
  ['abc', [], 1],
  ['abc', ['bc'], 0],
  ['abc', ['ab', 'bc', 'ca'], 0],
  ['abc', ['bx'], 1],
  ['abC', ['ac', 'bc'], 0],
  ['aBC', ['ab', 'ac'], -1],
  ['abcde', [], 2],
  ['abcde', ['ab'], 1],
  ['abcde', ['ab', 'ac', 'ad', 'ae'], 1],
  ['abcde', ['ab', 'cd'], 0],
  ['abcdE', ['ab'], 0],
])('the voters %s with the broken links %j tolerate %i failures', (names, links, count) => {
  expect(countToleratedFailures(buildVoters(names, links))).toBe(count);
});

test('a voter that another has lost is a broken link, and a wrong clock is none', () => {
  expect(formatVoters(buildVoters('abc', ['bc'], 'nodeLost'))).toBe(
    'a, b (no link to c), c (no link to b); tolerates 0 failures',
  );
  expect(countToleratedFailures(buildVoters('abc', ['bc'], 'clockDiffers'))).toBe(1);
});

test('a leader with a different fault towards each follower still has its majority', () => {
  const voters = buildVoters('abc', ['ab', 'ac']).map((one) => ({
    ...one,
    isLive: one.node === 'a',
  }));
  expect(countToleratedFailures(voters)).toBe(0);
});
