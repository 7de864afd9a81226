/** Reports the warnings that every reader of a district file gets, in the library and in each command. */
import type { District } from '../../../protocol/district/resolved-district.ts';
import { findTimeZoneWarnings } from '../../../protocol/district/time-zone.ts';
import type { ParsedFile } from '../../files/json-text.ts';

/** Some commands read their file several times. */
const reportedWarnings = new Set<string>();
let reportWarning = (message: string): void => process.emitWarning(message);

/** Replaces `process.emitWarning` as the receiver of the warnings about district files. */
export const redirectDistrictWarnings = (report: (message: string) => void): void => {
  reportWarning = report;
};

/** Warns if the district's time zone may not mean what its user thinks. */
export const warnOfTimeZone = (district: District, list: ParsedFile['list']): void => {
  const problems = findTimeZoneWarnings(district);
  for (const line of problems.length > 0 ? list(problems) : []) {
    if (!reportedWarnings.has(line)) reportWarning(line.trimStart());
    reportedWarnings.add(line);
  }
};
