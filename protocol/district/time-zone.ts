/**
 * Validates time zone names. `Intl` has the rules of every IANA time zone, including daylight
 * saving time, so a district file needs only the name.
 */

/** Returns an error message if `name` is not a valid time zone, otherwise undefined. */
export const checkTimeZone = (name: string): string | undefined => {
  if (isTimeZone(name)) return undefined;
  const normalised = name.trim().replace(/\s+/g, '_').toLowerCase();
  const suggestion = Intl.supportedValuesOf('timeZone').find((zone) =>
    [zone, zone.split('/').at(-1)].some((candidate) => candidate?.toLowerCase() === normalised),
  );
  const remedy = suggestion
    ? `did you mean ${suggestion}?`
    : 'use a name such as Europe/Berlin, or omit it to use the time zone of the hosts';
  return `${JSON.stringify(name)} is not an IANA time zone; ${remedy}`;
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
