/** An event in a controller's high-resolution log, independent of the file format. */
export interface LogEvent {
  /**
   * The controller's local time, in milliseconds since 1970. No UTC offset is applied, because
   * engineers compare signals by the time of day at the intersection.
   */
  readonly at: number;
  /** The controller id, which is `DeviceId` in logs and results. */
  readonly device: string;
  /** The event code in the Indiana enumerations. */
  readonly code: number;
  /** The phase, overlap, detector channel or value that the event refers to. */
  readonly parameter: number;
  /**
   * The UTC offset of `at`, if the log states one. It distinguishes the two occurrences of the hour
   * that repeats at the end of daylight saving time.
   */
  readonly offsetMinutes?: number | undefined;
  /** True in the second occurrence of that hour. It is set when logs are merged. */
  readonly isRepeated?: true;
}

export const HOUR_MS = 3_600_000;

/** Returns the start of the hour that contains `at`. */
export const hourOf = (at: number): number => Math.floor(at / HOUR_MS) * HOUR_MS;

/**
 * Codes and parameters are 16-bit integers in all log formats. Rows with larger values are skipped.
 */
export const EVENT_NUMBER_MAX = 32_767;

/** Orders events by time, code, parameter and device, so that duplicates are adjacent. */
export const compareEvents = (one: LogEvent, other: LogEvent): number =>
  one.at - other.at ||
  one.code - other.code ||
  one.parameter - other.parameter ||
  (one.device < other.device ? -1 : Number(one.device > other.device));
