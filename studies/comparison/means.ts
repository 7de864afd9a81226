/** Summarises the runs of a traffic study by scenario and configuration, over their seeds. */

import type { RetimingExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import { findInvalidReason } from './invalid-run.ts';
import { compareRisks, type RiskChanges } from './risk-changes.ts';
import { roundNumbers } from './rounded-figures.ts';
import { computeMean, estimateChangePercent, estimateMean } from './statistics.ts';
import type { StudyFigures } from './study-run.ts';
import { findUnservedCounts, type UnservedCount } from './unserved-counts.ts';

/** What distinguishes the configurations of a study. */
export interface ConfigurationName {
  /** A control mode, a baseline, `controller` for an external controller, or `district`. */
  readonly control: string;
  /** The detection. Baselines have none. */
  readonly sense?: string;
}

export interface StudyRow extends ConfigurationName, StudyFigures {
  readonly scenario: string;
  readonly seed: number;
  /** The time at the start of the run whose trips are not measured, if any. */
  readonly warmUpS?: number;
}

/** Margins are half the width of a 95 % confidence interval, and need at least two seeds. */
export interface StudyMean extends ConfigurationName, Partial<RiskChanges> {
  readonly scenario: string;
  readonly n: number;
  readonly meanDelayS: number;
  readonly marginS?: number;
  readonly leastS: number;
  readonly mostS: number;
  /** The change of the delay against the reference baseline, paired by seed. */
  readonly changePercent?: number;
  readonly changeMarginPercent?: number;
  /** The movements whose counts the reference baseline does not serve. They distort the change. */
  readonly unservedCounts?: readonly UnservedCount[];
  /** Why there is no change, if a run failed or a signal flashed without an injected fault. */
  readonly notCompared?: string;
  /** The number of traffic lights that Greenwave controlled, and of all. Baselines have neither. */
  readonly controlledLightCount?: number;
  readonly lightCount?: number;
  /** The mean delay of each vehicle class. */
  readonly classDelaysS: Readonly<Record<string, number>>;
  readonly meanStops: number;
  /** The trips along the whole corridor, over the seeds that have any. */
  readonly endToEnd?: { readonly meanTripS: number; readonly meanStops: number };
  readonly meanPeopleDelayS?: number;
  readonly fallbackPercent?: number;
  /** The intersections that automatic retiming left alone, with the first seed. */
  readonly notRetimed?: readonly RetimingExclusion[];
  readonly co2Kg: number;
  /** This and the following fields are the maximum over the seeds. */
  readonly teleports: number;
  readonly emergencyStops: number;
  readonly longestRedS: number;
  readonly unsafe: number;
}

/** Returns the baseline that changes are measured against, if the study has one. */
export const findReference = (names: readonly ConfigurationName[]): string | undefined =>
  ['filed', 'sumo-fixed'].find((baseline) => names.some(({ control }) => control === baseline));

export const computeMeans = (rows: readonly StudyRow[]): StudyMean[] => {
  const groups = new Map<string, [StudyRow, ...StudyRow[]]>();
  for (const row of rows) {
    const key = JSON.stringify([row.scenario, row.control, row.sense]);
    const group = groups.get(key);
    if (group) group.push(row);
    else groups.set(key, [row]);
  }
  const reference = findReference(rows);
  return [...groups.values()].map((group) => {
    const [{ scenario, control }] = group;
    const before = groups.get(JSON.stringify([scenario, reference, undefined]));
    const notCompared = findInvalidReason(group);
    return {
      ...summariseGroup(group),
      ...(notCompared
        ? { notCompared }
        : before && control !== reference && compare(before, group)),
    };
  });
};

/** A second baseline, and the change of Greenwave's delay against it. */
export interface BaselineComparison
  extends Pick<
    StudyMean,
    'changePercent' | 'changeMarginPercent' | 'unservedCounts' | 'notCompared' | keyof RiskChanges
  > {
  readonly baseline: StudyMean;
}

/** Returns rounded figures, or undefined if the baseline has no runs. */
export const compareWithBaseline = (
  runs: readonly StudyRow[],
  own: readonly StudyRow[],
): BaselineComparison | undefined => {
  const [baseline] = computeMeans(runs).map(roundNumbers);
  const notCompared = findInvalidReason(own);
  return (
    baseline && { baseline, ...(notCompared ? { notCompared } : roundNumbers(compare(runs, own))) }
  );
};

const delayOf = ({ meanDelayS }: { readonly meanDelayS: number }): number => meanDelayS;

const summariseGroup = (rows: readonly [StudyRow, ...StudyRow[]]): StudyMean => {
  const [{ scenario, control, sense, notRetimed, controlledLights, lightCount }] = rows;
  const delays = rows.map(delayOf);
  const { n, mean, margin } = estimateMean(delays);
  const max = (select: (row: StudyRow) => number) => Math.max(...rows.map(select));
  const peopleDelays = rows.flatMap((row) => (row.people > 0 ? row.meanPeopleDelayS : []));
  const corridors = rows.flatMap(({ endToEnd }) => endToEnd ?? []);
  const fallbacks = rows.flatMap(({ fallbackPercent }) => fallbackPercent ?? []);
  return {
    scenario,
    control,
    ...(sense !== undefined && { sense }),
    n,
    meanDelayS: mean,
    ...(margin !== undefined && { marginS: margin }),
    leastS: Math.min(...delays),
    mostS: Math.max(...delays),
    classDelaysS: averageClasses(rows),
    meanStops: computeMean(rows.map(({ meanStops }) => meanStops)),
    ...(corridors.length > 0 && {
      endToEnd: {
        meanTripS: computeMean(corridors.map(({ meanTripS }) => meanTripS)),
        meanStops: computeMean(corridors.map(({ meanStops }) => meanStops)),
      },
    }),
    ...(peopleDelays.length > 0 && { meanPeopleDelayS: computeMean(peopleDelays) }),
    ...(fallbacks.length > 0 && { fallbackPercent: computeMean(fallbacks) }),
    ...(controlledLights &&
      lightCount !== undefined && { controlledLightCount: controlledLights.length, lightCount }),
    ...(notRetimed && { notRetimed }),
    co2Kg: computeMean(rows.map(({ co2Kg }) => co2Kg)),
    teleports: max(({ teleports }) => teleports),
    emergencyStops: max(({ emergencyStops }) => emergencyStops),
    longestRedS: max(({ longestRedS = 0 }) => longestRedS),
    unsafe: max(({ unsafe = 0 }) => unsafe),
  };
};

const averageClasses = (rows: readonly StudyRow[]): Record<string, number> => {
  const all = rows.flatMap(({ classes }) => classes);
  return Object.fromEntries(
    [...new Set(all.map(({ vehicleClass }) => vehicleClass))].map((name) => [
      name,
      computeMean(all.filter(({ vehicleClass }) => vehicleClass === name).map(delayOf)),
    ]),
  );
};

/** Both lists have the same seeds in the same order. */
const compare = (before: readonly StudyRow[], after: readonly StudyRow[]) => {
  if (before.every(({ meanDelayS }) => meanDelayS === 0)) return {};
  const { mean, margin } = estimateChangePercent(before.map(delayOf), after.map(delayOf));
  const unservedCounts = findUnservedCounts(before);
  return {
    changePercent: mean,
    ...(margin !== undefined && { changeMarginPercent: margin }),
    ...(unservedCounts.length > 0 && { unservedCounts }),
    ...compareRisks(before, after),
  };
};
