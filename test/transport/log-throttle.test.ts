/** Tests that unknown peers cannot flood the operator's log. */
import { expect, test } from 'vitest';
import { TROUBLE_MS_MIN } from '../../transport/limits.ts';
import { throttleLog } from '../../transport/log-throttle.ts';

test('the first message of each kind is logged, then one per interval with the number suppressed', () => {
  const told: string[] = [];
  let nowMs = 0;
  const tell = throttleLog(
    (message) => told.push(message),
    () => nowMs,
  );
  tell('peer', 'first');
  tell('full', 'another kind');
  tell('peer', 'second');
  tell('peer', 'third');
  nowMs = TROUBLE_MS_MIN;
  tell('peer', 'fourth');
  expect(told).toEqual(['first', 'another kind', 'fourth (2 similar messages suppressed)']);
});
