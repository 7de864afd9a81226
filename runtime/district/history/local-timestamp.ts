/** Formats the times that operators read, which are in the district's time zone. */

import { createLocalMsConverter } from '../../../actors/district/time/local-time.ts';

/** Returns a function that formats a Unix time as `2026-12-24 17:30:05`. The default zone is the host's. */
export const createTimestampFormatter = (timeZone: string | undefined) => {
  const toLocalMs = createLocalMsConverter(timeZone);
  return (atMs: number): string =>
    new Date(toLocalMs(atMs))
      .toISOString()
      .replace('T', ' ')
      .replace(/\.\d+Z$/, '');
};
