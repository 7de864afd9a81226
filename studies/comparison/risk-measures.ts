/**
 * The measures that a city needs beside the delay. The terminal, the JSON output, the report, the
 * verdict and the benchmark all read this table, so a new measure needs only a row here.
 */
import { type RiskCounts, summarisePedestrianWaits } from '../drive/summary/risk-counts.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';

export interface RiskMeasure {
  /** Fits into a sentence, such as `split failures`. */
  readonly name: string;
  readonly unit: string;
  readonly digits: number;
  readonly isMoreBetter?: true;
  /** Returns undefined if the run has no exposure to this risk. */
  readonly figure: (run: RunFigures) => number | undefined;
  /** The number of events in a run, if the figure is a rate. */
  readonly count?: (run: RunFigures) => number | undefined;
}

const rate = (events: keyof RiskCounts, exposure: keyof RiskCounts, scale: number) => ({
  figure: ({ riskCounts: counts }: RunFigures) =>
    counts?.[exposure] ? (scale * counts[events]) / counts[exposure] : undefined,
  count: ({ riskCounts }: RunFigures) => riskCounts?.[events],
});

const collisionRate = rate('signalCollisions', 'crossings', 1000);

export const RISK_MEASURES = {
  strandedTurnsPer1000: {
    name: 'stranded left turns',
    unit: 'per 1,000 left turns',
    digits: 1,
    ...rate('strandedTurns', 'leftTurns', 1000),
  },
  caughtChangesPer1000: {
    name: 'changes that catch a turn',
    unit: 'per 1,000 left turns',
    digits: 1,
    ...rate('caughtChanges', 'leftTurns', 1000),
  },
  signalCollisionsPer1000: {
    name: 'collisions at signals',
    unit: 'per 1,000 vehicles',
    digits: 2,
    ...collisionRate,
    figure: (run) => (run.junctionCollisionsChecked ? collisionRate.figure(run) : undefined),
  },
  dilemmaZonePercent: {
    name: 'drivers in the dilemma zone',
    unit: '% of fast through traffic',
    digits: 1,
    ...rate('dilemmaDrivers', 'fastCrossings', 100),
  },
  ambersPerHour: {
    name: 'ambers',
    unit: 'per approach and hour',
    digits: 1,
    ...rate('ambers', 'approachHours', 1),
  },
  arrivalsOnGreenPercent: {
    name: 'arrivals on green',
    unit: '% of vehicles',
    digits: 1,
    isMoreBetter: true,
    ...rate('arrivalsOnGreen', 'arrivals', 100),
  },
  splitFailurePercent: {
    name: 'split failures',
    unit: '% of vehicles',
    digits: 1,
    ...rate('splitFailures', 'arrivals', 100),
  },
  meanPedestrianWaitS: {
    name: 'mean pedestrian waits',
    unit: 's',
    digits: 1,
    figure: (run) => summarisePedestrianWaits(run)?.meanS,
  },
  longestPedestrianWaitS: {
    name: 'longest pedestrian waits',
    unit: 's',
    digits: 0,
    figure: (run) => summarisePedestrianWaits(run)?.longestS,
  },
} satisfies Record<string, RiskMeasure>;

export type RiskKey = keyof typeof RISK_MEASURES;

export const RISK_KEYS = Object.keys(RISK_MEASURES) as RiskKey[];

/** A measure is absent if the run has no exposure to it. */
export type Risks<Value> = Readonly<Partial<Record<RiskKey, Value>>>;

/** Builds a record with a value for each measure, and omits the undefined ones. */
export const mapRisks = <Value>(
  select: (measure: RiskMeasure) => Value | undefined,
): Risks<Value> =>
  Object.fromEntries(
    Object.entries(RISK_MEASURES)
      .map(([key, measure]) => [key, select(measure)])
      .filter(([, value]) => value !== undefined),
  );
