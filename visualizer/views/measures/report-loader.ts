/** Fetches a week of a signal's event log, one day at a time, and summarises it. */
import { HOUR_MS } from '../../../formats/event-log/log-event.ts';
import { createLocalTimeConverter } from '../../../formats/event-log/recording/local-time.ts';
import { DAY_MS } from '../../../protocol/cluster/time-base.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { createSignalReport, type SignalReport } from '../../../studies/measures/signal-report.ts';
import { findDayStart } from '../../model/event-log/local-period.ts';
import type { LoggedSignal } from '../../model/event-log/logged-signal.ts';
import { fetchLog, type LogQuerier } from '../../sources/cabinet-logs.ts';

export const REPORT_DAYS = 7;

export interface LoadedReport {
  readonly report: SignalReport;
  readonly numbers: Pick<LoggedSignal, 'intersection' | 'groups' | 'detectors'>;
}

interface ReportRequest {
  readonly intersection: Intersection;
  /** The local times at which the days of the report begin. */
  readonly days: readonly number[];
  readonly timeZone: string | undefined;
  readonly signal?: AbortSignal;
  readonly onDay?: (index: number) => void;
}

export const listReportDays = (lastDayMs: number): number[] =>
  Array.from({ length: REPORT_DAYS }, (_, k) => lastDayMs - (REPORT_DAYS - 1 - k) * DAY_MS);

export const loadReport = async (
  service: LogQuerier,
  { intersection, days, timeZone, signal, onDay }: ReportRequest,
): Promise<LoadedReport> => {
  const device = intersection.id;
  const toLocalTime = createLocalTimeConverter(timeZone);
  const toEarlierLocalTime = createLocalTimeConverter(timeZone);
  const ranges = days.map((dayMs) => ({
    fromMs: findDayStart(dayMs, timeZone),
    toMs: findDayStart(dayMs + DAY_MS, timeZone),
  }));
  let builder: ReturnType<typeof createSignalReport> | undefined;
  let numbers: LoadedReport['numbers'] = { intersection, groups: new Map(), detectors: [] };
  for (const [k, range] of ranges.entries()) {
    onDay?.(k);
    const request = { ...range, isSequel: k > 0, signal };
    const { header, events } = await fetchLog(service, intersection, request);
    if (!builder) {
      numbers = { intersection, groups: new Map(header.groups), detectors: header.detectors ?? [] };
      const endMs = Math.min(header.nowMs, ranges.at(-1)?.toMs ?? 0);
      const detectors = numbers.detectors.map((one) => ({ ...one, device }));
      builder = createSignalReport(detectors, toLocalTime(endMs));
    }
    for (const { at: unixMs, code, parameter } of events) {
      // Earlier events were in the previous day, or give the state at the start of the first.
      if (unixMs < range.fromMs && k > 0) continue;
      const at = toLocalTime(Math.max(unixMs, range.fromMs));
      const isRepeated = toEarlierLocalTime(unixMs - HOUR_MS) === at;
      builder.add({ at, code, parameter, device, ...(isRepeated && { isRepeated }) });
    }
  }
  return { report: (builder ?? createSignalReport([], 0)).end(), numbers };
};
