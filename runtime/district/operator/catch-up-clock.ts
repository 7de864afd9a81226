/**
 * After a pause of the process, Node.js runs the overdue timers before it reads the sockets. An
 * observer on a busy desktop would then report the loss of a leader whose heartbeats it has already
 * received. With this clock, a late timer first lets those messages be handled, which may cancel it.
 */
import type { Clock } from '../../../actors/bus/clock.ts';

const LATE_MS = 200;
const CATCH_UP_MS = 50;

export const withCatchUp = (clock: Clock): Clock => ({
  now: () => clock.now(),
  setTimeout: (fn, ms) => {
    const dueMs = clock.now() + ms;
    const fire = () => {
      if (clock.now() - dueMs > LATE_MS) handle.timer = clock.setTimeout(fn, CATCH_UP_MS);
      else fn();
    };
    const handle = { timer: clock.setTimeout(fire, ms) };
    return handle;
  },
  // A handle comes from `setTimeout` above.
  clearTimeout: (handle) => clock.clearTimeout((handle as { timer: unknown } | undefined)?.timer),
});
