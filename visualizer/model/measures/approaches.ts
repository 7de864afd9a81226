/**
 * Finds the approaches of an intersection: its incoming streets, each with the signal groups that
 * control its through traffic. If the journal has no road data, each vehicle signal group is
 * treated as a separate approach.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { dot } from '../../../simulation/traffic/approaches.ts';
import { layOutIntersections } from '../../../simulation/traffic/intersection-layout.ts';
import type { Streets } from '../district-view.ts';
import { direction, type Vector } from '../geometry.ts';
import type { TrafficView } from '../traffic-view.ts';

/**
 * A signal head is assigned to a street only if their directions differ by at most 50 degrees. This
 * is the cosine of that angle.
 */
const ALIGNED_COSINE_MIN = Math.cos((50 * Math.PI) / 180);
/** Speed limit used if no link specifies one: 50 km/h, in metres per second. */
const DEFAULT_SPEED_MPS = 13.9;

export interface Approach {
  readonly name: string;
  readonly groups: readonly string[];
  /**
   * Lane numbers of the approach in the journal's `traffic` lines. Empty if the journal has no road
   * data.
   */
  readonly lanes: readonly number[];
  readonly lengthM: number;
  readonly speedMps: number;
}

export const findApproaches = (
  { intersections, links }: Streets,
  roads: TrafficView['roads'] | undefined,
  intersection: Intersection,
): Approach[] => {
  const { id } = intersection;
  const layout = layOutIntersections(intersections, links).find((candidate) => candidate.id === id);
  const groupsFrom = (towards: Vector): string[] => {
    const heads = (layout?.heads ?? []).filter(
      (head) =>
        head.kind !== 'pedestrian' &&
        !head.hasUnknownApproach &&
        dot(head.towards, towards) > ALIGNED_COSINE_MIN,
    );
    const straight = heads.filter(({ turns }) => /^$|s/.test(turns));
    return [...new Set((straight.length > 0 ? straight : heads).map(({ group }) => group))];
  };
  const found = (roads ?? []).flatMap((road) => {
    if (road.to !== id) return [];
    const towards = computeUpstreamDirection(road, intersections, intersection);
    const groups = groupsFrom(towards);
    if (groups.length === 0) return [];
    const link = links.find(({ from, to }) => from === road.from && to === id);
    const name = `from the ${formatCompassPoint(towards)}${road.from === undefined ? '' : ` (${road.from})`}`;
    const { lanes, lengthM } = road;
    return [
      { towards, name, groups, lanes, lengthM, speedMps: link?.speedMps ?? DEFAULT_SPEED_MPS },
    ];
  });
  if (found.length > 0) {
    return found
      .sort((a, b) => computeBearing(a.towards) - computeBearing(b.towards))
      .map(({ towards: _, ...approach }) => approach);
  }
  return intersection.groups
    .filter(({ kind }) => kind !== 'pedestrian')
    .map((group) => ({
      name: `signal group ${group.id}`,
      groups: [group.id],
      lanes: [],
      lengthM: 0,
      speedMps: DEFAULT_SPEED_MPS,
    }));
};

/** Returns the unit vector from the intersection towards the upstream end of the road. */
const computeUpstreamDirection = (
  { from, towards: [x, y] = [0, 0] }: TrafficView['roads'][number],
  intersections: readonly Intersection[],
  { position: [atX, atY] }: Intersection,
): Vector => {
  const neighbour = intersections.find(({ id }) => id === from)?.position;
  if (!neighbour) return { x, y };
  return direction({ x: atX, y: atY }, { x: neighbour[0], y: neighbour[1] });
};

/** Returns the bearing of a vector: the clockwise angle from north, from 0 to 2π. */
const computeBearing = ({ x, y }: Vector): number =>
  (Math.atan2(x, y) + 2 * Math.PI) % (2 * Math.PI);

const COMPASS_POINTS = ['north', 'north-east', 'east', 'south-east', 'south', 'south-west', 'west'];
const formatCompassPoint = (towards: Vector): string =>
  COMPASS_POINTS[Math.round((computeBearing(towards) * 4) / Math.PI) % 8] ?? 'north-west';
