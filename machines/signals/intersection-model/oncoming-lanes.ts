/** Finds the traffic that a far-side turn waits for if it shares the green of its through traffic. */
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { findDrivingSide } from '../../../protocol/district/near-side-turns.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { lanesByIdOf } from './lane-index.ts';
import { timingTableOf } from './timing-table.ts';

const listThroughLanes = ({ movements = [] }: Group): string[] =>
  movements.flatMap(({ from, direction = 's' }) => (direction === 's' ? from : []));

const oncomingLanesOf = memoise((intersection: Intersection): ReadonlyMap<string, string[]> => {
  const { groups } = intersection;
  const farSide = findDrivingSide(intersection) === 'right' ? 'l' : 'r';
  const approachOf = (lane: string) => lanesByIdOf(intersection).get(lane)?.approach;
  return new Map(
    groups
      .filter((group) => listThroughLanes(group).length > 0)
      .flatMap(({ id, movements = [] }) => {
        const conflicting = timingTableOf(intersection).groups.get(id)?.intergreensMs;
        const beside = groups.filter((one) => !conflicting?.has(one.id)).flatMap(listThroughLanes);
        return movements
          .filter(({ direction }) => direction?.toLowerCase() === farSide)
          .map(({ from }) => [from, beside.filter((one) => approachOf(one) !== approachOf(from))]);
      }),
  );
});

/** Lists the through lanes to which a lane's turns yield on the circular green of their approach. */
export const listOncomingLanes = (intersection: Intersection, lane: string): readonly string[] =>
  oncomingLanesOf(intersection).get(lane) ?? [];
