/** The figures that a client checks first, as rows of text for the terminal and the report. */
import type { BeforeAndAfter } from '../retime-utdf.ts';
import type { DirectionResult } from './street-results.ts';
import { mapSides, type SignalSummary, type UtdfSummary } from './summary.ts';

export const formatPair = ({ before, after }: BeforeAndAfter<string | number>): string =>
  before === after ? `${after}` : `${before} → ${after}`;

const formatNumbers = (pair: BeforeAndAfter<number | undefined>, digits: number) =>
  formatPair(mapSides(pair, (value) => value?.toFixed(digits) ?? '–'));

/** Returns a name and a value for each figure of the whole study. */
export const tabulateTotals = ({ delayS, stops, pedestrianDelayS }: UtdfSummary): string[][] =>
  [
    delayS && ['Delay per vehicle and signal (s)', formatNumbers(delayS, 1)],
    stops && ['Stops per vehicle and signal', formatNumbers(stops, 2)],
    pedestrianDelayS && ['Pedestrian delay per crossing (s)', formatNumbers(pedestrianDelayS, 1)],
  ].filter((row) => row !== undefined);

export const STREET_HEADINGS = [
  'Through traffic',
  'Delay (s)',
  'Stops',
  'Travel time (s)',
  'Bandwidth (s)',
];

export const tabulateStreets = ({ streets }: UtdfSummary): string[][] =>
  streets.flatMap(({ name, directions }) =>
    directions.map((direction) => {
      const format = (key: keyof DirectionResult, digits: number) =>
        formatNumbers(
          mapSides(direction, (side) => side[key]),
          digits,
        );
      return [
        `${name}, ${direction.name}`,
        format('delayS', 0),
        format('stops', 1),
        format('travelTimeS', 0),
        format('bandwidthS', 0),
      ];
    }),
  );

/** Adds the average cycle of a signal that has no fixed one. */
export const formatCycle = ({ cycleS, averageCycleS }: SignalSummary): string =>
  formatPair(cycleS) +
  (Math.abs(averageCycleS.after - cycleS.after) >= 0.5
    ? ` (average ${averageCycleS.after.toFixed(0)})`
    : '');
