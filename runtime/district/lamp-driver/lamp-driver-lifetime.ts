/**
 * Decides when a lamp driver process stops: on a signal, or after a period with no connected nodes.
 *
 * A driver that `greenwave node` has started itself drives no real lamps. It stops when that node
 * stops, or some time after the node has crashed (`--linger`).
 */

import { hostClock } from '../../../platform/host-clock.ts';
import { onLampStopSignal } from '../../io/process-io.ts';
import type { RunningLamps } from './run-lamp-driver.ts';

/**
 * Interval at which a lamp driver with an idle timeout (`--linger`) checks whether it is still in
 * use.
 */
const LINGER_POLL_INTERVAL_MS = 250;

/** Resolves on a stop signal, on abort, or when the lamp driver has been idle for `lingerS` seconds. */
export const untilStopped = (
  lamps: Pick<RunningLamps, 'isNeeded'>,
  lingerS: number | undefined,
  signal: AbortSignal,
): Promise<void> =>
  new Promise((resolve) => {
    let lastNeededMs = hostClock.now();
    const end = () => {
      clearInterval(pollTimer);
      resolve();
    };
    const poll = () => {
      if (lamps.isNeeded()) lastNeededMs = hostClock.now();
      else if (hostClock.now() - lastNeededMs >= (lingerS ?? Infinity) * 1000) end();
    };
    const pollTimer =
      lingerS === undefined ? undefined : setInterval(poll, LINGER_POLL_INTERVAL_MS);
    onLampStopSignal(end);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
  });
