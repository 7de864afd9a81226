/** Renders the level of service of each intersection and approach, and lists who loses. */
import { joinStreets, withStreet } from '../../formats/sumo/network/approach-names.ts';
import { LOSS_S_MIN } from '../comparison/movement-losses.ts';
import { type Comparison, type Estimate, isSignificant } from '../comparison/statistics.ts';
import { countPedestrians, summarisePedestrianWaits } from '../drive/summary/risk-counts.ts';
import {
  compare,
  formatChange,
  formatEstimate,
  formatNumber,
  formatVerdict,
  levelOfServiceOf,
  type Pair,
} from './comparison.ts';
import { type Content, html, type Markup, row, table } from './html.ts';
import { compareClasses, pedestrianDelayOf } from './results-section.ts';
import type { ReportRun, Variant } from './study.ts';

/** The table of intersections has the remaining approaches. */
const LOSING_APPROACHES_MAX = 15;

interface Place {
  readonly name: Content;
  readonly vehicles: number;
  readonly delay: Comparison;
}

/** Returns no entry for a place that had no traffic. */
const comparePlace = (
  pair: Pair,
  name: Content,
  find: (run: ReportRun) => { vehicles: number; meanDelayS: number } | undefined,
): Place[] => {
  const delay = compare(pair, (run) => (find(run)?.vehicles ? find(run)?.meanDelayS : undefined));
  const vehicles = compare(pair, (run) => find(run)?.vehicles)?.after.mean ?? 0;
  return delay ? [{ name, vehicles, delay }] : [];
};

/** SUMO names a cluster of junctions after all its members. */
const ID_CHARACTERS_MAX = 40;

const formatId = (id: string): Content =>
  id.length > ID_CHARACTERS_MAX
    ? html`<span title="${id}">${id.slice(0, 18)}…${id.slice(-8)}</span>`
    : id;

/** Puts the intersections of the diagram's street first, in their order along it. */
export const sortAlongStreet = <T>(
  items: readonly T[],
  idOf: (item: T) => string,
  { timeSpace }: Variant,
): T[] => {
  const ids = timeSpace?.ways[0]?.way.stops.map(({ intersection }) => intersection.id) ?? [];
  const rankOf = (item: T) => (ids.includes(idOf(item)) ? ids.indexOf(idOf(item)) : ids.length);
  return items.toSorted((a, b) => rankOf(a) - rankOf(b));
};

export const compareIntersections = (pair: Pair) =>
  sortAlongStreet(pair.before.runs[0]?.intersections ?? [], ({ id }) => id, pair.before).flatMap(
    ({ id, approaches }) => {
      const find = (run: ReportRun) => run.intersections.find((one) => one.id === id);
      const streets = joinStreets(approaches.map(({ street }) => street));
      return comparePlace(pair, [formatId(id), withStreet('', streets)], find).map((place) => ({
        ...place,
        approaches: approaches.flatMap(({ name, street, edge }) => {
          const findApproach = (run: ReportRun) =>
            find(run)?.approaches.find((one) => one.edge === edge);
          const queue = compare(pair, (run) => findApproach(run)?.p95QueueVehicles);
          return comparePlace(pair, withStreet(`from ${name}`, street), findApproach).map(
            (one) => ({ ...one, queue }),
          );
        }),
      }));
    },
  );

export const renderLevel = ({ mean }: Estimate): Markup => {
  const level = levelOfServiceOf(mean);
  return html`<span class="level level-${level}">${level}</span>`;
};

export const renderServiceLevels = (pair: Pair): Markup => {
  const renderRow = ({ name, vehicles, delay }: Place, className: string, queue?: Comparison) =>
    row(
      [
        name,
        formatNumber(vehicles, 0),
        formatEstimate(delay.before),
        renderLevel(delay.before),
        formatEstimate(delay.after),
        renderLevel(delay.after),
        formatChange(delay.change),
        queue && `${formatNumber(queue.before.mean, 0)} → ${formatNumber(queue.after.mean, 0)}`,
      ],
      className,
    );
  const groups = compareIntersections(pair).map(
    (one) =>
      html`<tbody>${renderRow(one, 'total')}${one.approaches.map((approach) => renderRow(approach, 'part', approach.queue))}</tbody>`,
  );
  if (groups.length === 0) return html`<p>No vehicle approached a traffic light.</p>`;
  const headings = [
    'Intersection and approach',
    'Vehicles',
    'Delay before (s)',
    'LOS',
    'Delay after (s)',
    'LOS',
    'Change (s)',
    '95 % queue (vehicles)',
  ];
  return html`<table><thead><tr>${headings.map((text) => html`<th scope="col">${text}</th>`)}</tr></thead>${groups}</table>`;
};

export const renderLosers = (pair: Pair): Markup => {
  // A pedestrian at a simulated button has no trip, so the wait is the whole delay.
  const pedestrians =
    compare(pair, pedestrianDelayOf) ??
    compare(pair, (run) => summarisePedestrianWaits(run)?.meanS);
  const people = compare(pair, countPedestrians)?.after.mean ?? 0;
  const classes = compareClasses(pair).map((one) => ({ ...one, name: `Class ${one.name}` }));
  const approaches = compareIntersections(pair).flatMap(({ name, approaches }) =>
    approaches.map((one) => ({ ...one, name: html`${name}, ${one.name}` })),
  );
  const findLosers = (places: readonly Place[]) =>
    places
      .filter(({ delay }) => delay.change.mean >= LOSS_S_MIN)
      .sort((a, b) => b.delay.change.mean - a.delay.change.mean);
  const [losingClasses, losingApproaches] = [findLosers(classes), findLosers(approaches)];
  const losingPeople = findLosers(
    pedestrians ? [{ name: 'Pedestrians', vehicles: people, delay: pedestrians }] : [],
  );
  const rows = [
    ...losingPeople,
    ...losingClasses,
    ...losingApproaches.slice(0, LOSING_APPROACHES_MAX),
  ].map(({ name, vehicles, delay }) =>
    row([
      name,
      formatNumber(vehicles, 0),
      formatEstimate(delay.before),
      formatEstimate(delay.after),
      formatChange(delay.change),
      formatVerdict(delay.change),
    ]),
  );
  const significant = losingApproaches.filter(({ delay }) => isSignificant(delay.change)).length;
  const peopleLoss =
    pedestrians && isSignificant(pedestrians.change)
      ? 'Pedestrians lose.'
      : 'Pedestrians may lose.';
  const pedestrianText = losingPeople.length > 0 ? peopleLoss : 'Pedestrians do not lose.';
  const headings = ['Who', 'Number', 'Delay before (s)', 'Delay after (s)', 'Change (s)', 'Result'];
  const approachText =
    losingApproaches.length === 0
      ? `None of the ${approaches.length} approaches loses.`
      : `Approaches that lose: ${losingApproaches.length} of ${approaches.length}, of which ${significant} significantly.`;
  return html`<p class="${rows.length > 0 && 'lead'}">A loss is a rise in mean delay of ${LOSS_S_MIN} s or more. ${approachText}
${losingClasses.length === 0 ? 'No vehicle class loses.' : `Vehicle classes that lose: ${losingClasses.length} of ${classes.length}.`}
${pedestrians ? pedestrianText : 'The scenario has no pedestrians, so the effect on them is unknown.'}
${losingApproaches.length > LOSING_APPROACHES_MAX && `The table lists the ${LOSING_APPROACHES_MAX} approaches that lose most.`}</p>
${rows.length > 0 && table(headings, rows)}`;
};
