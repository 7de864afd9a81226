/**
 * Determines which parts of each chart the generated tests cover. `npm run generate` writes the
 * coverage data.
 */
import { machineOfActor } from '../../../actors/district/observability/principal-machines.ts';
import { transitionName } from '../../../xstate-tools/test-generator/chart-elements.ts';
import type { Chart, ChartTransition } from './chart.ts';
import coverageFile from './coverage.json' with { type: 'json' };

/** One machine's entry in `coverage.json`. */
export interface CoverageReport {
  readonly machine: string;
  /** The number of generated tests that cover each statechart element, keyed by element name. */
  readonly counts: Readonly<Record<string, number | undefined>>;
  readonly uncovered: readonly {
    readonly kind: string;
    readonly name: string;
    readonly reason?: string;
  }[];
}

/**
 * Test coverage status of a statechart element. The value `partly` means that the element is
 * covered, but one outcome of its guard is not. The value `excused` marks a documented exemption
 * for an element that no test can cover.
 */
export type CoverageStatus = 'whole' | 'partly' | 'excused' | 'missing';
const WORST_FIRST: readonly CoverageStatus[] = ['missing', 'partly', 'excused', 'whole'];

export interface ChartCoverage {
  readonly report: CoverageReport;
  readonly states: ReadonlyMap<string, CoverageStatus>;
  readonly transitions: ReadonlyMap<ChartTransition, CoverageStatus>;
}

export const machineCoverage: readonly CoverageReport[] = coverageFile;

const statusOf = ({ counts, uncovered }: CoverageReport, name: string): CoverageStatus => {
  const missed = uncovered.find((element) => element.name === name);
  if (missed) return missed.reason === undefined ? 'missing' : 'excused';
  if ((counts[name] ?? 0) === 0) return 'missing';
  const uncoveredOutcomes = uncovered.filter((element) => element.name.startsWith(`${name} [`));
  return uncoveredOutcomes.every(({ reason }) => reason !== undefined) ? 'whole' : 'partly';
};

/**
 * Returns the name that identifies each transition in the coverage data. Transitions with the same
 * trigger are distinguished by a number.
 */
const nameTransitions = ({ transitions }: Chart): ReadonlyMap<ChartTransition, string> => {
  const seen = new Map<string, number>();
  return new Map(
    transitions.map((transition) => {
      const baseName = transitionName(transition, 0);
      const branch = seen.get(baseName) ?? 0;
      seen.set(baseName, branch + 1);
      return [transition, transitionName(transition, branch)];
    }),
  );
};

const listPaths = ({ path, states }: Chart['root']): string[] => [
  path,
  ...states.flatMap(listPaths),
];

export const computeChartCoverage = (
  chart: Chart,
  reports: readonly CoverageReport[],
): ChartCoverage | undefined => {
  const report = reports.find(({ machine }) => machine === machineOfActor(chart.name));
  if (!report) return undefined;
  const paths = listPaths(chart.root).filter((path) => path !== '');
  return {
    report,
    states: new Map(paths.map((path) => [path, statusOf(report, path)])),
    transitions: new Map(
      [...nameTransitions(chart)].map(
        ([transition, name]) => [transition, statusOf(report, name)] as const,
      ),
    ),
  };
};

/**
 * When several transitions are drawn as one edge, returns the coverage status of the least covered
 * one.
 */
export const findWorstStatus = (
  coverage: ChartCoverage | undefined,
  transitions: readonly ChartTransition[],
): CoverageStatus | undefined => {
  const statuses = transitions.map((transition) => coverage?.transitions.get(transition));
  return WORST_FIRST.find((status) => statuses.includes(status));
};

/** Counts the covered and total chart elements of each kind. */
export const countCoverage = ({ counts, uncovered }: CoverageReport) => {
  const kindOf = (name: string) =>
    / is (true|false)$/.test(name) ? 'guard' : name.includes(': ') ? 'transition' : 'state';
  return ['state', 'transition', 'guard'].map((kind) => {
    const covered = Object.keys(counts).filter((name) => kindOf(name) === kind).length;
    const missed = uncovered.filter((element) => element.kind === kind).length;
    return { kind, covered, all: covered + missed };
  });
};
