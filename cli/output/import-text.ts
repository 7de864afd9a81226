/** Formats the result of `greenwave import`. */

import type { ImportResult } from '../../formats/import/import-result.ts';
import { formatProblemPath } from '../../protocol/assert.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { markFreeIntersections, type Plan, summariseCycle } from '../../protocol/district/plan.ts';
import { listReviewPoints } from '../../protocol/district/review-points.ts';
import {
  AUTOMATIC_PLAN,
  formatTimetableRows,
} from '../../runtime/district/operator/timetable-rows.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { columnsOf } from '../../runtime/io/fitted-text.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { formatDetectorLengths } from './detector-length-text.ts';
import type { LocatedTimingWarning } from './timing-warning-text.ts';

/** Builds the summary that `--json` prints. */
export const summariseImport = (
  { district, warnings, detectorLengths }: ImportResult,
  timingWarnings: readonly LocatedTimingWarning[] = [],
  { reviewsMax = Number.POSITIVE_INFINITY } = {},
) => {
  const rows = district.intersections.map((intersection) => {
    const {
      id,
      node,
      groups,
      stages,
      conflicts,
      yields,
      merges = [],
      programs = [],
    } = intersection;
    return {
      id,
      node,
      groups: groups.length,
      stages: stages.length,
      programs: programs.length,
      conflicts: conflicts.length,
      yields: yields.length,
      merges: merges.length,
    };
  });
  const plans = district.plans?.map((plan) => {
    const { cycleS, free } = describeTiming(plan, district);
    const intersections = plan.intersections.length;
    return { id: plan.id, cycleS, intersections, ...(free.length > 0 && { free }) };
  });
  const links = district.links?.length ?? 0;
  return {
    name: district.name,
    intersections: rows,
    links,
    plans,
    detectorLengths,
    review: listReviews(district, reviewsMax),
    warnings: [
      ...warnings.map(({ location, message }) => ({ place: location, message })),
      ...timingWarnings.map(({ intersection, code, path, message }) => ({
        place: intersection,
        message,
        code,
        path: formatProblemPath(path),
      })),
    ],
  };
};

const listReviews = (district: DistrictFile, count: number) =>
  district.intersections.slice(0, count).map((one) => ({
    intersection: one.id,
    points: listReviewPoints(one, district),
  }));

const describeTiming = (existing: Plan, { intersections }: DistrictFile) => {
  const plan = markFreeIntersections(existing, intersections);
  const { cycleS } = summariseCycle(plan);
  return { cycleS, free: plan.intersections.flatMap(({ id, free }) => (free ? id : [])) };
};

const ID_SHOWN_MAX = 40;
const ROWS_SHOWN_MAX = 50;

/**
 * Formats the summary as a table of intersections, followed by the warnings and plans. The timing
 * warnings are only counted.
 */
export const formatImport = (
  result: ImportResult,
  output: string,
  timingWarnings: readonly LocatedTimingWarning[],
): string => {
  const { name, intersections, links, warnings, review } = summariseImport(result, [], {
    reviewsMax: ROWS_SHOWN_MAX,
  });
  const columns = ['groups', 'stages', 'programs', 'conflicts', 'yields', 'merges'] as const;
  const head = ['intersection', 'node', ...columns];
  const rows: TableRow[] = [];
  for (const row of intersections.slice(0, ROWS_SHOWN_MAX)) {
    const shown = row.id.length > ID_SHOWN_MAX ? `${row.id.slice(0, ID_SHOWN_MAX)}…` : row.id;
    rows.push([shown, row.node ?? '', ...columns.map((column) => `${row[column]}`)]);
  }
  const hidden = Math.max(0, intersections.length - ROWS_SHOWN_MAX);
  const more = hidden > 0 ? `and ${pluralise(hidden, 'more intersection')}\n` : '';
  const notes = warnings.map(
    ({ place: location, message }) => `warning: ${location}: ${message}\n`,
  );
  notes.push(formatDetectorLengths(result));
  notes.push(...formatPlans(result.district).map((line) => `${line}\n`));
  notes.push(
    'note: real lamps refuse the file until an engineer has reviewed it and deleted each "unreviewed": true\n',
    ...review.map(({ intersection, points }) => `review ${intersection}: ${points.join('; ')}\n`),
    hidden > 0 ? `--json lists what to review at the other ${hidden}\n` : '',
  );
  const counts = [
    pluralise(intersections.length, 'intersection'),
    pluralise(links, 'link'),
    pluralise(warnings.length + timingWarnings.length, 'warning'),
  ];
  const destination = output === '-' ? '' : `, written to ${output}`;
  const table = formatTable(head, rows, { widthMax: columnsOf('stderr') });
  return `${table}\n${more}${notes.join('')}${name}: ${counts.join(', ')}${destination}\n`;
};

/** Says how each plan runs, and when it starts. */
const formatPlans = (district: DistrictFile): string[] => {
  const { intersections, plans = [], timetable, timeZone } = district;
  const rows = timetable ? formatTimetableRows(timetable) : [];
  const defaultPlan = plans.find((plan) => plan.intersections.length === intersections.length);
  const lines = plans.map((described) => {
    const { id, intersections: parts } = described;
    const {
      cycleS,
      free: { length: free },
    } = describeTiming(described, district);
    const timing = free === parts.length ? 'free' : `cycle ${cycleS} s`;
    const some = free > 0 && free < parts.length ? `, ${free} of them free` : '';
    const isDefault = id === defaultPlan?.id;
    const starts = rows.flatMap(([days, time, plan]) => {
      if (plan === AUTOMATIC_PLAN) return isDefault ? `${days} ${time} (as the default plan)` : [];
      return plan === id ? `${days} ${time}` : [];
    });
    const unscheduled =
      isDefault && !timetable && plans.length > 1
        ? 'the default plan, which runs all day until others are scheduled'
        : 'not scheduled yet';
    const schedule = starts.length > 0 ? `starts ${starts.join(' and ')}` : unscheduled;
    const hint =
      parts.length < intersections.length
        ? 'add the remaining intersections before scheduling it'
        : schedule;
    const covered = `${parts.length} of ${pluralise(intersections.length, 'intersection')}`;
    return `plan ${id}: ${timing}, ${covered}${some}; ${hint}`;
  });
  const hasNoZone = timetable && timeZone === undefined;
  return hasNoZone
    ? [...lines, 'note: the plans start by the time zone of the hosts; --time-zone sets another']
    : lines;
};
