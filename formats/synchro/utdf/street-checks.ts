/**
 * Finds streets that contradict the rest of the file. In a file that was typed by hand, such a
 * mistake is otherwise silent, and gives offsets for the wrong direction or distance.
 */
import type { Warn } from './cells.ts';
import { ALL_HEADINGS, type Heading } from './movements.ts';
import { type Approach, COORDINATES, LENGTHS, type Streets } from './streets.ts';

/** The direction of travel, in degrees clockwise from north. */
const BEARINGS: Readonly<Record<Heading, number>> = {
  nb: 0,
  ne: 45,
  eb: 90,
  se: 135,
  sb: 180,
  sw: 225,
  wb: 270,
  nw: 315,
};
/** Streets curve and meet at any angle, so only a nearly opposite direction is a mistake. */
const DEVIATION_MAX_DEGREES = 135;
/** The two directions of a street may differ in length by this factor. */
const LENGTH_FACTOR_MAX = 1.25;

export const checkStreets = (streets: Streets, nodes: readonly string[], warn: Warn): void => {
  for (const node of nodes) {
    for (const heading of ALL_HEADINGS) {
      const problem = findProblem(streets, { node, heading });
      if (problem)
        warn({ place: node, message: `${heading.toUpperCase()} of node ${node} ${problem}` });
    }
  }
};

const findProblem = (streets: Streets, approach: Approach): string | undefined => {
  const { nodes, links } = streets.tables;
  const { node, heading } = approach;
  const from = streets.readUpstreamNode(approach);
  if (from === undefined) return undefined;
  // The far end of a street may be left out of [Nodes], but not if the street leads to another node.
  const neighbour = nodes.has(from) ? undefined : findNeighbourBehind(streets, approach);
  if (neighbour !== undefined && neighbour !== from)
    return `has Up ID ${from} in [Links], which is not in [Nodes]; the opposite direction leads to node ${neighbour}`;
  if (isReversed(streets, approach, from))
    return `has Up ID ${from} in [Links], which lies ahead of it in [Nodes]; Up ID is the node from which the traffic comes`;
  const back = ALL_HEADINGS.find((one) => links.get(from)?.get('upid')?.get(one) === node);
  const [own = '', other = ''] = [
    links.get(node)?.get('distance')?.get(heading),
    back && links.get(from)?.get('distance')?.get(back),
  ];
  const lengths = [own, other].map((text) => streets.tables.number(text, LENGTHS) ?? Number.NaN);
  return Math.max(...lengths) > LENGTH_FACTOR_MAX * Math.min(...lengths)
    ? `has Distance ${own} in [Links], but the opposite direction has ${other} at node ${from}; check both`
    : undefined;
};

/** Returns the node that the opposite direction of an approach reaches next. */
const findNeighbourBehind = ({ tables: { links } }: Streets, { node, heading }: Approach) => {
  const opposite = ALL_HEADINGS.find((one) => Math.abs(BEARINGS[one] - BEARINGS[heading]) === 180);
  return [...links.keys()].find(
    (id) =>
      links
        .get(id)
        ?.get('upid')
        ?.get(opposite ?? '') === node,
  );
};

/** False if a position is missing, or if both are equal. */
const isReversed = ({ tables }: Streets, { node, heading }: Approach, from: string): boolean => {
  const read = (id: string, axis: string) =>
    tables.number(tables.nodes.get(id)?.get(axis), COORDINATES) ?? Number.NaN;
  const [east, north] = [read(node, 'x') - read(from, 'x'), read(node, 'y') - read(from, 'y')];
  const toRadians = (degrees: number) => (degrees * Math.PI) / 180;
  const bearing = toRadians(BEARINGS[heading]);
  const ahead = east * Math.sin(bearing) + north * Math.cos(bearing);
  return ahead < Math.hypot(east, north) * Math.cos(toRadians(DEVIATION_MAX_DEGREES));
};
