/**
 * The links between the junctions of one intersection, for the adaptive planner. A vehicle that enters
 * such a link while its far end is red has gained nothing yet, and only a few vehicles fit.
 */
import type { Intersection } from '../../../../protocol/district/district.ts';
import { streetOf } from '../../../../protocol/district/queries.ts';
import { memoise } from '../../../../protocol/memoise.ts';
import { VEHICLE_SPACE_M } from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { NOT_SERVED } from './stage-table.ts';

/** An internal link by its index, and the share of a lane's movements that lead into it. */
export interface Exit {
  readonly link: number;
  readonly share: number;
}

export interface Storage {
  /** Number of vehicles that fit on each link, and that still fit now. */
  readonly capacity: readonly number[];
  readonly room: readonly number[];
  /** True if most movements out of a link have green, indexed by stage and link. */
  readonly drains: readonly (readonly boolean[])[];
}

interface InternalLink {
  readonly lanes: readonly string[];
  readonly capacity: number;
  /** Index of the signal group of each movement out of the link. */
  readonly groups: readonly number[];
}

interface Layout {
  readonly links: readonly InternalLink[];
  /** By signal group and approach lane. */
  readonly exits: ReadonlyMap<string, ReadonlyMap<string, Exit | undefined>>;
}

const layoutOf = memoise(({ groups, lanes = [] }: Intersection): Layout => {
  const internal = lanes.filter(({ lengthM }) => lengthM !== undefined);
  const streets = [...new Set(internal.map(({ id }) => streetOf(id)))];
  const links = streets.map((street) => {
    const own = internal.filter(({ id }) => streetOf(id) === street);
    return {
      lanes: own.map(({ id }) => id),
      capacity: own.reduce((sum, { lengthM = 0 }) => sum + lengthM / VEHICLE_SPACE_M, 0),
      groups: groups.flatMap(({ movements = [] }, k) =>
        movements.filter(({ from }) => streetOf(from) === street).map(() => k),
      ),
    };
  });
  const exits = groups.map(({ id, movements = [] }) => {
    const toExit = (lane: string): Exit | undefined => {
      const targets = movements
        .filter(({ from }) => from === lane)
        .map(({ to }) => streets.indexOf(streetOf(to)));
      const link = Math.max(...targets);
      const share = targets.filter((one) => one === link).length / targets.length;
      return link < 0 ? undefined : { link, share };
    };
    return [id, new Map(movements.map(({ from }) => [from, toExit(from)]))] as const;
  });
  return { links, exits: new Map(exits) };
});

/** Returns the internal link into which a signal group leads from a lane, if any. */
export const findExit = (
  intersection: Intersection,
  lane: string,
  group: string,
): Exit | undefined => layoutOf(intersection).exits.get(group)?.get(lane);

/** Returns the state of the internal links. `serves` is indexed by stage and signal group. */
export const buildStorage = (
  intersection: Intersection,
  expected: TrafficEstimate,
  serves: readonly Uint8Array[],
): Storage => {
  const { links } = layoutOf(intersection);
  return {
    capacity: links.map(({ capacity }) => capacity),
    room: links.map(({ lanes, capacity }) =>
      expected.lanes.reduce(
        (room, { lane, vehicles }) => (lanes.includes(lane) ? room - vehicles.length : room),
        capacity,
      ),
    ),
    drains: serves.map((row) =>
      links.map(
        ({ groups }) => 2 * groups.filter((k) => row[k] !== NOT_SERVED).length > groups.length,
      ),
    ),
  };
};
