/** Renders the delay and the queue of each movement of a Synchro file. */
import { convertLength, type LengthUnit } from '../../formats/sumo/io/street-record.ts';
import { joinStreets, withStreet } from '../../formats/sumo/network/approach-names.ts';
import type { MovementDelay } from '../drive/summary/output-figures.ts';
import { compare, formatChange, formatEstimate, formatNumber, type Pair } from './comparison.ts';
import { type Content, html, row } from './html.ts';
import { renderLevel, sortAlongStreet } from './intersection-section.ts';

const TURN_ORDER = ['U', 'L2', 'L', 'T', 'R', 'R2'];

/** Keeps the order of the approaches, and lists the turns of each from left to right. */
const sortTurns = (movements: readonly MovementDelay[]): MovementDelay[] => {
  const rankOf = ({ movement }: MovementDelay) => TURN_ORDER.indexOf(movement.slice(2));
  return [...Map.groupBy(movements, ({ edge }) => edge).values()].flatMap((turns) =>
    turns.sort((a, b) => rankOf(a) - rankOf(b)),
  );
};

const renderMovement = (pair: Pair, own: MovementDelay, unit: LengthUnit): Content => {
  const compareFigure = (figure: 'meanDelayS' | 'p95QueueM') =>
    compare(
      pair,
      ({ movements }) =>
        movements?.find(
          ({ node, movement, vehicles }) =>
            node === own.node && movement === own.movement && vehicles > 0,
        )?.[figure],
    );
  const [delay, queue] = [compareFigure('meanDelayS'), compareFigure('p95QueueM')];
  if (!delay || !queue) return undefined;
  return row(
    [
      own.movement,
      own.countedVph > 0 ? formatNumber(own.countedVph, 0) : '–',
      formatEstimate(delay.before),
      renderLevel(delay.before),
      formatEstimate(delay.after),
      renderLevel(delay.after),
      formatChange(delay.change),
      ...[queue.before, queue.after].map(({ mean }) => formatNumber(convertLength(mean, unit), 0)),
    ],
    'part',
  );
};

/** Returns nothing for a scenario that does not come from a Synchro file. */
export const renderMovements = (pair: Pair, unit: LengthUnit): Content => {
  const all = pair.before.runs.flatMap(({ movements = [] }) => movements);
  const movements = [...new Map(all.map((one) => [`${one.node} ${one.movement}`, one])).values()];
  if (movements.length === 0) return undefined;
  const approaches = pair.before.runs[0]?.intersections.flatMap((one) => one.approaches) ?? [];
  const headings = [
    'Intersection and movement',
    'Count (veh/h)',
    'Delay before (s)',
    'LOS',
    'Delay after (s)',
    'LOS',
    'Change (s)',
    `Queue before (${unit})`,
    `Queue after (${unit})`,
  ];
  const nodes = sortAlongStreet(
    [...Map.groupBy(movements, ({ node }) => node)],
    ([id]) => id,
    pair.before,
  );
  const groups = nodes.map(([node, own]) => {
    const streets = own.map(({ edge }) => approaches.find((one) => one.edge === edge)?.street);
    return html`<tbody><tr class="total"><th scope="row" colspan="${headings.length}">${withStreet(node, joinStreets(streets))}</th></tr>${sortTurns(own).map((one) => renderMovement(pair, one, unit))}</tbody>`;
  });
  return html`<h3>Movements</h3>
<p class="note lead">A movement’s delay is its travel time from the previous signal to the far side of the junction, less that at the speed limit. Its queue is the length per lane that is exceeded 5 % of the time. Both include vehicles that wait to enter the network. Where movements share a lane, each queue has only its own vehicles, so the lane’s queue is longer. A row uses only the seeds in which the movement had traffic both before and after, and has no interval if that is one seed.</p>
<table><thead><tr>${headings.map((text) => html`<th scope="col">${text}</th>`)}</tr></thead>${groups}</table>`;
};
