/** One event of a cabinet's high-resolution log, whatever format it was written in. */
export interface LogEvent {
  /**
   * What the cabinet's clock showed, in milliseconds since 1970. Offsets to UTC are not applied:
   * engineers compare signals by the time of day at the intersection.
   */
  readonly at: number;
  /** The cabinet: `DeviceId` in logs and results. */
  readonly device: string;
  /** What happened, by the Indiana enumerations. */
  readonly code: number;
  /** To what: a phase, an overlap, a detector channel, a value. */
  readonly parameter: number;
}

/** Codes and parameters are 16-bit numbers everywhere; what is outside is not an event. */
export const EVENT_NUMBER_MAX = 32_767;

/** By time, then by code, parameter and device: equal events are neighbours. */
export const compareEvents = (one: LogEvent, other: LogEvent): number =>
  one.at - other.at ||
  one.code - other.code ||
  one.parameter - other.parameter ||
  (one.device < other.device ? -1 : Number(one.device > other.device));
