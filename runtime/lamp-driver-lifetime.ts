/** Decides when a lamp driver process stops: at a signal, or after a period without nodes. */

import { hostClock } from '../cabinet/host-clock.ts';
import { onStopSignal } from './io/process-io.ts';
import type { RunningLamps } from './run-lamp-driver.ts';

/** How often a driver with `--linger` checks whether a node is connected. In milliseconds. */
const LINGER_LOOK_MS = 250;

/** Resolves at a stop signal, or when no node has been connected for `lingerS` seconds. */
export const untilStopped = (lamps: RunningLamps, lingerS: number | undefined): Promise<void> =>
  new Promise((resolve) => {
    let neededMs = hostClock.now();
    const end = () => {
      clearInterval(lingering);
      resolve();
    };
    const look = () => {
      if (lamps.isNeeded()) neededMs = hostClock.now();
      else if (hostClock.now() - neededMs >= (lingerS ?? Infinity) * 1000) end();
    };
    const lingering = lingerS === undefined ? undefined : setInterval(look, LINGER_LOOK_MS);
    onStopSignal(end);
  });
