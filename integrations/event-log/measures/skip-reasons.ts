/**
 * Builds the messages that explain why a measure cannot be computed from the input, and how to fix
 * that.
 */
import type { Detector } from '../detectors.ts';
import type { Gaps } from './count-events.ts';
import type { Measure } from './measure.ts';

export interface Given {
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

const NAMES_SHOWN_MAX = 5;

const listed = (names: Iterable<string>): string => {
  const all = [...new Set(names)];
  const more = all.length > NAMES_SHOWN_MAX ? ', …' : '';
  return `${all.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}`;
};

/**
 * Returns the reason for skipping a measure, or undefined if it can be computed for at least one
 * device.
 */
export const whyLeftOut = (
  { purpose, code, daysMin = 0 }: Measure,
  { devices, codes, detectors, file, days }: Given,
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
    const known = listed(detectors.map(({ device }) => device));
    return (
      `${file} lists detectors for ${known}, but the logs are from ${listed(devices)}; ` +
      'if these are the same controller, set its id with --device'
    );
  }
  if (own.some((detector) => detector.purpose === purpose)) return undefined;
  return `${file} has no detector with Function ${purpose}`;
};

/** Returns a warning if the detector file covers some of the devices in the logs, but not all. */
export const withoutDetectors = ({ devices, detectors, file }: Given): string | undefined => {
  const known = new Set(detectors.map(({ device }) => device));
  const others = [...devices].filter((device) => !known.has(device));
  if (others.length === 0 || others.length === devices.size) return undefined;
  return (
    `${file} lists no detectors for ${listed(others)}; ` +
    'measures that require detectors are skipped for those devices'
  );
};

export const gapsText = ({ incomplete, complete }: Gaps): string => {
  if (complete === 0) return 'the log has gaps in every bin; try a shorter bin length with --bin';
  const intervals = incomplete === 1 ? '1 bin was' : `${incomplete} bins were`;
  return `${intervals} omitted because of gaps in the log`;
};
