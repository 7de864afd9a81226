/**
 * Determines which parts of each chart the generated tests cover. `npm run generate` writes the
 * coverage data.
 */
import { transitionName } from '../../../simulation/test-generator/chart-elements.ts';
import type { Chart, ChartTransition } from './chart.ts';
import coverageFile from './coverage.json' with { type: 'json' };

/** One machine's entry in `coverage.json`. */
export interface CoverageTold {
  readonly machine: string;
  /** The number of tests that end at each chart element, keyed by element name. */
  readonly counts: Readonly<Record<string, number | undefined>>;
  readonly uncovered: readonly {
    readonly kind: string;
    readonly name: string;
    readonly reason?: string;
  }[];
}

/**
 * Coverage status of a chart element. `partly` means that it is covered but one outcome of its
 * guard is not. `excused` means that no test can cover it.
 */
export type Standing = 'whole' | 'partly' | 'excused' | 'missing';
const WORST_FIRST: readonly Standing[] = ['missing', 'partly', 'excused', 'whole'];

export interface Covered {
  readonly told: CoverageTold;
  readonly states: ReadonlyMap<string, Standing>;
  readonly transitions: ReadonlyMap<ChartTransition, Standing>;
}

export const machineCoverage: readonly CoverageTold[] = coverageFile;

const standingOf = ({ counts, uncovered }: CoverageTold, name: string): Standing => {
  const missed = uncovered.find((place) => place.name === name);
  if (missed) return missed.reason === undefined ? 'missing' : 'excused';
  if ((counts[name] ?? 0) === 0) return 'missing';
  const half = uncovered.filter((place) => place.name.startsWith(`${name} [`));
  return half.every(({ reason }) => reason !== undefined) ? 'whole' : 'partly';
};

/** Returns the coverage name of each transition. Branches that share a trigger are numbered. */
const namesIn = ({ transitions }: Chart): ReadonlyMap<ChartTransition, string> => {
  const seen = new Map<string, number>();
  return new Map(
    transitions.map((one) => {
      const first = transitionName(one, 0);
      const branch = seen.get(first) ?? 0;
      seen.set(first, branch + 1);
      return [one, transitionName(one, branch)];
    }),
  );
};

const pathsIn = ({ path, states }: Chart['root']): string[] => [path, ...states.flatMap(pathsIn)];

export const coverageIn = (chart: Chart, all: readonly CoverageTold[]): Covered | undefined => {
  const told = all.find(({ machine }) => machine === chart.name);
  if (!told) return undefined;
  const paths = pathsIn(chart.root).filter((path) => path !== '');
  return {
    told,
    states: new Map(paths.map((path) => [path, standingOf(told, path)])),
    transitions: new Map(
      [...namesIn(chart)].map(([one, name]) => [one, standingOf(told, name)] as const),
    ),
  };
};

/** Returns the worst coverage status of several transitions that are drawn as one edge. */
export const worstOf = (
  covered: Covered | undefined,
  transitions: readonly ChartTransition[],
): Standing | undefined => {
  const standings = transitions.map((one) => covered?.transitions.get(one));
  return WORST_FIRST.find((standing) => standings.includes(standing));
};

/** Counts the covered and total chart elements of each kind. */
export const tallyOf = ({ counts, uncovered }: CoverageTold) => {
  const kindOf = (name: string) =>
    / is (true|false)$/.test(name) ? 'guard' : name.includes(': ') ? 'transition' : 'state';
  return ['state', 'transition', 'guard'].map((kind) => {
    const covered = Object.keys(counts).filter((name) => kindOf(name) === kind).length;
    const missed = uncovered.filter((place) => place.kind === kind).length;
    return { kind, covered, all: covered + missed };
  });
};
