/**
 * Summarises a machine's test coverage: totals, a legend, and the uncovered chart elements with the
 * reason for each.
 */
import { type ChartCoverage, type CoverageStatus, countCoverage } from './coverage.ts';

const KIND_LABELS: Readonly<Record<string, string>> = {
  state: 'states',
  transition: 'transitions',
  guard: 'guard outcomes',
};
const STATUS_LABELS: readonly (readonly [CoverageStatus, string])[] = [
  ['whole', 'covered by a generated test'],
  ['partly', 'partly covered: a guard outcome is missing'],
  ['excused', 'cannot be covered (see the reasons below)'],
  ['missing', 'not covered'],
];

export const CoverageSummary = ({ coverage: { report } }: { coverage: ChartCoverage }) => (
  <section aria-label="Coverage">
    <h2>Coverage</h2>
    <ul class="tally">
      {countCoverage(report).map(({ kind, covered, all }) => (
        <li key={kind}>
          {covered} of {all} {KIND_LABELS[kind]}
        </li>
      ))}
    </ul>
    <ul class="meanings">
      {STATUS_LABELS.map(([status, label]) => (
        <li key={status}>
          <svg class="chart sample" width="26" height="10" aria-hidden="true">
            <path class={`edge ${status}`} d="M1 5H25" />
          </svg>{' '}
          {label}
        </li>
      ))}
    </ul>
    {report.uncovered.map(({ name, reason }) => (
      <p key={name}>
        {name}: {reason ?? 'not reached'}
      </p>
    ))}
  </section>
);
