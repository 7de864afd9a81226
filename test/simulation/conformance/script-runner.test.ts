/** Scripts go on when their time is over, even if nothing happens. */
import { expect, test } from 'vitest';
import { type Script, ScriptRunner } from '../../../simulation/conformance/script-runner.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';

test('a wait ends with its timer, even if the timer fires a little early', async () => {
  const clock = new VirtualClock();
  // As the timers of a host do.
  const setTimeout = (act: () => void, ms: number) => clock.setTimeout(act, ms - 0.5);
  const runner = new ScriptRunner({ ...clock, setTimeout });
  let came: boolean | undefined;
  function* script(): Script {
    came = yield* runner.until(1_000, () => false);
  }
  const played = runner.play(script());
  while (clock.step(2_000));
  await played;
  expect(came).toBe(false);
});
