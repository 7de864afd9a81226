/**
 * The three sentences with which a report and the terminal's summary begin: what is gained, what
 * gets worse, and what the study assumes. Only a change whose interval excludes zero is called
 * significant, so one seed claims nothing.
 */
import { pluralise } from '../../runtime/pluralise.ts';
import { LOSS_S_MIN, listMovementLosses, nameMovement } from '../comparison/movement-losses.ts';
import { RISK_MEASURES, type RiskMeasure } from '../comparison/risk-measures.ts';
import { type Comparison, isSignificant } from '../comparison/statistics.ts';
import { findUnservedCounts } from '../comparison/unserved-counts.ts';
import { summarisePedestrianWaits } from '../drive/summary/risk-counts.ts';
import { compare, type Figure, formatNumber, type RunPair } from './comparison.ts';
import { describeDetection } from './control-text.ts';
import {
  compareClasses,
  delayOf,
  describeChange,
  pedestrianDelayOf,
  stopsOf,
} from './results-section.ts';

export type Verdict = readonly [gains: string, losses: string, assumptions: string];

interface Finding {
  readonly name: string;
  readonly comparison: Comparison;
  readonly digits: number;
  /** Follows the two values, such as ` s`. */
  readonly unit: string;
  readonly isMoreBetter?: true | undefined;
}

const LIST = new Intl.ListFormat('en-GB');

/** Both variants must have a run. */
export const describeVerdict = (pair: RunPair): Verdict => {
  const delay = compare(pair, delayOf);
  const measures = listMeasures(pair);
  const gains = measures.filter((one) => lossOf(one) < 0 && isCertain(one));
  const delayText = delay
    ? describeChange('Delay per vehicle', delay, { digits: 1, unit: ' s' })
    : 'There is no delay to compare';
  const gainText = gains.length > 0 ? `; significantly better: ${formatNames(gains)}` : '';
  const losses = [...measures, ...listDelays(pair)].filter((one) => lossOf(one) > 0);
  return [`${delayText}${gainText}.`, describeLosses(pair, losses), describeAssumptions(pair)];
};

const lossOf = ({ comparison, isMoreBetter }: Finding): number =>
  isMoreBetter ? -comparison.change.mean : comparison.change.mean;

const isCertain = ({ comparison }: Finding): boolean => isSignificant(comparison.change);

const formatNames = (findings: readonly Finding[]): string =>
  LIST.format(findings.map(({ name }) => name));

const formatFinding = ({ name, comparison: { before, after }, digits, unit }: Finding): string =>
  `${name} (${formatNumber(before.mean, digits)} → ${formatNumber(after.mean, digits)}${unit})`;

type Measure = Omit<RiskMeasure, 'figure'> & { readonly figure: Figure };

const OTHER_MEASURES: readonly Measure[] = [
  { name: 'the longest wait at red', unit: 's', digits: 0, figure: (run) => run.longestRedS },
  { name: 'stops', unit: 'per vehicle', digits: 2, figure: stopsOf },
  {
    name: 'travel time from end to end',
    unit: 's',
    digits: 1,
    figure: (run) => run.endToEnd?.meanTripS,
  },
  {
    name: 'stops from end to end',
    unit: 'per trip',
    digits: 2,
    figure: (run) => run.endToEnd?.meanStops,
  },
  { name: 'CO₂', unit: 'kg', digits: 0, figure: (run) => run.co2Kg },
  {
    name: 'vehicles that could not enter',
    unit: 'a run',
    digits: 1,
    figure: (run) => run.waitingOutside,
  },
  { name: 'teleports', unit: 'a run', digits: 1, figure: (run) => run.teleports },
];

const listMeasures = (pair: RunPair): Finding[] =>
  [...Object.values(RISK_MEASURES), ...OTHER_MEASURES].flatMap((measure: Measure) => {
    const comparison = compare(pair, measure.figure);
    return comparison ? { ...measure, unit: ` ${measure.unit}`, comparison } : [];
  });

/** The mean per vehicle can hide a loss for people, for a vehicle class or for a movement. */
const listDelays = (pair: RunPair): Finding[] => {
  const classes = compareClasses(pair);
  const movements = listMovementLosses(pair.before.runs, pair.after.runs);
  const worst = movements.find(({ delay }) => isSignificant(delay.change)) ?? movements[0];
  const groups = [
    { name: 'all vehicles', delay: compare(pair, delayOf) },
    { name: 'people in vehicles', delay: compare(pair, (run) => run.meanOccupantDelayS) },
    { name: 'pedestrians', delay: compare(pair, pedestrianDelayOf) },
    ...(classes.length > 1 ? classes.map((one) => ({ ...one, name: `class ${one.name}` })) : []),
    ...(worst ? [{ name: nameMovement(worst), delay: worst.delay }] : []),
  ];
  return groups.flatMap(({ name, delay }) =>
    delay && delay.change.mean >= LOSS_S_MIN
      ? { name: `the delay of ${name}`, comparison: delay, digits: 1, unit: ' s' }
      : [],
  );
};

/** Also names the losses that are not significant, because few seeds can miss a real one. */
const describeLosses = ({ after: { runs } }: RunPair, losses: readonly Finding[]): string => {
  if (runs.length < 2) {
    return losses.length > 0
      ? `Worse in this one run, perhaps by chance: ${formatNames(losses)}.`
      : 'This one run shows no loss, but other seeds may.';
  }
  const [certain, others] = [losses.filter(isCertain), losses.filter((one) => !isCertain(one))];
  const lead =
    certain.length > 0
      ? `Significantly worse: ${LIST.format(certain.map(formatFinding))}`
      : 'No measure gets significantly worse';
  return others.length > 0
    ? `${lead}; worse on average, but not significantly: ${formatNames(others)}.`
    : `${lead}.`;
};

const describeAssumptions = ({ before, after: { runs } }: RunPair): string => {
  const [{ sense, fixedTimeLights = [], controlledLights = [] } = {}] = runs;
  const fixedCount = `${fixedTimeLights.length} of ${pluralise(controlledLights.length, 'light')}`;
  const assumptions = [
    'SUMO’s drivers',
    ...(fixedTimeLights.length > 0 ? [`fixed times in the existing program at ${fixedCount}`] : []),
    `the scenario’s demand${runs.some(summarisePedestrianWaits) ? '' : ' without pedestrians'}`,
    ...(sense === undefined
      ? []
      : [
          `Greenwave’s detection (${describeDetection(sense).replace(/^./, (c) => c.toLowerCase())})`,
        ]),
  ];
  const isOverloaded = findUnservedCounts(before.runs).length > 0;
  const overload = isOverloaded ? ' of an overloaded street' : '';
  return `The study is a simulation${overload} with ${pluralise(runs.length, 'seed')}, and assumes ${LIST.format(assumptions)}.`;
};
