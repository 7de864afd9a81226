/** Tests that unknown peers cannot flood the operator's log. */
import { expect, test } from 'vitest';
import { LOG_THROTTLE_INTERVAL_MS } from '../../transport/limits.ts';
import { throttleLog } from '../../transport/log-throttle.ts';

test('the first message of each kind is logged, then one per interval with the number suppressed', () => {
  const logged: string[] = [];
  let nowMs = 0;
  const log = throttleLog(
    (message) => logged.push(message),
    () => nowMs,
  );
  log('peer', 'first');
  log('full', 'another kind');
  log('peer', 'second');
  log('peer', 'third');
  nowMs = LOG_THROTTLE_INTERVAL_MS;
  log('peer', 'fourth');
  expect(logged).toEqual(['first', 'another kind', 'fourth (2 similar messages suppressed)']);
});
