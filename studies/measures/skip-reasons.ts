/**
 * Builds the messages that explain why a measure cannot be computed from the input, and how to fix
 * that.
 */
import type { Detector } from '../../formats/event-log/detectors.ts';
import { formatDistinct } from '../../formats/event-log/message-text.ts';
import type { Gaps } from './count-events.ts';
import type { Measure } from './measure.ts';

export interface MeasureInput {
  /** The device ids that occur in the logs. */
  readonly devices: ReadonlySet<string>;
  /** The event codes that occur in the logs. */
  readonly codes: ReadonlySet<number>;
  readonly detectors: readonly Detector[];
  /** The path of the detector file, if one was specified. */
  readonly file: string | undefined;
  /** The time from the first to the last event, in days. */
  readonly days: number;
}

/**
 * Returns the reason for skipping a measure, or undefined if it can be computed for at least one
 * device.
 */
export const findSkipReason = (
  { purpose, requiredCode: code, daysMin = 0 }: Measure,
  { devices, codes, detectors, file, days }: MeasureInput,
): string | undefined => {
  if (days < daysMin) return `at least ${daysMin} days of logs are required to compare days`;
  if (code !== undefined && !codes.has(code)) {
    return `the logs have no events with code ${code}; enable logging of that code on the controller`;
  }
  if (purpose === undefined) return undefined;
  if (file === undefined) {
    return 'use --detectors to specify a file that maps detectors to phases';
  }
  const own = detectors.filter(({ device }) => devices.has(device));
  if (own.length === 0) {
    const configured = formatDistinct(detectors.map(({ device }) => device));
    return (
      `${file} lists detectors for ${configured}, but the logs are from ${formatDistinct(devices)}; ` +
      'if these are the same controller, set its id with --device'
    );
  }
  if (own.some((detector) => detector.purpose === purpose)) return undefined;
  return `${file} has no detector with Function ${purpose}`;
};

export const formatGapsWarning = ({ incomplete, complete }: Gaps): string => {
  if (complete === 0) return 'the log has gaps in every bin; try a shorter bin length with --bin';
  const subject = incomplete === 1 ? '1 bin was' : `${incomplete} bins were`;
  return `${subject} omitted because of gaps in the log`;
};
