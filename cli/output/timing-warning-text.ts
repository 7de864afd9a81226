/** Formats the timing warnings of a district file for standard error. */
import { formatProblemPath, type Problem } from '../../protocol/assert.ts';
import type { Intersection, Numbered } from '../../protocol/district/district.ts';
import {
  listScheduledPlans,
  resolveSchedule,
  type ScheduleSource,
} from '../../protocol/district/schedule.ts';
import { findScheduleWarnings } from '../../protocol/district/schedule-warnings.ts';
import type { TimingWarning } from '../../protocol/district/timing-warning.ts';
import { findTimingWarnings } from '../../protocol/district/timing-warnings.ts';
import { readDistrictFile } from '../../runtime/district/files/district-file.ts';
import type { ParsedFile } from '../../runtime/files/json-text.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import type { TimingWarningOptions, WarningDetail } from '../options/timing-warnings.ts';

/** A summary lists all warnings up to this number. Above it, it lists the first of each kind. */
const LISTED_MAX = 3;

export interface WarningTextOptions {
  readonly detail?: WarningDetail | undefined;
  /** Selects the intersections to report on. Default: all. */
  readonly isSelected?: (intersection: Intersection) => boolean;
  /** Adds the positions in the file. Default: only paths are shown. */
  readonly list?: ParsedFile['list'];
}

const listPaths = (problems: readonly Problem[]) =>
  problems.map(({ path, message }) => `${formatProblemPath(path)}: ${message}`);

export interface LocatedTimingWarning extends TimingWarning {
  readonly intersection: string;
}

type WarnedDistrict = ScheduleSource & {
  readonly intersections: readonly Intersection[];
  readonly numbered?: Numbered;
};

/** Lists every timing warning of the selected intersections, or none if `detail` is `none`. */
export const listTimingWarnings = (
  district: WarnedDistrict,
  { detail, isSelected = () => true }: WarningTextOptions,
): LocatedTimingWarning[] => {
  if (detail === 'none') return [];
  const scheduled = listScheduledPlans(resolveSchedule(district));
  const findAll = (intersection: Intersection) => [
    ...findScheduleWarnings(intersection, scheduled),
    ...findTimingWarnings(intersection, district.plans),
  ];
  return (district.numbered ?? district).intersections.flatMap((intersection, k) =>
    (isSelected(intersection) ? findAll(intersection) : []).map(({ code, path, message }) => ({
      intersection: intersection.id,
      code,
      path: path[0] === 'plans' ? path : ['intersections', k, ...path],
      message,
    })),
  );
};

/** Returns the lines to print for the result of `listTimingWarnings`. */
export const formatWarningLines = (
  found: readonly LocatedTimingWarning[],
  { detail = 'summary', list = listPaths }: WarningTextOptions,
): string[] => {
  if (found.length === 0) return [];
  const warnings = found.map(({ intersection, message, ...rest }) => ({
    ...rest,
    message: `at ${intersection}, ${message}`,
  }));
  const shown = detail === 'all' || warnings.length <= LISTED_MAX ? warnings : summarise(warnings);
  const lines = list(shown).map((line) => `timing warning: ${line.trimStart()}`);
  if (shown.length === warnings.length) return lines;
  const count = pluralise(warnings.length, 'timing warning');
  return [...lines, `${count}; list them with --timing-warnings all`];
};

/** Returns the lines to print, which are none if the district has no timing warnings. */
export const formatTimingWarnings = (
  district: WarnedDistrict,
  options: WarningTextOptions,
): string[] => formatWarningLines(listTimingWarnings(district, options), options);

/** Like `readDistrict`, but also returns the warning lines for the selected intersections. */
export const readDistrictWithWarnings = (
  file: string,
  { timingWarnings: detail }: TimingWarningOptions,
  isSelected: (intersection: Intersection) => boolean = () => true,
) => {
  const { district, list } = readDistrictFile(file);
  return { district, warnings: formatTimingWarnings(district, { detail, isSelected, list }) };
};

const summarise = (warnings: readonly TimingWarning[]): TimingWarning[] =>
  [...new Set(warnings.map(({ code }) => code))].flatMap((code) => {
    const [first, ...more] = warnings.filter((warning) => warning.code === code);
    if (!first) return [];
    const count = more.length > 0 ? ` (and ${more.length} similar)` : '';
    return [{ ...first, message: `${first.message}${count}` }];
  });
