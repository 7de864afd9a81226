/** The figures that a client checks first, as rows of text for the terminal and the report. */
import { pluralise } from '../../../runtime/pluralise.ts';
import type { BeforeAndAfter } from '../retime-utdf.ts';
import type { DirectionResult } from './street-results.ts';
import { mapSides, type SignalSummary, type UtdfSummary } from './summary.ts';
import { markImpossible } from './traffic-text.ts';

export const formatPair = ({ before, after }: BeforeAndAfter<string | number>): string =>
  before === after ? `${after}` : `${before} → ${after}`;

const formatNumbers = (pair: BeforeAndAfter<number | undefined>, digits: number) =>
  formatPair(mapSides(pair, (value) => value?.toFixed(digits) ?? '–'));

/** Rounds down to tenths, so that no band seems to reach a limit of the rule on progression. */
export const formatBandwidth = (bandwidthS: number | undefined): string =>
  bandwidthS === undefined ? '–' : `${Math.floor(10 * bandwidthS + 1e-6) / 10}`;

/** Returns a name and a value for each figure of the whole study. */
export const tabulateTotals = (summary: UtdfSummary): string[][] => {
  const { delayS, stops, dilemmaDrivers, caughtTurns, pedestrianDelayS } = summary;
  const walking = markPedestrianDelay(summary, 'Pedestrian delay per crossing (s)');
  return [
    delayS && ['Delay per vehicle and signal (s)', formatNumbers(delayS, 1)],
    stops && ['Stops per vehicle and signal', formatNumbers(stops, 2)],
    dilemmaDrivers && ['Drivers in the dilemma zone per hour', formatNumbers(dilemmaDrivers, 0)],
    caughtTurns && ['Caught turns per hour', formatNumbers(caughtTurns, 0)],
    pedestrianDelayS && [walking, formatNumbers(pedestrianDelayS, 1)],
  ].filter((row) => row !== undefined);
};

export const markPedestrianDelay = (summary: UtdfSummary, name: string): string =>
  markImpossible(
    summary,
    name,
    summary.signals.flatMap((one) => (one.pedestrianDelayS ? one.id : [])),
  );

export const STREET_HEADINGS = [
  'Through traffic',
  'Delay (s)',
  'Stops',
  'Travel time (s)',
  'Bandwidth (s)',
];

export const tabulateStreets = (summary: UtdfSummary): string[][] =>
  summary.streets.flatMap(({ name, signals, directions }) =>
    directions.map((direction) => {
      const format = (key: keyof DirectionResult, digits: number) =>
        formatNumbers(
          mapSides(direction, (side) => side[key]),
          digits,
        );
      return [
        markImpossible(summary, `${name}, ${direction.name}`, signals),
        format('delayS', 0),
        format('stops', 1),
        format('travelTimeS', 0),
        formatPair(mapSides(direction, ({ bandwidthS }) => formatBandwidth(bandwidthS))),
      ];
    }),
  );

/** A smaller cost is rounded to nothing. */
const DELAY_COST_MIN_S = 0.05;

/** States what the choice between progression and delay costs, and where progression is lost. */
export const describeProgression = (summary: UtdfSummary): string | undefined => {
  const { progression, delayS, streets, outcome } = summary;
  const { goal, favoured, leastDelayS, delayCostS } = progression;
  const directions = streets.flatMap((street) => street.directions);
  if (!delayS || !directions.some((one) => one.isCoordinated || one.isFavoured)) return undefined;
  const lost = directions.filter(({ losses }) => losses.length > 0).length;
  const worse = `through traffic gets worse in ${pluralise(lost, 'direction')}`;
  const isKept = outcome === 'nothing-better';
  if (goal === 'least-delay')
    return lost > 0 ? `Progression is given up for delay: ${worse}.` : undefined;
  const isFree = delayCostS < DELAY_COST_MIN_S;
  if (isKept && isFree) return undefined;
  const scope = summary.lostCoordination.length > 0 ? ' between the chosen signals' : '';
  const subject =
    goal === 'favour' ? `Favouring ${favoured.join(' and ')}` : `Keeping the progression${scope}`;
  const cost = isFree
    ? 'no delay'
    : `${delayCostS.toFixed(1)} s of delay per vehicle and signal, compared with the least delay of ${leastDelayS.toFixed(1)} s`;
  if (lost === 0) return `${subject} costs ${cost}.`;
  return goal === 'favour'
    ? `${subject} costs ${cost}. With this timing, ${worse}.`
    : `No timing was found that meets the requirements and keeps the progression: ${worse}. Limiting that loss costs ${cost}.`;
};

/** A signal that runs free has only an average cycle. */
export const formatCycle = ({ control, cycleS, averageCycleS }: SignalSummary): string =>
  control === 'actuated' ? `free (average ${averageCycleS.after.toFixed(0)})` : formatPair(cycleS);
