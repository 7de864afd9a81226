/** States what a retiming makes clearly worse, for the finding and for the warnings. */

import { formatList } from '../../../protocol/list-text.ts';
import type { BeforeAndAfter } from '../retime-utdf.ts';
import { formatBandwidth, markPedestrianDelay } from './street-table.ts';
import { mapSides, type UtdfSummary } from './summary.ts';
import { markImpossible } from './traffic-text.ts';

/** A figure has clearly changed if it moves by both this share and its own least amount. */
const CLEAR_CHANGE = { share: 0.1, seconds: 3, stops: 0.2, meanStops: 0.03 };
/** The finding names this many directions, and this many movements. The warnings have the others. */
const NAMED_MAX = 3;

const hasRisen = ({ before, after }: BeforeAndAfter<number>, least: number) =>
  after - before >= Math.max(least, CLEAR_CHANGE.share * before);

const describeChange = (subject: string, pair: BeforeAndAfter<number>, least: number): string => {
  const [digits, unit] = least === CLEAR_CHANGE.seconds ? [0, ' s'] : [2, ''];
  return `${subject} from ${pair.before.toFixed(digits)} to ${pair.after.toFixed(digits)}${unit}`;
};

const describeRise = (subject: string, pair: BeforeAndAfter<number> | undefined, least: number) =>
  pair && hasRisen(pair, least) ? [describeChange(subject, pair, least)] : [];

/** Lists the directions that break the rule on progression first, and then the largest loss of band. */
const listDirectionLosses = (summary: UtdfSummary): string[] =>
  summary.streets
    .flatMap((street) =>
      street.directions.map((direction) => {
        const { name, losses } = direction;
        const describe = (key: 'stops' | 'travelTimeS', subject: string, least: number) => {
          const pair = mapSides(direction, (side) => side[key]);
          return losses.includes(key) || hasRisen(pair, least)
            ? [describeChange(subject, pair, least)]
            : [];
        };
        const band = mapSides(direction, ({ bandwidthS = 0 }) => bandwidthS);
        const changes = [
          ...(hasRisen({ before: band.after, after: band.before }, CLEAR_CHANGE.seconds)
            ? [
                `the green band narrows from ${formatBandwidth(band.before)} to ${formatBandwidth(band.after)} s`,
              ]
            : []),
          ...describe('stops', 'stops rise', CLEAR_CHANGE.stops),
          ...describe('travelTimeS', 'the travel time rises', CLEAR_CHANGE.seconds),
        ];
        const label = markImpossible(summary, `${street.name}, ${name}`, street.signals);
        return { label, changes, broken: losses.length, lostS: band.before - band.after };
      }),
    )
    .filter(({ changes }) => changes.length > 0)
    .sort((a, b) => b.broken - a.broken || b.lostS - a.lostS)
    .map(({ label, changes }) => `${label}: ${changes.join('; ')}`);

/** Only a requirement can force a risk up, and any rise is named. */
const listRiskLosses = ({ dilemmaDrivers, caughtTurns }: UtdfSummary): string[] =>
  (
    [
      ['Drivers in the dilemma zone', dilemmaDrivers],
      ['Caught turns', caughtTurns],
    ] as const
  ).flatMap(([name, pair]) =>
    pair && Math.round(pair.after) > Math.round(pair.before)
      ? `${name} rise from ${pair.before.toFixed(0)} to ${pair.after.toFixed(0)} an hour`
      : [],
  );

const listMeanLosses = (summary: UtdfSummary): string[] => [
  ...describeRise('Stops per vehicle and signal rise', summary.stops, CLEAR_CHANGE.meanStops),
  ...describeRise(
    `${markPedestrianDelay(summary, 'Pedestrian delay')} rises`,
    summary.pedestrianDelayS,
    CLEAR_CHANGE.seconds,
  ),
];

/** The busiest movements come first. */
const describeFailingMovements = (summary: UtdfSummary): string[] => {
  const names = summary.signals
    .flatMap(({ id, laneGroups }) => laneGroups.map((group) => ({ id, ...group })))
    .filter(({ before, after }) => after.levelOfService === 'F' && before.levelOfService !== 'F')
    .sort((a, b) => b.flowVph - a.flowVph)
    .map(
      ({ id, name, before }) =>
        `${name} at ${markImpossible(summary, `signal ${id}`, [id])} (was ${before.levelOfService})`,
    );
  return names.length > 0
    ? [`The level of service falls to F for ${formatList(names, NAMED_MAX)}`]
    : [];
};

/** A half cycle, or a neighbour too far away for coordination, is no lost coordination. */
const describeSeparatedCycles = ({ streets, signals, lostCoordination }: UtdfSummary): string[] => {
  const timed = new Map(
    signals.flatMap(({ id, control, cycleS }) => (control === 'actuated' ? [] : [[id, cycleS]])),
  );
  const pairs = streets.flatMap(({ signals: ids }) =>
    ids.slice(1).flatMap((id, k) => {
      const previous = ids[k] ?? id;
      const [a, b] = [timed.get(previous), timed.get(id)];
      const isNamed = lostCoordination.some((one) => one.id === id && one.with === previous);
      return a && b && a.before === b.before && a.after !== b.after && !isNamed
        ? `${previous} and ${id} (${a.after} and ${b.after} s)`
        : [];
    }),
  );
  return pairs.length > 0
    ? [`The common cycle ends between signals ${formatList(pairs, NAMED_MAX)}`]
    : [];
};

/** Returns the sentences of the finding. */
export const listLossSentences = (summary: UtdfSummary): string[] => {
  const directions = listDirectionLosses(summary);
  const others = directions.length - NAMED_MAX;
  return [
    ...listRiskLosses(summary),
    ...describeFailingMovements(summary),
    ...directions.slice(0, NAMED_MAX),
    ...(others > 0 ? [`The warnings list such losses for ${others} more of the directions`] : []),
    ...listMeanLosses(summary),
    ...describeSeparatedCycles(summary),
  ].map((text) => `${text}.`);
};

/** Lists the losses of the whole study and of its streets for the warnings. */
export const listOverallLosses = (summary: UtdfSummary): string[] => [
  ...listRiskLosses(summary),
  ...listMeanLosses(summary),
  ...listDirectionLosses(summary),
];
