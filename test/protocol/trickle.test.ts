/** Tests the Trickle timer against the rules of RFC 6206, section 4.2. */
import { expect, test } from 'vitest';
import { advanceTrickle, suppressTrickle, TRICKLE_START } from '../../protocol/trickle.ts';

test.each([
  ['the interval doubles up to its maximum (rule 5)', [], [1, 3, 7, 15, 23, 31]],
  ['a consistent message suppresses one transmission (rules 2 to 4)', [4], [1, 3, 15, 23, 31]],
])('%s', (_, consistentRounds: number[], expected) => {
  let timer = TRICKLE_START;
  const dueRounds = [];
  for (let round = 1; round <= 31; round += 1) {
    const step = advanceTrickle(
      consistentRounds.includes(round) ? suppressTrickle(timer) : timer,
      3,
    );
    timer = step.timer;
    if (step.isDue) dueRounds.push(round);
  }
  expect(dueRounds).toEqual(expected);
});
