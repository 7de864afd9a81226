/** The interface between `controller-events.ts` and the modules for each category of log event. */
import type { CallTiming } from '../../../machines/district/orders/active-calls.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { IntersectionNumbers } from '../../../protocol/district/numbers.ts';
import type { CabinetEvent } from './cabinet-event.ts';

/**
 * The intersection being recorded, with the numbers that identify its signal groups and detectors
 * in the event log.
 */
export interface RecordingContext extends CallTiming {
  readonly intersection: Intersection;
  readonly numbers: IntersectionNumbers;
  /** Returns the coordination pattern number to log for a plan id. */
  readonly planNumber: (id: string) => number;
  /** How far the time in which offsets count is ahead of the log's time of day. Default: 0. */
  readonly clockLeadS?: number;
}

/** Generates the log events of one category, such as calls or plan changes. */
export interface LogEventSource {
  /** Handles a local event that occurred at `at`. The returned log events may be backdated. */
  readonly handle: (fact: Fact, at: number) => CabinetEvent[];
  /** Returns the log events that were scheduled for a later time and are due at `now`. */
  readonly collectDue?: (now: number) => CabinetEvent[];
}
