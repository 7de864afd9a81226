/** The weekly report of one signal or of all, which prints as a page for each. */
import { useEffect, useState } from 'preact/hooks';
import { createLocalMsConverter } from '../../../actors/district/time/local-time.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { formatIntersection, type Streets } from '../../model/district-view.ts';
import {
  DAY_FIELDS,
  formatLocal,
  formatLocalTime,
  parseLocalTime,
} from '../../model/event-log/local-period.ts';
import type { LogQuerier } from '../../sources/cabinet-logs.ts';
import { defineFlagChoice } from '../../sources/page-address.ts';
import { type LoadedReport, listReportDays, loadReport, REPORT_DAYS } from './report-loader.ts';
import { ReportTables } from './report-page.tsx';
import './weekly-report.css';

/** Returns the local date of a Unix time, such as `2027-01-09`. */
export const formatLocalDate = (atMs: number, { timeZone }: Streets): string =>
  formatLocalTime(createLocalMsConverter(timeZone)(atMs)).slice(0, '2027-01-09'.length);

const allChoice = defineFlagChoice('reportAll');

interface Props {
  readonly service: LogQuerier;
  readonly name: string;
  readonly streets: Streets;
  readonly selected: Intersection;
  readonly lastDay: string;
  readonly onLastDay: (date: string) => void;
}

/** A report, the day that is being fetched, or why there is no report. */
type Progress = LoadedReport | number | string;

export const WeeklyReport = ({ service, name, streets, selected, lastDay, onLastDay }: Props) => {
  const isAll = allChoice.value;
  const [progress, setProgress] = useState<ReadonlyMap<string, Progress>>(new Map());
  const intersections = isAll ? streets.intersections : [selected];
  const lastDayMs = parseLocalTime(`${lastDay}T00:00`);
  const days = lastDayMs === undefined ? [] : listReportDays(lastDayMs);
  const { timeZone } = streets;
  useEffect(() => {
    const cancellation = new AbortController();
    const { signal } = cancellation;
    setProgress(new Map());
    const loadAll = async () => {
      for (const intersection of intersections) {
        const show = (value: Progress) =>
          signal.aborted || setProgress((old) => new Map(old).set(intersection.id, value));
        const request = { intersection, days, timeZone, signal, onDay: show };
        show(await loadReport(service, request).catch(({ message }: Error) => message));
      }
    };
    if (days.length > 0) void loadAll();
    return () => cancellation.abort();
  }, [service, lastDay, isAll || selected.id]);
  const isLoading = ({ id }: Intersection) => typeof (progress.get(id) ?? 0) === 'number';
  const current = days.length > 0 ? intersections.find(isLoading) : undefined;
  const period = [days[0] ?? 0, lastDayMs ?? 0]
    .map((day) => formatLocal(day, { ...DAY_FIELDS, year: 'numeric' }))
    .join(' to ');
  return (
    <div class="weekly-report">
      <form onSubmit={(event) => event.preventDefault()}>
        <label>
          Week that ends on{' '}
          <input
            type="date"
            defaultValue={lastDay}
            onChange={({ currentTarget }) => currentTarget.value && onLastDay(currentTarget.value)}
          />
        </label>
        <label>
          <input
            type="checkbox"
            checked={isAll}
            onChange={({ currentTarget: { checked } }) => {
              allChoice.value = checked;
            }}
          />{' '}
          All signals
        </label>
        <button type="button" disabled={current !== undefined} onClick={() => print()}>
          Print
        </button>
        <p role="status">
          {current &&
            `Fetching day ${Number(progress.get(current.id) ?? 0) + 1} of ${REPORT_DAYS} from ${current.id}…`}
          {days.length === 0 && `${lastDay} is not a date.`}
        </p>
      </form>
      {intersections.map(({ id }) => {
        const result = progress.get(id) ?? 0;
        return typeof result === 'number' ? null : (
          <article key={id} class="report-page" data-intersection={id}>
            <h2>Weekly report: {formatIntersection(streets, id)}</h2>
            <p class="faint">
              {name}, {period} ({timeZone ?? 'this computer’s time'})
            </p>
            {typeof result === 'string' ? (
              <p class="warn">No report: {result}.</p>
            ) : (
              <ReportTables {...result} days={days} />
            )}
          </article>
        );
      })}
    </div>
  );
};
