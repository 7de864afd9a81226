/** Tests that a waiting script resumes on its timeout, even if no event occurs. */
import { expect, test } from 'vitest';
import { type Script, ScriptRunner } from '../../../simulation/conformance/script-runner.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';

test('a wait times out when its timer fires, even if the timer fires slightly early', async () => {
  const clock = new VirtualClock();
  // Real timers can also fire slightly early.
  const setTimeout = (act: () => void, ms: number) => clock.setTimeout(act, ms - 0.5);
  const runner = new ScriptRunner({ ...clock, setTimeout });
  let isConditionMet: boolean | undefined;
  function* script(): Script {
    isConditionMet = yield* runner.until(1_000, () => false);
  }
  const finished = runner.run(script());
  while (clock.step(2_000));
  await finished;
  expect(isConditionMet).toBe(false);
});
