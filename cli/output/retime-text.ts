/** Formats the result of `greenwave retime`: its JSON summary, its text and its timing sheet. */

import { toImportWarning } from '../../formats/import/import-result.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import {
  type Estimate,
  estimateChangePercent,
  estimateDifference,
  estimateMean,
} from '../../studies/comparison/statistics.ts';
import type { RunFigures } from '../../studies/drive/summary/run-figures.ts';
import type { ExistingLight } from '../../studies/retime-sumo/existing-lights.ts';
import { groupByMessage, listCycles } from '../../studies/retime-sumo/list-text.ts';
import type { RetimeProgress, Retiming } from '../../studies/retime-sumo/retime.ts';
import { isRetimed } from '../../studies/retime-sumo/retimed-programs.ts';
import { splitOf } from '../../studies/retime-sumo/ring-timing.ts';
import { cycleOf, type LightTiming, timingOf } from '../../studies/retime-sumo/timing.ts';
import {
  listSheetWarnings,
  nameStreets,
  type SheetRow,
} from '../../studies/retime-sumo/timing-sheet.ts';
import { LIMITED_RISKS, type LimitedRisk } from '../../studies/retime-sumo/verdict.ts';
import { formatSheetCsv } from './row-text.ts';

export interface RetimeContext {
  readonly scenario: string;
  readonly seeds: readonly number[];
  /** The paths of the output files. */
  readonly files: Readonly<Record<string, string>>;
  /** The command that repeats the result exactly. */
  readonly command: string;
  readonly elapsedS: number;
}

const MEASURES = {
  meanDelayS: 'delay (s)',
  meanStops: 'stops',
  meanPeopleDelayS: 'pedestrian delay (s)',
  teleports: 'teleports',
  ...LIMITED_RISKS,
} as const;
type Measure = keyof typeof MEASURES;

const isRisk = (measure: string): measure is LimitedRisk => measure in LIMITED_RISKS;

const readMeasure = (run: RunFigures, measure: Measure): number =>
  isRisk(measure) ? (run.riskCounts?.[measure] ?? 0) : run[measure];

const compare = ({ existingRuns, candidateRuns }: Retiming, measure: Measure) => {
  const select = (runs: readonly RunFigures[]) => runs.map((run) => readMeasure(run, measure));
  const [existing, candidate] = [select(existingRuns), select(candidateRuns)];
  return {
    ...(existing.length > 0 && { filed: estimateMean(existing) }),
    ...(candidate.length > 0 && {
      candidate: estimateMean(candidate),
      difference: estimateDifference(existing, candidate),
      ...(existing.some(Boolean) && { changePercent: estimateChangePercent(existing, candidate) }),
    }),
  };
};

const summariseTiming = (light: ExistingLight, timing: LightTiming) => {
  const { offsetS, phases } = light.toSumo(timing);
  return {
    cycleS: cycleOf(timing),
    durationsS: timingOf(light.toFixedTime(timing)).durationsS,
    offsetS,
    ...(light.rings && {
      splitsS: Object.fromEntries(phases.map((phase) => [phase.nema?.name ?? '', splitOf(phase)])),
    }),
  };
};

export const summariseRetiming = (retiming: Retiming, context: RetimeContext) => {
  const { outcome, reason, searchSeeds, searchRuns, existingRuns, candidateRuns, lights } =
    retiming;
  const measures = Object.keys(MEASURES) as Measure[];
  const selectMeasures = (run: RunFigures | undefined) =>
    run && Object.fromEntries(measures.map((measure) => [measure, readMeasure(run, measure)]));
  return {
    ...context,
    outcome,
    reason,
    warmUpS: retiming.warmUpS,
    searchSeeds,
    searchRuns,
    comparison: Object.fromEntries(measures.map((name) => [name, compare(retiming, name)])),
    runs: existingRuns.map((run, k) => ({
      seed: context.seeds[k],
      filed: selectMeasures(run),
      candidate: selectMeasures(candidateRuns[k]),
    })),
    intersections: lights.map(({ light, timing }) => ({
      id: light.id,
      streets: nameStreets(light) || undefined,
      isRetimed: isRetimed(light, timing),
      keptBecause: light.keptBecause,
      before: summariseTiming(light, light.existing),
      after: summariseTiming(light, timing),
    })),
    warnings: [
      ...retiming.warnings.map((message) => ({ place: context.scenario, message })),
      ...lights.flatMap(listSheetWarnings),
    ].map(toImportWarning),
  };
};

