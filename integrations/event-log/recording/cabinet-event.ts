/** What a cabinet writes to its own event log. */
import type { LogEvent } from '../log-event.ts';

/** An event of this cabinet. `at` is in milliseconds since the Unix epoch, whatever the time zone. */
export type CabinetEvent = Omit<LogEvent, 'device'>;

/** Times in logs are tenths of a second. In milliseconds. */
export const TICK_MS = 100;
