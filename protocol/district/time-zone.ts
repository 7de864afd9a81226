/**
 * Validates time zone names, and reads their UTC offsets. `Intl` has the rules of every IANA time
 * zone, including daylight saving time, so a district file needs only the name.
 *
 * Rejected alternative: Temporal. It refuses names that district files may have, such as `PST`, and
 * takes the host's zone for UTC if `TZ` is a path or an offset.
 */
import type { Problem } from '../assert.ts';
import type { Timetable } from './plan-timetable.ts';

/** 1 January and 1 July 2027, whose offsets a warning states. This layer reads no clock. */
const SAMPLE_TIMES_MS = [1_798_761_600_000, 1_814_400_000_000];

/** Returns an error message if `name` is not a valid time zone, otherwise undefined. */
export const checkTimeZone = (name: string): string | undefined => {
  if (isTimeZone(name)) return undefined;
  const normalised = name.trim().replace(/\s+/g, '_').toLowerCase();
  const suggestion = Intl.supportedValuesOf('timeZone').find((zone) =>
    [zone, zone.split('/').at(-1)].some((candidate) => candidate?.toLowerCase() === normalised),
  );
  const remedy = suggestion ? `did you mean ${suggestion}?` : 'use a name such as Europe/Berlin';
  return `${JSON.stringify(name)} is not an IANA time zone; ${remedy}`;
};

/**
 * Returns why a command may not add a timetable to a district, if it may not. A host's time zone is
 * often UTC, so it is no default for the times at which plans start.
 */
export const describeMissingTimeZone = (
  { timeZone }: { readonly timeZone?: string | undefined },
  { tables }: Timetable,
  remedy = 'add "timeZone", such as "Europe/Berlin", to the district file of every host, and restart the nodes one at a time',
): string | undefined => {
  const startsPlan = tables.some(({ switches }) => switches.some(({ plan }) => plan !== undefined));
  return startsPlan && timeZone === undefined
    ? `a timetable needs the district's time zone; ${remedy}`
    : undefined;
};

/** The areas of the IANA names that stand for a place. `Etc/GMT+5`, for one, is five hours behind UTC. */
const AREA_CITY =
  /^(Africa|America|Antarctica|Arctic|Asia|Atlantic|Australia|Europe|Indian|Pacific)\//i;

/** Returns the name of the zone whose rules `Intl` uses for a valid name. */
export const resolveTimeZone = (timeZone: string): string =>
  new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;

/** Returns a function that gives the UTC offset of a zone at a Unix time, both in milliseconds. */
export const createOffsetReader = (timeZone: string): ((wallMs: number) => number) => {
  const { format } = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  return (wallMs) => {
    const [, sign, hours = 0, minutes = 0] = /GMT(\D)(\d+):(\d+)/.exec(format(wallMs)) ?? [];
    return (sign === '+' ? 1 : -1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  };
};

/** Formats a UTC offset as `UTC-05:00`. */
export const formatUtcOffset = (offsetMs: number): string => {
  const minutes = Math.floor(Math.abs(offsetMs) / 60_000);
  const parts = [Math.floor(minutes / 60), minutes % 60].map((part) => `${part}`.padStart(2, '0'));
  return `UTC${offsetMs < 0 ? '-' : '+'}${parts.join(':')}`;
};

/** Warns of a valid time zone that may not mean what its user thinks, such as `BST` for Bangladesh. */
export const findTimeZoneWarnings = ({ timeZone }: { readonly timeZone?: string }): Problem[] => {
  if (timeZone === undefined || AREA_CITY.test(timeZone) || /^(Etc\/)?UTC$/i.test(timeZone))
    return [];
  const [january, july] = SAMPLE_TIMES_MS.map(createOffsetReader(timeZone)).map(formatUtcOffset);
  const offsets =
    january === july ? `${january} all year` : `${january} in January, ${july} in July`;
  const message =
    `${JSON.stringify(timeZone)} is no Area/City name, and is taken to mean ${resolveTimeZone(timeZone)} ` +
    `(${offsets}); write the zone of your city, such as Europe/Berlin`;
  return [{ path: ['timeZone'], message }];
};

/**
 * Returns true for a named time zone. Some Node.js versions also accept UTC offsets, which are
 * rejected here because they ignore daylight saving time.
 */
const isTimeZone = (name: string): boolean => {
  try {
    return /^[a-z]/i.test(name) && new Intl.DateTimeFormat('en', { timeZone: name }) !== undefined;
  } catch {
    return false;
  }
};