export const formatRetiming = (summary: ReturnType<typeof summariseRetiming>): string => {
  const { scenario, outcome, reason, searchRuns, intersections, warnings } = summary;
  const retimed = intersections.filter((one) => one.isRetimed);
  const cycles = listCycles(retimed.map(({ after }) => after));
  const headline = {
    improved: `retimed ${retimed.length} of ${pluralise(intersections.length, 'intersection')}; cycle ${cycles} s`,
    'limits-met': `retimed ${retimed.length} of ${pluralise(intersections.length, 'intersection')} to meet the limits, although ${reason}; cycle ${cycles} s`,
    'nothing-better': `found nothing better, and kept the existing programs: ${reason}`,
    'out-of-time': `kept the existing programs: ${reason}`,
  }[outcome];
  const kept = intersections.flatMap(({ id, keptBecause }) =>
    keptBecause ? [{ location: id, message: keptBecause }] : [],
  );
  return [
    `${scenario}: ${headline}`,
    ...formatComparison(summary),
    `searched with ${pluralise(searchRuns, 'run')} on other seeds; took ${Math.round(summary.elapsedS)} s`,
    ...groupByMessage(kept).map((line) => `kept: ${line}`),
    ...groupByMessage(warnings).map((line) => `warning: ${line}`),
    `written: ${Object.values(summary.files).join(', ')}`,
    `${outcome === 'out-of-time' ? 'without a time limit' : 'to repeat'}: ${summary.command}`,
  ].join('\n');
};

const formatComparison = ({ comparison, outcome, seeds }: ReturnType<typeof summariseRetiming>) => {
  const rows = Object.entries(MEASURES).flatMap(([measure, label]) => {
    const { filed: existing, candidate, difference, changePercent } = comparison[measure] ?? {};
    if (!existing || !(existing.mean || candidate?.mean || isRisk(measure))) return [];
    const percent = changePercent ? ` (${formatEstimate(changePercent, 1, '+')} %)` : '';
    const digits = measure === 'meanStops' ? 2 : 1;
    const change = `${formatEstimate(difference, digits, '+')}${percent}`;
    return [[label, formatEstimate(existing, digits), formatEstimate(candidate, digits), change]];
  });
  if (rows.length === 0) return [];
  const head = ['', 'filed', outcome === 'nothing-better' ? 'candidate' : 'retimed', 'change'];
  return [
    formatTable(head, rows, { frameless: { indent: 2, gap: 3 } }),
    `means with 95 % intervals on seeds ${seeds[0]}..${seeds.at(-1)}; changes are paired by seed`,
  ];
};

const formatEstimate = (estimate: Estimate | undefined, digits: number, plus = ''): string => {
  if (!estimate) return '–';
  const { mean, margin = 0 } = estimate;
  return `${mean > 0 ? plus : ''}${mean.toFixed(digits)} ± ${margin.toFixed(digits)}`;
};

export const formatRetimeProgress = (progress: RetimeProgress): string => {
  const { step, searchRuns, existingDelayS, bestDelayS } = progress;
  if (existingDelayS === undefined) return 'measuring the existing programs';
  const best = bestDelayS === undefined ? '' : `, best ${bestDelayS.toFixed(1)} s`;
  return `${step}: ${pluralise(searchRuns, 'run')}, existing ${existingDelayS.toFixed(1)} s${best}`;
};

export const formatTimingSheet = (rows: readonly SheetRow[]): string =>
  formatSheetCsv([
    ['intersection', 'item', 'setting', 'before (s)', 'after (s)', 'note'],
    ...rows.map((row) => [
      row.intersection,
      row.item,
      row.setting,
      row.beforeS,
      row.afterS,
      row.note,
    ]),
  ]);
