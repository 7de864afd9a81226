/** The event type that a cabinet records in its own event log. */
import type { LogEvent } from '../log-event.ts';

/**
 * An event recorded by this cabinet. `at` is in milliseconds since the Unix epoch, not local time.
 */
export type CabinetEvent = Omit<LogEvent, 'device'>;

/** The resolution of log timestamps, a tenth of a second. In milliseconds. */
export const TICK_MS = 100;
