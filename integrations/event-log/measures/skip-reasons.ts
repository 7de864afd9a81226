/** Says what cannot be computed from the logs and files that are given, and what would help. */
import type { Detector } from '../detectors.ts';
import type { Gaps } from './count-events.ts';
import type { Measure } from './measure.ts';

export interface Given {
  /** The cabinets in the logs. */
  readonly devices: ReadonlySet<string>;
  /** The codes of their events. */
  readonly codes: ReadonlySet<number>;
  readonly detectors: readonly Detector[];
  /** The file of detectors. */
  readonly file: string | undefined;
  /** From the first to the last event. */
  readonly days: number;
}

const NAMES_SHOWN_MAX = 5;

const listed = (names: Iterable<string>): string => {
  const all = [...new Set(names)];
  const more = all.length > NAMES_SHOWN_MAX ? ', …' : '';
  return `${all.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}`;
};

/** Undefined if the measure can be computed for at least one cabinet. */
export const whyLeftOut = (
  { purpose, code, daysMin = 0 }: Measure,
  { devices, codes, detectors, file, days }: Given,
): string | undefined => {
  if (days < daysMin) return `it compares days, and needs logs of ${daysMin} or more`;
  if (code !== undefined && !codes.has(code)) {
    return `the logs have no events with code ${code}; let the controller log them`;
  }
  if (purpose === undefined) return undefined;
  if (file === undefined) {
    return 'name a file with --detectors that says which detector serves which phase';
  }
  const own = detectors.filter(({ device }) => devices.has(device));
  if (own.length === 0) {
    const known = listed(detectors.map(({ device }) => device));
    return `${file} has detectors of ${known}, and the logs are of ${listed(devices)}; if that is the same cabinet, name it with --device`;
  }
  if (own.some((detector) => detector.purpose === purpose)) return undefined;
  return `${file} has no detector with the Function ${purpose}`;
};

/** Cabinets of which the file has no detectors, if it has those of others. */
export const withoutDetectors = ({ devices, detectors, file }: Given): string | undefined => {
  const known = new Set(detectors.map(({ device }) => device));
  const others = [...devices].filter((device) => !known.has(device));
  if (others.length === 0 || others.length === devices.size) return undefined;
  return `${file} has no detectors of ${listed(others)}; measures that need them are left out there`;
};

export const gapsText = ({ incomplete, complete }: Gaps): string => {
  if (complete === 0) return 'the log has gaps in every interval; try shorter ones with --bin';
  const intervals = incomplete === 1 ? '1 interval is' : `${incomplete} intervals are`;
  return `${intervals} left out, because the log has gaps there`;
};
