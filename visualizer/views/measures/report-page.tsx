/** The tables of one signal's weekly report. Each has a limited length, so that they fit on a page. */
import type { ComponentChildren } from 'preact';
import type { PhaseSummary, SignalReport } from '../../../studies/measures/signal-report.ts';
import { CLOCK_FIELDS, DAY_FIELDS, formatLocal } from '../../model/event-log/local-period.ts';
import { createGroupLookup } from '../../model/event-log/logged-signal.ts';
import type { LoadedReport } from './report-loader.ts';

const WAITS_MAX = 8;
const FAULTS_MAX = 8;
const NO_DATA = '–';

const formatMoment = (at: number) => formatLocal(at, { ...DAY_FIELDS, ...CLOCK_FIELDS });
const formatNumber = (value: number | undefined) => value?.toFixed(0) ?? NO_DATA;
const formatDuration = (ms: number) =>
  ms < 2 * 3_600_000 ? `${Math.ceil(ms / 60_000)} min` : `${(ms / 3_600_000).toFixed(1)} h`;

const formatShares = ({ terminations }: PhaseSummary): string[] => {
  const { GapOut = 0, MaxOut = 0, ForceOff = 0 } = terminations ?? {};
  const total = GapOut + MaxOut + ForceOff;
  return [GapOut, MaxOut, ForceOff].map((count) =>
    total === 0 ? NO_DATA : `${Math.round((100 * count) / total)} %`,
  );
};

interface TableProps {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  readonly children?: ComponentChildren;
}

const Table = ({ title, columns, rows, children }: TableProps) => (
  <section aria-label={title}>
    <h3>{title}</h3>
    {rows.length > 0 && (
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column}>{column}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={row}>
              {cells.map((cell, k) => (
                <td key={k}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    )}
    {children && <p class="faint">{children}</p>}
  </section>
);

const describeFaults = ({ faults }: SignalReport): string | undefined => {
  if (faults.length === 0) return 'No detector fault is in the log.';
  const detectorCount = new Set(faults.map(({ value }) => value)).size;
  return faults.length > FAULTS_MAX
    ? `These are the longest of ${faults.length} faults. Detectors affected: ${detectorCount}.`
    : undefined;
};

export const ReportTables = ({
  report,
  numbers,
  days,
}: LoadedReport & { readonly days: readonly number[] }) => {
  const [vehiclesOf, walksOf] = [
    createGroupLookup(numbers, 'vehicle'),
    createGroupLookup(numbers, 'pedestrian'),
  ];
  const namePhase = (phase: number) => {
    const names = vehiclesOf(phase).length > 0 ? vehiclesOf(phase) : walksOf(phase);
    return [phase, ...names.filter((name) => name !== `${phase}`)].join(' ');
  };
  const nameDetector = (channel: number | null) => {
    const phases = numbers.detectors.flatMap((one) => (one.channel === channel ? one.phase : []));
    const groups = [...new Set(phases.flatMap(vehiclesOf))].join(', ');
    return `${channel ?? 'all'}${groups && ` (${groups})`}`;
  };
  const summaries = days.map((day) => report.days.get(day));
  const coveredMs = summaries.reduce((total, day) => total + (day?.coveredMs ?? 0), 0);
  return (
    <>
      {coveredMs === 0 && (
        <p class="warn">The log has no complete quarter of an hour in this week.</p>
      )}
      <Table
        title="Days"
        columns={['', ...days.map((day) => formatLocal(day, DAY_FIELDS))]}
        rows={[
          ['Hours with data', ...summaries.map((day) => `${(day?.coveredMs ?? 0) / 3_600_000}`)],
          ['Longest wait (s)', ...summaries.map((day) => formatNumber(day?.longestWaitS))],
          ['Split failures', ...summaries.map((day) => formatNumber(day?.splitFailures))],
        ]}
      />
      <Table
        title="Phases"
        columns={[
          ...['Phase', 'Longest wait (s)', 'Skips', 'Split failures', 'Worst hour'],
          ...['Gap-out', 'Max-out', 'Force-off', 'Mean pedestrian delay (s)'],
        ]}
        rows={report.phases.map((one) => [
          namePhase(one.phase),
          ...[one.longestWaitS, one.skips, one.splitFailures].map(formatNumber),
          one.worstHourAt === undefined ? NO_DATA : formatMoment(one.worstHourAt),
          ...formatShares(one),
          formatNumber(one.meanPedestrianDelayS),
        ])}
      >
        A dash means that the log has no data for the figure. A quarter of an hour with a gap is
        left out. A wait runs from a phase’s last call to its green, except around a preemption.
        Split failures need stop-line detectors.
      </Table>
      <div class="report-columns">
        <Table
          title="Longest waits"
          columns={['Quarter of an hour', 'Phase', 'Wait (s)']}
          rows={report.waits
            .slice(0, WAITS_MAX)
            .map(({ binAt, phase, waitS }) => [
              formatMoment(binAt),
              namePhase(phase),
              formatNumber(waitS),
            ])}
        >
          {report.waits.length === 0 && 'No wait was measured.'}
        </Table>
        <Table
          title="Detector faults"
          columns={['From', 'Detector', 'Fault', 'Duration']}
          rows={report.faults
            .slice(0, FAULTS_MAX)
            .map(({ from, to, value, name, isValid }) => [
              formatMoment(from),
              nameDetector(value),
              name.toLowerCase(),
              `${isValid && from > (days[0] ?? 0) ? '' : 'at least '}${formatDuration(to - from)}`,
            ])}
        >
          {describeFaults(report)}
        </Table>
      </div>
    </>
  );
};
