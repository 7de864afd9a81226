/** Formats the runs of `tables.ts` as Markdown. Changes are paired by seed. */
import {
  computeMean,
  type Estimate,
  estimateChangePercent,
  estimateDifference,
  estimateMean,
} from '../../../studies/comparison/statistics.ts';
import type { StudyFigures } from '../../../studies/comparison/study-run.ts';

export interface MeasuredRun extends StudyFigures {
  readonly dilemmas?: number | undefined;
  /** The processor time of Greenwave, without SUMO. */
  readonly processorS: number;
}

export interface Row {
  readonly network: string;
  readonly control: string;
  readonly runs: readonly MeasuredRun[];
  /** The runs of the existing program and of the earlier release, if this row is compared with them. */
  readonly existing?: readonly MeasuredRun[] | undefined;
  readonly earlier?: readonly MeasuredRun[] | undefined;
}

type Figure = (run: MeasuredRun) => number | undefined;

/** More teleports in a run indicate a jam. */
const TELEPORTS_MAX = 2;
const isJam = ({ teleports }: MeasuredRun): boolean => teleports > TELEPORTS_MAX;

const format = ({ mean, margin }: Estimate, digits: number, plus = ''): string =>
  `${mean > 0 ? plus : ''}${mean.toFixed(digits).replace('-', '−')}` +
  (margin === undefined ? '' : ` ± ${margin.toFixed(digits)}`);

const listValues = (runs: readonly MeasuredRun[], figure: Figure): number[] | undefined => {
  const values = runs.flatMap((run) => figure(run) ?? []);
  return values.length > 0 && values.length === runs.length ? values : undefined;
};

/** A mean, followed by its change against the existing program. */
const withChange =
  (figure: Figure, digits: number) =>
  ({ runs, existing = [] }: Row): string | undefined => {
    const [before, after] = [listValues(existing, figure), listValues(runs, figure)];
    if (!after) return undefined;
    const change = before?.some(Boolean) && format(estimateChangePercent(before, after), 0, '+');
    return format(estimateMean(after), digits) + (change ? ` (${change} %)` : '');
  };

const againstEarlier =
  (figure: (run: MeasuredRun) => number) =>
  ({ runs, earlier }: Row): string | undefined =>
    earlier && format(estimateDifference(earlier.map(figure), runs.map(figure)), 1, '+');

const meanProcessorS = (runs: readonly MeasuredRun[]) =>
  computeMean(runs.map(({ processorS }) => processorS));

const COLUMNS: Readonly<Record<string, (row: Row) => string | undefined>> = {
  Network: ({ network }) => network,
  Control: ({ control }) => control,
  n: ({ runs }) => `${runs.length}`,
  'Delay (s)': withChange((run) => run.meanDelayS, 1),
  Stops: withChange((run) => run.meanStops, 2),
  'End to end (s)': withChange((run) => run.endToEnd?.meanTripS, 1),
  'Stops from end to end': withChange((run) => run.endToEnd?.meanStops, 2),
  'In the dilemma zone': withChange((run) => run.dilemmas, 0),
  'Pedestrians (s)': withChange((run) => (run.people > 0 ? run.meanPeopleDelayS : undefined), 1),
  Collisions: ({ runs }) => format(estimateMean(runs.map(({ collisions }) => collisions)), 1),
  'Runs that jam': ({ runs }) => `${runs.filter(isJam).length}`,
  'Collisions against earlier': againstEarlier(({ collisions }) => collisions),
  'Jams against earlier': againstEarlier((run) => Number(isJam(run))),
  'Processor time against earlier': ({ runs, earlier }) =>
    earlier && (meanProcessorS(runs) / meanProcessorS(earlier)).toFixed(2),
};

/** Omits the columns that no row has. */
export const formatTable = (rows: readonly Row[]): string => {
  const columns = Object.entries(COLUMNS).filter(([, cell]) => rows.some(cell));
  return [
    columns.map(([heading]) => heading),
    columns.map(() => '---'),
    ...rows.map((row) => columns.map(([, cell]) => cell(row) ?? '')),
  ]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
};
